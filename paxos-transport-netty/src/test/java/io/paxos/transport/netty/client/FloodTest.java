// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Outcome;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.ReplicatedLog;
import io.paxos.StateMachine;
import io.paxos.Watch;
import io.paxos.model.Entry;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import io.paxos.transport.netty.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Floods nodes, hosts and clients with large queries and results, in a JVM with a heap of 64 MiB. */
@Tag("slow")
final class FloodTest {
    private static final int QUERIES = 14_000;
    private static final int QUERY_BYTES = 4_000;
    private static final int COMMANDS = 1_000;
    private static final int RESULT_BYTES = 200_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private record LargeResults(boolean appliesQuickly) implements StateMachine {
        @Override
        public byte[] apply(Entry entry) {
            return new byte[RESULT_BYTES];
        }

        @Override
        public byte[] query(byte[] query) {
            return new byte[RESULT_BYTES];
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"node", "quick node", "host", "client"})
    void aFloodIsRefusedAndTheProcessLives(String subject, @TempDir Path home) throws Exception {
        Path output = home.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx64m",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        FloodTest.class.getName(),
                        subject,
                        home.resolve("data").toString(),
                        String.valueOf(Ports.free()))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertTrue(process.waitFor(180, TimeUnit.SECONDS), Files.readString(output));
            assertEquals(0, process.exitValue(), Files.readString(output));
        } finally {
            process.destroyForcibly();
        }
    }

    public static void main(String[] arguments) {
        try {
            Path directory = Path.of(arguments[1]);
            switch (arguments[0]) {
                case "host" -> floodHosts(directory);
                case "client" -> floodClient(directory, Integer.parseInt(arguments[2]));
                default -> floodNode(directory, arguments[0].equals("quick node"));
            }
            System.exit(0);
        } catch (Throwable failed) {
            failed.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
    }

    private static void floodNode(Path directory, boolean appliesQuickly) throws Exception {
        try (var cluster = TestCluster.builder(() -> new LargeResults(appliesQuickly))
                .directory(directory)
                .start()) {
            PaxosNode node = cluster.followers().get(0);
            assertEquals(COMMANDS, floodWithCommands(node, () -> false), "callbacks that keep up get every result");
            floodWithAnswers(node);
            floodWithBlockedCallbacks(node);
            floodWithWatches(node);
            cluster.isolate(node);
            floodWithQueries(node, "-Xmx");
            cluster.heal();
            assertServes(node);
            cluster.nodes().forEach(each -> assertTrue(each.health().isLive()));
        }
    }

    /** Each group has one replica, so the calls use both the own host and a stream to the other one. */
    private static void floodHosts(Path directory) throws Exception {
        try (var cluster = TestHostCluster.builder(group -> new LargeResults(false))
                .hosts(2)
                .groups(2)
                .configure(host -> host.replicas(1))
                .directory(directory)
                .start()) {
            PaxosHost<LargeResults> host = cluster.host(1);
            List<ReplicatedLog> logs = List.of(host.log(1), host.log(2));
            for (ReplicatedLog log : logs) {
                floodWithCommands(log, () -> false);
                floodWithAnswers(log);
                floodWithBlockedCallbacks(log);
                trickleWithBlockedCallbacks(log);
            }
            cluster.isolate(host);
            floodWithQueries(host.log(host.group(1).isPresent() ? 2 : 1), "backlogBytesMax");
            cluster.heal();
            for (ReplicatedLog log : logs) {
                assertServes(log);
            }
            cluster.hosts().forEach(each -> assertTrue(each.health().isLive()));
        }
    }

    private static void floodClient(Path directory, int port) throws Exception {
        try (var cluster = TestCluster.builder(() -> new LargeResults(false))
                        .voters(1)
                        .directory(directory)
                        .start();
                PaxosClient client = PaxosClient.builder()
                        .addresses("n1=127.0.0.1:" + port)
                        .inFlightReadsMax(QUERIES)
                        .connect()) {
            floodWithQueries(client, "-Xmx");
            try (var endpoint = NettyClientEndpoint.on("127.0.0.1", port)
                    .gateway(cluster.node(1).clients())
                    .start()) {
                floodWithCommands(client, () -> false);
                floodWithAnswers(client);
                floodWithBlockedCallbacks(client);
                assertServes(client);
                assertEquals(1, endpoint.connections());
            }
            assertTrue(cluster.node(1).health().isLive());
        }
    }

    /** Returns how many callers have got their result. Each callback waits while the condition holds. */
    private static int floodWithCommands(ReplicatedLog log, BooleanSupplier isBlocked) throws InterruptedException {
        var results = new AtomicInteger();
        var ended = new CountDownLatch(COMMANDS);
        List<String> wrong = Collections.synchronizedList(new ArrayList<>());
        Thread caller = Thread.currentThread();
        for (int i = 0; i < COMMANDS; i++) {
            var _ = log.execute(new byte[10], TIMEOUT).thenAccept(outcome -> {
                boolean wasQueued = Thread.currentThread() != caller;
                if (outcome instanceof Outcome.Done done && done.result().length == RESULT_BYTES) {
                    results.incrementAndGet();
                } else if (outcome instanceof Outcome.Unknown || (outcome instanceof Outcome.Refused && wasQueued)) {
                    wrong.add(outcome.toString());
                }
                while (wasQueued && isBlocked.getAsBoolean()) {
                    pause();
                }
                ended.countDown();
            });
        }
        ended.await();
        assertEquals(List.of(), wrong, "each admitted command is applied");
        return results.get();
    }

    private static void floodWithBlockedCallbacks(ReplicatedLog log) throws Exception {
        CompletableFuture<String> refusal = startBlockingCallbacks(log);
        floodWithCommands(log, () -> !refusal.isDone());
        assertRefusesAndRecovers(log, refusal.get());
    }

    /** Without a burst, only the result in flight takes the process over its budget, and only for a moment. */
    private static void trickleWithBlockedCallbacks(ReplicatedLog log) throws Exception {
        assertRefusesAndRecovers(log, startBlockingCallbacks(log).get(20, TimeUnit.SECONDS));
    }

    private static void assertRefusesAndRecovers(ReplicatedLog log, String refusal) throws InterruptedException {
        assertTrue(refusal.matches("OVERLOADED results .*-Xmx.*"), refusal);
        assertServes(log);
    }

    /** Submits commands whose callbacks block until the log refuses one. Returns that refusal. */
    private static CompletableFuture<String> startBlockingCallbacks(ReplicatedLog log) {
        CompletableFuture<String> refusal = new CompletableFuture<>();
        new Thread(() -> submitUntilRefused(log, refusal)).start();
        return refusal;
    }

    private static void submitUntilRefused(ReplicatedLog log, CompletableFuture<String> refusal) {
        Thread caller = Thread.currentThread();
        while (!refusal.isDone()) {
            var _ = log.execute(new byte[10], TIMEOUT).thenAccept(outcome -> {
                if (Thread.currentThread() != caller) {
                    refusal.join();
                } else if (outcome instanceof Outcome.Refused refused) {
                    refusal.complete(refused.reason() + " " + refused.detail());
                }
            });
            pause();
        }
    }

    private static void floodWithAnswers(ReplicatedLog log) throws InterruptedException {
        var answers = new AtomicInteger();
        var ended = new CountDownLatch(COMMANDS);
        for (int i = 0; i < COMMANDS; i++) {
            var _ = log.query(ReadLevel.LINEARIZABLE, new byte[1], TIMEOUT).whenComplete((answer, thrown) -> {
                answers.addAndGet(thrown == null ? 1 : 0);
                ended.countDown();
            });
        }
        ended.await();
        assertTrue(answers.get() > 0);
    }

    private static void floodWithWatches(ReplicatedLog log) throws InterruptedException {
        var settled = new CountDownLatch(COMMANDS);
        var refusal = new CompletableFuture<Throwable>();
        List<Watch> watches = IntStream.range(0, COMMANDS)
                .mapToObj(i -> log.watch(new byte[1], answer -> settled.countDown()))
                .toList();
        watches.forEach(watch -> watch.ended().exceptionally(thrown -> {
            refusal.complete(thrown);
            settled.countDown();
            return null;
        }));
        settled.await();
        assertTrue(refusal.join().getMessage().contains("-Xmx"));
        watches.forEach(Watch::close);
    }

    /** No leader answers, so each admitted query stays until its timeout. */
    private static void floodWithQueries(ReplicatedLog log, String setting) throws Exception {
        var refusals = new AtomicInteger();
        var ended = new CountDownLatch(QUERIES);
        for (int i = 0; i < QUERIES; i++) {
            var answer = log.query(ReadLevel.LINEARIZABLE, new byte[QUERY_BYTES], Duration.ofSeconds(3));
            boolean isQuick = answer.isDone();
            var _ = answer.whenComplete((value, thrown) -> {
                refusals.addAndGet(isQuick && thrown.getMessage().contains(setting) ? 1 : 0);
                ended.countDown();
            });
        }
        ended.await();
        assertTrue(refusals.get() > 0 && refusals.get() < QUERIES - 1_000, refusals + " refusals");
    }

    private static void assertServes(ReplicatedLog log) throws InterruptedException {
        Outcome outcome = log.executeAndWait(new byte[10], TIMEOUT);
        while (outcome instanceof Outcome.Refused refused && refused.reason() == Outcome.Reason.OVERLOADED) {
            pause();
            outcome = log.executeAndWait(new byte[10], TIMEOUT);
        }
        assertInstanceOf(Outcome.Done.class, outcome);
        assertEquals(
                RESULT_BYTES,
                log.queryAndWait(ReadLevel.LINEARIZABLE, new byte[1], TIMEOUT).value().length);
    }

    private static void pause() {
        try {
            Thread.sleep(50);
        } catch (InterruptedException interrupted) {
            throw new IllegalStateException(interrupted);
        }
    }
}
