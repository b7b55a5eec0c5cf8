// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static io.paxos.RecordingMachine.bytes;
import static io.paxos.RecordingMachine.text;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.model.NodeId;
import io.paxos.testing.TestCluster;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The methods that wait, the end of a node, and the reasons in its errors. */
@Tag("slow")
@Timeout(60)
class NodeApiTest {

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

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aNodeHasTheMethodsOfAClient() throws Exception {
        PaxosNode node = start(builder -> {});
        assertEquals("a", text(node.execute(bytes("a")).get().resultOrThrow()));
        assertEquals("b", text(node.executeAndWait(bytes("b"), TIMEOUT).resultOrThrow()));
        assertEquals(
                "q",
                text(node.queryAndWait(ReadLevel.LINEARIZABLE, bytes("q"), TIMEOUT)
                        .value()));
        assertEquals(Optional.of(new NodeId(1)), node.leader());
        node.close();
        assertEquals(Optional.empty(), node.leader());
    }

    @Test
    void submitAllAnswersEachCommandSeparately() throws Exception {
        PaxosNode node = start(builder -> {});

        var futures = node.submitAll(List.of(bytes("a"), new byte[64 << 20], bytes("b")));

        assertEquals("a", text(futures.get(0).get()));
        assertInstanceOf(
                CommandTooLargeException.class,
                assertThrows(ExecutionException.class, futures.get(1)::get).getCause());
        assertEquals("b", text(futures.get(2).get()));
        assertEquals(List.of(), node.submitAll(List.of()));
    }

    @Test
    void submitAllKeepsTheOrder() {
        PaxosNode node = start(builder -> {});

        node.submitAll(List.of(bytes("a"), bytes("b"), bytes("c"))).forEach(CompletableFuture::join);

        assertEquals(List.of("a", "b", "c"), machine.applied);
    }

    /** The core ticks every 200 ms here. If each call waited for a tick, the test would exceed its timeout. */
    @Test
    void submitAllDoesNotWaitForATick() throws Exception {
        PaxosNode node = start(builder -> builder.completeInline()
                .heartbeat(Duration.ofSeconds(1))
                .electionTimeout(Duration.ofMillis(3_000), Duration.ofMillis(3_001)));

        for (int i = 0; i < 500; i++) {
            assertEquals("a", text(node.submitAll(List.of(bytes("a"))).get(0).get()));
        }
    }

    @Test
    void aCallerThatPollsTheStatusSeesEachSnapshotWhenItsFutureCompletes() {
        PaxosNode node = start(builder -> {});
        for (int i = 0; i < 20; i++) {
            node.submitAndWait(bytes("a"), TIMEOUT);
            CompletableFuture<Long> slot = node.snapshot();
            while (!slot.isDone()) {
                node.status();
            }
            assertEquals(slot.join(), DetailedStatus.of(node.status()).snapshotSlot());
        }
    }

    @Test
    void submitAllWithANullSubmitsNothing() {
        PaxosNode node = start(builder -> {});

        assertThrows(NullPointerException.class, () -> node.submitAll(Arrays.asList(bytes("a"), null)));

        node.submitAndWait(bytes("b"), TIMEOUT);
        assertEquals(1, RunningServers.of(node).counts().commandsApplied());
    }

    @Test
    void awaitEndWaitsUntilTheNodeIsClosed() throws Exception {
        PaxosNode node = start(builder -> {});
        FutureTask<NodeEnd> end = new FutureTask<>(node::awaitEnd);
        Thread main = new Thread(end);
        main.start();
        eventually("the thread waits", () -> main.getState() == Thread.State.WAITING);
        node.close();
        assertEquals(new NodeEnd(false, "the node was closed", Optional.empty()), end.get());
        assertFalse(node.needsOperator());
    }

    @Test
    void awaitEndReturnsTheFailure() throws Exception {
        PaxosNode node = start(builder -> {});
        ArithmeticException bug = new ArithmeticException("overflow");
        machine.onApply = HookedMachine.throwing(bug);
        assertThrows(NodeFailedException.class, () -> node.submitAndWait(bytes("a"), TIMEOUT));
        NodeEnd end = node.awaitEnd();
        assertTrue(end.failed());
        assertTrue(end.reason().contains("is not applied: java.lang.ArithmeticException. "), end.reason());
        assertEquals(Optional.of(bug), end.cause());
        assertTrue(node.needsOperator());
    }

    @Test
    void lackOfMemoryInApplyNeedsNoOperator() throws Exception {
        PaxosNode node = start(builder -> {});
        machine.onApply = HookedMachine.throwing(new OutOfMemoryError("Java heap space"));
        assertThrows(PaxosException.class, () -> node.submitAndWait(bytes("a"), TIMEOUT));
        assertTrue(node.awaitEnd().failed());
        assertFalse(node.needsOperator());
    }

    @Test
    void theStatusShowsASnapshotWhenItsFutureCompletes() throws Exception {
        PaxosNode node = start(NodeBuilder::completeInline);
        long previous = 0;
        for (int i = 0; i < 4; i++) {
            node.submitAndWait(bytes("a"), TIMEOUT);
            CompletableFuture<Long> snapshot = node.snapshot();
            DetailedStatus status =
                    DetailedStatus.of(snapshot.thenApply(slot -> node.status()).get());
            assertEquals(snapshot.get(), status.snapshotSlot());
            assertEquals(previous, status.floor());
            assertFalse(status.isTakingSnapshot());
            previous = snapshot.get();
        }
    }

    @Test
    void aLoopWithASemaphoreIsNeverRefused() throws Exception {
        PaxosNode node = start(builder -> builder.submittedCommandsMax(100));
        Semaphore permits = new Semaphore(100);
        for (int i = 0; i < 1_000; i++) {
            permits.acquire();
            var _ = node.submit(bytes("a"), TIMEOUT).whenComplete((result, failure) -> permits.release());
        }
        permits.acquire(100);
        assertEquals(1_000, machine.applied.size());
    }

    @Test
    void aTimeoutWithoutALeaderNamesTheMissingMembers() throws Exception {
        PaxosNode node = cluster.start(1, machine, builder -> builder.voters("n1", "n5", "n8"));
        Duration brief = Duration.ofMillis(20);
        for (String message : List.of(
                assertThrows(NoLeaderException.class, () -> node.submitAndWait(bytes("a"), brief))
                        .getMessage(),
                assertThrows(
                                NoLeaderException.class,
                                () -> node.queryAndWait(ReadLevel.LINEARIZABLE, bytes("q"), brief))
                        .getMessage(),
                node.executeAndWait(bytes("a"), brief).toString())) {
            assertTrue(message.contains("[n5, n8]"), message);
        }
    }

    @Test
    void theLastNodeClosesWithoutTransferringLeadership() {
        try (var pair = TestCluster.of(2, RecordingMachine::new)) {
            PaxosNode last = pair.leader();
            pair.followers().forEach(pair::stop);
            FutureTask<Boolean> transferred = new FutureTask<>(() -> {
                boolean seen = false;
                while (last.health().isLive()) {
                    seen |= last.status().role() == NodeStatus.Role.HANDING_OVER;
                    Thread.onSpinWait();
                }
                return seen;
            });
            new Thread(transferred).start();
            last.close();
            assertFalse(assertDoesNotThrow(() -> transferred.get()));
        }
    }
}
