// SPDX-License-Identifier: Apache-2.0
package io.paxos.micrometer;

import io.paxos.Metric;
import io.paxos.NodeTimings;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** A node or a host, as far as a registry needs it. */
record MetricSource(
        ClusterId cluster, NodeId node, Supplier<List<Metric>> metrics, Function<NodeTimings, Runnable> observe) {
    static MetricSource of(PaxosNode node) {
        return new MetricSource(
                node.cluster(), node.status().node(), () -> node.metrics().all(), node::observe);
    }

    static MetricSource of(PaxosHost<?> host) {
        return new MetricSource(host.cluster(), host.node(), host.metrics()::all, host.metrics()::observe);
    }
}
