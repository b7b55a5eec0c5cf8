// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.model.MemberId;
import io.paxos.model.Membership;
import io.paxos.model.MembershipHistory;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Generates random, valid membership changes. After each, the voters whose data is neither lost nor damaged still form
 * a quorum for both Paxos phases.
 */
final class RandomChanges {

    private static final int TRIES = 20;

    private final SimulatedCluster cluster;
    private final FaultScheduler faultScheduler;
    private final boolean flexibleQuorums;

    RandomChanges(SimulatedCluster cluster, FaultScheduler faultScheduler) {
        this.cluster = cluster;
        this.faultScheduler = faultScheduler;
        this.flexibleQuorums = cluster.config().allowsFlexibleQuorums() && faultScheduler.oneIn(2);
    }

    /** Returns a change of the latest membership, or null if none was found. */
    @Nullable
    IntendedChange next() {
        Membership base = cluster.history().current();
        for (int i = 0; i < TRIES; i++) {
            IntendedChange change = drawMembers(base);
            int voters = change.voterCount();
            if (voters < 1 || voters > SimulationOptions.NODES_MOST) {
                continue;
            }
            if (voters != base.voters().size() || faultScheduler.oneIn(3)) {
                change.quorums(RunConfig.quorums(faultScheduler.random(), voters, flexibleQuorums));
            }
            if (isFeasible(base, change.wanted())) {
                return faultScheduler.oneIn(8) ? change.forced() : change;
            }
        }
        return null;
    }

    private IntendedChange drawMembers(Membership base) {
        IntendedChange change = new IntendedChange(base);
        List<SimulatedNode> nodes = faultScheduler.shuffled(cluster.nodes());
        List<SimulatedNode> wiped =
                nodes.stream().filter(SimulatedNode::hasLostItsVote).toList();
        if (!wiped.isEmpty() && faultScheduler.oneIn(2)) {
            return change.voter(wiped.get(0));
        }
        switch (faultScheduler.random().nextInt(8)) {
            case 0 ->
                change.onlyVoters(nodes.stream()
                        .filter(node -> !LossBudget.listsAsVoter(base, node.id()) && mayGainVote(node))
                        .toList());
            case 1 -> change.onlyVoters(nodes.subList(0, faultScheduler.random().nextInt(nodes.size()) + 1));
            case 2 -> {} // only the quorums change
            case 3, 4 ->
                nodes.stream().limit(faultScheduler.random().nextInt(2, 4)).forEach(node -> changeRole(change, node));
            default -> changeRole(change, nodes.get(0));
        }
        return change;
    }

    private void changeRole(IntendedChange change, SimulatedNode node) {
        Membership base = change.base();
        if (!base.isVoter(node.member()) && !faultScheduler.oneIn(4)) {
            change.voter(node);
        } else if (base.isLearner(node.id()) || (node.isMember() && faultScheduler.oneIn(2))) {
            change.remove(node);
        } else {
            change.learner(node);
        }
    }

    private boolean isFeasible(Membership base, Membership wanted) {
        return !(wanted.votesLike(base) && wanted.learners().equals(base.learners()))
                && wanted.voters().stream()
                        .allMatch(voter -> base.isVoter(voter) || mayGainVote(cluster.node(voter.node())))
                && cluster.lossBudget().survives(wanted);
    }

    private boolean mayGainVote(SimulatedNode node) {
        return !node.isLostPermanently() && !wasRemoved(node.member());
    }

    /** Returns whether a change has removed this voter. The node cannot vote again with the same data directory. */
    boolean wasRemoved(MemberId voter) {
        MembershipHistory after = cluster.history();
        while (after.lastChangeSlot() > 0) {
            MembershipHistory before = cluster.recorder().historyAsOf(after.lastChangeSlot() - 1);
            if (before.current().isVoter(voter) && !after.current().contains(voter)) {
                return true;
            }
            after = before;
        }
        return false;
    }
}
