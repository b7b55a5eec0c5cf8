// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

import java.time.Duration;
import java.util.List;
import java.util.function.ObjLongConsumer;
import java.util.stream.LongStream;

/** The metrics that describe a distribution of durations. {@link NodeTimings} supplies their measurements. */
public enum TimerMetric {
    /** See {@link NodeTimings#chosen}. */
    COMMIT("paxos.commit", "Time from the proposal of a slot until it is chosen, on the leader"),
    /** See {@link NodeTimings#applied}. */
    APPLY("paxos.apply", "Time to apply up to 64 slots"),
    /** See {@link NodeTimings#forced}. */
    JOURNAL_FORCE("paxos.journal.force", "Time of a forced write of the log"),
    /** See {@link NodeTimings#snapshotWritten}. */
    SNAPSHOT_WRITE("paxos.snapshot.write", "Time to write a snapshot");

    /** The upper bounds of the histogram buckets, in microseconds. One is 100 ms, the limit of the slow-disk alert. */
    private static final long[] BUCKET_MICROS = {
        100,
        250,
        500,
        1_000,
        2_500,
        5_000,
        10_000,
        25_000,
        50_000,
        100_000,
        250_000,
        500_000,
        1_000_000,
        2_500_000,
        10_000_000,
        60_000_000
    };

    private final String metricName;
    private final String description;

    TimerMetric(String metricName, String description) {
        this.metricName = metricName;
        this.description = description;
    }

    /** Returns the name, such as {@code paxos.commit}. */
    public String metricName() {
        return metricName;
    }

    /** Returns a short explanation for operators. */
    public String description() {
        return description;
    }

    /** Returns the upper bounds of the histogram buckets, in ascending order. */
    public static List<Duration> buckets() {
        return LongStream.of(BUCKET_MICROS)
                .mapToObj(micros -> Duration.ofNanos(1_000 * micros))
                .toList();
    }

    /** Returns an observer for {@code PaxosNode.observe} that passes each duration, in nanoseconds, to the recorder. */
    public static NodeTimings observer(ObjLongConsumer<TimerMetric> recorder) {
        return new NodeTimings() {
            @Override
            public void chosen(long nanos, int commands) {
                recorder.accept(COMMIT, nanos);
            }

            @Override
            public void applied(long nanos, int commands) {
                recorder.accept(APPLY, nanos);
            }

            @Override
            public void forced(long nanos, long bytes) {
                recorder.accept(JOURNAL_FORCE, nanos);
            }

            @Override
            public void snapshotWritten(long nanos, long bytes) {
                recorder.accept(SNAPSHOT_WRITE, nanos);
            }
        };
    }
}
