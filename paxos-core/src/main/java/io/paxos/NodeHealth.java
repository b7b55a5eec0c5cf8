// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.model.Membership;
import java.util.ArrayList;
import java.util.List;

/** The health of a node, for liveness and readiness probes. It is determined without contacting other nodes. */
public final class NodeHealth {

    private final boolean live;
    private final boolean ready;
    private final List<String> reasons;

    NodeHealth(boolean live, boolean ready, List<String> reasons) {
        this.live = live;
        this.ready = ready;
        this.reasons = List.copyOf(reasons);
    }

    /** The health of a running node, as far as its status shows it. */
    static NodeHealth of(NodeStatus status, String command) {
        return new NodeHealth(true, status.isReady(), HealthReasons.of(status, List.of(), false, command));
    }

    /** The health of a running node, including its configuration and its connections. */
    static NodeHealth of(NodeStatus status, NodeConfiguration configuration, String command) {
        MemberChecks checks = MemberChecks.of(configuration);
        Membership membership = status.driverStatus().cluster().membership();
        List<String> unreachable = membership == null ? List.of() : checks.unreachableVoters(membership);
        List<String> reasons = new ArrayList<>(
                HealthReasons.of(status, unreachable, configuration.settings().joining(), command));
        if (!configuration.settings().joining() || membership == null) {
            reasons.addAll(checks.mistakes(membership));
        }
        reasons.addAll(configuration.transport().problems());
        return new NodeHealth(true, status.isReady(), reasons);
    }

    /** The health of a node that was closed or has failed. */
    static NodeHealth ended(PaxosException cause) {
        return new NodeHealth(false, false, List.of(String.valueOf(cause.getMessage())));
    }

    /** Returns this health with further reasons, which change neither liveness nor readiness. */
    NodeHealth withReasons(List<String> more) {
        List<String> all = new ArrayList<>(reasons);
        all.addAll(more);
        return new NodeHealth(live, ready, all);
    }

    /** Whether the node is running. A node that was closed or has failed must be restarted. */
    public boolean isLive() {
        return live;
    }

    /** Whether a command submitted now is likely to succeed: see {@link PaxosNode#awaitReady}. */
    public boolean isReady() {
        return ready;
    }

    /**
     * Returns the reasons why the node is not live or not ready. A ready node also reports problems here: a slow disk
     * or link, a damaged log, a state that differs from another member's, a voter that is unreachable or has lost its
     * vote, a mistake in the configured members, or a task that fails or hangs, such as a snapshot.
     */
    public List<String> reasons() {
        return reasons;
    }

    @Override
    public String toString() {
        return (live ? "live" : "dead")
                + (ready ? ", ready" : ", not ready")
                + (reasons.isEmpty() ? "" : ": ")
                + String.join("; ", reasons);
    }
}
