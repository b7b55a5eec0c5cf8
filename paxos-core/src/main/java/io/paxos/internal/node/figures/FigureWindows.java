// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.figures;

import io.paxos.internal.message.Message;
import java.util.ArrayList;
import java.util.List;

/**
 * Counts operations and proposals in time windows of equal length, and computes {@link FigureValues}.
 *
 * <p>Only windows with an operation in progress count for availability. A window is unavailable if no operation
 * succeeded in it, and at least one failed or waited for the whole window.
 *
 * <p>Times are microseconds from 0. Events may be reported out of order. Not thread-safe.
 */
public final class FigureWindows {
    /** The default length of a window. */
    public static final long WINDOW_MILLIS = 100;

    private final long windowMicros;
    private final int windowsMax;
    private final int samplesMax;
    /** A ring, in which the window with number {@code n} has the index {@code n % windowsMax}. */
    private final List<Counts> windows = new ArrayList<>();

    private long nowMicros;
    private long inProgress;

    private FigureWindows(long windowMicros, int windowsMax, int samplesMax) {
        this.windowsMax = windowsMax;
        this.samplesMax = samplesMax;
        this.windowMicros = windowMicros;
    }

    /** Creates an instance that keeps every window and every latency. Its percentiles are exact. */
    public static FigureWindows unbounded(long windowMillis) {
        return new FigureWindows(1_000 * windowMillis, Integer.MAX_VALUE, Integer.MAX_VALUE);
    }

    /**
     * Creates an instance with bounded memory, and windows of the default length.
     *
     * @param windowsMax how many of the newest windows it keeps
     * @param samplesMax how many latencies it keeps per window; above this number, it keeps a uniform sample
     */
    public static FigureWindows bounded(int windowsMax, int samplesMax) {
        if (windowsMax < 1 || samplesMax < 1) {
            throw new IllegalArgumentException("both limits must be positive: " + windowsMax + ", " + samplesMax);
        }
        return new FigureWindows(1_000 * WINDOW_MILLIS, windowsMax, samplesMax);
    }

    /** Returns whether a message counts as a proposal. */
    public static boolean isProposal(Message message) {
        return message instanceof Message.Prepare || message instanceof Message.Accept;
    }

    /** Returns whether a message counts as a rejection. */
    public static boolean isRejection(Message message) {
        return message instanceof Message.Rejected;
    }

    /** Counts operations that start. They are in progress until they succeed, fail or are withdrawn. */
    public void recordStarts(long atMicros, long operations) {
        windowAt(atMicros, operations).begun += operations;
    }

    /** Counts operations that succeeded with the same latency. */
    public void recordSuccesses(long atMicros, long latencyMicros, long operations) {
        Counts window = windowAt(atMicros, -operations);
        for (long i = 0; i < operations; i++) {
            window.latencies.add(latencyMicros);
        }
    }

    /** Counts operations that were refused, or whose outcome is unknown. */
    public void recordFailures(long atMicros, long operations) {
        windowAt(atMicros, -operations).failed += operations;
    }

    /** Ends operations that count neither as a success nor as a failure. */
    public void recordWithdrawals(long atMicros, long operations) {
        windowAt(atMicros, -operations);
    }

    /** Counts proposals. */
    public void recordProposals(long atMicros, long count) {
        windowAt(atMicros, 0).proposals += count;
    }

    /** Counts rejections. */
    public void recordRejections(long atMicros, long count) {
        windowAt(atMicros, 0).rejections += count;
    }

    /** Lets time pass without an event. */
    public void advanceTo(long atMicros) {
        long next = windowCount();
        nowMicros = Math.max(nowMicros, atMicros);
        for (long number = Math.max(next, oldestWindow()); number < windowCount(); number++) {
            window(number).reset(inProgress);
        }
    }

    /** Returns the latest time that was reported. */
    public long nowMicros() {
        return nowMicros;
    }

    /** Returns the number of windows from time 0, including the current one. */
    public long windowCount() {
        return nowMicros / windowMicros + 1;
    }

    /** Returns an independent copy. Copying is much faster than computing the figures. */
    public FigureWindows copy() {
        FigureWindows copy = new FigureWindows(windowMicros, windowsMax, samplesMax);
        windows.forEach(window -> copy.windows.add(window.copy()));
        copy.nowMicros = nowMicros;
        copy.inProgress = inProgress;
        return copy;
    }

    /** Returns the figures of all windows that this instance keeps. */
    public FigureValues overallFigures() {
        return figuresBetween(0, windowCount());
    }

    /** Returns the figures of the kept windows from {@code fromWindow} up to, but excluding, {@code untilWindow}. */
    public FigureValues figuresBetween(long fromWindow, long untilWindow) {
        long from = Math.max(fromWindow, oldestWindow());
        long until = Math.min(untilWindow, windowCount());
        List<LatencySample> latencies = new ArrayList<>();
        long succeeded = 0;
        long proposals = 0;
        long rejections = 0;
        long active = 0;
        long unavailable = 0;
        for (long number = from; number < until; number++) {
            Counts window = window(number);
            latencies.add(window.latencies);
            succeeded += window.latencies.count();
            proposals += window.proposals;
            rejections += window.rejections;
            active += window.inProgressAtStart + window.begun > 0 ? 1 : 0;
            // If no operation ended in a finished window, those in progress at its start waited for all of it.
            boolean waited = window.inProgressAtStart > 0 && number < windowCount() - 1;
            unavailable += window.latencies.count() == 0 && (window.failed > 0 || waited) ? 1 : 0;
        }
        double seconds = (Math.min(until * windowMicros, Math.max(nowMicros, 1)) - from * windowMicros) / 1e6;
        return new FigureValues(
                LatencySample.percentileMillis(latencies, 50),
                LatencySample.percentileMillis(latencies, 99),
                proposals == 0 ? Double.NaN : (double) rejections / proposals,
                seconds <= 0 ? Double.NaN : succeeded / seconds,
                active == 0 ? Double.NaN : 100.0 * (active - unavailable) / active);
    }

    /** Returns the window of an event, and changes the number of operations in progress from that time on. */
    private Counts windowAt(long atMicros, long inProgressChange) {
        advanceTo(atMicros);
        inProgress += inProgressChange;
        long number = Math.max(atMicros / windowMicros, oldestWindow());
        for (long later = number + 1; later < windowCount(); later++) {
            window(later).inProgressAtStart += inProgressChange;
        }
        return window(number);
    }

    private long oldestWindow() {
        return Math.max(0, windowCount() - windowsMax);
    }

    private Counts window(long number) {
        int index = (int) (number % windowsMax);
        while (windows.size() <= index) {
            windows.add(new Counts(new LatencySample(samplesMax, windows.size())));
        }
        return windows.get(index);
    }

    /** The events of one window. */
    private static final class Counts {
        final LatencySample latencies;
        long inProgressAtStart;
        long begun;
        long failed;
        long proposals;
        long rejections;

        Counts(LatencySample latencies) {
            this.latencies = latencies;
        }

        void reset(long inProgress) {
            latencies.clear();
            inProgressAtStart = inProgress;
            begun = 0;
            failed = 0;
            proposals = 0;
            rejections = 0;
        }

        Counts copy() {
            Counts copy = new Counts(latencies.copy());
            copy.inProgressAtStart = inProgressAtStart;
            copy.begun = begun;
            copy.failed = failed;
            copy.proposals = proposals;
            copy.rejections = rejections;
            return copy;
        }
    }
}
