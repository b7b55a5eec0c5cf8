// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import io.paxos.model.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Reorders targets so that hosts lead equal numbers of groups. No replica moves.
 *
 * <p>A host may share no group with a host that leads fewer. So the balancer searches for a chain: A passes a group to
 * B, and B passes another one to C.
 */
final class LeaderBalancer {
    /** One step of a chain: the current leader of the target passes it on. */
    private record Transfer(NodeId from, List<NodeId> target) {}

    private final Map<NodeId, Integer> counts = new TreeMap<>();
    private final Map<NodeId, List<List<NodeId>>> movableByLeader = new TreeMap<>();

    /** @param hosts the hosts that may lead */
    LeaderBalancer(Set<NodeId> hosts) {
        for (NodeId host : hosts) {
            counts.put(host, 0);
            movableByLeader.put(host, new ArrayList<>());
        }
    }

    /** @param target a list that {@link #balance} reorders in place, unless it is pinned */
    void add(List<NodeId> target, boolean isPinned) {
        counts.merge(target.get(0), 1, Integer::sum);
        if (!isPinned) {
            ledBy(target.get(0)).add(target);
        }
    }

    void balance() {
        boolean hasImproved = true;
        while (hasImproved) {
            hasImproved = counts.keySet().stream()
                    .sorted(Comparator.comparingInt(host -> -countOf(host)))
                    .anyMatch(this::relieve);
        }
    }

    /** Searches breadth-first for a host that leads at least two groups fewer. */
    private boolean relieve(NodeId start) {
        int countMax = countOf(start) - 2;
        if (Collections.min(counts.values()) > countMax) {
            return false;
        }
        Map<NodeId, Transfer> reachedBy = new TreeMap<>();
        Deque<NodeId> open = new ArrayDeque<>(List.of(start));
        while (!open.isEmpty()) {
            NodeId from = open.remove();

            for (List<NodeId> target : ledBy(from)) {
                for (NodeId to : target) {
                    boolean mayLead = counts.containsKey(to) && !to.equals(start);
                    if (mayLead && reachedBy.putIfAbsent(to, new Transfer(from, target)) == null) {
                        if (countOf(to) <= countMax) {
                            applyChain(to, reachedBy);
                            return true;
                        }
                        open.add(to);
                    }
                }
            }
        }
        return false;
    }

    private void applyChain(NodeId end, Map<NodeId, Transfer> reachedBy) {
        NodeId to = end;
        for (Transfer step = reachedBy.get(to); step != null; step = reachedBy.get(to)) {
            ledBy(step.from()).remove(step.target()); // the first equal list, which is also the one that was reached
            Collections.swap(step.target(), 0, step.target().indexOf(to));
            counts.merge(step.from(), -1, Integer::sum);
            add(step.target(), false);
            to = step.from();
        }
    }

    private int countOf(NodeId host) {
        return counts.getOrDefault(host, 0);
    }

    private List<List<NodeId>> ledBy(NodeId host) {
        return Objects.requireNonNull(movableByLeader.get(host));
    }
}
