// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.internal.node.driver.state.SlotSizes;
import io.paxos.internal.node.driver.state.SlotSizes.LogEnd;
import io.paxos.internal.protocol.Timing;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Delays a leader's writes a little, so that one future voter can catch up. Under a saturating load, that node applies
 * slots hardly faster than they are chosen. It would never get its vote, and an overloaded cluster could not use a new
 * host.
 * <pre>
 *   RELEASED ── for a period, the leader is saturated, and half its load would let the node gain ──▶ ENGAGED
 *      ▲                                                                                               │
 *      └────── the node still does not gain, or hangs: the pause before the next attempt doubles ──────┘
 * </pre>
 *
 * <p>An engaged brake works in <em>cycles</em>. Each begins with slots for all waiting commands, and the later commands
 * wait for the next cycle. So the brake limits no rate. It only slows the clients that wait for their answers, and a
 * load that arrives at a fixed rate passes unchanged.
 *
 * <p>A cycle lasts twice as long as the state machine works in it. But it never exceeds twice the <em>latency</em>
 * without the brake: the time for which a chosen slot waited for the state machine. If no input arrives, the next tick
 * ends the cycle. So a write takes at most three times as long, plus one tick. A node that needs more relief must wait.
 *
 * <p>The gain is measured in bytes, because cycles make the slots fewer and larger.
 *
 * <p>The brake ignores the node's first snapshot transfer, because even a fast node falls behind during it. Later
 * transfers count, because they show that the node cannot follow the log.
 *
 * <p>Used only by the driver's thread.
 */
final class CatchUpBrake {
    /** A cycle exceeds the earlier latency by at most this time. */
    static final long EXTENSION_MILLIS_MAX = 500;

    /** With a higher latency, the brake stays released, because the delayed writes would come near their timeouts. */
    static final long LATENCY_MILLIS_MAX = 3_000;

    /** The shortest period, in election timeouts. A period ends with a report that shows progress. */
    static final int PERIOD_TIMEOUTS = 10;

    /** After this many periods without progress, the node counts as hanging. One slot can take several periods. */
    static final int HANGING_PERIODS = 6;

    private static final int DOUBLINGS_MAX = 8;

    /** A released brake stays so if the lag shrinks by more than this fraction of the bytes that the node applies. */
    private static final double GAIN_MIN = 0.25;

    /** A period of an engaged brake has at least this many slots. One large slot could otherwise hide a gain. */
    private static final int VERDICT_SLOTS_MIN = 16;

    /** The bytes per second that the node has applied in a period, and those by which the log has grown. */
    record Rates(double applied, double chosen) {
        boolean showGain() {
            return applied > chosen;
        }

        boolean showClearGain() {
            return applied - chosen > GAIN_MIN * applied;
        }
    }

    private record Position(long applied, LogEnd chosen, long atMillis) {}

    private enum FirstTransfer {
        NOT_BEGUN,
        IN_PROGRESS,
        APPLIED
    }

    private final long periodMillis;
    private final long tickMillis;
    private final ApplyLoad load;

    private Position periodStart;
    private SlotSizes sizes;
    private FirstTransfer firstTransfer = FirstTransfer.NOT_BEGUN;
    private long lastApplied;
    private long progressMillis;
    private @Nullable Rates rates;
    private int doublings;
    private long nextAttemptMillis = Long.MIN_VALUE;

    /** The longest cycle; 0 while the brake is released. */
    private long cycleMillisMax;

    private long cycleBeganMillis;

    /** Whether commands from the beginning of the cycle may still wait for their slots. */
    private boolean admitsCommands;

    CatchUpBrake(Timing timing, long applied, LogEnd chosen, long nowMillis) {
        this.periodMillis = PERIOD_TIMEOUTS * timing.electionTimeoutMaxMillis();
        this.tickMillis = timing.tickMillis();
        this.load = new ApplyLoad(chosen.slot(), nowMillis);
        this.periodStart = new Position(applied, chosen, nowMillis);
        this.sizes = new SlotSizes(applied, chosen);
        this.lastApplied = applied;
    }

    /** Notes that the node is fetching a snapshot. Call it before {@link #onReport}. */
    void onFetching(long applied) {
        if (firstTransfer != FirstTransfer.APPLIED) {
            rates = null;
            cycleMillisMax = 0;
            firstTransfer = FirstTransfer.IN_PROGRESS;
            lastApplied = applied; // Progress in its old log does not end the transfer.
        }
    }

