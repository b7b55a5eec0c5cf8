// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.message.Message;

/**
 * Decides whether an iteration is <em>brief</em>: it only advances slots, and checks no timer and no other duty. With
 * many busy groups, those checks cost more than the slot, because their objects have left the processor's caches. In a
 * new JVM, they would also keep the compiler from the code of the slots.
 *
 * <p>Iterations are brief only between two ticks. So a duty is late by at most one tick, and time stays exact. A
 * crowded host plans its ticks itself. Elsewhere, an iteration begins as a full one once per tick interval.
 */
final class BriefIterations {
    /** With more waiting bytes, the limits on the backlog must react at once. */
    private static final long BACKLOG_BYTES_MAX = 256 << 10;

    private final DiskMonitor disk;
    private final ApplyFeed feed;
    private final long tickMillis;

    /** From this time on, iterations are full. */
    private long fullFromMillis = Long.MIN_VALUE;

    /** Other inputs must not postpone this time, because some duties run only at the start of a full iteration. */
    private long nextTickMillis = Long.MIN_VALUE;

    private boolean isBrief;
    private boolean isSlotInput;
    private boolean hadSlotInput;

    BriefIterations(DiskMonitor disk, ApplyFeed feed, long tickMillis) {
        this.disk = disk;
        this.feed = feed;
        this.tickMillis = tickMillis;
    }

    /** Returns whether the iteration begins as a brief one. */
    boolean begin(boolean isAllowed, long nowMillis) {
        isBrief = isAllowed && nowMillis < fullFromMillis;
        isSlotInput = false;
        hadSlotInput = false;
        return isBrief;
    }

    /** Marks the current input as a command, a finished write, or applied slots. */
    void onSlotInput() {
        isSlotInput = true;
    }

    void onMessage(Message message) {
        isSlotInput = message instanceof Message.Accept
                || message instanceof Message.Accepted
                || message instanceof Message.ChosenNotice
                || message instanceof Message.Forward;
    }

    void afterInput() {
        isBrief &= isSlotInput;
        hadSlotInput |= isSlotInput;
        isSlotInput = false;
    }

    /** Returns whether the last iteration has advanced a slot, so that further such inputs are likely. */
    boolean hadSlotInput() {
        return hadSlotInput;
    }

    /** Requests all checks, because the core has reported more than chosen slots. */
    void onNotice() {
        isBrief = false;
        fullFromMillis = Long.MIN_VALUE;
    }

    /** Returns whether the iteration may end as a brief one. Without an input, it is a tick. */
    boolean mayEnd() {
        return isBrief && hadSlotInput && keepsUp();
    }

    /** @param isSteady whether the replica is ready, and no read waits for a slot */
    void afterFullIteration(boolean isSteady, boolean isHostCrowded, long nowMillis) {
        if (nowMillis >= nextTickMillis) {
            nextTickMillis = nowMillis + tickMillis;
        }
        long briefUntilMillis = isHostCrowded ? Long.MAX_VALUE : nextTickMillis;
        fullFromMillis = isSteady && keepsUp() ? briefUntilMillis : Long.MIN_VALUE;
    }

    private boolean keepsUp() {
        return !disk.isBehind() && feed.isCaughtUp() && disk.unforcedBytes() + feed.backlogBytes() <= BACKLOG_BYTES_MAX;
    }
}
