// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.protocol.Timing;

/**
 * Limits on the latency of the disk.
 *
 * @param resignAfterMillis how long a write may wait for its fsync before the node gives up leadership and stops
 *     starting elections
 * @param healthyAfterMillis how long the disk must be fast before the node may lead again. It is fast if each write
 *     takes under half of {@code resignAfterMillis}
 * @param stopAfterMillis how long a write may wait for its fsync before the node stops; at least
 *     {@code resignAfterMillis}
 */
public record DiskTimeouts(long resignAfterMillis, long healthyAfterMillis, long stopAfterMillis) {

    /**
     * Lower bound of the default {@code resignAfterMillis}. Even a healthy disk stalls briefly at times. Such a stall
     * should not end a leadership, because the followers can form a quorum without the leader's vote.
     */
    private static final long RESIGN_AFTER_MILLIS_MIN = 500;

    /**
     * The default {@code healthyAfterMillis}, in election timeouts. If all disks stall at once, no election starts
     * until this long after they recover.
     */
    private static final int HEALTHY_AFTER_ELECTIONS = 4;

    private static final long DAY_MILLIS = 86_400_000;

    public DiskTimeouts {
        AllowedRange.require("stopAfterMillis", stopAfterMillis, 1, DAY_MILLIS);
        AllowedRange.require("resignAfterMillis", resignAfterMillis, 1, stopAfterMillis);
        AllowedRange.require("healthyAfterMillis", healthyAfterMillis, 1, DAY_MILLIS);
    }

    /** Returns the default limits for the given timing. */
    public static DiskTimeouts of(Timing timing, long stopAfterMillis) {
        long resignAfter = Math.min(stopAfterMillis, resignAfterMillis(timing));
        return new DiskTimeouts(resignAfter, healthyAfterMillis(timing, resignAfter), stopAfterMillis);
    }

    /** Returns the default of {@link #resignAfterMillis()}: one election timeout, and at least 500 ms. */
    public static long resignAfterMillis(Timing timing) {
        return Math.max(RESIGN_AFTER_MILLIS_MIN, timing.electionTimeoutMaxMillis());
    }

    /**
     * Returns the default of {@link #healthyAfterMillis()}: four election timeouts, and at least twice the resign
     * limit.
     */
    public static long healthyAfterMillis(Timing timing, long resignAfterMillis) {
        long electionsMillis = HEALTHY_AFTER_ELECTIONS * timing.electionTimeoutMaxMillis();
        return Math.min(DAY_MILLIS, Math.max(electionsMillis, 2 * resignAfterMillis));
    }
}
