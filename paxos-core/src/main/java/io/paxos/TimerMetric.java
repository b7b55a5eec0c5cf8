// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import java.util.function.ObjLongConsumer;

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

    /** Returns an observer for {@link PaxosNode#observe} that passes each duration, in nanoseconds, to the recorder. */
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
