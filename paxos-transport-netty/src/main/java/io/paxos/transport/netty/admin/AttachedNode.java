// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import io.paxos.PaxosNode;
import io.paxos.PaxosServer;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.TimerMetric;
import io.paxos.transport.netty.internal.operator.MemberService;
import io.paxos.transport.netty.internal.report.InfoWriter;
import io.paxos.transport.netty.internal.report.NodeFields;
import io.paxos.transport.netty.internal.report.ServerHealth;
import java.time.Instant;
import java.util.Map;

/**
 * A node with one log.
 *
 * @param stopTimers ends the measurements of {@code timers}
 */
record AttachedNode(
        PaxosNode node, MemberService members, ActivityHistory history, TimerHistograms timers, Runnable stopTimers)
        implements AdminSubject {

    /** @param needsTimers false if the application's registry measures the durations */
    static AttachedNode of(PaxosNode node, boolean needsTimers) {
        node.metrics(); // starts the measurements of the last minute
        TimerHistograms timers = new TimerHistograms();
        Runnable stopTimers =
                needsTimers ? RunningServers.of(node).observe(TimerMetric.observer(timers::record)) : () -> {};
        return new AttachedNode(node, new MemberService(node, Map.of()), new ActivityHistory(), timers, stopTimers);
    }

    @Override
    public PaxosServer server() {
        return node;
    }

    @Override
    public InfoWriter fields(ServerHealth health) {
        return NodeFields.of(node, health);
    }

    @Override
    public void sample() {
        history.sample(
                Instant.now(),
                RunningServers.of(node).counts(),
                node.leader(),
                node.health().isReady());
    }
}