    /** Takes the node's applied slot, and the leader's commit index. */
    void onReport(long applied, LogEnd chosen, boolean isLagging, long nowMillis) {
        boolean hasProgress = applied > lastApplied;
        lastApplied = applied;
        if (hasProgress) {
            progressMillis = nowMillis;
        }
        var position = new Position(applied, chosen, nowMillis);
        if (hasProgress && firstTransfer == FirstTransfer.IN_PROGRESS) {
            firstTransfer = FirstTransfer.APPLIED;
            periodStart = position;
            sizes = new SlotSizes(applied, chosen);
            load.reset();
        }
        if (hasProgress && nowMillis - periodStart.atMillis >= periodMillis) {
            endPeriod(position, isLagging);
        } else if (isLagging
                && firstTransfer != FirstTransfer.IN_PROGRESS
                && nowMillis - Math.max(progressMillis, periodStart.atMillis) >= periodMillis) {
            rates = new Rates(0, chosenBytesPerSecond(position));
        }
    }

    private void endPeriod(Position end, boolean isLagging) {
        long chosenSlots = end.chosen.slot() - periodStart.chosen.slot();
        long appliedSlots = end.applied - periodStart.applied;
        if (isEngaged() && isLagging && Math.max(chosenSlots, appliedSlots) < VERDICT_SLOTS_MIN) {
            return;
        }
        sizes.add(end.chosen);
        var latest = new Rates(perSecond(sizes.takeBytesUpTo(end.applied), end), chosenBytesPerSecond(end));
        rates = latest;
        periodStart = end;
        if (isEngaged() && !latest.showGain()) {
            giveUp(end.atMillis);
        } else if (!isEngaged() && isLagging && end.atMillis >= nextAttemptMillis && wouldHelp(latest)) {
            cycleMillisMax = load.latencyMillis() + Math.min(load.latencyMillis(), EXTENSION_MILLIS_MAX);
            beginCycle(end.atMillis);
        }
        load.reset();
    }

    private double chosenBytesPerSecond(Position end) {
        return perSecond((double) (end.chosen.bytes() - periodStart.chosen.bytes()), end);
    }

    private double perSecond(double bytes, Position end) {
        return 1_000 * bytes / (double) (end.atMillis - periodStart.atMillis);
    }

    private boolean wouldHelp(Rates latest) {
        boolean gainsAtHalfLoad = 2 * latest.applied > latest.chosen;
        return !latest.showClearGain()
                && gainsAtHalfLoad
                && load.isSaturated()
                && load.latencyMillis() <= LATENCY_MILLIS_MAX;
    }

    /**
     * Returns whether the leader must open no slots now. Call it in each iteration.
     *
     * @param applied the leader's own applied slot
     * @param hasWaitingCommands whether commands wait for a slot
     */
    boolean holdsSlots(long applied, long knownChosen, BooleanSupplier hasWaitingCommands, long nowMillis) {
        load.observe(applied, knownChosen, nowMillis);
        if (isEngaged() && nowMillis - progressMillis >= HANGING_PERIODS * periodMillis) {
            giveUp(nowMillis);
        }
        if (!isEngaged()) {
            return false;
        }
        if (nowMillis - cycleBeganMillis >= Math.min(2 * (load.busyUntilMillis() - cycleBeganMillis), cycleMillisMax)) {
            beginCycle(nowMillis);
        } else if (admitsCommands) {
            admitsCommands = hasWaitingCommands.getAsBoolean();
        }
        return !admitsCommands;
    }

    boolean isEngaged() {
        return cycleMillisMax > 0;
    }

    /** Returns the rates of the last period. Returns null before its end, and during the first snapshot transfer. */
    @Nullable
    Rates rates() {
        return rates;
    }

    /** Returns how long the brake can hold a write, or 0. */
    long delayMillis() {
        return isEngaged() ? cycleMillisMax + tickMillis : 0;
    }

    private void beginCycle(long nowMillis) {
        cycleBeganMillis = nowMillis;
        admitsCommands = true;
    }

    private void giveUp(long nowMillis) {
        cycleMillisMax = 0;
        doublings = Math.min(DOUBLINGS_MAX, doublings + 1);
        nextAttemptMillis = nowMillis + (periodMillis << doublings);
        load.reset();
    }
}
