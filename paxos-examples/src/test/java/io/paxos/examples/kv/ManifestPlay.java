// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.examples.kv.Pods.Pod;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.exceptions.JedisException;

/**
 * The program that {@link ManifestIT} runs in its namespaces. Arguments: a directory, the jar and the kind of store.
 */
final class ManifestPlay {

    private static final JedisClientConfig CLIENT = DefaultJedisClientConfig.builder()
            .serverDefaultProtocol()
            .timeoutMillis(5_000)
            .build();
    private static final int KEYS_PER_REQUEST = 1_000;

    /** Leaves processor time for the pod that starts, because all pods share this machine. */
    private static final long WRITE_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Manifest manifest = new Manifest();
    private final String readiness = manifest.text(Manifest.CONTAINER + "readinessProbe/httpGet/path");
    private final String liveness = manifest.text(Manifest.CONTAINER + "livenessProbe/httpGet/path");
    private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
    private final AtomicLong keys = new AtomicLong();
    private final Path jar;
    private final Path passwordFile;
    private final String password;
    private final Pods pods;

    private ManifestPlay(Path home, Path jar) throws IOException {
        this.jar = jar;
        Path users = home.resolve("users.txt");
        password = CommandRun.of("user", "add", "admin", "--right=admin", "--users=" + users)
                .assertSucceeded()
                .strip();
        passwordFile = Files.writeString(home.resolve("admin.password"), password);
        pods = new Pods(manifest, home, jar, users);
    }

    public static void main(String[] arguments) throws Exception {
        ManifestPlay play = new ManifestPlay(Path.of(arguments[0]), Path.of(arguments[1]));
        play.pods.set("PAXOS_KV_STORE", arguments[2]);
        play.found();
        play.pods.set("PAXOS_KV_JOIN", "true");
        play.restartInTurn();
        play.loseVolume();
        play.addReplica();
        play.restartAllAtOnce();
        play.checkWrites();
    }

    private void found() throws IOException {
        for (int index = 1; index <= 3; index++) {
            pods.running().forEach(earlier -> assertFalse(pods.passes(earlier, readiness)));
            Pod pod = start(index);
            pods.publishNames();
            KvCluster.await("the liveness of kv-" + index, () -> pods.passes(pod, liveness));
            pods.assertConfined(pod);
            if (index == 3) {
                awaitReady(pod, "first start");
            }
        }
        awaitHealthUnderLoad();
    }

    private void restartInTurn() throws Exception {
        for (int index = 3; index >= 1; index--) {
            pods.terminate(index);
            awaitReady(start(index), "rolling restart");
            awaitHealthUnderLoad();
            pods.publishNames();
        }
    }

    private void loseVolume() throws Exception {
        pods.crash(2);
        Files.move(pods.volume(2), pods.volume(2).resolveSibling("lost"));
        Pod pod = start(2);
        KvCluster.await("the return of kv-2", () -> pods.passes(pod, "/ready"));
        report(pod, "lost volume", "serves without a vote");
        admit(pod, "lost volume", "replace", "n2");
    }

    private void addReplica() throws Exception {
        Pod pod = start(4);
        KvCluster.await("the liveness of kv-4", () -> pods.passes(pod, liveness));
        report(pod, "fourth replica", "is live");
        admit(pod, "fourth replica", "add", "n4", "kv-4.kv:7101");
        pods.terminate(4);
        awaitReady(start(4), "restart of the fourth replica");
        awaitHealthUnderLoad();
    }

    /** No stored address is valid afterwards, so the nodes need the names. */
    private void restartAllAtOnce() throws Exception {
        for (int index = 1; index <= 4; index++) {
            pods.terminate(index);
        }
        for (int index = 1; index <= 4; index++) {
            start(index);
        }
        pods.publishNames();
        for (Pod pod : pods.running()) {
            awaitReady(pod, "restart of all pods");
        }
        awaitHealthUnderLoad();
    }

