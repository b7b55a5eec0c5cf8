// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.report;

import io.paxos.ClusterLayout;
import io.paxos.GroupLayout;
import io.paxos.HostLayout;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.host.placement.FailedReplicas;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The layout, with everything that one host knows in addition. Its own replicas report their leaders, which are newer
 * than those in the layout.
 *
 * @param unreachable the hosts that {@code self} does not reach
 * @param witnesses the hosts whose replicas have no state
 * @param failed why replicas have failed on {@code self}, by group
 * @param reported the failures that the hosts have stored in the placement
 * @param dormant the groups whose replica on {@code self} is dormant, and those elsewhere that have never started
 */
public record LayoutReport(
        NodeId self,
        long revision,
        List<HostLayout> hosts,
        List<GroupLayout> groups,
        Set<NodeId> unreachable,
        Set<NodeId> witnesses,
        Map<Integer, String> failed,
        Map<NodeId, FailedReplicas> reported,
        Set<Integer> dormant) {

    /** How many groups a host holds, and how many of them it leads. */
    public record HostLoad(int replicas, int leads) {
        HostLoad plus(HostLoad other) {
            return new HostLoad(replicas + other.replicas, leads + other.leads);
        }
    }

    public static LayoutReport of(PaxosHost<?> host) {
        ClusterLayout layout = host.layout();
        Set<NodeId> unreachable = layout.hosts().stream()
                .map(HostLayout::node)
                .filter(node -> !host.isReachable(node))
                .collect(Collectors.toUnmodifiableSet());
        Map<Integer, String> failed = host.failedGroups();
        // PaxosHost.group would count as a request, which changes the order in which replicas start.
        Map<Integer, PaxosNode> running = new HashMap<>();
        host.runningGroups().forEach(local -> running.put(local.number(), local.node()));
        List<GroupLayout> groups = new ArrayList<>();
        for (GroupLayout group : layout.groups()) {
            Optional<NodeId> leader = Optional.ofNullable(running.get(group.number()))
                    .filter(local -> group.voters().contains(host.node()))
                    .map(PaxosNode::leader)
                    .orElse(group.leader());
            groups.add(withLeader(group, leader));
        }
        Set<NodeId> witnesses = layout.hosts().stream()
                .map(HostLayout::node)
                .filter(layout::isWitness)
                .collect(Collectors.toUnmodifiableSet());
        Map<NodeId, FailedReplicas> reported = layout.hosts().stream()
                .map(HostLayout::node)
                .filter(node -> !unreachable.contains(node))
                .collect(Collectors.toUnmodifiableMap(
                        node -> node,
                        node -> new FailedReplicas(layout.failureCountOn(node), layout.failedGroupsOn(node))));
        Set<Integer> dormant = RunningServers.of(host).dormantGroups();
        return new LayoutReport(
                host.node(),
                layout.revision(),
                layout.hosts(),
                groups,
                unreachable,
                witnesses,
                failed,
                reported,
                dormant);
    }

    private static GroupLayout withLeader(GroupLayout group, Optional<NodeId> leader) {
        return new GroupLayout(
                group.number(),
                group.firstHashSlot(),
                group.hashSlotCount(),
                group.state(),
                group.founding(),
                group.voters(),
                group.replicas(),
                group.lostVotes(),
                group.target(),
                leader,
                group.isPinned(),
                group.holds());
    }

    public Optional<HostLayout> host(NodeId node) {
        return hosts.stream().filter(host -> host.node().equals(node)).findFirst();
    }

    public Optional<GroupLayout> group(int number) {
        return groups.stream().filter(group -> group.number() == number).findFirst();
    }

    public boolean hasFailed(GroupLayout group, NodeId host) {
        return host.equals(self)
                ? failed.containsKey(group.number())
                : failuresOn(host).lowest().contains(group.number());
    }

    /** Returns the replicas that have failed on the host, and have not run well since. */
    public FailedReplicas failuresOn(NodeId host) {
        FailedReplicas stored = reported.getOrDefault(host, FailedReplicas.NONE);
        return host.equals(self) && failed.size() > stored.count()
                ? new FailedReplicas(
                        failed.size(), failed.keySet().stream().sorted().toList())
                : stored;
    }

    /** Returns the voters that cannot vote now. */
    public List<NodeId> missingVoters(GroupLayout group) {
        return group.voters().stream()
                .filter(node ->
                        unreachable.contains(node) || group.lostVotes().contains(node) || hasFailed(group, node))
                .toList();
    }

    /** Returns whether a majority of the group's voters can vote. False for a group that does not run. */
    public boolean hasMajority(GroupLayout group) {
        return 2 * missingVoters(group).size() < group.voters().size();
    }

    /** Returns the leader. A leader that this host does not reach, or that lacks a majority, does not count. */
    public Optional<NodeId> leaderOf(GroupLayout group) {
        return group.leader()
                .filter(leader -> hasMajority(group) && !missingVoters(group).contains(leader));
    }

    /** A dormant group with a majority needs no leader, because its next request starts an election. */
    public boolean lacksLeader(GroupLayout group) {
        return leaderOf(group).isEmpty() && !(dormant.contains(group.number()) && hasMajority(group));
    }

    /** Returns why the group lacks a leader or a voter. The texts contain no comma and no semicolon. */
    public List<String> problemsOf(GroupLayout group) {
        if (group.state() == GroupLayout.State.STOPPED) {
            return List.of("stopped until group restore");
        }
        List<String> problems = new ArrayList<>();
        if (group.state() == GroupLayout.State.FOUNDING) {
            problems.add("waiting for the first start");
        } else if (lacksLeader(group)) {
            problems.add(hasMajority(group) ? "no leader" : "no majority");
        }
        for (NodeId node : group.replicas()) {
            if (hasFailed(group, node)) {
                problems.add("failed on " + node);
            } else if (group.lostVotes().contains(node)) {
                problems.add(node + " has lost its vote");
            } else if (unreachable.contains(node)
                    && (group.voters().isEmpty() || group.voters().contains(node))) {
                problems.add(node + " is unreachable");
            }
        }
        return Collections.unmodifiableList(problems);
    }

    /** Returns the groups with problems. Those without a leader come first, and those with a failed replica next. */
    public List<GroupLayout> impairedGroups() {
        return groups.stream()
                .filter(group -> !problemsOf(group).isEmpty())
                .sorted(Comparator.comparing((GroupLayout group) -> !lacksLeader(group))
                        .thenComparing(group -> !hasFailed(group, self)))
                .toList();
    }

    /** Returns the load of each host, counting only the given groups. */
    public Map<NodeId, HostLoad> loads(List<GroupLayout> counted) {
        Map<NodeId, HostLoad> loads = new HashMap<>();
        hosts.forEach(host -> loads.put(host.node(), new HostLoad(0, 0)));
        for (GroupLayout group : counted) {
            group.replicas().forEach(node -> loads.merge(node, new HostLoad(1, 0), HostLoad::plus));
            leaderOf(group).ifPresent(node -> loads.merge(node, new HostLoad(0, 1), HostLoad::plus));
        }
        return loads;
    }

    public long count(GroupLayout.State state) {
        return groups.stream().filter(group -> group.state() == state).count();
    }
}
