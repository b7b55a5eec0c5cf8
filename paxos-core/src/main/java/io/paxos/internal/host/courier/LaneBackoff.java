// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.courier;

/** Slows a lane down while its commands have no effect. Each attempt costs the target a slot. */
final class LaneBackoff {
    private static final int DOUBLINGS_MAX = 8;

    private final Courier courier;
    private int failures;
    private boolean hasNewFailure;
    private long untilMillis = Long.MIN_VALUE;

    LaneBackoff(Courier courier) {
        this.courier = courier;
    }

    void onSuccess() {
        failures = 0;
    }

    void onFailure() {
        failures = Math.min(DOUBLINGS_MAX, failures + 1);
        hasNewFailure = true;
    }

    /** Returns whether the commands have failed for about one timeout, or longer. */
    boolean isAtLongestPause() {
        return failures == DOUBLINGS_MAX;
    }

    /** Returns whether the lane must wait. A new pause begins here, where the courier's time is current. */
    boolean waits() {
        if (hasNewFailure) {
            hasNewFailure = false;
            untilMillis = courier.nowMillis() + Math.max(1, (4 * courier.retryMillis()) >> (DOUBLINGS_MAX - failures));
        }
        return courier.waitsUntil(untilMillis);
    }

    /** After a failure, a command carries one element. The target may wait for it, or have a lower size limit. */
    int bytesMax() {
        return failures == 0 ? courier.bytesMax() : 0;
    }
}
