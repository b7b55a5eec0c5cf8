// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.time;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The clock from which the leaders of one process take their timestamps. Thread-safe.
 *
 * <pre>
 *   off ── a setting, or transactions ──▶ wanted ── a majority confirms a clock ───▶ on
 *    └───────────────── a time arrives in the log or from another member ───────────────┘
 * </pre>
 *
 * <p>Each timestamp exceeds all times that the process has <em>seen</em>. Requests and answers carry the highest of
 * those. So an effect gets a higher time than its cause, whatever the clocks show.
 *
 * <p>The machine's own clock counts only while a {@link ClockComparison} confirms it. Otherwise the majority's does.
 */
public final class CommitClock {

    /** In place of a timestamp: the leader must not propose commands yet. */
    public static final long HOLD = -1;

    /** A clock that differs more from the majority is wrong. Twice the declared error is added. */
    private static final long TOLERANCE_MICROS = 500_000;

    /** How long the first commands wait for the comparison, so that they get a time of day. */
    private static final long HOLD_MICROS = 1_000_000;

    /** How long the majority's time runs on after a comparison. This bounds the harm of a jumping monotonic clock. */
    private static final long EXTRAPOLATION_MICROS_MAX = 3_000_000;

    private static final TimeSource STOPPED = new TimeSource() {
        @Override
        public long epochMicros() {
            return 0;
        }

        @Override
        public long monotonicMicros() {
            return 0;
        }
    };

    /**
     * The result of a comparison.
     *
     * @param atMicros this machine's monotonic time then
     * @param offsetMicros the majority's time of day, minus the monotonic time
     */
    record Verdict(long atMicros, long offsetMicros, boolean isOwnWrong) {}

    final TimeSource source;
    final long toleranceMicros;
    private final long errorMicros;

    private volatile boolean isWanted;
    private volatile long seenMicros;
    private volatile long holdEndMicros = Long.MAX_VALUE;

    /** Null until a majority has answered. */
    volatile @Nullable Verdict verdict;

    public CommitClock(TimeSettings settings, TimeSource source) {
        this.source = source;
        this.isWanted = settings.isWanted();
        this.errorMicros = settings.errorMicrosMax();
        this.toleranceMicros = TOLERANCE_MICROS + 2 * errorMicros;
    }

    /** Returns a clock that no setting switches on, and that never knows the time of day. */
    public static CommitClock off() {
        CommitClock clock = new CommitClock(TimeSettings.OFF, STOPPED);
        clock.holdEndMicros = 0;
        return clock;
    }

    /** Switches commit time on, once a majority confirms a clock. */
    public void want() {
        isWanted = true;
    }

    /** Returns false while the process has no work for commit time. */
    public boolean isWanted() {
        return isWanted;
    }

    /** Returns the highest time that the process has seen, or 0 until commit time is on. */
    public long seenMicros() {
        return seenMicros;
    }

    /** Records a time from the log or from another member. Ignores 0. */
    public void observe(long micros) {
        if (micros > seenMicros) {
            synchronized (this) {
                isWanted = true; // first, because another thread skips this block once it sees the time
                seenMicros = Math.max(seenMicros, micros);
            }
        }
    }

    /** Records a time from a client, unless it lies too far ahead to come from this cluster. */
    public void observeFromClient(long micros) {
        long seen = seenMicros;
        if (seen == 0 || micros <= seen) {
            return;
        }
        long guessMicros = bestGuessMicros();
        if (micros <= (isFarAhead(seen, guessMicros) ? seen : guessMicros) + 2 * toleranceMicros) {
            observe(micros);
        }
    }

    /** Only wrong clocks of the members cause such a lead. Clients can cause half of it. */
    private boolean isFarAhead(long micros, long clockMicros) {
        return micros - clockMicros > 4 * toleranceMicros;
    }

    /** Returns the present commit time as far as this process knows it, or 0 until commit time is on. */
    public long presentMicros() {
        return seenMicros == 0 ? 0 : Math.max(seenMicros, confirmedMicros());
    }

    /**
     * Returns how long a read must wait before it may move commit time to this time. It waits for the clock. If commit
     * time is ahead of the clock, reads move it at half speed instead, so that the clock still catches up.
     */
    public long waitMicrosFor(long micros) {
        return Math.max(0, Math.min(micros - confirmedMicros(), 2 * (micros - presentMicros())));
    }

