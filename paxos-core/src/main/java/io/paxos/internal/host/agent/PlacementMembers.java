// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.host.placement.HostRecord;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.PlannedHost;
import io.paxos.internal.host.placement.Zones;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.apply.MemberTable;
import io.paxos.internal.node.driver.member.MembershipEdits;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/**
 * Chooses the members of group 0. Every host is a member, and {@link Zones#placementVoters} gives the number and the
 * spread of the voters. A drained host leaves group 0 last, so that it learns that its replicas are dropped.
 */
public final class PlacementMembers {
    private PlacementMembers() {}

    /**
     * Returns the members with which a new cluster founds group 0. All hosts of all releases compute the same result,
     * and compare it with the founding at each start. So it has five voters even where three are better.
     */
    public static FoundingPlan foundingPlan(List<PlannedHost> hosts, int alpha) {
        List<PlannedHost> learners = new ArrayList<>(hosts);
        learners.sort(Comparator.comparing(PlannedHost::node));
        List<PlannedHost> voters = Zones.spread(learners, Zones.placementVotersMax(hosts.size()));
        learners.removeAll(voters);
        return new FoundingPlan(nodesOf(voters), nodesOf(learners), new QuorumSystem.Majority(), alpha);
    }

    private static List<NodeId> nodesOf(List<PlannedHost> hosts) {
        return hosts.stream().map(PlannedHost::node).toList();
    }

    /** Returns whether the membership has exactly the hosts of the placement, and the right voters. */
    public static boolean isSettled(Placement placement, MembershipHistory history) {
        List<PlannedHost> best = Zones.placementVoters(placement.servingHosts());
        List<PlannedHost> staying = servingAmong(history.voterNodes(), placement);
        return history.isComplete()
                && placement.hosts().keySet().equals(new TreeSet<>(MemberTable.nodesOf(history.current())))
                && history.voterNodes().size() == best.size()
                && staying.size() == best.size()
                && Zones.crowding(staying) == Zones.crowding(best);
    }

    private static List<PlannedHost> servingAmong(List<NodeId> nodes, Placement placement) {
        return placement.servingHosts().stream()
                .filter(host -> nodes.contains(host.node()))
                .toList();
    }

    /** Returns the changes of group 0 that are due, the most urgent first. Each is an alternative to the others. */
    static List<MembershipEdits> due(Placement placement, LeaderView leader) {
        if (!leader.history().isComplete()) {
            return List.of();
        }
        Membership base = leader.history().current();
        MembershipEdits unchanged = MembershipEdits.basedOn(base.version()).forHosts();
        List<NodeId> members = MemberTable.nodesOf(base);
        for (NodeId learner : base.learners()) {
            if (!placement.hosts().containsKey(learner)) {
                return List.of(unchanged.remove(learner));
            }
        }
        for (HostRecord host : placement.hosts().values()) {
            if (!members.contains(host.node()) && members.size() < Membership.MEMBERS_MAX) {
                return List.of(unchanged.addLearner(host.node(), host.plan().address()));
            }
        }
        List<MembershipEdits> changes = new ArrayList<>(changesOfVoters(placement, leader, unchanged));
        for (NodeId wiped : leader.members().wipedVoters()) {
            if (placement.isBeingReplaced(wiped)) {
                changes.add(placement.isServing(wiped) ? 0 : changes.size(), unchanged.replace(wiped));
            }
        }
        return Collections.unmodifiableList(changes);
    }

    /** A leaving voter is demoted, not removed. So its directory can vote again if its drain is cancelled. */
    private static List<MembershipEdits> changesOfVoters(
            Placement placement, LeaderView leader, MembershipEdits unchanged) {
        List<NodeId> voters = leader.history().voterNodes();
        List<PlannedHost> staying = servingAmong(voters, placement);
        List<NodeId> leaving =
                voters.stream().filter(voter -> !placement.isServing(voter)).toList();
        List<PlannedHost> candidates = candidates(placement, staying, leader);
        int wanted = Zones.placementVoters(placement.servingHosts()).size();
        // Two or four voters survive less than one or three, so growth waits until all its hosts answer.
        List<PlannedHost> available = new ArrayList<>(staying);
        available.addAll(candidates);
        boolean grows = Math.min(wanted, Zones.placementVoters(available).size()) > voters.size();
        if (voters.size() > wanted || (voters.size() == 4 && !grows)) {
            return List.of(unchanged.demote(
                    leaving.isEmpty() ? leader.leastNeeded(staying, staying) : leader.leastNeeded(leaving)));
        }
        List<MembershipEdits> changes = new ArrayList<>();
        for (PlannedHost learner : candidates) {
            MembershipEdits promotion = unchanged.promote(learner.node());
            if (!leaving.isEmpty()) {
                changes.add(promotion.demote(leader.leastNeeded(leaving)));
            } else if (grows) {
                changes.add(promotion);
            } else {
                List<PlannedHost> crowded = staying.stream()
                        .filter(voter -> Zones.neighbours(voter, staying) > Zones.neighbours(learner, staying))
                        .toList();
                if (!crowded.isEmpty()) {
                    changes.add(promotion.demote(leader.leastNeeded(crowded, staying)));
                }
            }
        }
        return Collections.unmodifiableList(changes);
    }

    /** Returns the learners that can get a vote, those in the rarest zones first. */
    private static List<PlannedHost> candidates(Placement placement, List<PlannedHost> voters, LeaderView leader) {
        return placement.servingHosts().stream()
                .filter(host -> leader.history().current().isLearner(host.node()) && leader.followsLog(host.node()))
                .sorted(Comparator.comparingLong(host -> Zones.neighbours(host, voters)))
                .toList();
    }
}
