// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs a task on a pool of {@link SharedThreads}. The task is always in one of three states.
 * <pre>
 *   parked ── item, wake-up or timer ──▶ queued in the pool ──▶ running ── nothing waits ──▶ parked
 * </pre>
 * Only the thread that takes it out of the parked state submits it, so it never runs twice at once.
 */
final class PooledTask implements TaskRunner, Runnable {
    private final String activity;
    private final SerialTask task;
    private final StopSignal stop;
    private final SharedThreads threads;
    private final Executor pool;
    private final @Nullable TickGate gate;
    private final CountDownLatch ended = new CountDownLatch(1);

    private volatile boolean isStarted;
    private volatile boolean hasEnded;
    private volatile @Nullable Thread runningThread;

    /** The timer tick in which the task must run again. */
    private volatile long dueTick = Long.MAX_VALUE;

    // Only the thread that runs the task uses these fields.
    private boolean hasBegun;
    private boolean isTimed;

    PooledTask(String activity, SerialTask task, StopSignal stop, SharedThreads threads, Executor pool) {
        this.activity = activity;
        this.task = task;
        this.stop = stop;
        this.threads = threads;
        this.pool = pool;
        this.gate = task.tickGate();
    }

    @Override
    public void start() {
        task.queue().wakeWith(this::submit);
        isStarted = true;
        submit();
    }

    void submit() {
        pool.execute(this);
    }

    boolean runsOn(Executor executor) {
        return pool.equals(executor);
    }

    /** Called by the timer. Returns true if the task was parked and is due; the caller must then run or submit it. */
    boolean claimIfDue(long tick, long tickNanos) {
        return tick >= dueTick
                && (gate == null || !gate.trySkip(tickNanos))
                && task.queue().unpark();
    }

    boolean hasEnded() {
        return hasEnded;
    }

    @Override
    public void run() {
        runningThread = Thread.currentThread();
        long waitNanos = runOnce();
        if (waitNanos == SerialTask.DONE || stop.isRequested()) {
            finish();
            return;
        }
        runningThread = null;
        dueTick = waitNanos == SerialTask.UNTIL_WOKEN ? Long.MAX_VALUE : threads.tickAfter(waitNanos);
        if (waitNanos != SerialTask.UNTIL_WOKEN && !isTimed) {
            isTimed = true;
            threads.addTimed(this);
        }
        if (waitNanos <= 0 || !task.queue().park()) {
            submit();
        }
    }

    private long runOnce() {
        try {
            if (hasBegun) {
                return stop.isRequested() ? SerialTask.DONE : task.runOnce();
            }
            hasBegun = true;
            return task.begin();
        } catch (Throwable thrown) {
            stop.fail(activity, thrown);
            return SerialTask.DONE;
        }
    }

    private void finish() {
        try {
            task.finish();
        } catch (Throwable thrown) {
            stop.fail(activity, thrown);
        } finally {
            runningThread = null;
            hasEnded = true;
            ended.countDown();
        }
    }

    @Override
    public boolean isStarted() {
        return isStarted;
    }

    @Override
    public boolean isRunningOnCurrentThread() {
        return Thread.currentThread().equals(runningThread);
    }

    @Override
    public boolean awaitEnd(long nanos) throws InterruptedException {
        return !isStarted || ended.await(nanos, TimeUnit.NANOSECONDS);
    }
}
