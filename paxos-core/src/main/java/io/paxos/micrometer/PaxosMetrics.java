// SPDX-License-Identifier: Apache-2.0
package io.paxos.micrometer;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.PaxosServer;
import io.paxos.internal.base.jvm.OldestVersions;
import io.paxos.internal.facade.ServerMeters;
import io.paxos.internal.facade.StartsAtFirstUse;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Binds the metrics of a node or a host to Micrometer: {@code new PaxosMetrics(server).bindTo(registry)}. Every meter
 * has the tags {@code cluster} and {@code node}. Per-member meters come and go with their members.
 *
 * <p>The meters stay registered when the node stops, and {@code paxos.live} then reports 0. Binding a restarted node
 * replaces the meters of its predecessor. Thread-safe.
 */
public final class PaxosMetrics implements MeterBinder, AutoCloseable {
    private final PaxosServer server;
    private final Map<MeterRegistry, RegistryBinding> bindings = new HashMap<>();

    /** Creates the binder for a started node or host. A replica's meters come and go with it, within about a second. */
    public PaxosMetrics(PaxosServer server) {
        OldestVersions.requireMethod(
                "io.micrometer:micrometer-core",
                OldestVersions.MICROMETER,
                Timer.Builder.class,
                "serviceLevelObjectives");
        this.server = Objects.requireNonNull(server, "server");
        whenStarted(() -> {
            var _ = ServerMeters.of(server.metrics()); // starts the measurements
        });
    }

    /** Calls {@link #PaxosMetrics(PaxosServer)}. */
    public PaxosMetrics(PaxosNode node) {
        this((PaxosServer) node);
    }

    /** Calls {@link #PaxosMetrics(PaxosServer)}. */
    public PaxosMetrics(PaxosHost<?> host) {
        this((PaxosServer) host);
    }

    /** Registers the meters. A second call with the same registry has no effect. */
    @Override
    public void bindTo(MeterRegistry registry) {
        Objects.requireNonNull(registry, "registry");
        whenStarted(() -> bindNow(registry));
    }

    private void whenStarted(Runnable action) {
        if (server instanceof StartsAtFirstUse handle) {
            handle.deferredStart().whenStarted(started -> action.run());
        } else {
            action.run();
        }
    }

    private synchronized void bindNow(MeterRegistry registry) {
        bindings.computeIfAbsent(registry, each -> RegistryBinding.open(server, each));
    }

    /** Removes the meters from all registries. The node continues. */
    @Override
    public synchronized void close() {
        bindings.values().forEach(RegistryBinding::close);
        bindings.clear();
    }
}
