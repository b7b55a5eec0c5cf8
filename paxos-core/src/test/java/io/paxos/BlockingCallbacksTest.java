// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static io.paxos.RecordingMachine.bytes;
import static io.paxos.RecordingMachine.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.testing.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A callback that blocks delays neither other futures nor timeouts. */
@Tag("slow")
@Timeout(60)
class BlockingCallbacksTest {

    private final ExecutorService singleThread = Executors.newSingleThreadExecutor();
    private final CompletableFuture<Void> release = new CompletableFuture<>();

    /** Holds the state machine back until the test has chained its callbacks. */
    private final CompletableFuture<Void> chained = new CompletableFuture<>();

    private final HookedMachine machine = new HookedMachine();
    private final TestCluster<HookedMachine> cluster = TestCluster.builder(HookedMachine::new)
            .voters(1)
            .configure(HookedMachine::useShortTimeouts)
            .build();

    private PaxosNode start(Consumer<NodeBuilder> settings) {
        PaxosNode node = cluster.start(1, machine, settings);
        node.awaitReady(TIMEOUT);
        return node;
    }

    private PaxosNode startWith(String executor) {
        machine.onApply = chained::join;
        return start(builder -> {
            switch (executor) {
                case "direct" -> builder.completionExecutor(Runnable::run);
                case "single" -> builder.completionExecutor(singleThread);
                case "inline" -> builder.completeInline();
                default -> {}
            }
        });
    }

    @AfterEach
    void stop() {
        release.complete(null);
        cluster.close();
        singleThread.shutdown();
    }

    @ParameterizedTest
    @ValueSource(strings = {"default", "direct", "single"})
    void manyCallbacksWaitForNestedCommands(String executor) throws Exception {
        PaxosNode node = startWith(executor);
        List<CompletableFuture<byte[]>> results = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            results.add(node.submit(bytes("c" + i), TIMEOUT)
                    .thenApply(first -> node.submit(first, TIMEOUT)
                            .thenApply(second -> node.submitAndWait(second, TIMEOUT))
                            .join()));
        }
        chained.complete(null);
        for (int i = 0; i < 50; i++) {
            assertEquals("c" + i, text(results.get(i).get()));
        }
        assertEquals(150, machine.applied.size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"default", "direct", "single"})
    void allFuturesCompleteWhileCallbacksBlock(String executor) throws Exception {
        PaxosNode node = startWith(executor);
        machine.onQuery = chained::join;
        machine.onSnapshot = chained::join;
        CountDownLatch blocked = new CountDownLatch(4);
        for (CompletableFuture<?> future : List.of(
                node.submit(bytes("a")), node.query(ReadLevel.LOCAL, bytes("q")), node.snapshot(), node.snapshot())) {
            var _ = future.thenRun(() -> {
                blocked.countDown();
                release.join();
            });
        }
        chained.complete(null);
        blocked.await();

        assertEquals("b", text(node.submit(bytes("b")).get()));
        assertTrue(node.snapshot().get() > 0);
        assertThrows(
                ReadTimedOutException.class,
                () -> node.queryAndWait(ReadLevel.atLeast(1_000_000), bytes("q"), Duration.ofMillis(20)));
        assertInstanceOf(
                IllegalStateException.class,
                assertThrows(ExecutionException.class, node.transferLeadership()::get)
                        .getCause());
    }

    /** Starts more than 2,000 threads. */
    @Test
    @Tag("thorough")
    void moreWaitingCallbacksThanThreadsCauseRefusalsAndNoDeadlock() throws Exception {
        PaxosNode node = startWith("default");
        Duration timeout = Duration.ofMinutes(5);
        List<CompletableFuture<Outcome>> nested = new ArrayList<>();
        for (int i = 0; i < 3_000; i++) {
            nested.add(node.submit(bytes("a"), timeout)
                    .thenApply(a -> node.execute(a, timeout).join()));
        }
        chained.complete(null);
        int refused = 0;
        for (CompletableFuture<Outcome> future : nested) {
            if (future.get() instanceof Outcome.Refused refusal) {
                assertEquals(Outcome.Reason.OVERLOADED, refusal.reason());
                refused++;
            }
        }
        assertTrue(refused > 0);
        assertEquals(6_000 - refused, machine.applied.size());
        eventually(
                "the node accepts commands again",
                () -> node.execute(bytes("b")).join() instanceof Outcome.Done);
    }

    @Test
    void aListenerMayWaitForACommandAndDelaysNoFuture() throws Exception {
        CompletableFuture<PaxosNode> started = new CompletableFuture<>();
        CompletableFuture<byte[]> fromListener = new CompletableFuture<>();
        started.complete(start(builder -> builder.listener(new NodeListener() {
            @Override
            public void ready() {
                fromListener.complete(started.join().submitAndWait(bytes("a"), TIMEOUT));
                release.join();
            }
        })));
        assertEquals("a", text(fromListener.get()));
        assertEquals("b", text(started.get().submitAndWait(bytes("b"), TIMEOUT)));
    }

    @Test
    void anInlineCallbackThatWouldWaitForItselfGetsAnException() {
        PaxosNode node = startWith("inline");
        CompletableFuture<byte[]> nested = node.submit(bytes("a")).thenApply(a -> node.submitAndWait(a, TIMEOUT));
        chained.complete(null);
        assertInstanceOf(
                IllegalStateException.class,
                assertThrows(ExecutionException.class, nested::get).getCause());
        node.submitAndWait(bytes("b"), TIMEOUT);
        assertEquals(List.of("a", "b"), machine.applied);
    }
}
