// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.Metric;
import io.paxos.internal.facade.NodeCounts;
import io.paxos.internal.facade.NodeTimings;
import io.paxos.internal.facade.ServerMeters;
import java.util.List;

/**
 * The gauges and counters of a node. This class and {@code TimerMetric} define everything that Micrometer and JMX
 * show. All values stay readable if the node hangs or stops.
 * Thread-safe.
 */
public final class NodeMetrics implements ServerMeters {
    private final RunningNode node;
    private final NodeMetricSet metrics;

    NodeMetrics(RunningNode node) {
        this.node = node;
        this.metrics = new NodeMetricSet(node);
    }

    /** Returns all gauges and counters. The list changes with the members and with the holds. */
    @Override
    public List<Metric> all() {
        return metrics.exported();
    }

    @Override
    public NodeCounts counts() {
        return node.counts();
    }

    @Override
    public Runnable observe(NodeTimings timings) {
        return node.observe(timings);
    }

    /**
     * Returns latency, rejection rate, throughput and availability, computed in the same way as in this project's
     * simulator. They cover the commands that were submitted through this node in the last minute.
     */
    @Override
    public List<Metric> figures() {
        return ScopedMetric.export(metrics.figures());
    }
}
