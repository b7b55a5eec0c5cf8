// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Computes the targets of all groups. Its goals, in this order: replicas go to hosts that run and have capacity, each
 * group uses as many zones as possible, hosts hold equal numbers of replicas, and few replicas move.
 * Witnesses stay a minority of each group. {@link LeaderBalancer} then spreads the leaders over the other hosts.
 */
final class TargetBalancer {
    /** Above this many groups, a search resumes at the last move. Beginning again would take quadratic time. */
    private static final int RESCANNED_GROUPS_MAX = 256;

    private static final class Host {
        private final NodeId node;
        private final String zone;
        private final HostSpace space;
        private final boolean isSilent;
        private final boolean isWitness;
        private int replicas;
        private int leaders;

        Host(PlannedHost plan, HostUsage usage, boolean isSilent) {
            this.node = plan.node();
            this.zone = plan.zone();
            this.space = new HostSpace(usage);
            this.isSilent = isSilent;
            this.isWitness = plan.isWitness();
        }

        /** Returns whether a move of the group to this host can complete. */
        boolean canTake(Group group) {
            return !isSilent && (isWitness || group.voters.contains(node) || space.fits(group.bytes));
        }
    }

    private static final class Group {
        private final List<NodeId> target;

        /** Hosts that already vote. A move to one of them copies no data. */
        private final List<NodeId> voters;

        private final long bytes;
        private boolean isPinned;

        Group(List<NodeId> target, List<NodeId> voters, long bytes, boolean isPinned) {
            this.target = new ArrayList<>(target);
            this.voters = voters;
            this.bytes = bytes;
            this.isPinned = isPinned;
        }
    }

    private final Map<NodeId, Host> hosts = new TreeMap<>();
    private final Map<Integer, Group> groups = new TreeMap<>();
    private final int replicas;
    private final Capacities capacities;

    /** @param silentHosts the hosts that are probably down */
    TargetBalancer(Collection<PlannedHost> planned, int replicas, Set<NodeId> silentHosts, Capacities capacities) {
        for (PlannedHost host : planned) {
            if (host.isServing()) {
                NodeId node = host.node();
                hosts.put(node, new Host(host, capacities.usageOf(node), silentHosts.contains(node)));
            }
        }
        checkArgument(
                hosts.size() >= replicas,
                "hosts: " + hosts.keySet() + " are too few for " + replicas + " replicas of each group");
        int fullHostsMin = replicas - PlacementSettings.witnessesMax(replicas);
        if (fullHosts().size() < fullHostsMin) {
            throw new IllegalArgumentException("hosts: each group needs " + fullHostsMin
                    + " replicas with a state, but only " + fullHosts() + " would be no witnesses; add a full host");
        }
        this.replicas = replicas;
        this.capacities = capacities;
    }

    private Set<NodeId> fullHosts() {
        Set<NodeId> full = new TreeSet<>(hosts.keySet());
        full.removeIf(this::isWitness);
        return full;
    }

    void add(GroupRecord known) {
        Group group = new Group(known.target(), known.voters(), capacities.bytesOf(known), known.isPinned());
        groups.put(known.number(), group);
        group.target.forEach(node -> count(group, node, 1));
        Host leader = hosts.get(group.target.get(0));
        if (leader != null) {
            leader.leaders++;
        }
    }

    /** Places a new group on the hosts with the fewest replicas, and returns them. */
    List<NodeId> create(int number) {
        Group group = new Group(List.of(), List.of(), 0, false);
        while (group.target.size() < replicas) {
            NodeId chosen = bestAddition(group, group.target).node;
            group.target.add(chosen);
            count(group, chosen, 1);
        }
        Host leader = Collections.min(
                group.target.stream()
                        .map(this::host)
                        .filter(host -> !host.isWitness)
                        .toList(),
                Comparator.comparingInt(host -> host.leaders));
        leader.leaders++;
        Collections.swap(group.target, 0, group.target.indexOf(leader.node));
        groups.put(number, group);
        return group.target;
    }

    void substitute(NodeId old, NodeId successor) {
        for (Group group : groups.values()) {
            if (group.target.contains(old) && !group.target.contains(successor)) {
                move(group, old, successor);
            }
        }
    }

    void unpin(int group) {
        Objects.requireNonNull(groups.get(group)).isPinned = false;
    }

    boolean isPinned(int group) {
        return Objects.requireNonNull(groups.get(group)).isPinned;
    }

    SortedMap<Integer, List<NodeId>> targets() {
        SortedMap<Integer, List<NodeId>> targets = new TreeMap<>();
        groups.forEach((number, group) -> targets.put(number, List.copyOf(group.target)));
        return targets;
    }

    void balance() {
        groups.values().forEach(this::leaveExcludedHosts);
        List<Group> movable =
                groups.values().stream().filter(group -> !group.isPinned).toList();
        movable.forEach(this::redirectStuckMoves);
        movable.forEach(this::useMoreZones);
        boolean hasMoved = true;
        while (hasMoved) {
            hasMoved = relieveFullestHosts(movable);
        }
        LeaderBalancer leaders = new LeaderBalancer(fullHosts());
        groups.values().forEach(this::putFullHostFirst);
        groups.values().forEach(group -> leaders.add(group.target, group.isPinned));
        leaders.balance();
    }

    private void putFullHostFirst(Group group) {
        while (isWitness(group.target.get(0))) {
            Collections.rotate(group.target, -1);
        }
    }

