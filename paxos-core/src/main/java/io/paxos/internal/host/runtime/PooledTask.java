// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.runtime;

import io.paxos.internal.host.link.HostTicks;
import io.paxos.internal.node.runtime.NodeThreads;
import io.paxos.internal.node.runtime.SerialTask;
import io.paxos.internal.node.runtime.StopSignal;
import io.paxos.internal.node.runtime.TaskRunner;
import io.paxos.internal.node.work.NodeTicks;
import java.util.List;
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
final class PooledTask implements TaskRunner, HostTicks.TimedTask, Runnable {
    private final String node;
    private final NodeThreads.ThreadRole role;
    private final SerialTask task;
    private final StopSignal stop;
    private final HostTicks timer;
    private final Executor pool;
    private final boolean isCore;
    private final NodeTicks ticks;

    private volatile boolean isStarted;
    private volatile boolean hasEnded;
    private volatile @Nullable Thread runningThread;

    /** The timer tick in which the task must run again. */
    private volatile long dueTick = Long.MAX_VALUE;

    // Only the thread that runs the task uses these fields.
    private boolean hasBegun;
    private HostTicks.@Nullable Timer entry;

    PooledTask(
            String node,
            NodeThreads.ThreadRole role,
            SerialTask task,
            StopSignal stop,
            HostTicks timer,
            Executor pool) {
        this.node = node;
        this.role = role;
        this.task = task;
        this.stop = stop;
        this.timer = timer;
        this.pool = pool;
        this.isCore = role == NodeThreads.ThreadRole.CORE;
        this.ticks = task.ticks();
    }

    @Override
    public void start() {
        task.queue().wakeWith(this::submit);
        isStarted = true;
        submit();
    }

    private void submit() {
        pool.execute(this);
    }

    @Override
    public long dueTick() {
        return dueTick;
    }

    @Override
    public NodeTicks ticks() {
        return ticks;
    }

    @Override
    public void onDue(List<Runnable> pass) {
        if (!task.queue().unpark()) {
            return;
        }
        if (isCore) {
            pass.add(this);
        } else {
            submit();
        }
    }

    @Override
    public boolean hasEnded() {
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
        dueTick = waitNanos == SerialTask.UNTIL_WOKEN ? Long.MAX_VALUE : timer.tickAfter(waitNanos);
        if (entry != null) {
            entry.update();
        } else if (waitNanos != SerialTask.UNTIL_WOKEN) {
            entry = timer.add(this, isCore);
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
            stop.fail(this, thrown);
            return SerialTask.DONE;
        }
    }

    private void finish() {
        try {
            task.finish();
        } catch (Throwable thrown) {
            stop.fail(this, thrown);
        } finally {
            runningThread = null;
            hasEnded = true;
            if (entry != null) {
                entry.cancel();
            }
            synchronized (this) {
                notifyAll();
            }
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
    public synchronized boolean awaitEnd(long nanos) throws InterruptedException {
        long beganNanos = System.nanoTime();
        for (long left = nanos; isStarted && !hasEnded && left > 0; left = nanos - (System.nanoTime() - beganNanos)) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        return !isStarted || hasEnded;
    }

    @Override
    public String toString() {
        return role.label() + " of " + node;
    }
}
