// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.world.RunConfig;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.model.MemberId;
import io.paxos.model.QuorumSystem;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Generates random, valid membership changes. After each, the voters whose data is neither lost nor damaged still form
 * a quorum for both Paxos phases.
 */
final class RandomChanges {

    private static final int TRIES = 20;

    final SimulatedCluster cluster;
    final FaultScheduler faultScheduler;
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
            if (change.suitsWitness() && isFeasible(base, change.wanted())) {
                return faultScheduler.oneIn(8) ? change.forced() : change;
            }
        }
        return null;
    }

    /** Returns the change that undoes the last change of voters or quorums, or null if there is none. */
    @Nullable
    IntendedChange reversal() {
        Membership current = cluster.history().current();
        MembershipHistory earlier = cluster.history();
        while (earlier.lastChangeSlot() > 0 && earlier.current().votesLike(current)) {
            earlier = cluster.recorder().historyAsOf(earlier.lastChangeSlot() - 1);
        }
        return backTo(earlier.current());
    }

    /** Returns a change that restores the voters and quorums of a membership, or null if no change can. */
    @Nullable
    IntendedChange backTo(Membership earlier) {
        Membership base = cluster.history().current();
        if (base.votesLike(earlier)) {
            return null;
        }
        IntendedChange change = new IntendedChange(base);
        for (SimulatedNode node : cluster.nodes()) {
            boolean votedEarlier = LossBudget.listsAsVoter(earlier, node.id());
            boolean votesNow = LossBudget.listsAsVoter(base, node.id());
            if (votedEarlier && !votesNow) {
                change.voter(node);
            } else if (votesNow && !votedEarlier) {
                takeVote(change, node);
            }
        }
        if (!change.quorums(earlier.quorums()).suitsWitness()) {
            return null;
        }
        Membership wanted = change.wanted();
        return wanted.votesLike(earlier) && isFeasible(base, wanted) ? change : null;
    }

    /** Returns an unforced change after which every phase-2 quorum contains the voter, or null if none was found. */
    @Nullable
    IntendedChange relyingOn(MemberId voter) {
        Membership base = cluster.history().current();
        List<SimulatedNode> others = faultScheduler.shuffled(base.voters()).stream()
                .filter(other -> !other.equals(voter))
                .map(other -> cluster.node(other.node()))
                .toList();
        if (!base.isVoter(voter) || others.isEmpty()) {
            return null;
        }
        IntendedChange change = new IntendedChange(base);
        if (flexibleQuorums && faultScheduler.oneIn(2)) {
            int voters = base.voters().size();
            change.quorums(
                    new QuorumSystem.FlexibleSizes(faultScheduler.random().nextInt(1, voters + 1), voters));
        } else if (faultScheduler.oneIn(3)) {
            change.onlyVoters(List.of(cluster.node(voter.node()), others.get(0)));
            change.quorums(new QuorumSystem.Majority());
        } else {
            others.stream().skip(1).forEach(node -> takeVote(change, node));
            change.quorums(new QuorumSystem.Majority());
        }
        return change.suitsWitness() && isFeasible(base, change.wanted()) ? change : null;
    }

    private void takeVote(IntendedChange change, SimulatedNode node) {
        if (faultScheduler.oneIn(3)) {
            change.remove(node);
        } else {
            change.learner(node);
        }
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
        Membership base = change.base;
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