    /** Returns the time of day that a majority confirms, or 0 if none does. */
    long confirmedMicros() {
        Verdict known = verdict;
        if (known == null) {
            return 0;
        }
        long ownMicros = source.epochMicros();
        long monotonicMicros = source.monotonicMicros();
        // One of this machine's clocks may have jumped since the comparison. The lower time is harmless.
        if (!known.isOwnWrong && ownMicros <= monotonicMicros + known.offsetMicros + toleranceMicros) {
            return ownMicros;
        }
        return Math.min(monotonicMicros, known.atMicros + EXTRAPOLATION_MICROS_MAX) + known.offsetMicros;
    }

    /**
     * Returns the time of day for decisions that a wrong clock must not falsify, or 0 while no majority confirms one.
     * Without commit time, members compare no clocks, so this machine's clock counts.
     */
    public long timeOfDayMicros() {
        Verdict known = verdict;
        long ownMicros = source.epochMicros();
        if (known == null) {
            return seenMicros > 0 || (isWanted && isHolding()) ? 0 : ownMicros;
        }
        if (isOwnConfirmed(ownMicros)) {
            return ownMicros;
        }
        long monotonicMicros = source.monotonicMicros();
        return monotonicMicros - known.atMicros <= EXTRAPOLATION_MICROS_MAX ? monotonicMicros + known.offsetMicros : 0;
    }

    private long bestGuessMicros() {
        return verdict == null ? source.epochMicros() : confirmedMicros();
    }

    // ---- leaders ----

    /** Returns the timestamp for a batch that is proposed now: a time, 0 for none, or {@link #HOLD}. */
    public long timestampMicros() {
        long seen = seenMicros;
        if (seen > 0 && errorMicros > 0) {
            long ownMicros = source.epochMicros();
            return isOwnConfirmed(ownMicros) ? Math.max(ownMicros + errorMicros, seen + 1) : HOLD;
        }
        if (isHolding()) {
            return HOLD;
        }
        return seen == 0 ? 0 : Math.max(confirmedMicros(), seen + 1);
    }

    private boolean isOwnConfirmed(long ownMicros) {
        Verdict known = verdict;
        return known != null
                && !known.isOwnWrong
                && Math.abs(ownMicros - source.monotonicMicros() - known.offsetMicros) <= toleranceMicros;
    }

    void onComparisonBegins() {
        holdEndMicros = Math.min(holdEndMicros, source.monotonicMicros() + HOLD_MICROS);
    }

    /** Returns whether the first comparison is still awaited. */
    boolean isHolding() {
        return (seenMicros == 0 || verdict == null) && source.monotonicMicros() < holdEndMicros;
    }

    /** Returns false if the clock breaks its declared bound, so that another member should lead. */
    public boolean permitsLeading() {
        Verdict known = errorMicros > 0 ? verdict : null;
        return known == null || !known.isOwnWrong;
    }

    /** Returns whether a slot with this time may be applied. With a declared bound, its time must have passed. */
    public boolean permitsApplying(long commitMicros) {
        return errorMicros == 0 || commitMicros < bestGuessMicros() - errorMicros;
    }

    // ---- operators ----

    /** Returns how far this machine's clock is ahead of the majority, if the comparison has refused it. Otherwise 0. */
    public long wrongByMillis() {
        Verdict known = verdict;
        return known == null || !known.isOwnWrong
                ? 0
                : (source.epochMicros() - source.monotonicMicros() - known.offsetMicros) / 1_000;
    }

    /** Explains why commit times are missing, or differ from this machine's clock. */
    public List<String> problems() {
        if (!isWanted || isHolding()) {
            return List.of();
        }
        if (verdict == null) {
            return List.of("no majority of the voters confirms the clock, so commit time is stalled;"
                    + " start the voters, and compare their clocks");
        }
        long wrongMillis = wrongByMillis();
        if (wrongMillis != 0) {
            return List.of("the clock is " + Math.abs(wrongMillis) + " ms " + (wrongMillis > 0 ? "ahead of" : "behind")
                    + " the majority of the voters, so it sets no commit time; correct it");
        }
        long leadMicros = seenMicros - confirmedMicros();
        return isFarAhead(seenMicros, confirmedMicros())
                ? List.of("commit time is " + leadMicros / 1_000 + " ms ahead of the clocks, because most of them were"
                        + " wrong; it waits for them"
                        + (errorMicros > 0
                                ? ". Commands wait too, until you remove clockErrorMax or --clock-error-max"
                                : "")
                        + ". To reset it, restore the data as a new cluster, with --reset-commit-time for one log")
                : List.of();
    }
}
