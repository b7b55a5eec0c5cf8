// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.VoterSet;
import io.paxos.internal.simulation.client.WitnessChecks;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps the faults of a run survivable. Every membership that the cluster may still need must keep enough intact voters
 * to elect a leader and to commit. A requested membership counts too, because even an abandoned request can take
 * effect. It stops counting once the cluster has reached its version number.
 */
public final class LossBudget {

    private final SimulatedCluster cluster;
    private final List<Membership> requestedMemberships = new ArrayList<>();

    public LossBudget(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    public void onRequested(Membership wanted) {
        if (!requestedMemberships.contains(wanted)) {
            requestedMemberships.add(wanted);
        }
    }

    /**
     * Returns whether the cluster survives the loss of this node's data directory. Returns false until the cluster's
     * bootstrap is certainly complete, because the bootstrap needs all voters.
     */
    public boolean canLose(SimulatedNode node) {
        boolean founded = cluster.history().allowsChanges()
                || cluster.plan().voters().stream()
                        .allMatch(voter -> cluster.node(voter).hasVoted());
        return founded
                && neededMemberships().stream()
                        .allMatch(membership ->
                                !listsAsVoter(membership, node.id()) || survivesWithout(membership, node.id()));
    }

    /** Returns whether the membership has enough intact voters. */
    boolean survives(Membership membership) {
        return survivesWithout(membership, NodeId.NONE);
    }

    /**
     * Returns the memberships that the cluster may still need: the current one, the requested ones, and the previous
     * one during a change.
     */
    List<Membership> neededMemberships() {
        MembershipHistory history = cluster.history();
        requestedMemberships.removeIf(
                wanted -> wanted.version() <= history.current().version());
        List<Membership> needed = new ArrayList<>(requestedMemberships);
        needed.add(history.current());
        if (history.previous() != null) {
            needed.add(history.previous());
        }
        return needed;
    }

    /** A damaged voter counts as lost, because two damaged voters may lose their copies of the same data. */
    public boolean isIntact(MemberId voter) {
        SimulatedNode node = cluster.node(voter.node());
        return node.member().equals(voter) && !node.isLostPermanently() && !node.isDamaged();
    }

    private boolean survivesWithout(Membership membership, NodeId lost) {
        VoterSet intact = membership.votersAmong(membership.voters().stream()
                .filter(voter -> isIntact(voter) && !voter.node().equals(lost))
                .toList());
        return membership.isPhase1Quorum(intact)
                && membership.isPhase2Quorum(intact)
                && canChange(membership, intact)
                && canTrim(membership, intact);
    }

    /** A tiny witness pauses the writes permanently, unless the intact full voters let it delete its log. */
    private boolean canTrim(Membership membership, VoterSet intact) {
        return !cluster.config().hasTinyWitness()
                || !membership.hasWitness()
                || WitnessChecks.areEnough(membership, voter -> intact.contains(membership.indexOf(voter)));
    }

    /** With a witness, a change completes only with a majority of the full voters. */
    private boolean canChange(Membership membership, VoterSet intact) {
        List<MemberId> full = membership.fullVoters();
        long intactFull = full.stream()
                .filter(voter -> intact.contains(membership.indexOf(voter)))
                .count();
        return full.size() == membership.voters().size()
                || !cluster.config().changesMembers()
                || 2 * intactFull > full.size();
    }

    /** Returns whether the membership lists the node as a voter, with its current data directory or another one. */
    public static boolean listsAsVoter(Membership membership, NodeId node) {
        return membership.voters().stream().anyMatch(voter -> voter.node().equals(node));
    }
}
