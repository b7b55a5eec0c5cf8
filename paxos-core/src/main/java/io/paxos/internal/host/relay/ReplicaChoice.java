// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.model.NodeId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the replica of one group that this host uses. It prefers its own, then the leader, then the other voters. A
 * replica that has recently failed comes after all others, so a hanging one costs only one timeout.
 */
final class ReplicaChoice {

    private record Failure(long atMillis, String reason) {}

    private final RelayParts parts;
    private final TreeMap<NodeId, Failure> failures = new TreeMap<>();

    ReplicaChoice(RelayParts parts) {
        this.parts = parts;
    }

    /** Returns {@link NodeId#NONE} if no replica is reachable, or if all have only just failed. */
    NodeId choose(GroupRecord group, long nowMillis) {
        NodeId best = NodeId.NONE;
        long bestMillis = nowMillis - parts.settings().retryMillis() + 1;
        for (NodeId host : inOrder(group)) {
            if (obstacleOf(host) != null) {
                continue;
            }
            if (!hasPenalty(host, nowMillis)) {
                return host;
            }
            long failedMillis = Objects.requireNonNull(failures.get(host)).atMillis;
            if (failedMillis < bestMillis) {
                best = host;
                bestMillis = failedMillis;
            }
        }
        return best;
    }

    /** Replicas that do not vote come last. They help if the placement has missed the end of a move. */
    private Set<NodeId> inOrder(GroupRecord group) {
        Set<NodeId> hosts = new LinkedHashSet<>();
        GroupRecord.Log log = group.log();
        if (log != null) {
            List<NodeId> voters = group.fullVoters();
            Stream.of(parts.self(), log.leader().owner().node())
                    .filter(voters::contains)
                    .forEach(hosts::add);
            hosts.addAll(voters);
            hosts.addAll(group.fullReplicas());
        }
        return hosts;
    }

    boolean hasPenalty(NodeId host, long nowMillis) {
        Failure failure = failures.get(host);
        return failure != null
                && nowMillis - failure.atMillis < parts.settings().penaltyMillis();
    }

    /** Returns why the host cannot be asked, or null. */
    @Nullable
    String obstacleOf(NodeId host) {
        if (host.equals(parts.self())) {
            return null;
        }
        return parts.ports().isReachable(host) ? null : "it is unreachable";
    }

    void onFailed(NodeId host, String reason, long nowMillis) {
        failures.put(host, new Failure(nowMillis, reason));
    }

    /** Explains why no replica has answered. */
    String describe(GroupRecord group) {
        if (group.log() == null) {
            return "group " + group.number() + " waits for its first start, or for a restore";
        }
        StringJoiner text = new StringJoiner(", ", "group " + group.number() + " is on ", "");
        for (NodeId host : inOrder(group)) {
            Failure failure = failures.get(host);
            String problem = obstacleOf(host);
            problem = problem == null && failure != null ? failure.reason : problem;
            text.add(problem == null ? host.toString() : host + " (" + problem + ")");
        }
        return text.toString();
    }
}
