// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lettuce.core.cluster.RedisClusterClient;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.HostAndPort;

/**
 * Six Redis Cluster clients with their default settings write and read while groups move, and while a host is killed.
 * Each client works in rounds, and a round touches all groups.
 */
@Tag("thorough")
@Timeout(400)
class ClusterClientsIT {

    private static final String HOST = "127.0.0.1";
    private static final String OK = "ok";
    private static final int KEYS = 16;

    @TempDir
    Path home;

    private final List<Worker> workers = new ArrayList<>();
    private final List<AutoCloseable> clients = new ArrayList<>();
    private volatile boolean stopping;

    /** Writes a value to several keys, and reads it back. Returns {@link #OK} or a problem. */
    private interface Round {
        String run(String value) throws Exception;
    }

    /** Runs the rounds of one client. */
    private final class Worker extends Thread {

        private final Round round;
        private final AtomicInteger successes = new AtomicInteger();
        private final Queue<String> problems = new ConcurrentLinkedQueue<>();

        Worker(String name, Round round) {
            super(name);
            this.round = round;
        }

        @Override
        public void run() {
            for (int value = 1; !stopping; value++) {
                String result;
                try {
                    result = round.run(Integer.toString(value));
                } catch (Exception | AssertionError e) {
                    result = e.toString();
                }
                if (OK.equals(result)) {
                    successes.incrementAndGet();
                } else {
                    problems.add(getName() + ": " + result);
                }
            }
        }
    }

    @Test
    void clientsWorkThroughMovesAndAKill() throws Exception {
        // A long election timeout keeps a busy machine from electing leaders by itself.
        try (KvHosts hosts = new KvHosts(home, 4, "--groups=4", "--election-timeout=1500ms")) {
            for (int host = 2; host <= 4; host++) {
                hosts.spawn(host);
            }
            hosts.embed(1);
            hosts.awaitReady();
            hosts.move(1, 2, 1, 3);
            hosts.move(2, 3, 1, 4);
            hosts.move(3, 4, 2, 3);
            hosts.move(4, 1, 2, 4);
            try {
                startClients(hosts.port(1));
                assertEquals(List.of(), awaitRounds());

                // In this order no host regains slots. redis-benchmark cannot follow to a master that had none.
                hosts.move(2, 2, 1, 4);
                hosts.move(1, 4, 1, 3); // the owner loses its replica
                assertEquals(List.of(), awaitRounds());

                hosts.kill(4); // it owns groups 1 and 3
                assertNoWrongValue(awaitRounds());
                assertEquals(List.of(), awaitRounds());
            } finally {
                stopClients();
            }
        }
    }

    @Test
    void clientsWorkWhileOneGroupOnThreeHostsGrowsToSixteenOnSix() throws Exception {
        try (KvHosts hosts = new KvHosts(home, 3, "--groups=1", "--election-timeout=1500ms")) {
            hosts.spawn(2);
            hosts.spawn(3);
            hosts.embed(1);
            hosts.awaitReady();
            try (SplitLoad load = new SplitLoad(hosts.port(1))) {
                startLibraries(hosts.port(1));
                assertEquals(List.of(), awaitRounds());
                load.awaitProgress();

                operate(hosts, "group split --to 8").assertSucceeded();
                assertEquals(List.of(), awaitRounds());
                assertEquals(0, load.awaitProgress());

                assertEquals(3, operate(hosts, "group split --to 16 --wait=0").exitCode());
                hosts.kill(3);
                hosts.spawn(3);
                KvCluster.await(
                        "16 groups", () -> operate(hosts, "group split --to 16").exitCode() == 0);
                for (int host = 4; host <= 6; host++) {
                    hosts.spawn(host, "--join", "--advertise=" + hosts.memberAddress(host));
                    operate(hosts, "host add n" + host + " " + hosts.memberAddress(host))
                            .assertSucceeded();
                }
                assertNoWrongValue(awaitRounds());
                assertEquals(List.of(), awaitRounds());
                load.stopAndCheck();
            } finally {
                stopClients();
            }
        }
    }

    private static CommandRun operate(KvHosts hosts, String command) {
        return CommandRun.of((command + " --server=" + HOST + ":" + hosts.port(1)).split(" ", -1));
    }

    private static void assertNoWrongValue(List<String> duringKill) {
        System.out.println("problems after the kill: " + duringKill);
        assertEquals(
                List.of(),
                duringKill.stream()
                        .filter(each -> each.matches("(?s).*(wrong value|Assertion).*"))
                        .toList());
    }

