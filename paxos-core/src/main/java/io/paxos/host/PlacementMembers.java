// SPDX-License-Identifier: Apache-2.0
package io.paxos.host;

import io.paxos.apply.MemberTable;
import io.paxos.driver.MembershipEdits;
import io.paxos.model.FoundingPlan;
import io.paxos.model.Membership;
import io.paxos.model.MembershipHistory;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import io.paxos.placement.HostRecord;
import io.paxos.placement.Placement;
import io.paxos.placement.PlannedHost;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the members of group 0. Every host is a member. Five vote if the cluster has that many, and otherwise three
 * or one. A drained host leaves group 0 last, so that it learns that its replicas are dropped.
 */
public final class PlacementMembers {
    private PlacementMembers() {}

    /** Returns the members with which a new cluster founds group 0. All hosts compute the same result. */
    public static FoundingPlan foundingPlan(List<PlannedHost> hosts, int alpha) {
        List<PlannedHost> learners = new ArrayList<>(hosts);
        learners.sort(Comparator.comparing(PlannedHost::node));
        List<PlannedHost> voters = new ArrayList<>();
        while (voters.size() < votersFor(hosts.size())) {
            PlannedHost next = inRarestZone(learners, voters);
            learners.remove(next);
            voters.add(next);
        }
        return new FoundingPlan(nodesOf(voters), nodesOf(learners), new QuorumSystem.Majority(), alpha);
    }

    private static List<NodeId> nodesOf(List<PlannedHost> hosts) {
        return hosts.stream().map(PlannedHost::node).toList();
    }

    private static int votersFor(long hosts) {
        return hosts >= 5 ? 5 : hosts >= 3 ? 3 : 1;
    }

    private static PlannedHost inRarestZone(List<PlannedHost> candidates, List<PlannedHost> voters) {
        return Collections.min(candidates, Comparator.comparingLong(host -> voters.stream()
                .filter(voter -> !host.zone().isEmpty() && voter.zone().equals(host.zone()))
                .count()));
    }

    /** Returns whether the membership has exactly the hosts of the placement, and the right voters. */
    public static boolean isSettled(Placement placement, MembershipHistory history) {
        List<NodeId> voters = history.voterNodes();
        return history.isComplete()
                && placement.hosts().keySet().equals(new TreeSet<>(MemberTable.nodesOf(history.current())))
                && voters.size() == votersFor(servingHosts(placement).size())
                && voters.stream().allMatch(placement::isServing);
    }

    private static List<PlannedHost> servingHosts(Placement placement) {
        return placement.hosts().values().stream()
                .map(HostRecord::plan)
                .filter(PlannedHost::isServing)
                .toList();
    }

    /** Returns the next change of group 0, or null if none is due. */
    static @Nullable MembershipEdits next(Placement placement, LeaderView leader) {
        if (!leader.history().isComplete()) {
            return null;
        }
        Membership base = leader.history().current();
        MembershipEdits unchanged = MembershipEdits.basedOn(base.version()).forHosts();
        List<NodeId> members = MemberTable.nodesOf(base);
        for (NodeId learner : base.learners()) {
            if (!placement.hosts().containsKey(learner)) {
                return unchanged.remove(learner);
            }
        }
        for (HostRecord host : placement.hosts().values()) {
            if (!members.contains(host.node()) && members.size() < Membership.MEMBERS_MAX) {
                return unchanged.addLearner(host.node(), host.plan().address());
            }
        }
        for (NodeId wiped : leader.members().wipedVoters()) {
            if (placement.isBeingReplaced(wiped)) {
                return unchanged.replace(wiped);
            }
        }
        MembershipEdits request = changeVoters(placement, leader, unchanged);
        return request.edits().isEmpty() ? null : request;
    }

    /** A leaving voter is demoted, not removed. So its directory can vote again if its drain is cancelled. */
    private static MembershipEdits changeVoters(Placement placement, LeaderView leader, MembershipEdits unchanged) {
        List<PlannedHost> serving = servingHosts(placement);
        List<NodeId> voters = leader.history().voterNodes();
        List<NodeId> leaving =
                voters.stream().filter(voter -> !placement.isServing(voter)).toList();
        int wanted = votersFor(serving.size());
        if (voters.size() > wanted) {
            return unchanged.demote(leader.leastNeeded(leaving.isEmpty() ? voters : leaving));
        }
        List<PlannedHost> candidates = serving.stream()
                .filter(host -> leader.history().current().isLearner(host.node()) && leader.followsLog(host.node()))
                .toList();
        if (candidates.isEmpty() || (voters.size() == wanted && leaving.isEmpty())) {
            return unchanged;
        }
        List<PlannedHost> staying =
                serving.stream().filter(host -> voters.contains(host.node())).toList();
        MembershipEdits promotion =
                unchanged.promote(inRarestZone(candidates, staying).node());
        return leaving.isEmpty() ? promotion : promotion.demote(leader.leastNeeded(leaving));
    }
}