    /** Replaces the hosts that are drained, and those that have become a witness too many. */
    private void leaveExcludedHosts(Group group) {
        for (NodeId node : List.copyOf(group.target)) {
            if (!hosts.containsKey(node) || !mayJoin(host(node), without(group, node))) {
                move(group, node, bestAddition(group, without(group, node)).node);
            }
        }
    }

    /** Gives another target to a move that waits for a silent or full host. */
    private void redirectStuckMoves(Group group) {
        for (NodeId node : List.copyOf(group.target)) {
            Host host = host(node);
            if (!group.voters.isEmpty()
                    && !group.voters.contains(node)
                    && (host.isSilent || !(host.isWitness || host.space.fits(0)))) {
                count(group, node, -1);
                Host best = bestAddition(group, without(group, node));
                boolean isBetter = best.canTake(group);
                count(group, node, 1);
                if (isBetter) {
                    move(group, node, best.node);
                }
            }
        }
    }

    private void useMoreZones(Group group) {
        List<NodeId> leaving = new ArrayList<>(group.target);
        leaving.sort(Comparator.<NodeId, Boolean>comparing(node -> !host(node).isSilent)
                .thenComparingInt(node -> -host(node).replicas));
        for (NodeId node : leaving) {
            List<NodeId> others = without(group, node);
            int neighbours = zoneNeighbours(host(node), others);
            if (neighbours > 0) {
                Host best = bestAddition(group, others);
                if (best.canTake(group) && zoneNeighbours(best, others) < neighbours) {
                    move(group, node, best.node);
                    useMoreZones(group);
                    return;
                }
            }
        }
    }

    /** Moves replicas away from the fullest hosts first, so that no host gives one and later takes one. */
    private boolean relieveFullestHosts(List<Group> movable) {
        boolean hasMoved = false;
        int lastMoved = 0;
        for (int level = replicaCounts().max().orElse(0);
                level - replicaCounts().min().orElse(0) >= 2;
                level--) {
            int current = level;
            long fullest = replicaCounts().filter(count -> count == current).count();
            int first = movable.size() > RESCANNED_GROUPS_MAX ? lastMoved : 0;
            for (int i = 0; i < movable.size() && fullest > 0; i++) {
                int index = (first + i) % movable.size();
                if (relieve(movable.get(index), level)) {
                    hasMoved = true;
                    lastMoved = index;
                    fullest--;
                }
            }
        }
        return hasMoved;
    }

    private IntStream replicaCounts() {
        return hosts.values().stream().mapToInt(host -> host.replicas);
    }

    /**
     * Moves one replica of the group from a host that has this many, if that improves the balance. A group with a
     * silent host moves only that replica, because it needs all the others for its majority.
     */
    private boolean relieve(Group group, int level) {
        boolean hasSilentHost = group.target.stream().anyMatch(node -> host(node).isSilent);
        for (NodeId node : group.target) {
            Host from = host(node);
            if (from.replicas != level || from.isSilent != hasSilentHost) {
                continue;
            }
            List<NodeId> others = without(group, node);
            int neighboursMax = zoneNeighbours(from, others);
            Optional<Host> to = hosts.values().stream()
                    .filter(host -> host.replicas <= level - 2
                            && mayJoin(host, others)
                            && host.canTake(group)
                            && zoneNeighbours(host, others) <= neighboursMax)
                    .min(Comparator.comparingInt(host -> host.replicas));
            if (to.isPresent()) {
                move(group, node, to.get().node);
                return true;
            }
        }
        return false;
    }

    private Host bestAddition(Group group, List<NodeId> others) {
        return hosts.values().stream()
                .filter(host -> mayJoin(host, others))
                .min(Comparator.<Host, Boolean>comparing(host -> host.isSilent)
                        .thenComparing(host -> !host.canTake(group))
                        .thenComparingInt(host -> zoneNeighbours(host, others))
                        .thenComparing(host -> !group.voters.contains(host.node))
                        .thenComparingInt(host -> host.replicas))
                .orElseThrow();
    }

    private boolean mayJoin(Host host, List<NodeId> others) {
        return !others.contains(host.node)
                && (!host.isWitness
                        || others.stream().filter(this::isWitness).count() < PlacementSettings.witnessesMax(replicas));
    }

    private boolean isWitness(NodeId node) {
        Host host = hosts.get(node);
        return host != null && host.isWitness;
    }

    /** Counts the other hosts in the same zone. A host without a zone shares it with no other. */
    private int zoneNeighbours(Host host, List<NodeId> others) {
        int count = 0;
        for (int i = 0; i < others.size() && !host.zone.isEmpty(); i++) {
            Host other = hosts.get(others.get(i));
            count += other != null && other.zone.equals(host.zone) ? 1 : 0;
        }
        return count;
    }

    private static List<NodeId> without(Group group, NodeId node) {
        List<NodeId> others = new ArrayList<>(group.target);
        others.remove(node);
        return others;
    }

    private void move(Group group, NodeId from, NodeId to) {
        group.target.set(group.target.indexOf(from), to);
        count(group, from, -1);
        count(group, to, 1);
    }

    private void count(Group group, NodeId node, int replicasAdded) {
        Host host = hosts.get(node);
        if (host != null) {
            host.replicas += replicasAdded;
            host.space.add(replicasAdded * group.bytes, !group.voters.contains(node));
        }
    }

    private Host host(NodeId node) {
        return Objects.requireNonNull(hosts.get(node));
    }
}
