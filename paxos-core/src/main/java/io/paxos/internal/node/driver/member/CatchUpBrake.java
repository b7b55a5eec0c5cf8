// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.internal.node.driver.state.SlotSizes;
import io.paxos.internal.node.driver.state.SlotSizes.LogEnd;
import io.paxos.internal.protocol.Timing;

/**
 * Slows a leader, so that one future voter can catch up. Under a saturating load, that node applies slots hardly faster
 * than they are chosen. It would never get its vote, and an overloaded cluster could not use a new host.
 * <pre>
 *   RELEASED ── the node applies slots, but does not gain on the leader for a period ──▶ ENGAGED
 *      ▲                                                                                   │
 *      └────── it does not gain after the last halving, or hangs: the period doubles ──────┘
 * </pre>
 *
 * <p>An engaged brake lets the leader open slots for one heartbeat interval. When its state machine has applied them,
 * the leader rests for as long as both steps took. That halves the load, whatever a command costs. A rest ends early
 * after one period, or when the node has caught up. So a stall of the leader is not followed by an equally long rest.
 *
 * <p>Half the load can still be too much, for example if other groups saturate the node's host. So each period
 * without a gain halves the load again, down to an eighth. A far slower node gets only the first halving.
 * If the clients queue seconds of work, the limit of a rest weakens the brake. Longer rests would cause timeouts.
 *
 * <p>The gain is measured in bytes, because rests make the slots fewer and larger. After the third halving, any gain
 * keeps the brake engaged.
 *
 * <p>The brake ignores the node's first snapshot transfer, because even a fast node falls behind during it. Later
 * transfers count, because they show that the node cannot follow the log.
 *
 * <p>Used only by the driver's thread.
 */
final class CatchUpBrake {
    /** The shortest period, in election timeouts. A period ends with a report that shows progress. */
    static final int PERIOD_TIMEOUTS = 10;

    /** After this many periods without progress, the node counts as hanging. One slot can take several periods. */
    static final int HANGING_PERIODS = 6;

    private static final int DOUBLINGS_MAX = 8;

    private static final int HALVINGS_MAX = 3;

    /** A node is far slower if the leader chooses more than this many bytes for each one that the node applies. */
    private static final int SLOWNESS_MAX = 4;

    /** The node gains if its lag shrinks by more than this fraction of the bytes that it has applied. */
    private static final double GAIN_MIN = 0.25;

    /** After the third halving, a period has at least this many slots. One large slot could otherwise hide a gain. */
    private static final int VERDICT_SLOTS_MIN = 16;

    private record Position(long applied, LogEnd chosen, long atMillis) {}

    private enum FirstTransfer {
        NOT_BEGUN,
        IN_PROGRESS,
        APPLIED
    }

    private final long periodMillis;
    private final long openMillis;

    private Position periodStart;
    private SlotSizes sizes;
    private FirstTransfer firstTransfer = FirstTransfer.NOT_BEGUN;
    private long lastApplied;
    private long progressMillis;
    private int doublings;

    /** How often the load is halved; 0 while the brake is released. */
    private int halvings;

    /** Measured only while the brake is released, because the leader then has its full speed. */
    private boolean isFarSlower;

    private long openedMillis;
    private long busyUntilMillis;

    CatchUpBrake(Timing timing, long applied, LogEnd chosen, long nowMillis) {
        this.periodMillis = PERIOD_TIMEOUTS * timing.electionTimeoutMaxMillis();
        this.openMillis = timing.heartbeatMillis();
        this.periodStart = new Position(applied, chosen, nowMillis);
        this.sizes = new SlotSizes(applied, chosen);
        this.lastApplied = applied;
    }

    /** Notes that the node is fetching a snapshot. Call it before {@link #onReport}. */
    void onFetching(long applied) {
        if (firstTransfer != FirstTransfer.APPLIED) {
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
        if (isEngaged() && !isLagging) {
            open(nowMillis);
        }
        var position = new Position(applied, chosen, nowMillis);
        if (hasProgress && firstTransfer == FirstTransfer.IN_PROGRESS) {
            firstTransfer = FirstTransfer.APPLIED;
            periodStart = position;
            sizes = new SlotSizes(applied, chosen);
        }
        long currentPeriodMillis = isEngaged() ? periodMillis : periodMillis << doublings;
        if (hasProgress && nowMillis - periodStart.atMillis >= currentPeriodMillis) {
            endPeriod(position, isLagging);
        }
    }

    private void endPeriod(Position end, boolean isLagging) {
        long chosenSlots = end.chosen.slot() - periodStart.chosen.slot();
        long appliedSlots = end.applied - periodStart.applied;
        boolean isLastChance = isLagging && halvings == HALVINGS_MAX;
        if (isLastChance && Math.max(chosenSlots, appliedSlots) < VERDICT_SLOTS_MIN) {
            return;
        }
        sizes.add(end.chosen);
        double appliedBytes = sizes.takeBytesUpTo(end.applied);
        long chosenBytes = end.chosen.bytes() - periodStart.chosen.bytes();
        periodStart = end;
        if (appliedBytes - chosenBytes > (isLastChance ? 0 : GAIN_MIN * appliedBytes)) {
            return;
        }
        if (!isEngaged()) {
            isFarSlower = chosenBytes > SLOWNESS_MAX * appliedBytes;
        }
        if (isLagging && halvings < (isFarSlower ? 1 : HALVINGS_MAX)) {
            if (!isEngaged()) { // A further halving must not end the current rest.
                open(end.atMillis);
            }
            halvings++;
        } else if (isEngaged()) {
            giveUp();
        }
    }

    /**
     * Returns whether the leader must open no slots now.
     *
     * @param isApplying whether the leader's own state machine has work
     */
    boolean holdsSlots(boolean isApplying, long nowMillis) {
        if (isEngaged() && nowMillis - progressMillis >= HANGING_PERIODS * periodMillis) {
            giveUp();
        }
        if (!isEngaged()) {
            return false;
        }
        long busyMillis = busyUntilMillis - openedMillis;
        long restMillis = Math.min((busyMillis << halvings) - busyMillis, periodMillis);
        if (isApplying) {
            busyUntilMillis = Math.max(busyUntilMillis, nowMillis);
        } else if (nowMillis - busyUntilMillis >= restMillis) {
            open(nowMillis);
        }
        return nowMillis - openedMillis >= openMillis;
    }

    boolean isEngaged() {
        return halvings > 0;
    }

    private void open(long nowMillis) {
        openedMillis = nowMillis;
        busyUntilMillis = nowMillis + openMillis;
    }

    private void giveUp() {
        halvings = 0;
        doublings = Math.min(DOUBLINGS_MAX, doublings + 1);
    }
}
