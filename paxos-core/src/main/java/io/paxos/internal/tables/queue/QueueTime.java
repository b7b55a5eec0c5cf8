// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.queue;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * One moment on the two clocks of a node.
 *
 * @param steadyMicros never jumps. It measures leases
 * @param dayMicros the time of day. It decides whether an item is due
 */
public record QueueTime(long steadyMicros, long dayMicros) {
    private static final long SECONDS_MAX = 9_000_000_000_000L;

    /** A time beyond 285,000 years counts as the first or the last one. */
    public static long microsOf(Instant time) {
        return 1_000_000 * Math.clamp(time.getEpochSecond(), -SECONDS_MAX, SECONDS_MAX) + time.getNano() / 1_000;
    }

    public static Instant instantOf(long micros) {
        return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
    }
}
