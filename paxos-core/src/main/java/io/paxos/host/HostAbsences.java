// SPDX-License-Identifier: Apache-2.0
package io.paxos.host;

import io.paxos.model.NodeId;
import io.paxos.placement.GroupRecord;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Decides when a voter counts as dead, so that a move no longer waits for its holds. Either its host stays unreachable,
 * or its replica stays silent. No reader and no release can reach a failed replica on a running host.
 */
final class HostAbsences {
    /** How many election timeouts a voter may be absent. A restart takes fewer. */
    static final int TIMEOUTS_MAX = 100;

    private final long absenceMillisMax;
    private Map<NodeId, Long> unreachableSinceMillis = Map.of();

    /** The silent voters by group. A group is forgotten after a step without {@link #observeVoters}. */
    private Map<Integer, Map<NodeId, Long>> silentSinceMillis = new TreeMap<>();

    private Map<Integer, Map<NodeId, Long>> silentInPreviousStep = Map.of();
    private long nowMillis;

    HostAbsences(long electionTimeoutMillis) {
        this.absenceMillisMax = TIMEOUTS_MAX * electionTimeoutMillis;
    }

    /** Begins a step of the agent. */
    void observe(Set<NodeId> hosts, Predicate<NodeId> isReachable, long nowMillis) {
        this.nowMillis = nowMillis;
        unreachableSinceMillis = absentOf(hosts, isReachable, unreachableSinceMillis);
        silentInPreviousStep = silentSinceMillis;
        silentSinceMillis = new TreeMap<>();
    }

    /** Records which voters run in a moving group that this host leads. */
    void observeVoters(GroupRecord group, LeaderView leader) {
        observeVoters(group.number(), group.voters(), leader::isRunning);
    }

    void observeVoters(int group, List<NodeId> voters, Predicate<NodeId> isRunning) {
        silentSinceMillis.put(group, absentOf(voters, isRunning, silentInPreviousStep.getOrDefault(group, Map.of())));
    }

    private Map<NodeId, Long> absentOf(
            Collection<NodeId> nodes, Predicate<NodeId> isPresent, Map<NodeId, Long> earlier) {
        Map<NodeId, Long> sinceMillis = new TreeMap<>();
        nodes.stream()
                .filter(isPresent.negate())
                .forEach(node -> sinceMillis.put(node, earlier.getOrDefault(node, nowMillis)));
        return sinceMillis;
    }

    boolean isDead(int group, NodeId voter) {
        return isOverdue(unreachableSinceMillis, voter)
                || isOverdue(silentSinceMillis.getOrDefault(group, Map.of()), voter);
    }

    private boolean isOverdue(Map<NodeId, Long> sinceMillis, NodeId node) {
        return nowMillis - sinceMillis.getOrDefault(node, nowMillis) >= absenceMillisMax;
    }
}
