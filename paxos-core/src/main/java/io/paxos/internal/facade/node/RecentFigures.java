// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.internal.facade.NodeCounts;
import io.paxos.internal.node.figures.FigureValues;
import io.paxos.internal.node.figures.FigureWindows;
import io.paxos.internal.node.runtime.report.CommandMeter;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes the measurements of a running node to {@link FigureWindows}, which keeps the last minute. The node reports
 * successes at once. Failures and waiting commands come from the periodic samples of its counts. Thread-safe.
 */
public final class RecentFigures implements CommandMeter.AnswerListener {
    private static final int WINDOWS = (int) (60_000 / FigureWindows.WINDOW_MILLIS);
    private static final int LATENCIES_PER_WINDOW_MAX = 64;

    private final FigureWindows windows = FigureWindows.bounded(WINDOWS, LATENCIES_PER_WINDOW_MAX);
    private final Supplier<NodeCounts> currentCounts;
    private final long originNanos;
    private NodeCounts previous;
    /** The commands that {@link #windows} counts as in progress. */
    private long waiting;

    private volatile @Nullable ComputedFigures cached;

    private record ComputedFigures(long window, FigureValues values) {}

    public RecentFigures(Supplier<NodeCounts> currentCounts) {
        NodeCounts first = currentCounts.get();
        this.currentCounts = currentCounts;
        this.originNanos = first.uptimeNanos();
        this.previous = first;
    }

    @Override
    public synchronized void answered(long nowNanos, long latencyNanos, int commands) {
        endWait(commands, micros(nowNanos - latencyNanos));
        windows.recordSuccesses(micros(nowNanos), latencyNanos / 1_000, commands);
    }

    @Override
    public void onStatus() {
        sampled(currentCounts.get());
    }

    synchronized void sampled(NodeCounts counts) {
        if (counts.uptimeNanos() < previous.uptimeNanos()) {
            return; // Another thread has delivered a newer sample.
        }
        long nowMicros = micros(counts.uptimeNanos());
        long failed = failures(counts) - failures(previous);
        endWait(failed, nowMicros);
        windows.recordFailures(nowMicros, failed);
        windows.recordProposals(nowMicros, counts.proposals() - previous.proposals());
        windows.recordRejections(nowMicros, counts.rejections() - previous.rejections());
        if (counts.commandsWaiting() >= waiting) {
            windows.recordStarts(nowMicros, counts.commandsWaiting() - waiting);
        } else {
            // A sample is not atomic, so the previous one can include commands that had just ended.
            windows.recordWithdrawals(micros(previous.uptimeNanos()), waiting - counts.commandsWaiting());
        }
        waiting = counts.commandsWaiting();
        previous = counts;
    }

    /**
     * Returns the figures, computed at most once per time window. Also records {@code counts} as a sample, because a
     * stalled node delivers no periodic samples.
     */
    FigureValues values(NodeCounts counts) {
        long window = micros(counts.uptimeNanos()) / 1_000 / FigureWindows.WINDOW_MILLIS;
        ComputedFigures computed = cached;
        if (computed == null || computed.window() != window) {
            // Compute on a copy, so that the node's threads do not wait for this object's lock meanwhile.
            computed = new ComputedFigures(window, sampleAndCopy(counts).overallFigures());
            cached = computed;
        }
        return computed.values();
    }

    private synchronized FigureWindows sampleAndCopy(NodeCounts counts) {
        sampled(counts);
        return windows.copy();
    }

    /**
     * Subtracts finished commands from {@link #waiting}. A command that began after the last sample is not yet counted
     * as waiting. For such commands, this method records a start at {@code beganMicros}.
     */
    private void endWait(long commands, long beganMicros) {
        long seen = Math.min(commands, waiting);
        waiting -= seen;
        if (commands > seen) {
            windows.recordStarts(beganMicros, commands - seen);
        }
    }

    private static long failures(NodeCounts counts) {
        return counts.commandsRefused() + counts.commandsUnknown();
    }

    private long micros(long nanos) {
        return Math.max(0, nanos - originNanos) / 1_000;
    }
}
