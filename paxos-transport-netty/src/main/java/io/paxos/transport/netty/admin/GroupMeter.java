// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import io.paxos.HostMetrics;
import io.paxos.HostedGroup;
import io.paxos.NodeCounts;
import io.paxos.NodeStatus;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.transport.netty.admin.ReplicaFigures.FollowerLag;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/**
 * Measures the replicas of a host for the status page. It reads only what they have published, so it wakes none. Only
 * the thread that renders replies uses it.
 */
final class GroupMeter {
    /** The load is the mean since the last sample but one, which is 5 to 10 seconds old. */
    private static final int SAMPLE_SECONDS = 5;

    private Map<PaxosNode, NodeCounts> older = Map.of();
    private Map<PaxosNode, NodeCounts> newer = Map.of();
    private int secondsUntilSample;

    /** Call it once a second. */
    void onSecond(PaxosHost<?> host) {
        if (--secondsUntilSample > 0) {
            return;
        }
        secondsUntilSample = SAMPLE_SECONDS;
        older = newer;
        newer = new HashMap<>();
        for (HostedGroup<?> group : host.groups()) {
            if (!group.node().status().isLoading()) { // replayed commands are no load
                newer.put(group.node(), group.node().counts());
            }
        }
    }

    /** Returns the figures of the running replicas, by group. */
    Map<Integer, ReplicaFigures> measure(PaxosHost<?> host) {
        HostMetrics metrics = host.metrics();
        Map<Integer, ReplicaFigures> figures = new HashMap<>();
        for (HostedGroup<?> group : host.groups()) {
            NodeStatus status = group.node().status();
            figures.put(
                    group.number(),
                    new ReplicaFigures(
                            lagOf(status),
                            slowestOf(status),
                            metrics.stateBytes(group.number()),
                            loadOf(group.node())));
        }
        return figures;
    }

    private static OptionalLong lagOf(NodeStatus status) {
        return status.leader().isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(Math.max(0, status.knownChosen() + status.lagSlots() - status.applied()));
    }

    private static Optional<FollowerLag> slowestOf(NodeStatus status) {
        if (status.role() != NodeStatus.Role.LEADING) {
            return Optional.empty();
        }
        return status.membership().members().stream()
                .filter(member -> !member.node().equals(status.node()))
                .filter(member -> member.reachable() && member.lagSlots().isPresent())
                .map(member -> new FollowerLag(member.node(), member.lagSlots().getAsLong()))
                .max(Comparator.comparingLong(FollowerLag::slots));
    }

    private OptionalDouble loadOf(PaxosNode replica) {
        NodeCounts before = older.getOrDefault(replica, newer.get(replica));
        if (before == null) {
            return OptionalDouble.empty();
        }
        NodeCounts now = replica.counts();
        return OptionalDouble.of(1e9
                * (now.commandsApplied() - before.commandsApplied())
                / Math.max(1, now.uptimeNanos() - before.uptimeNanos()));
    }
}
