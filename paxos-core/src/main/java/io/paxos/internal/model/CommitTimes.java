// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.model;

import io.paxos.model.Entry;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Converts {@linkplain Entry#commitTime commit times} to and from microseconds since 1970, as formats hold them. */
public final class CommitTimes {

    /** The highest time, in the year 6536. */
    public static final long MICROS_MAX = 1L << 57;

    private static final long MICROS_PER_SECOND = 1_000_000;
    private static final Instant LATEST = toInstant(MICROS_MAX);

    private CommitTimes() {}

    /** Returns the time as an instant. */
    public static Instant toInstant(long micros) {
        return micros == 0 ? Instant.EPOCH : Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
    }

    /**
     * Returns the time in microseconds, rounded down.
     *
     * @throws IllegalArgumentException if it lies before 1970, or after {@link #MICROS_MAX}
     */
    public static long toMicros(Instant time) {
        if (time.isBefore(Instant.EPOCH) || time.isAfter(LATEST)) {
            throw new IllegalArgumentException("time: " + time + " is outside the years 1970 to 6536");
        }
        return time.getEpochSecond() * MICROS_PER_SECOND + time.getNano() / 1_000;
    }

    /**
     * Returns the commit time of a slot. A vote that is chosen late can have a lower timestamp than the slot before it.
     *
     * @param previousMicros the commit time of the previous slot, or 0 if it has none
     */
    public static long after(long previousMicros, Value batch) {
        long timestampMicros = Batch.timestampMicrosOf(batch);
        return previousMicros == 0 ? timestampMicros : Math.max(timestampMicros, previousMicros + 1);
    }
}
