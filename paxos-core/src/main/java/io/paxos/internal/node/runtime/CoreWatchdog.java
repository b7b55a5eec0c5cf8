// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.node.work.NodeTicks;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Checks that the {@linkplain CoreLoop core} makes progress, and runs the shutdown at the end. Stops the node if the
 * core hangs, for example in a transport that blocks. Counts checks instead of time, so that a pause of the whole
 * process does not stop the node.
 */
final class CoreWatchdog implements SerialTask {
    private static final long INTERVAL_MILLIS = 500;
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(INTERVAL_MILLIS);

    private final BatchQueue<Void> queue = new BatchQueue<>();
    private final StopSignal stop;
    private final NodeTicks ticks;
    private final long checksMax;
    private final LongSupplier iterations;
    private final Runnable periodicWork;
    private final Runnable shutdown;
    private long previousIterations = -1;
    private long stalledChecks;

    /** @param iterations returns the number of iterations that the core has completed */
    CoreWatchdog(
            StopSignal stop,
            NodeTicks ticks,
            long stopAfterMillis,
            LongSupplier iterations,
            Runnable periodicWork,
            Runnable shutdown) {
        this.stop = stop;
        this.ticks = ticks;
        this.checksMax = Math.max(2, stopAfterMillis / INTERVAL_MILLIS);
        this.iterations = iterations;
        this.periodicWork = periodicWork;
        this.shutdown = shutdown;
        stop.setListener(queue::close);
    }

    @Override
    public BatchQueue<?> queue() {
        return queue;
    }

    @Override
    public NodeTicks ticks() {
        return ticks;
    }

    @Override
    public long begin() {
        return INTERVAL_NANOS;
    }

    @Override
    public long runOnce() {
        periodicWork.run();
        long current = iterations.getAsLong();
        stalledChecks = current == previousIterations ? stalledChecks + 1 : 0;
        previousIterations = current;
        if (stalledChecks >= checksMax) {
            stop.fail("the core thread hangs: it completed no iteration for " + checksMax * INTERVAL_MILLIS + " ms");
        }
        return INTERVAL_NANOS;
    }

    @Override
    public void finish() {
        ticks.end();
        shutdown.run();
    }
}
