// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.runtime;

import io.paxos.internal.node.runtime.report.LatencyTracker;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Runs the apply task of one group on a shared {@link Lane} while it is fast, and otherwise on a worker of its own.
 * Slow state machines thus run in parallel, and delay no fast one.
 */
final class ApplyExecutor implements Executor {
    /** A longer run justifies a thread switch. */
    private static final long FAST_NANOS_MAX = TimeUnit.MICROSECONDS.toNanos(300);

    /** After one run of this length, the group leaves the lane at once. */
    static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Executor lane;
    private final Executor workers;
    private final LongSupplier clockNanos;
    private final LatencyTracker latency = LatencyTracker.assumedFast(FAST_NANOS_MAX);
    private volatile boolean isFast = true;

    ApplyExecutor(Executor lane, Executor workers, LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
        this.lane = lane;
        this.workers = workers;
    }

    @Override
    public void execute(Runnable task) {
        if (isFast) {
            lane.execute(() -> runOnLane(task));
        } else {
            workers.execute(() -> runTimed(task));
        }
    }

    /** A task queues itself again before its duration is known, so the choice of the lane may be outdated. */
    private void runOnLane(Runnable task) {
        if (isFast) {
            runTimed(task);
        } else {
            execute(task);
        }
    }

    private void runTimed(Runnable task) {
        long startNanos = clockNanos.getAsLong();
        task.run();
        record(clockNanos.getAsLong() - startNanos);
    }

    private synchronized void record(long nanos) {
        latency.record(nanos);
        isFast = latency.isFast();
    }
}
