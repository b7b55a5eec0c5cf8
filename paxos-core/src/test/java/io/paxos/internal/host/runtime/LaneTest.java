// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.runtime;

import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.base.jvm.Pass;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LaneTest {
    private final List<Object> events = new CopyOnWriteArrayList<>();
    private final Lane lane = new Lane("lane", 2, events::add);
    private final Pass pass = Pass.ofCurrentThread();

    @AfterEach
    void close() {
        lane.close();
    }

    private void awaitEvents(Object... expected) {
        eventually("the events", () -> events.size() >= expected.length);
        assertEquals(List.of(expected), events);
    }

    /** Queues tasks in one pass. Each records the name of its thread, and requests the same flush. */
    private void runTasks(int count) {
        Runnable flush = () -> events.add("flush");
        pass.beginLending();
        for (int i = 0; i < count; i++) {
            lane.execute(() -> {
                events.add(Thread.currentThread().getName());
                Pass.ofCurrentThread().runAtEnd(flush);
            });
        }
        events.add("queued");
        pass.end();
    }

    @Test
    void aProducerRunsAFewTasksItselfWithOneFlush() {
        runTasks(2);
        String own = Thread.currentThread().getName();
        assertEquals(List.of("queued", own, own, "flush"), events);
    }

    @Test
    void theOwnThreadRunsMoreTasksAndFlushesAfterEachFullPass() {
        runTasks(Lane.PASS_TASKS_MAX + 1);
        List<String> expected = new ArrayList<>(List.of("queued"));
        expected.addAll(Collections.nCopies(Lane.PASS_TASKS_MAX, "lane"));
        expected.addAll(List.of("flush", "lane", "flush"));
        awaitEvents(expected.toArray());
    }

    @Test
    void aBorrowedThreadLeavesLaterTasksToTheLane() {
        pass.beginLending();
        lane.execute(() -> lane.execute(() -> events.add(Thread.currentThread().getName())));
        pass.end();
        awaitEvents("lane");
    }

    @Test
    void aHangingTaskHoldsBackNeitherLaterTasksNorTheOutputOfEarlierOnes() {
        CompletableFuture<Void> release = new CompletableFuture<>();
        pass.begin();
        lane.execute(() -> Pass.ofCurrentThread().runAtEnd(() -> events.add("earlier output")));
        lane.execute(() -> {
            events.add("hangs");
            release.join();
            Pass.ofCurrentThread().runAtEnd(() -> events.add("own output"));
            events.add("returns");
        });
        lane.execute(() -> events.add("later task"));
        pass.end();
        awaitEvents("hangs");

        lane.takeOverIfStalled(100, 10, Runnable::run);
        lane.takeOverIfStalled(109, 10, Runnable::run);
        awaitEvents("hangs");
        lane.takeOverIfStalled(110, 10, Runnable::run);
        lane.execute(() -> events.add("new task"));
        awaitEvents("hangs", "later task", "earlier output", "new task");

        events.clear();
        release.complete(null);
        awaitEvents("own output", "returns");
    }

    @Test
    void aThreadThatWasFoundStalledBorrowsNoLane() {
        pass.beginLending();
        try {
            pass.release();
            lane.execute(() -> events.add(Thread.currentThread().getName()));
            awaitEvents("lane");
        } finally {
            pass.end();
        }
    }

    @Test
    void anActionThatThrowsLosesNoOther() {
        var failure = new IllegalStateException("planted");
        lane.execute(() -> {
            Pass.ofCurrentThread().runAtEnd(() -> {
                throw failure;
            });
            Pass.ofCurrentThread().runAtEnd(() -> events.add("flush"));
        });
        awaitEvents("flush", failure);
    }

    @Test
    void aTaskDoesNotInheritAnInterrupt() {
        pass.begin();
        lane.execute(() -> Thread.currentThread().interrupt());
        lane.execute(() -> events.add(Thread.interrupted()));
        pass.end();
        awaitEvents(false);
    }

    @Test
    void aSlowGroupLeavesTheLaneUntilItIsFastAgain() {
        long[] nanos = {0};
        var executor = new ApplyExecutor(
                task -> {
                    events.add("lane");
                    task.run();
                },
                task -> {
                    events.add("worker");
                    task.run();
                },
                () -> nanos[0]);
        executor.execute(() -> nanos[0] += ApplyExecutor.STALL_NANOS);
        executor.execute(() -> {});
        executor.execute(() -> {});
        assertEquals(List.of("lane", "worker", "lane"), events);
    }
}
