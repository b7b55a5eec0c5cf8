// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.internal.facade.host.HostMetricSet;
import io.paxos.internal.facade.node.ScopedMetric;
import java.util.List;
import java.util.OptionalLong;

/**
 * The gauges and counters of a {@link PaxosHost}. They have the names of {@link NodeMetrics}, and those of a replica
 * have the tag {@code group}. Durations, the network and the figures of the last minute are measured per host.
 * Groups beyond {@link HostBuilder#meteredGroupsMax} share one summary, whose tag is {@code other}. Thread-safe.
 */
public final class HostMetrics implements ServerMetrics {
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
     * Returns the size of a replica's state, as {@link HostBuilder#stateBytesMax} measures it. Does not wake the group.
     *
     * @return empty if no loaded replica runs here, or if the size is that of a snapshot and there is none
     */
    public OptionalLong stateBytes(int group) {
        return metrics.stateBytes(group);
    }

    /**
     * Passes the measurements of all replicas to the observer, as {@link PaxosNode#observe} does. The observer receives
     * {@link #counts} about once a second, on a thread that serves no commands.
     *
     * @return an action that removes the observer
     */
    @Override
    public Runnable observe(NodeTimings timings) {
        return metrics.observe(timings);
    }
}
