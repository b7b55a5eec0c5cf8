// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import io.paxos.PaxosNode;
import io.paxos.TimerMetric;
import io.paxos.transport.netty.admin.member.MemberService;
import java.time.Instant;
import java.util.Map;

/**
 * A node, with everything that the admin port keeps about it.
 *
 * @param history only the thread that renders replies uses it
 * @param stopTimers ends the measurements of {@code timers}
 */
record AttachedNode(
        PaxosNode node, MemberService members, ActivityHistory history, TimerHistograms timers, Runnable stopTimers) {

    /** @param needsTimers false if the application's registry measures the durations */
    static AttachedNode of(PaxosNode node, boolean needsTimers) {
        node.metrics(); // starts the measurements of the last minute
        TimerHistograms timers = new TimerHistograms();
        Runnable stopTimers = needsTimers ? node.observe(TimerMetric.observer(timers::record)) : () -> {};
        return new AttachedNode(node, new MemberService(node, Map.of()), new ActivityHistory(), timers, stopTimers);
    }

    void sample() {
        history.sample(
                Instant.now(), node.counts(), node.leader(), node.health().isReady());
    }
}
