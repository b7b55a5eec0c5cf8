// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import io.paxos.internal.facade.TimerMetric;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLongArray;

/** Counts the durations of each {@link TimerMetric} in buckets. Thread-safe, and never blocks the node. */
final class TimerHistograms {

    private static final long[] BOUND_NANOS =
            TimerMetric.buckets().stream().mapToLong(Duration::toNanos).toArray();

    /** Each array has a count for each bucket, the count above all buckets, and the sum in nanoseconds. */
    private final Map<TimerMetric, AtomicLongArray> counts = new EnumMap<>(TimerMetric.class);

    TimerHistograms() {
        for (TimerMetric timer : TimerMetric.values()) {
            counts.put(timer, new AtomicLongArray(BOUND_NANOS.length + 2));
        }
    }

    void record(TimerMetric timer, long nanos) {
        int found = Arrays.binarySearch(BOUND_NANOS, nanos);
        countsOf(timer).incrementAndGet(found < 0 ? -found - 1 : found);
        countsOf(timer).addAndGet(BOUND_NANOS.length + 1, nanos);
    }

    /** Returns the number of durations up to each bound of {@link TimerMetric#buckets}, and then the total number. */
    long[] cumulativeCounts(TimerMetric timer) {
        long[] cumulative = new long[BOUND_NANOS.length + 1];
        Arrays.setAll(cumulative, countsOf(timer)::get);
        for (int i = 1; i < cumulative.length; i++) {
            cumulative[i] += cumulative[i - 1];
        }
        return cumulative;
    }

    double sumSeconds(TimerMetric timer) {
        return countsOf(timer).get(BOUND_NANOS.length + 1) / 1e9;
    }

    private AtomicLongArray countsOf(TimerMetric timer) {
        return Objects.requireNonNull(counts.get(timer));
    }
}
