// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static io.paxos.RecordingMachine.bytes;
import static io.paxos.RecordingMachine.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.SessionGateway;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.internal.model.Command;
import io.paxos.internal.session.SessionOpening;
import io.paxos.model.SessionId;
import io.paxos.testing.TestCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A node survives exceptions and interrupts from its state machine, unless they can affect the state. */
@Tag("slow")
@Timeout(60)
class StateMachineFailuresTest {

    private static final List<Throwable> FAILURES = List.of(
            new UnsupportedOperationException("immutable list"),
            new UncheckedIOException(new IOException("wrapped")),
            new TimeoutException("undeclared"),
            new StackOverflowError("deep tree"));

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

    private static Throwable failureOf(CompletableFuture<?> future) {
        return assertThrows(ExecutionException.class, future::get).getCause();
    }

    @Test
    void aFailedSnapshotKeepsTheLogAndTheNextOneSucceeds() throws Exception {
        PaxosNode node = start(builder -> {});
        for (Throwable failure : FAILURES) {
            machine.onSnapshot = HookedMachine.throwing(failure);
            assertSame(failure, failureOf(node.snapshot()));
            machine.onSnapshot = () -> {};
            machine.onWrite = HookedMachine.throwing(failure);
            assertSame(failure, failureOf(node.snapshot()));
            assertFalse(DetailedStatus.of(node.status()).isTakingSnapshot());
            assertEquals(0, DetailedStatus.of(node.status()).floor());
            assertEquals("a", text(node.submitAndWait(bytes("a"), TIMEOUT)));
        }
        machine.onWrite = () -> {};
        assertEquals(node.snapshot().get(), DetailedStatus.of(node.status()).snapshotSlot());
    }

    @Test
    void scheduledSnapshotsResumeAfterAnUnsupportedOperationException() {
        machine.onSnapshot = () -> {
            machine.onSnapshot = () -> {};
            throw new UnsupportedOperationException("a bug");
        };
        PaxosNode node = start(builder -> builder.snapshotEverySlots(4));
        eventually("the node takes a snapshot", () -> {
            node.submitAndWait(bytes("a"), TIMEOUT);
            return DetailedStatus.of(node.status()).snapshotSlot() > 0;
        });
    }

    @Test
    void interruptsFromApplicationCodeCloseNoFile() throws Exception {
        Runnable interrupt = () -> Thread.currentThread().interrupt();
        machine.onApply = interrupt;
        machine.onQuery = interrupt;
        machine.onSnapshot = interrupt;
        machine.onWrite = interrupt;
        machine.snapshotBytes = 1_200_000; // More than one chunk, so that the interrupted method uses the file itself.
        PaxosNode node =
                cluster.start(1, machine, builder -> builder.completeInline().snapshotWritePercentMax(100));
        assertTrue(Thread.interrupted(), "start() takes the first snapshot, and keeps the interrupt status");
        node.awaitReady(TIMEOUT);
        for (int i = 0; i < 3; i++) {
            node.submit(bytes("a")).thenRun(interrupt).join();
            Thread.interrupted(); // The callback runs on this thread if the result arrives first.
            long slot = node.queryAndWait(ReadLevel.LINEARIZABLE, bytes("q"), TIMEOUT)
                    .slot();
            assertTrue(node.snapshot().get() >= slot);
        }
        cluster.stop(cluster.node(1));

        HookedMachine next = new HookedMachine();
        next.snapshotBytes = machine.snapshotBytes;
        next.onApply = interrupt;
        next.onRestore = interrupt;
        PaxosNode restarted = cluster.start(1, next, builder -> {});
        assertTrue(Thread.interrupted(), "the caller of start() keeps its interrupt status");
        assertEquals("b", text(restarted.submitAndWait(bytes("b"), TIMEOUT)));
    }

    @Test
    void aFailingDigestDoesNotStopTheNode() {
        AtomicInteger calls = new AtomicInteger();
        machine.onDigest = () -> {
            calls.incrementAndGet();
            throw new IllegalStateException("a bug");
        };
        PaxosNode node = start(builder -> builder.batchCommandsMax(1));
        for (int i = 0; i < 256; i++) {
            var _ = node.submit(bytes("a"), TIMEOUT);
        }
        assertEquals("b", text(node.submitAndWait(bytes("b"), TIMEOUT)));
        assertEquals(1, calls.get());
    }

    @Test
    void anUndeclaredExceptionOfAQueryReachesTheCaller() {
        PaxosNode node = start(builder -> {});
        IOException failure = new IOException("truncated");
        machine.onQuery = HookedMachine.throwing(failure);
        assertSame(failure, failureOf(node.query(ReadLevel.LOCAL, bytes("q"))));
        assertTrue(node.health().isLive());
    }

    @Test
    void anInvalidLocalCommandIsRefusedAndLeavesNoGap() throws Exception {
        PaxosNode node = start(builder -> {});
        for (Throwable failure : FAILURES) {
            machine.onValidate = HookedMachine.throwing(failure);
            InvalidCommandException refusal =
                    assertThrows(InvalidCommandException.class, () -> node.submitAndWait(bytes("bad"), TIMEOUT));
            assertSame(failure, refusal.getCause());
            assertFalse(refusal.mayHaveBeenApplied());
            assertEquals(
                    new Outcome.Refused(Outcome.Reason.INVALID, "the state machine refused the command: " + failure),
                    node.execute(bytes("bad")).get());
        }
        machine.onValidate = () -> {};
        node.submitAndWait(bytes("good"), TIMEOUT);
        assertEquals(List.of("good"), machine.applied);
    }

    @Test
    void theGatewayRefusesAnInvalidCommandAndLeavesItsNumberFree() {
        SessionGateway gateway = SessionGateway.of(start(builder -> {}).clients());
        SessionId session = new SessionId(0, 7);
        byte[] opening =
                SessionOpening.at(gateway.agreedTimeMillis(), 1, 2, 600_000).encode();
        Command open = new Command(Command.Kind.SESSION_OPEN, session, 1, 1, 0, opening);
        Command bad = new Command(Command.Kind.COMMAND, session, 1, 2, 0, bytes("bad"));
        Command good = new Command(Command.Kind.COMMAND, session, 1, 2, 0, bytes("good"));

        machine.onValidate = HookedMachine.throwing(new IllegalArgumentException("two\nlines" + "x".repeat(5_000)));
        assertTrue(gateway.submit(List.of(open)), "an opening is not a command for the state machine");
        String reason = assertThrows(IllegalArgumentException.class, () -> gateway.submit(List.of(bad)))
                .getMessage();
        assertEquals(Optional.of(reason), gateway.validate(bad.payload()));
        assertTrue(reason.contains("two lines") && reason.length() < 256, reason);

        machine.onValidate = () -> {};
        assertEquals(Optional.empty(), gateway.validate(good.payload()));
        eventually("a command is applied", () -> gateway.submit(List.of(open, good)) && !machine.applied.isEmpty());
        assertEquals(List.of("good"), machine.applied);
    }
}