    /** Waits until each client has finished three more rounds, and returns all problems since the last call. */
    private List<String> awaitRounds() {
        workers.forEach(worker -> worker.successes.set(0));
        List<String> problems = new ArrayList<>();
        for (Worker worker : workers) {
            KvCluster.await(
                    "the rounds of " + worker.getName(),
                    () -> worker.successes.get() >= 3 || worker.problems.size() > 10_000);
            assertTrue(worker.successes.get() >= 3, () -> worker.problems.peek());
        }
        for (Worker worker : workers) {
            Stream.generate(worker.problems::poll)
                    .takeWhile(Objects::nonNull)
                    .distinct()
                    .forEach(problems::add);
        }
        return problems;
    }

    private void startClients(int port) throws IOException {
        String cli = RedisPrograms.require("redis-cli", "redis-cli", "--version");
        String benchmark = RedisPrograms.require("redis-benchmark", "redis-benchmark", "--version");
        workers.add(new Worker("redis-cli", value -> runCli(cli, port, value)));
        workers.add(new Worker("redis-benchmark", value -> runBenchmark(benchmark, port)));
        startLibraries(port);
    }

    /** Adds the four libraries, and starts all workers. */
    private void startLibraries(int port) throws IOException {
        String python = RedisPrograms.require("redis-py", "python3", "-c", "import redis; redis.RedisCluster");
        String module = RedisPrograms.HOME.resolve("node_modules/ioredis").toString();
        String node = RedisPrograms.require("ioredis", "node", "-e", "require.resolve(process.argv[1])", module);

        workers.add(new Worker(
                "redis-py", script(python, RedisPrograms.resource("cluster.py").toString(), "" + port)));
        workers.add(new Worker(
                "ioredis", script(node, RedisPrograms.resource("cluster.js").toString(), module, "" + port)));

        var jedis = redis.clients.jedis.RedisClusterClient.create(new HostAndPort(HOST, port));
        clients.add(jedis);
        workers.add(new Worker("Jedis", library("jedis", jedis::set, jedis::get)));

        RedisClusterClient lettuce = RedisClusterClient.create("redis://" + HOST + ":" + port + "?timeout=10s");
        clients.add(lettuce);
        var commands = lettuce.connect().sync();
        workers.add(new Worker("Lettuce", library("lettuce", commands::set, commands::get)));
        workers.forEach(Thread::start);
    }

    private void stopClients() throws Exception {
        stopping = true;
        for (Worker worker : workers) {
            worker.join(KvHosts.TIMEOUT.toMillis());
        }
        for (AutoCloseable client : clients) {
            client.close();
        }
    }

    private static Round library(String name, BiConsumer<String, String> set, UnaryOperator<String> get) {
        return value -> {
            IntStream.range(0, KEYS).forEach(key -> set.accept(name + ":" + key, value));
            List<String> values = IntStream.range(0, KEYS)
                    .mapToObj(key -> get.apply(name + ":" + key))
                    .toList();
            return values.equals(Collections.nCopies(KEYS, value)) ? OK : "wrong value: " + values + ", not " + value;
        };
    }

    private Round script(String... command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        clients.add(() -> KvCluster.kill(process));
        BufferedWriter input = process.outputWriter(StandardCharsets.UTF_8);
        BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
        return value -> {
            input.write(value + "\n");
            input.flush();
            return output.readLine();
        };
    }

    /** Sends all commands through one process, which changes its host at each redirect. */
    private String runCli(String program, int port, String value) throws IOException {
        Stream<String> lines = IntStream.range(0, KEYS)
                .boxed()
                .flatMap(key -> Stream.of("SET cli:" + key + " " + value, "GET cli:" + key));
        Path input = Files.write(home.resolve("commands"), lines.toList());
        String output = Tools.run("sh", "-c", "exec \"$0\" -c -p $1 < \"$2\"", program, "" + port, input.toString())
                .output();
        String replies = output.lines()
                .filter(line -> !line.startsWith("-> Redirected"))
                .collect(Collectors.joining(" ", "", " "));
        return replies.equals(("OK " + value + " ").repeat(KEYS)) ? OK : replies;
    }

    /** The program never reconnects, so a run that loses its host fails or hangs. The next run must succeed. */
    private String runBenchmark(String program, int port) throws IOException, InterruptedException {
        Path log = home.resolve("benchmark.log");
        Process process = new ProcessBuilder(
                        program, "--cluster", "-p", "" + port, "-t", "set,get", "-n", "400", "-c", "8", "--csv")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        boolean hasEnded = process.waitFor(30, TimeUnit.SECONDS);
        KvCluster.kill(process);
        String output = Files.readString(log);
        return hasEnded && process.exitValue() == 0 && output.contains("\"GET\",")
                ? OK
                : (hasEnded ? "" : "hangs: ") + output;
    }
}