    /** Runs the {@code member} command for a pod with a new volume, as if through a forwarded port. */
    private void admit(Pod pod, String step, String... change) throws IOException {
        pods.publishNames();
        assertFalse(pods.passes(pod, readiness), "the disruption budget must not count a node without a vote");
        List<String> command = new ArrayList<>(
                List.of("ip", "netns", "exec", pods.running().iterator().next().namespace()));
        command.addAll(List.of(System.getProperty("java.home") + "/bin/java", "-jar", jar.toString(), "member"));
        command.addAll(List.of(change));
        command.addAll(List.of("--user=admin", "--password-file=" + passwordFile, "--wait=60"));
        Tools.must(command.toArray(String[]::new));
        awaitReady(pod, step + ", with the member command");
        awaitHealthUnderLoad();
    }

    private Pod start(int index) throws IOException {
        Pod pod = pods.start(index);
        Thread writer = new Thread(() -> writeThrough(pod));
        writer.setDaemon(true);
        writer.start();
        return pod;
    }

    private void writeThrough(Pod pod) {
        while (pod.process().isAlive()) {
            try (Jedis client = connect(pod)) {
                while (pod.process().isAlive()) {
                    String key = "key" + keys.incrementAndGet();
                    client.set(key, key);
                    acknowledged.add(key);
                    LockSupport.parkNanos(WRITE_PAUSE_NANOS);
                }
            } catch (JedisException refusedOrUnknown) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
            }
        }
    }

    private Jedis connect(Pod pod) {
        Jedis client = new Jedis(pod.address(), manifest.port("redis"), CLIENT);
        try {
            client.auth("admin", password);
            return client;
        } catch (JedisException refused) {
            client.close();
            throw refused;
        }
    }

    private void awaitReady(Pod pod, String step) {
        KvCluster.await(step + " of kv-" + pod.index(), () -> pods.passes(pod, readiness));
        report(pod, step, "is ready");
    }

    private static void report(Pod pod, String step, String state) {
        System.out.printf(
                "%s: kv-%d %s %d ms after its start (%d ms of processor time, load %.1f)%n",
                step,
                pod.index(),
                state,
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - pod.startNanos()),
                Pods.jvmOf(pod).info().totalCpuDuration().orElse(Duration.ZERO).toMillis(),
                ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
    }

    /** Waits until all voters reach each other, and further writes are acknowledged. */
    private void awaitHealthUnderLoad() {
        KvCluster.await(
                "/restartable", () -> pods.running().stream().allMatch(pod -> pods.passes(pod, "/restartable")));
        int before = acknowledged.size();
        KvCluster.await("further writes", () -> acknowledged.size() > before + 200);
    }

    private void checkWrites() throws IOException {
        List<String> expected = List.copyOf(acknowledged);
        for (Pod pod : pods.running()) {
            for (int from = 0; from < expected.size(); from += KEYS_PER_REQUEST) {
                List<String> page = expected.subList(from, Math.min(expected.size(), from + KEYS_PER_REQUEST));
                assertEquals(page, read(pod, page));
            }
            assertEquals(
                    List.of(),
                    OwnerOnlyFilesTest.openEntriesOf(pods.volume(pod.index()).resolve("node")));
            String log = Files.readString(pods.log(pod.index()));
            assertFalse(log.contains("matches no option"), log);
            assertTrue(log.contains("member sockets use epoll"), log);
        }
        System.out.println("all " + expected.size() + " acknowledged writes are on all four nodes");
    }

    /** Repeats a read that an election has interrupted. */
    private List<String> read(Pod pod, List<String> page) {
        List<String> values = new ArrayList<>();
        KvCluster.await("a read from kv-" + pod.index(), () -> {
            try (Jedis client = connect(pod)) {
                return values.addAll(client.mget(page.toArray(String[]::new)));
            } catch (JedisException refused) {
                return false;
            }
        });
        return values;
    }
}
