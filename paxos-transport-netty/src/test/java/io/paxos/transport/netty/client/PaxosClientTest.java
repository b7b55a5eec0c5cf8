// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.CommandTooLargeException;
import io.paxos.InvalidCommandException;
import io.paxos.NodeClosedException;
import io.paxos.Outcome;
import io.paxos.PaxosException;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.StateMachine;
import io.paxos.UnknownOutcomeException;
import io.paxos.internal.facade.PublicOutcomes;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.model.Entry;
import io.paxos.testing.TestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/** The methods of a client, against one real node whose state machine rejects commands that begin with "bad". */
@Tag("slow")
@Timeout(120)
class PaxosClientTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final List<String> APPLIED = new CopyOnWriteArrayList<>();

    private static TestCluster<Echo> cluster;
    private static PaxosNode node;
    private static NettyClientEndpoint endpoint;

    private static final class Echo implements StateMachine {
        @Override
        public void validate(byte[] command) {
            if (text(command).startsWith("bad")) {
                throw new IllegalArgumentException("cannot parse " + text(command));
            }
        }

        @Override
        public byte[] apply(Entry entry) {
            APPLIED.add(text(entry.command()));
            return entry.command();
        }

        @Override
        public byte[] query(byte[] query) {
            validate(query);
            return query;
        }
    }

    @BeforeAll
    static void start() throws IOException {
        cluster = TestCluster.of(1, Echo::new);
        node = cluster.node(1);
        endpoint = NettyClientEndpoint.on("127.0.0.1", 0)
                .gateway(node.clients())
                .helloTimeout(LONG)
                .start();
    }

    @AfterAll
    static void stop() {
        endpoint.close();
        cluster.close();
    }

    private static PaxosClientBuilder builder() {
        return PaxosClient.builder()
                .addresses("n1=127.0.0.1:" + endpoint.localAddress().getPort())
                .timeout(LONG)
                .connectTimeout(LONG)
                .answerTimeout(LONG)
                .silenceTimeout(LONG);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.US_ASCII);
    }

    @Test
    void nullArgumentsAreRejectedAndUseNoCapacity() throws InterruptedException {
        byte[] query = bytes("q");
        try (PaxosClient client =
                builder().inFlightReadsMax(1).inFlightCommandsMax(1).connect()) {
            assertThrows(NullPointerException.class, () -> client.query(null, query));
            assertThrows(NullPointerException.class, () -> client.query(ReadLevel.LOCAL, null));
            assertThrows(NullPointerException.class, () -> client.queryAndWait(null, query, LONG));
            assertThrows(NullPointerException.class, () -> client.ask(null, LONG));
            assertEquals(
                    "q", text(client.queryAndWait(ReadLevel.LOCAL, query, LONG).value()));
            assertEquals("c", text(client.submitAndWait(bytes("c"), LONG)));
        }
    }

    @Test
    void invalidCommandsInAPipelineAreRefusedAndTheOthersTakeEffectInOrder() {
        APPLIED.clear();
        int sessionsBefore = SessionGateway.of(node.clients()).sessionCount();
        List<String> commands = IntStream.range(0, 60)
                .mapToObj(i -> (i % 7 < 2 ? "bad" : "good") + i)
                .toList();
        try (PaxosClient client = builder().connect()) {
            List<CompletableFuture<Outcome>> futures = commands.stream()
                    .map(command -> client.execute(bytes(command)))
                    .toList();
            for (int i = 0; i < commands.size(); i++) {
                Outcome outcome = futures.get(i).join();
                if (commands.get(i).startsWith("bad")) {
                    Outcome.Refused refused = assertInstanceOf(Outcome.Refused.class, outcome);
                    assertEquals(Outcome.Reason.INVALID, refused.reason());
                    assertTrue(refused.detail().contains("cannot parse bad" + i), refused.detail());
                } else {
                    assertEquals(commands.get(i), text(outcome.resultOrThrow()));
                }
            }
        }
        assertEquals(
                commands.stream().filter(command -> command.startsWith("good")).toList(), APPLIED);
        assertTrue(
                SessionGateway.of(node.clients()).sessionCount() <= sessionsBefore + 1,
                "a rejection must not use up a session");
    }

    @Test
    void failuresHaveTheSameTypesAsOnANode() {
        PaxosClient client = builder().inFlightBytesMax(100).connect();
        try (client) {
            client.awaitReady(LONG);
            assertEquals("a", text(client.submit(bytes("a")).join()));
            assertInstanceOf(
                    InvalidCommandException.class,
                    client.submit(bytes("bad"))
                            .handle((result, failure) -> failure)
                            .join());
            assertThrows(CommandTooLargeException.class, () -> client.submitAndWait(new byte[101], LONG));
            assertEquals(
                    List.of(true, false, true),
                    client.submitAll(List.of(bytes("x"), bytes("bad"), bytes("y"))).stream()
                            .map(future -> future.handle((result, failure) -> failure == null)
                                    .join())
                            .toList());
            PaxosException read = assertThrows(
                    RemoteReadException.class, () -> client.queryAndWait(ReadLevel.LOCAL, bytes("bad"), LONG));
            assertFalse(read.mayHaveBeenApplied());
            Thread.currentThread().interrupt();
            assertThrows(UnknownOutcomeException.class, () -> client.submitAndWait(bytes("b"), LONG));
            assertTrue(Thread.interrupted());
        }
        assertThrows(NodeClosedException.class, () -> client.submitAndWait(bytes("c"), LONG));
        assertThrows(NodeClosedException.class, () -> client.awaitReady(LONG));
    }

    @Test
    void everyRefusalOfTheSessionHasAPublicReason() {
        for (CommandOutcome.Reason reason : CommandOutcome.Reason.values()) {
            Outcome outcome = PublicOutcomes.of(new CommandOutcome.Refused(reason, "detail"), null);
            assertEquals(
                    reason.name(),
                    assertInstanceOf(Outcome.Refused.class, outcome).reason().name());
        }
    }

    @Test
    void callbackCanWaitForFurtherResultsWithAnyExecutor() throws Exception {
        ExecutorService single = Executors.newSingleThreadExecutor();
        try {
            for (PaxosClientBuilder builder : List.of(
                    builder(), builder().executor(Runnable::run), builder().executor(single))) {
                try (PaxosClient client = builder.connect()) {
                    assertEquals(
                            "abc",
                            inCallback(
                                    client,
                                    () -> text(client.submitAndWait(bytes("a"), LONG))
                                            + text(client.submit(bytes("b")).join())
                                            + text(client.query(ReadLevel.LINEARIZABLE, bytes("c"))
                                                    .join()
                                                    .value())));
                }
            }
        } finally {
            single.shutdown();
        }
    }

    @Test
    void waitingOnTheIoThreadIsAnError() {
        try (PaxosClient client = builder().completeInline().connect()) {
            ExecutionException failed = assertThrows(
                    ExecutionException.class,
                    () -> inCallback(client, () -> text(client.submitAndWait(bytes("a"), LONG))));
            assertInstanceOf(IllegalStateException.class, failed.getCause());
            assertEquals("b", text(client.submitAndWait(bytes("b"), LONG)));
        }
    }

    /** Runs the work in a callback. Tries again if the future completed before the callback was attached. */
    private static String inCallback(PaxosClient client, Supplier<String> work) throws Exception {
        Thread caller = Thread.currentThread();
        String result = null;
        while (result == null) {
            result = client.execute(bytes("trigger"))
                    .thenApply(done -> Thread.currentThread().equals(caller) ? null : work.get())
                    .get(30, TimeUnit.SECONDS);
        }
        return result;
    }

    @Test
    void durationOutOfRangeNamesTheSettingThatWasCalled() {
        Duration huge = Duration.ofSeconds(Long.MAX_VALUE);
        Map<String, Executable> settings = Map.of(
                "connectTimeout", () -> builder().connectTimeout(huge),
                "answerTimeout", () -> builder().answerTimeout(Duration.ZERO),
                "silenceTimeout", () -> builder().silenceTimeout(Duration.ofMillis(39)),
                "retry max", () -> builder().retry(Duration.ofSeconds(2), Duration.ofSeconds(1)),
                "timeout", () -> builder().timeout(huge).connect(),
                "helloTimeout", () -> NettyClientEndpoint.on("127.0.0.1", 0).helloTimeout(Duration.ofDays(1)));
        settings.forEach((name, call) -> {
            String message = assertThrows(IllegalArgumentException.class, call).getMessage();
            assertTrue(message.startsWith(name + ": PT"), message);
        });
    }
}
