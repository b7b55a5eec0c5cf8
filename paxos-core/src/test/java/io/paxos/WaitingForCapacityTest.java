// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.opentelemetry.api.OpenTelemetry;
import io.paxos.opentelemetry.PaxosTracing;
import io.paxos.testing.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The node admits one command at a time, and its state machine holds the first one until the test releases it. */
@Tag("slow")
@Timeout(60)
class WaitingForCapacityTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final byte[] COMMAND = {7};

    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private final ExecutorService callers = Executors.newCachedThreadPool();
    private final TestCluster<StateMachine> cluster = TestCluster.<StateMachine>builder(() -> entry -> {
                released.join();
                return entry.command();
            })
            .voters(1)
            .configure(builder -> builder.submittedCommandsMax(1))
            .start();
    private final PaxosNode node = cluster.leader();
    private final CompletableFuture<byte[]> first = node.submit(COMMAND);

    @AfterEach
    void stop() {
        released.complete(true);
        callers.shutdownNow();
        cluster.close();
    }

    private static void awaitWaiting(Thread caller) {
        while (caller.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }
    }

    @Test
    void blockingCallersAllSucceedWhileOthersAreRefused() throws Exception {
        List<Future<byte[]>> results = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            results.add(callers.submit(() -> node.submitAndWait(COMMAND, TIMEOUT)));
            results.add(
                    callers.submit(() -> node.executeAndWait(COMMAND, TIMEOUT).resultOrThrow()));
        }
        assertThrows(OverloadedException.class, node.execute(COMMAND).join()::resultOrThrow);

        released.complete(true);

        assertArrayEquals(COMMAND, first.get());
        for (Future<byte[]> result : results) {
            assertArrayEquals(COMMAND, result.get());
        }
    }

    @Test
    void tracedCallerWaitsToo() throws Exception {
        ReplicatedLog traced = PaxosTracing.traceLog(node, OpenTelemetry.noop());
        var result = new FutureTask<>(() -> traced.submitAndWait(COMMAND, TIMEOUT));
        var caller = new Thread(result);
        caller.start();
        cluster.await("the call has begun", () -> result.isDone() || caller.getState() == Thread.State.TIMED_WAITING);

        released.complete(true);

        assertArrayEquals(COMMAND, result.get());
    }

    @Test
    void callerIsRefusedAfterItsTimeout() {
        assertThrows(OverloadedException.class, () -> node.submitAndWait(COMMAND, Duration.ofMillis(20)));
    }

    @Test
    void interruptedCallerIsRefusedAndKeepsItsStatus() {
        Thread.currentThread().interrupt();

        assertThrows(OverloadedException.class, () -> node.submitAndWait(COMMAND, Duration.ofHours(1)));
        assertTrue(Thread.interrupted());
    }

    @Test
    void interruptEndsTheWaitForAnOutcomeWithItsException() {
        Thread.currentThread().interrupt();

        assertThrows(InterruptedException.class, () -> node.executeAndWait(COMMAND, Duration.ofHours(1)));
        assertFalse(Thread.interrupted());
    }

    /** More callbacks wait than the pool has threads. Without a refusal, none would be left to deliver a result. */
    @Test
    void callbacksThatOccupyAllThreadsAreRefused() throws Exception {
        try (var roomy = TestCluster.<StateMachine>builder(() -> entry -> {
                    released.join();
                    return entry.command();
                })
                .voters(1)
                .configure(builder -> builder.submittedCommandsMax(10_000))
                .start()) {
            PaxosNode leader = roomy.leader();
            List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
            for (var result : leader.submitAll(Collections.nCopies(2_500, COMMAND), TIMEOUT)) {
                outcomes.add(result.thenApply(command -> executeWithinAnHour(leader)));
            }
            released.complete(true);

            for (CompletableFuture<Outcome> outcome : outcomes) {
                assertFalse(outcome.get() instanceof Outcome.Unknown);
            }
        }
    }

    static Outcome executeWithinAnHour(ReplicatedLog log) {
        try {
            return log.executeAndWait(COMMAND, Duration.ofHours(1));
        } catch (InterruptedException interrupted) {
            throw new AssertionError(interrupted);
        }
    }

    @Test
    void closeEndsTheWait() throws Exception {
        var outcome = new FutureTask<>(() -> node.executeAndWait(COMMAND, Duration.ofHours(1)));
        var caller = new Thread(outcome);
        caller.start();
        awaitWaiting(caller);

        var _ = callers.submit(node::close);

        assertThrows(NodeClosedException.class, outcome.get()::resultOrThrow);
    }
}
