// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.operator;

import io.paxos.ClusterLayout;
import io.paxos.GroupLayout;
import io.paxos.HostLayout;
import io.paxos.MemberStatus;
import io.paxos.MembershipStatus;
import io.paxos.PaxosHost;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.host.placement.FailedReplicas;
import io.paxos.internal.model.GroupName;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.report.LayoutReport;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Judges how far the cluster has come towards a goal. Only the groups that the goal concerns count, so an unrelated
 * group that is stuck delays nothing.
 *
 * @param members the members of group 0 whose admission is complete
 * @param capacityWaits why moves wait for capacity, by group
 * @param zoneWarnings the zones whose loss would stop a log
 */
record LayoutProgress(
        LayoutReport report, Set<NodeId> members, Map<Integer, String> capacityWaits, List<String> zoneWarnings) {
    private static final int GROUPS_NAMED_MAX = 10;

    static LayoutProgress of(PaxosHost<?> host) {
        MembershipStatus membership =
                RunningServers.of(host).placementNode().status().membership();
        Set<NodeId> members = membership.complete()
                ? membership.members().stream().map(MemberStatus::node).collect(Collectors.toSet())
                : Set.of();
        LayoutReport report = LayoutReport.of(host);
        ClusterLayout layout = host.layout();
        return new LayoutProgress(report, members, layout.capacityWaits(), layout.zoneWarnings());
    }

    /** Returns the progress towards the goal. A reached goal also warns of each zone whose loss would stop a log. */
    MemberReply towards(LayoutGoal.Stored goal) {
        MemberReply reply = goal.progress(this);
        return reply.kind() != MemberReply.Kind.DONE || zoneWarnings.isEmpty()
                ? reply
                : MemberReply.done(reply.text() + ". Warning: " + String.join(". Warning: ", zoneWarnings));
    }

    /** Returns {@code group 1} or {@code groups 1, 2, 3}. */
    static String name(Collection<Integer> groups) {
        return GroupName.describeAll(groups, GROUPS_NAMED_MAX);
    }

    MemberReply ofServing(NodeId node) {
        HostLayout host = report.host(node).orElse(null);
        if (host == null || host.state() == HostLayout.State.DRAINING) {
            return cancelled();
        }
        if (report.unreachable().contains(node)) {
            return MemberReply.pending(node + " is unreachable; check its address, and start it with --groups and"
                    + " --join, or with HostBuilder.join(true)");
        }
        List<GroupLayout> own = groupsWhere(group -> group.target().contains(node));
        List<GroupLayout> lost =
                own.stream().filter(group -> group.lostVotes().contains(node)).toList();
        // While a replacement returns votes, it may also be replacing further replicas.
        if (report.failuresOn(node).count() > 0 && (lost.isEmpty() || host.state() != HostLayout.State.REPLACING)) {
            return ofFailuresOn(node);
        }
        if (host.state() == HostLayout.State.REPLACING) {
            return obstacleOf(lost)
                    .orElse(MemberReply.pending(node + " gets its votes"
                            + (lost.isEmpty() ? "; on a new disk, it must run with --join" : " in " + nameAll(lost))));
        }
        if (!lost.isEmpty()) {
            return MemberReply.blocked(node + " has lost its vote in " + nameAll(lost) + "; run host replace " + node);
        }
        List<GroupLayout> running = own.stream()
                .filter(group -> group.state() != GroupLayout.State.STOPPED)
                .toList();
        // Omit the hosts that have left, because ofLeaving reports their holds.
        String warning =
                HoldNotices.ofAbandoned(running, holder -> report.host(holder).isPresent());
        return waitFor(running)
                .orElse(
                        members.contains(node)
                                ? MemberReply.done(node + " votes in " + running.size() + " of "
                                        + report.groups().size() + " groups" + warning)
                                : MemberReply.pending(node + " joins group 0, which stores the placement"));
    }

    private MemberReply ofFailuresOn(NodeId node) {
        FailedReplicas failures = report.failuresOn(node);
        String directories = failures.lowest().stream()
                .limit(GROUPS_NAMED_MAX)
                .map(group -> "groups/" + group + "-*")
                .collect(Collectors.joining(", "));
        int more = failures.count() - GROUPS_NAMED_MAX;
        return MemberReply.blocked(node + " has failed replicas in " + directories
                + (more > 0 ? " and " + more + " more" : "") + "; fix the cause that its health report names."
                + " If their groups have a majority without them, run host replace " + node + ". If such a replica"
                + " still fails, stop the host, move that directory away, and repeat the replacement");
    }

    MemberReply ofLeaving(NodeId node) {
        HostLayout host = report.host(node).orElse(null);
        if (host == null) {
            return MemberReply.done("the cluster runs without " + node + "; stop it, and delete its directory"
                    + HoldNotices.ofAbandoned(report.groups(), node::equals));
        }
        if (host.state() != HostLayout.State.DRAINING) {
            return cancelled();
        }
        return waitFor(groupsWhere(group -> group.replicas().contains(node)))
                .orElse(MemberReply.pending(node + " leaves group 0, which stores the placement"));
    }

    /** An abandoned host must never start again, and its directory may hold the last copy of some commands. */
    MemberReply ofAbandoned(NodeId node) {
        if (report.host(node).isEmpty()) {
            return MemberReply.done("the cluster runs without " + node + "; keep it stopped, and keep its directory"
                    + " while a restore may need it" + HoldNotices.ofAbandoned(report.groups(), node::equals));
        }
        List<GroupLayout> stuck = groupsWhere(group -> group.voters().contains(node) && !report.hasMajority(group));
        return stuck.isEmpty()
                ? ofLeaving(node)
                : MemberReply.blocked("no majority in " + nameAll(stuck) + "; " + node
                        + " must stay stopped, so start the other missing voters, or run group restore");
    }

    MemberReply ofPinned(int number, List<NodeId> hosts) {
        GroupLayout group = report.group(number).orElse(null);
        if (group == null || !group.isPinned() || !group.target().equals(hosts)) {
            return cancelled();
        }
        NodeId first = hosts.get(0);
        return failureIn(group)
                .or(() -> waitFor(List.of(group)))
                .orElse(
                        report.leaderOf(group).equals(Optional.of(first))
                                ? MemberReply.done("group " + number + " is pinned to " + hosts + ", and " + first
                                        + " leads it" + warningOf(group))
                                : MemberReply.pending(first + " takes the lead of group " + number
                                        + " once it is up to date, and has been reachable for a while"));
    }

    MemberReply ofUnpinned(int number) {
        GroupLayout group = report.group(number).orElse(null);
        if (group == null || group.isPinned()) {
            return cancelled();
        }
        return failureIn(group)
                .or(() -> waitFor(List.of(group)))
                .orElse(MemberReply.done(
                        "group " + number + " is not pinned, and runs on " + group.voters() + warningOf(group)));
    }

    /** Returns why one of the group's target hosts does not vote, although the placement may list it as a voter. */
    private Optional<MemberReply> failureIn(GroupLayout group) {
        for (NodeId node : group.target()) {
            if (report.failuresOn(node).mayInclude(group.number())) {
                return Optional.of(ofFailuresOn(node));
            }
            if (group.lostVotes().contains(node)) {
                return Optional.of(ofServing(node));
            }
        }
        return Optional.empty();
    }

    private static String warningOf(GroupLayout group) {
        return HoldNotices.ofAbandoned(List.of(group), holder -> true);
    }

    /** Returns whether the group probably accepts writes. A restored one may have a single voter. */
    boolean isServing(int number) {
        return report.group(number)
                .filter(group -> !group.voters().isEmpty() && report.hasMajority(group))
                .filter(group -> group.voters().size() > 2 * group.lostVotes().size())
                .isPresent();
    }

    /** Returns why one of these groups lacks its hosts or a leader, or empty. */
    Optional<MemberReply> waitForService(Set<Integer> numbers) {
        List<GroupLayout> groups = groupsWhere(group -> numbers.contains(group.number()));
        List<GroupLayout> leaderless = groups.stream()
                .filter(group -> report.leaderOf(group).isEmpty())
                .toList();
        return waitFor(groups)
                .or(() -> leaderless.isEmpty()
                        ? Optional.empty()
                        : Optional.of(MemberReply.pending("no leader yet in " + nameAll(leaderless))));
    }

    /** Returns why one of these groups does not run on its target, or empty. */
    private Optional<MemberReply> waitFor(List<GroupLayout> groups) {
        List<GroupLayout> open = groups.stream()
                .filter(group -> group.state() != GroupLayout.State.RUNNING)
                .toList();
        if (open.isEmpty()) {
            return Optional.empty();
        }
        List<NodeId> silent = open.stream()
                .flatMap(group -> group.target().stream())
                .filter(report.unreachable()::contains)
                .distinct()
                .sorted()
                .toList();
        MemberReply moving = MemberReply.pending(nameAll(open) + (open.size() == 1 ? " is" : " are") + " moving"
                + (silent.isEmpty()
                        ? HoldNotices.ofPossibleWait(open)
                        : ", but " + silent + " cannot be reached; start them, or run host drain"));
        return obstacleOf(open)
                .or(() -> open.stream()
                        .flatMap(group -> group.target().stream()
                                .filter(node -> !group.voters().contains(node) && report.hasFailed(group, node)))
                        .findFirst()
                        .map(this::ofFailuresOn))
                .or(() -> silent.isEmpty()
                        ? HoldNotices.ofWait(open, report.unreachable()).map(MemberReply::pending)
                        : Optional.empty())
                .or(() -> Optional.of(moving));
    }

    /** Returns why one of these groups cannot change its voters, or empty. */
    private Optional<MemberReply> obstacleOf(List<GroupLayout> groups) {
        List<GroupLayout> stopped = groups.stream()
                .filter(group -> group.state() == GroupLayout.State.STOPPED)
                .toList();
        if (!stopped.isEmpty()) {
            return Optional.of(MemberReply.blocked("stopped: " + nameAll(stopped) + "; run group restore"));
        }
        List<GroupLayout> stuck = groups.stream()
                .filter(group -> !group.voters().isEmpty() && !report.hasMajority(group))
                .toList();
        return stuck.isEmpty()
                ? lackOfCapacity(groups)
                : Optional.of(MemberReply.blocked(
                        "no majority in " + nameAll(stuck) + "; start the missing voters, or run group restore"));
    }

    private Optional<MemberReply> lackOfCapacity(List<GroupLayout> groups) {
        List<Integer> waiting = groups.stream()
                .map(GroupLayout::number)
                .filter(capacityWaits::containsKey)
                .toList();
        return waiting.isEmpty()
                ? Optional.empty()
                : Optional.of(MemberReply.blocked(
                        "no capacity for " + name(waiting) + ": " + capacityWaits.get(waiting.get(0))
                                + "; repeat the command to plan again, add a host, delete data, or raise the limit"));
    }

    private List<GroupLayout> groupsWhere(Predicate<GroupLayout> condition) {
        return report.groups().stream().filter(condition).toList();
    }

    private static String nameAll(List<GroupLayout> groups) {
        return name(groups.stream().map(GroupLayout::number).toList());
    }

    private static MemberReply cancelled() {
        return MemberReply.failed("this is not the cluster's goal; another command may have replaced it");
    }
}
