// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.PaxosServer;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.ServerMeters;
import io.paxos.internal.facade.TimerMetric;
import io.paxos.internal.facade.host.HostMetrics;
import io.paxos.transport.netty.internal.operator.LayoutService;
import io.paxos.transport.netty.internal.report.HostFields;
import io.paxos.transport.netty.internal.report.InfoWriter;
import io.paxos.transport.netty.internal.report.ServerHealth;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * A host with groups.
 *
 * @param stopTimers ends the measurements of {@code timers}
 */
record AttachedHost(
        PaxosHost<?> host, LayoutService layout, ActivityHistory history, TimerHistograms timers, Runnable stopTimers)
        implements AdminSubject {

    /** @param needsTimers false if the application's registry measures the durations */
    static AttachedHost of(PaxosHost<?> host, boolean needsTimers) {
        HostMetrics metrics = HostMetrics.of(host.metrics());
        TimerHistograms timers = new TimerHistograms();
        Runnable stopTimers = needsTimers ? metrics.observe(TimerMetric.observer(timers::record)) : () -> {};
        return new AttachedHost(host, new LayoutService(host, Map.of()), new ActivityHistory(), timers, stopTimers);
    }

    @Override
    public PaxosNode node() {
        return RunningServers.of(host).placementNode();
    }

    @Override
    public PaxosServer server() {
        return host;
    }

    @Override
    public InfoWriter fields(ServerHealth health) {
        return HostFields.of(host, health);
    }

    @Override
    public void sample() {
        layout.measureLoad();
        history.sample(Instant.now(), ServerMeters.of(host.metrics()).counts(), Optional.empty(), host.isReady());
    }
}
