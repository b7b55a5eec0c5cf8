// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import io.paxos.Metric;
import io.paxos.ServerMetrics;
import io.paxos.internal.facade.NodeCounts;
import io.paxos.internal.facade.NodeTimings;
import io.paxos.internal.facade.OwnTypes;
import io.paxos.internal.facade.ServerMeters;
import io.paxos.internal.facade.node.NodeMetrics;
import io.paxos.internal.facade.node.ScopedMetric;
import java.util.List;
import java.util.OptionalLong;

/**
 * The gauges and counters of a host. They have the names of {@link NodeMetrics}, and those of a replica
 * have the tag {@code group}. Durations, the network and the figures of the last minute are measured per host.
 * Groups beyond {@code meteredGroupsMax} share one summary, whose tag is {@code other}. Thread-safe.
 */
public final class HostMetrics implements ServerMeters {
    private final HostMetricSet metrics;

    HostMetrics(HostMetricSet metrics) {
        this.metrics = metrics;
    }

    /** Returns all gauges and counters. The list changes with the replicas, their members and their holds. */
    @Override
    public List<Metric> all() {
        return ScopedMetric.export(metrics.all());
    }

    /** Returns {@link NodeMetrics#figures} for the commands that were submitted through any replica of this host. */
    @Override
    public List<Metric> figures() {
        return ScopedMetric.export(metrics.figures());
    }

    /** Returns the part of {@link #all} that sums up transactions and messages. It is empty until a replica has any. */
    public List<Metric> acrossGroups() {
        return ScopedMetric.export(metrics.acrossGroups());
    }

    /** Returns the sums over all replicas, including those that have ended. Group 0 does not count. */
    @Override
    public NodeCounts counts() {
        return metrics.counts();
    }

    /**
     * Returns the size of a replica's state, as {@code stateBytesMax} measures it. Does not wake the group.
     *
     * @return empty if no loaded replica runs here, or if the size is that of a snapshot and there is none
     */
    public OptionalLong stateBytes(int group) {
        return metrics.stateBytes(group);
    }

    /**
     * Passes the measurements of all replicas to the observer. The observer receives
     * {@link #counts} about once a second, on a thread that serves no commands.
     *
     * @return an action that removes the observer
     */
    @Override
    public Runnable observe(NodeTimings timings) {
        return metrics.observe(timings);
    }

    /** Returns the library's own object. Throws an {@link IllegalArgumentException} for any other implementation. */
    public static HostMetrics of(ServerMetrics metrics) {
        return OwnTypes.require(HostMetrics.class, metrics, "metrics()");
    }
}
