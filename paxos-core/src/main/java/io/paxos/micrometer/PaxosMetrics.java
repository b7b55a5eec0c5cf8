// SPDX-License-Identifier: Apache-2.0
package io.paxos.micrometer;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Binds the metrics of a node to Micrometer: {@code new PaxosMetrics(node).bindTo(registry)}. Every meter has the tags
 * {@code cluster} and {@code node}. Per-member meters are added and removed as members join and leave.
 *
 * <p>The meters stay registered when the node stops, and {@code paxos.live} then reports 0. Binding a restarted node
 * replaces the meters of its predecessor. Thread-safe.
 */
public final class PaxosMetrics implements MeterBinder, AutoCloseable {
    private final MetricSource source;
    private final Map<MeterRegistry, RegistryBinding> bindings = new HashMap<>();

    /** Creates the binder for a started node. */
    public PaxosMetrics(PaxosNode node) {
        this.source = MetricSource.of(Objects.requireNonNull(node, "node"));
    }

    /** Creates the binder for a started host. The meters of a replica come and go with it, within about a second. */
    public PaxosMetrics(PaxosHost<?> host) {
        this.source = MetricSource.of(Objects.requireNonNull(host, "host"));
    }

    /** Registers the meters. A second call with the same registry has no effect. */
    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        Objects.requireNonNull(registry, "registry");
        bindings.computeIfAbsent(registry, each -> RegistryBinding.open(source, each));
    }

    /** Removes the meters from all registries. The node continues. */
    @Override
    public synchronized void close() {
        bindings.values().forEach(RegistryBinding::close);
        bindings.clear();
    }
}
