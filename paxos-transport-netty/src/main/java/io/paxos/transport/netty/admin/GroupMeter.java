// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import io.paxos.HostedGroup;
import io.paxos.NodeStatus;
import io.paxos.PaxosHost;
import io.paxos.internal.facade.host.HostMetrics;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.transport.netty.admin.ReplicaFigures.FollowerLag;
import io.paxos.transport.netty.internal.report.GroupRates;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Measures the replicas of a host for the status page. It reads only what they have published, so it wakes none. Only
 * the thread that renders replies uses it.
 */
record GroupMeter(GroupRates rates) {

    /** Returns the figures of the running replicas, by group. */
    Map<Integer, ReplicaFigures> measure(PaxosHost<?> host) {
        HostMetrics metrics = HostMetrics.of(host.metrics());
        Map<Integer, ReplicaFigures> figures = new HashMap<>();
        for (HostedGroup<?> group : host.runningGroups()) {
            DetailedStatus status = DetailedStatus.of(group.node().status());
            var ofReplica = new ReplicaFigures(
                    lagOf(status),
                    slowestOf(status),
                    metrics.stateBytes(group.number()),
                    rates.commandsPerSecond(group.node()));
            figures.put(group.number(), ofReplica);
        }
        return figures;
    }

    private static OptionalLong lagOf(DetailedStatus status) {
        return status.leader().isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(Math.max(0, status.knownChosen() + status.lagSlots() - status.applied()));
    }

    private static Optional<FollowerLag> slowestOf(DetailedStatus status) {
        if (status.role() != NodeStatus.Role.LEADING) {
            return Optional.empty();
        }
        return status.membership().members().stream()
                .filter(member -> !member.node().equals(status.node()))
                .filter(member -> member.reachable() && member.lagSlots().isPresent())
                .map(member -> new FollowerLag(member.node(), member.lagSlots().getAsLong()))
                .max(Comparator.comparingLong(FollowerLag::slots));
    }
}
