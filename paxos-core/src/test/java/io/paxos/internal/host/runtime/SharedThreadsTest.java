// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.runtime;

import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.host.HostParts;
import io.paxos.internal.node.runtime.BatchQueue;
import io.paxos.internal.node.runtime.NodeThreads;
import io.paxos.internal.node.runtime.SerialTask;
import io.paxos.internal.node.runtime.StopSignal;
import io.paxos.internal.node.runtime.TaskRunner;
import io.paxos.internal.node.work.NodeTicks;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class SharedThreadsTest {
    private final HostParts host = new HostParts();
    private final SharedThreads threads = new SharedThreads("n1", host.ticks, failure -> {});
    private final StopSignal stop = new StopSignal();

    /** Runs its queued actions, and counts its runs. */
    private final class Task implements SerialTask {
        final BatchQueue<Runnable> queue = new BatchQueue<>();
        final AtomicInteger runs = new AtomicInteger();
        final AtomicInteger finishes = new AtomicInteger();
        final NodeTicks gate = host.newReplica(new HostParts.Load()).ticks();
        final long waitNanos;

        Task(long waitNanos) {
            this.waitNanos = waitNanos;
        }

        @Override
        public BatchQueue<?> queue() {
            return queue;
        }

        @Override
        public NodeTicks ticks() {
            return gate;
        }

        @Override
        public long begin() {
            return waitNanos;
        }

        @Override
        public long runOnce() {
            runs.incrementAndGet();
            queue.poll().forEach(Runnable::run);
            return waitNanos;
        }

        @Override
        public void finish() {
            finishes.incrementAndGet();
        }
    }

    @BeforeEach
    void startTimer() {
        threads.start();
    }

    @AfterEach
    void close() {
        stop.close();
        threads.close();
    }

    private TaskRunner start(Task task, boolean mayBlock) {
        return start(task, mayBlock, stop);
    }

    private TaskRunner start(Task task, boolean mayBlock, StopSignal signal) {
        TaskRunner runner = threads.runnerFor(
                "test", mayBlock ? NodeThreads.ThreadRole.APPLY : NodeThreads.ThreadRole.CORE, task, signal);
        runner.start();
        return runner;
    }

    @Test
    void moreBlockedTasksThanThreadsDoNotStarveAnother() {
        CompletableFuture<Void> release = new CompletableFuture<>();
        for (int i = 0; i < 50; i++) {
            Task blocked = new Task(SerialTask.UNTIL_WOKEN);
            blocked.queue.put(release::join);
            start(blocked, true);
        }
        Task last = new Task(SerialTask.UNTIL_WOKEN);
        start(last, true);
        last.queue.put(() -> release.complete(null));
        release.join();
        assertEquals(1, last.runs.get());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTaskGetsEveryItemAndItsTicksAndNeverRunsTwiceAtOnce(boolean mayBlock) throws InterruptedException {
        Task task = new Task(1);
        TaskRunner runner = start(task, mayBlock);
        eventually("ticks without items", () -> task.runs.get() > 3);
        int[] count = {0};
        IntStream.range(0, 20_000).parallel().forEach(i -> task.queue.put(() -> count[0]++));
        CompletableFuture<Integer> seen = new CompletableFuture<>();
        task.queue.put(() -> seen.complete(runner.isRunningOnCurrentThread() ? count[0] : -1));
        assertEquals(20_000, seen.join());

        stop.close();
        assertTrue(runner.awaitEnd(TimeUnit.SECONDS.toNanos(30)));
        assertEquals(1, task.finishes.get());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theTimerKeepsNoReferenceToATaskThatHasEnded(boolean mayBlock) throws InterruptedException {
        WeakReference<Task> ended = runUntilItsNodeStops(mayBlock);

        eventually("the task is unreachable", () -> {
            System.gc();
            return ended.get() == null;
        });
    }

    /** Stops a task that is next due in an hour. Then ends its gate, as a replica does when it closes. */
    private WeakReference<Task> runUntilItsNodeStops(boolean mayBlock) throws InterruptedException {
        Task task = new Task(TimeUnit.HOURS.toNanos(1));
        StopSignal ownStop = new StopSignal();
        TaskRunner runner = start(task, mayBlock, ownStop);
        task.queue.put(() -> {});
        eventually("the item", () -> task.runs.get() == 1);
        task.queue.put(ownStop::close);
        assertTrue(runner.awaitEnd(TimeUnit.SECONDS.toNanos(30)));
        task.gate.end();
        return new WeakReference<>(task);
    }

    @Test
    void aTaskBehindAClosedGateGetsItemsButNoTicks() {
        Task sleeping = new Task(1);
        Task awake = new Task(1);
        HostParts.sleepFor(sleeping.gate, TimeUnit.HOURS.toMillis(1), new HostParts.Load());
        start(sleeping, false);
        start(awake, false);
        eventually("ticks of the other task", () -> awake.runs.get() > 5);
        assertEquals(0, sleeping.runs.get());

        sleeping.queue.put(() -> {});
        eventually("the item", () -> sleeping.runs.get() == 1);
        HostParts.sleepFor(sleeping.gate, 1, new HostParts.Load());
        eventually("ticks after the deadline", () -> sleeping.runs.get() > 3);
    }

    @Test
    void aTaskThatThrowsStopsItsNodeAndFinishes() throws InterruptedException {
        Task task = new Task(SerialTask.UNTIL_WOKEN);
        TaskRunner runner = start(task, true);
        task.queue.put(() -> {
            throw new IllegalStateException("planted");
        });
        assertTrue(runner.awaitEnd(TimeUnit.SECONDS.toNanos(30)));
        assertEquals(
                "apply of test: java.lang.IllegalStateException: planted",
                stop.reason().reason());
        assertEquals(1, task.finishes.get());
    }

    @Test
    void aCoreThatHangsInATickHoldsBackNoOtherCoreOfThatTick() {
        CompletableFuture<Void> release = new CompletableFuture<>();
        AtomicInteger entered = new AtomicInteger();
        List<Task> cores = List.of(new Task(1), new Task(1));
        for (Task core : cores) {
            HostParts.sleepFor(core.gate, TimeUnit.HOURS.toMillis(1), new HostParts.Load());
            start(core, false);
            eventually("the parked core", core.queue::unpark);
            assertTrue(core.queue.park());
            core.queue.putWithoutWakeup(() -> {
                entered.incrementAndGet();
                release.join();
            });
        }
        threads.setTickListener(() -> cores.forEach(core -> core.gate.onInput()));
        try {
            eventually("both cores", () -> entered.get() == 2);
        } finally {
            release.complete(null);
        }
    }
}
