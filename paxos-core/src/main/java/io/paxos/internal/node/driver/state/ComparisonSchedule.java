// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

/**
 * Decides when a member orders the next {@link StateComparison}.
 * <pre>
 *   reason                             ordered by    pause since the last order or answer
 *   the first commands of a process    the leader    1/60 of the regular pause; four times as long each time
 *   later commands                     the leader    the regular pause
 *   no order since the first commands  a follower    1/15 of the regular pause, counted from those commands
 *   other slots of one log             the leader    the regular pause
 *   a missed order, missing files,     the leader    1/60 of the regular pause; doubles each time
 *   or a restart in one log
 *   a request                          any member    none at first, and then as for a missed order
 * </pre>
 *
 * <p>The <em>cost</em> is the time that the slowest member has worked for its last answer. New slots wait at least 80
 * times the cost, and the other reasons 10 times.
 *
 * <p>A group must be able to sleep. So only commands cause its comparisons, and it repeats a missed order only a few
 * times.
 */
final class ComparisonSchedule {
    private static final int REGULAR_COSTS = 80;
    private static final int SHORT_COSTS = 10;
    private static final int SHORT_PAUSES_PER_REGULAR = 60;
    private static final int DOUBLINGS_MAX = 6;

    /** After this number of comparisons of new commands, the pause is the regular one. */
    private static final int EARLY_ROUNDS = 3;

    private final long regularMillis;
    private final boolean isGroup;
    private long activeMillis;
    private long orderedSlot;
    private long commandSlot;
    private long firstCommandMillis;
    private int earlyRounds;
    private int repeats;
    private boolean hasSeenRestart;
    private boolean isRequested;
    private boolean isComplete;

    ComparisonSchedule(long regularMillis, boolean isGroup, long nowMillis) {
        this.regularMillis = regularMillis;
        this.isGroup = isGroup;
        this.activeMillis = nowMillis;
    }

    long shortPauseMillis() {
        return regularMillis / SHORT_PAUSES_PER_REGULAR;
    }

    /** Returns the slot of the last order, or 0. */
    long orderedSlot() {
        return orderedSlot;
    }

    /** Returns whether no order has covered the last applied command. */
    boolean hasNewCommands() {
        return commandSlot > orderedSlot;
    }

    /** Returns whether a running member has not answered the last order, or has restarted since. */
    boolean lacksAnswer() {
        return !isComplete && (orderedSlot > 0 || hasSeenRestart);
    }

    void onCommands(long slot, long nowMillis) {
        if (commandSlot == 0) {
            firstCommandMillis = nowMillis;
        }
        commandSlot = slot;
    }

    void onOrder(long slot, long nowMillis) {
        if (hasNewCommands() && slot >= commandSlot) {
            earlyRounds = Math.min(earlyRounds + 1, EARLY_ROUNDS);
        }
        orderedSlot = slot;
        activeMillis = nowMillis;
        isComplete = false;
        isRequested = false;
    }

    void onAnswer(long nowMillis) {
        activeMillis = nowMillis;
    }

    /** Records that all running members have answered the last order. */
    void onComplete() {
        isComplete = true;
    }

    void onIncomplete() {
        isComplete = false;
    }

    /** Records that no other member runs. A request then ends without a comparison. */
    void onAlone() {
        if (isRequested) {
            isRequested = false;
            commandSlot = 0;
        }
    }

    /** Records that a member has replayed its log, which can result in another state. */
    void onRestart() {
        if (!isGroup) {
            hasSeenRestart = true;
            repeats = 0;
        }
    }

    /** Makes an order due, even if this member does not lead. */
    void request() {
        isRequested = true;
    }

    /**
     * What the schedule must know about its member.
     *
     * @param lacksFiles whether the members must save their states
     * @param isCrowded whether many groups are busy, so that the first commands wait for the regular pause too
     */
    record Situation(boolean leads, long appliedSlot, boolean lacksFiles, boolean isCrowded, long costMillis) {}

    /** Returns when the member must send an order, or {@code Long.MAX_VALUE}. */
    long dueMillis(Situation now) {
        long regularPauseMillis = Math.max(regularMillis, REGULAR_COSTS * now.costMillis);
        long pauseMillis = Long.MAX_VALUE;
        if (now.leads && (hasNewCommands() || (!isGroup && now.appliedSlot > orderedSlot))) {
            boolean isEarly = hasNewCommands() && earlyRounds < EARLY_ROUNDS && !now.isCrowded;
            pauseMillis = isEarly
                    ? Math.max(shortPauseMillis() << (2 * earlyRounds), REGULAR_COSTS * now.costMillis)
                    : regularPauseMillis;
        }
        if (isRequested && repeats == 0) {
            pauseMillis = 0;
        } else if (isUrgent(now)) {
            long urgentMillis = Math.max(shortPauseMillis(), SHORT_COSTS * now.costMillis) << repeats;
            pauseMillis = Math.min(pauseMillis, Math.min(regularPauseMillis, urgentMillis));
        }
        long dueMillis = pauseMillis == Long.MAX_VALUE ? pauseMillis : activeMillis + pauseMillis;
        if (isGroup && !now.leads && orderedSlot == 0 && hasNewCommands()) { // A new replica of a quiet group.
            long waitMillis = now.isCrowded ? 2 * regularMillis : 4 * shortPauseMillis();
            return Math.min(dueMillis, firstCommandMillis + waitMillis);
        }
        return dueMillis;
    }

    private boolean isUrgent(Situation now) {
        boolean mayRepeat = !isGroup || repeats < DOUBLINGS_MAX;
        return isRequested || (now.leads && mayRepeat && (now.lacksFiles || lacksAnswer()));
    }

    /** Returns whether the caller must send an order now. */
    boolean begin(long nowMillis, Situation now) {
        boolean isDue = nowMillis >= dueMillis(now);
        if (isDue && isUrgent(now)) {
            repeats = Math.min(repeats + 1, DOUBLINGS_MAX);
        } else if (isComplete && !isUrgent(now)) {
            repeats = 0;
        }
        return isDue;
    }
}
