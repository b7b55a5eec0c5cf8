// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static io.paxos.examples.kv.CounterHost.GROUPS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.transport.netty.client.PaxosClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Real host processes with dormant replicas meet kills, losses of power, and a rollback to the last release. */
@Tag("upgrade")
@Timeout(900)
class DormantHostsIT {
    private static final String CLASS_PATH = System.getProperty("java.class.path");
    private static final String DORMANT_AFTER_MILLIS = "2000";
    private static final byte[] COMMAND = new byte[256];

    /** The first groups are busy. The next ones wake in turn, and the others stay dormant. */
    private static final int BUSY_GROUPS = 12;

    private static final int WAKING_GROUPS = 16;
    private static final int UNUSED_GROUPS = GROUPS - BUSY_GROUPS - WAKING_GROUPS;
    private static final int IN_FLIGHT_PER_GROUP = 16;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path home;

    private final AtomicLongArray acknowledged = new AtomicLongArray(GROUPS + 1);
    private final List<CompletableFuture<?>> writers = new ArrayList<>();
    private volatile boolean isStopped;

    @AfterEach
    void stopWriters() {
        isStopped = true;
    }

    @Test
    @Tag("thorough")
    void acknowledgedWritesSurviveKillsAndLossesOfPower() throws IOException {
        Path mounted = home.resolve("disk");
        try (LoopDisk disk = LoopDisk.mountWithCacheOrSkip(mounted, 4L << 30);
                CounterHosts hosts = new CounterHosts(mounted, home)) {
            hosts.startStopped(CLASS_PATH, DORMANT_AFTER_MILLIS);
            writeOnce(hosts, IntStream.rangeClosed(1, GROUPS));
            try (PaxosClient client = hosts.connect()) {
                startLoad(hosts, client);
                for (int host : CounterHosts.ALL) {
                    awaitProgressAndDormancy(hosts);
                    hosts.kill(host);
                    awaitProgress();
                    hosts.startStopped(CLASS_PATH, DORMANT_AFTER_MILLIS);
                    awaitProgressAndDormancy(hosts);
                    hosts.killAll();
                    disk.losePower();
                    hosts.startStopped(CLASS_PATH, DORMANT_AFTER_MILLIS);
                }
                awaitProgress();
                stopLoad();
            }
            assertCounters(hosts);
        }
    }

    /** The hosts have the default timeouts. Only a group that wakes needs an election. */
    @Test
    @Tag("thorough")
    void loadAloneCausesNoElection() throws IOException {
        try (CounterHosts hosts = new CounterHosts(home, home)) {
            hosts.startStopped(CLASS_PATH, DORMANT_AFTER_MILLIS);
            writeOnce(hosts, IntStream.rangeClosed(1, GROUPS));
            try (PaxosClient client = hosts.connect()) {
                startLoad(hosts, client);
                awaitProgressAndDormancy(hosts);
                KvCluster.await("planned leaders", () -> hosts.ask(1, "misplaced-leaders-up-to " + BUSY_GROUPS) == 0);
                awaitProgress();
                List<Long> elections = hosts.askAll("elections-up-to " + BUSY_GROUPS);

                KvCluster.pause(30_000);
                awaitProgress();

                assertEquals(elections, hosts.askAll("elections-up-to " + BUSY_GROUPS));
                stopLoad();
            }
            assertCounters(hosts);
        }
    }

    /** Each version opens the table of the other, and wakes its replicas. */
    @Test
    void replicasFallDormantAndWakeDuringAnUpgradeAndItsRollback() throws Exception {
        String released = ReleasedServer.classPathOf(CounterHost.class);
        try (CounterHosts hosts = new CounterHosts(home, home)) {
            hosts.startStopped(released, DORMANT_AFTER_MILLIS);
            writeOnce(hosts, IntStream.rangeClosed(1, GROUPS));
            for (String classPath : List.of(CLASS_PATH, released)) {
                awaitDormant(hosts, GROUPS);
                hosts.stop(1);
                hosts.kill(2);
                hosts.startStopped(classPath, DORMANT_AFTER_MILLIS);
                writeOnce(hosts, IntStream.rangeClosed(1, GROUPS));
            }
            assertCounters(hosts);
        }
    }

    /** A connected client would keep the replicas running. */
    private void writeOnce(CounterHosts hosts, IntStream groups) {
        try (PaxosClient client = hosts.connect()) {
            groups.mapToObj(group -> write(client.log(group), group)).toList().forEach(CompletableFuture::join);
        }
    }

    /** A group's results arrive in order, so each must be the number of its acknowledged writes. */
    private CompletableFuture<?> write(PaxosClient view, int group) {
        return view.submit(COMMAND)
                .thenAccept(result -> assertEquals(
                        acknowledged.incrementAndGet(group),
                        ByteBuffer.wrap(result).getLong(),
                        () -> "the counter of group " + group));
    }

    private void startLoad(CounterHosts hosts, PaxosClient client) {
        for (int group = 1; group <= BUSY_GROUPS; group++) {
            PaxosClient view = client.log(group);
            for (int i = 0; i < IN_FLIGHT_PER_GROUP; i++) {
                CompletableFuture<Boolean> ended = new CompletableFuture<>();
                writers.add(ended);
                writeUntilStopped(view, group, ended);
            }
        }
        Runnable wakeInTurn = () -> {
            for (int turn = 0; !isStopped; turn++) {
                writeOnce(hosts, IntStream.of(BUSY_GROUPS + 1 + turn % WAKING_GROUPS));
                KvCluster.pause(200);
            }
        };
        writers.add(CompletableFuture.runAsync(wakeInTurn, task -> new Thread(task).start()));
    }

    private void writeUntilStopped(PaxosClient view, int group, CompletableFuture<Boolean> ended) {
        var _ = write(view, group).whenComplete((result, failure) -> {
            if (failure != null) {
                ended.completeExceptionally(failure);
            } else if (isStopped) {
                ended.complete(true);
            } else {
                writeUntilStopped(view, group, ended);
            }
        });
    }

    private void stopLoad() {
        isStopped = true;
        writers.forEach(CompletableFuture::join);
        System.out.println("acknowledged writes by group: " + acknowledged);
    }

    private long wakingWrites() {
        return IntStream.rangeClosed(BUSY_GROUPS + 1, GROUPS)
                .mapToLong(acknowledged::get)
                .sum();
    }

    private void awaitProgress() {
        long[] before = IntStream.rangeClosed(0, BUSY_GROUPS)
                .mapToLong(acknowledged::get)
                .toArray();
        long wakingBefore = wakingWrites();
        KvCluster.await("progress of the writers", () -> {
            writers.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
            return wakingWrites() > wakingBefore + 1
                    && IntStream.rangeClosed(1, BUSY_GROUPS)
                            .allMatch(group -> acknowledged.get(group) > before[group] + 10L * IN_FLIGHT_PER_GROUP);
        });
    }

    private void awaitProgressAndDormancy(CounterHosts hosts) {
        awaitDormant(hosts, UNUSED_GROUPS);
        awaitProgress();
    }

    private static void awaitDormant(CounterHosts hosts, int replicasMin) {
        KvCluster.await(
                replicasMin + " dormant replicas on each host",
                () -> hosts.askAll("dormant").stream().allMatch(count -> count >= replicasMin));
    }

    /** Each host reads its own replica. */
    private void assertCounters(CounterHosts hosts) {
        for (int group = 1; group <= GROUPS; group++) {
            long writes = acknowledged.get(group);
            assertEquals(List.of(writes, writes, writes), hosts.askAll("counter " + group), "group " + group);
        }
    }
}
