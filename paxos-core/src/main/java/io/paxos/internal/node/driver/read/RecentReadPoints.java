// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.read;

import io.paxos.internal.node.driver.PauseAwareClock;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the latest read points, for reads that tolerate bounded staleness. A <em>read point</em> (Raft: read index)
 * is the slot that must be applied before a read may run. A read point that this node requested at time <i>t</i> covers
 * every command that completed before <i>t</i>. So only this node's clock matters.
 *
 * <p>All times include pauses of the process, unlike {@link PauseAwareClock#coreMillis}.
 */
final class RecentReadPoints {
    /** Caps the staleness that a read may allow, so that computing the expiry time cannot overflow. */
    private static final long AGE_MILLIS_MAX = 1L << 40;

    /** @param requestedAtMillis a time at or before the first request for the point */
    record ConfirmedPoint(long slot, long requestedAtMillis) {
        /**
         * Returns the time from which this point is too old for a read that tolerates {@code ageMillisMax}. Leaves a
         * margin for rounding and for a clock that is 10 percent slow.
         */
        long expiryMillis(long ageMillisMax) {
            return requestedAtMillis + Math.min(ageMillisMax, AGE_MILLIS_MAX) * 9 / 10 - 1;
        }
    }

    private @Nullable ConfirmedPoint newest;
    /** The newest point whose slot is known to be <em>fed</em>, which means queued for the state machine. */
    private @Nullable ConfirmedPoint newestFed;

    void add(ConfirmedPoint point) {
        newest = point;
    }

    void onFed(long slot) {
        if (newest != null && newest.slot() <= slot) {
            newestFed = newest;
        }
    }

    /** Returns a point no older than {@code ageMillisMax}, or null. Prefers one whose slot is already fed. */
    @Nullable
    ConfirmedPoint pointWithin(long ageMillisMax, long nowMillis) {
        if (newestFed != null && nowMillis < newestFed.expiryMillis(ageMillisMax)) {
            return newestFed;
        }
        return hasPointWithin(ageMillisMax, nowMillis) ? newest : null;
    }

    boolean hasPointWithin(long ageMillisMax, long nowMillis) {
        return newest != null && nowMillis < newest.expiryMillis(ageMillisMax);
    }
}
