// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.Metric;
import io.paxos.internal.facade.NodeCounts;
import io.paxos.internal.facade.NodeTimings;
import io.paxos.internal.facade.ServerMeters;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The gauges and counters of a node. This class and {@code TimerMetric} define everything that Micrometer and JMX
 * show. All values stay readable if the node hangs or stops.
 * Thread-safe.
 */
public final class NodeMetrics implements ServerMeters {
    private final RunningNode node;
    private final NodeMetricSet metrics;

    /** Callers notice a change by the identity of the list. */
    private record JoinedMetrics(List<List<Metric>> parts, List<Metric> all) {}

    private volatile @Nullable JoinedMetrics joined;

    NodeMetrics(RunningNode node) {
        this.node = node;
        this.metrics = new NodeMetricSet(node);
    }

    /** Returns all gauges and counters. The list changes with the members, the holds, the tables and the queues. */
    @Override
    public List<Metric> all() {
        var parts = List.of(metrics.exported(), node.machineServices().metrics());
        if (parts.getLast().isEmpty()) {
            return parts.getFirst();
        }
        JoinedMetrics current = joined;
        if (current == null || !current.parts.equals(parts)) {
            current = new JoinedMetrics(
                    parts, parts.stream().flatMap(List::stream).toList());
            joined = current;
        }
        return current.all;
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
