// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

/**
 * Measures how busy the leader's state machine is, and how long a chosen slot waits for it. Follows one slot at a time.
 * Used only by the driver's thread.
 */
final class ApplyLoad {
    /** Below this share of busy time, an equally fast node gains on the leader by itself. */
    private static final double SATURATED_SHARE = 0.75;

    private static final long NO_SLOT = -1;

    private long observedMillis;
    private long knownChosen;
    private boolean isBusy;
    private long busyUntilMillis;
    private long followedSlot = NO_SLOT;
    private long followedSinceMillis;

    // Since the last reset.
    private long beganMillis;
    private long busyMillis;
    private long waitedMillis;
    private long waits;

    ApplyLoad(long knownChosen, long nowMillis) {
        this.knownChosen = knownChosen;
        this.observedMillis = nowMillis;
        this.beganMillis = nowMillis;
    }

    void observe(long applied, long latestChosen, long nowMillis) {
        boolean wasBusy = isBusy;
        busyMillis += wasBusy ? nowMillis - observedMillis : 0;
        observedMillis = nowMillis;
        isBusy = applied < latestChosen;
        if (followedSlot != NO_SLOT && applied >= followedSlot) {
            followedSlot = NO_SLOT;
            waitedMillis += nowMillis - followedSinceMillis;
            waits++;
        }
        if (followedSlot == NO_SLOT && isBusy && latestChosen > knownChosen) {
            followedSlot = latestChosen;
            followedSinceMillis = nowMillis;
        }
        knownChosen = latestChosen;
        busyUntilMillis = wasBusy || isBusy ? nowMillis : busyUntilMillis;
    }

    /** Returns when the state machine has last had work. */
    long busyUntilMillis() {
        return busyUntilMillis;
    }

    boolean isSaturated() {
        return waits > 0 && (double) busyMillis >= SATURATED_SHARE * (double) (observedMillis - beganMillis);
    }

    /** Returns the mean time from the choice of a slot until it was applied, and at least 1. */
    long latencyMillis() {
        return Math.max(1, waitedMillis / Math.max(1, waits));
    }

    void reset() {
        beganMillis = observedMillis;
        busyMillis = 0;
        waitedMillis = 0;
        waits = 0;
    }
}
