// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.model.Membership;
import io.paxos.internal.model.VoterSet;
import io.paxos.internal.node.driver.member.MembershipEdits;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.world.AddressBook;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Builds an operator's request for a membership change, together with the membership that must result. The expected
 * membership is computed independently of the production code, so that a bug in that code causes a mismatch.
 */
public final class IntendedChange {

    final Membership base;
    private final Map<NodeId, MemberId> voters = new TreeMap<>();
    private final Set<NodeId> learners;
    private QuorumSystem quorums;
    private MembershipEdits request;

    IntendedChange(Membership base) {
        this.base = base;
        this.learners = new TreeSet<>(base.learners());
        this.quorums = base.quorums();
        this.request = MembershipEdits.basedOn(base.version());
        base.voters().forEach(voter -> voters.put(voter.node(), voter));
    }

    /** Returns the node's first address. The {@link AddressBook} knows the current address of a node that has moved. */
    public static String addressOf(NodeId node) {
        return node + ":7101";
    }

    /**
     * Makes the node a voter with its current data directory: adds the node, promotes it, or replaces its lost
     * directory.
     */
    IntendedChange voter(SimulatedNode node) {
        NodeId id = node.id();
        if (voters.put(id, node.member()) != null) {
            request = request.replace(id);
        } else {
            request = learners.remove(id) ? request.promote(id) : request.add(id, addressOf(id));
        }
        return this;
    }

    /** Demotes a voter, or adds a learner. */
    public IntendedChange learner(SimulatedNode node) {
        NodeId id = node.id();
        learners.add(id);
        request = voters.remove(id) != null ? request.demote(id) : request.addLearner(id, addressOf(id));
        return this;
    }

    public IntendedChange remove(SimulatedNode node) {
        voters.remove(node.id());
        learners.remove(node.id());
        request = request.remove(node.id());
        return this;
    }

    /** Makes exactly these nodes the voters. An existing voter stays registered with the same data directory. */
    IntendedChange onlyVoters(List<SimulatedNode> nodes) {
        Map<NodeId, String> addresses = new TreeMap<>();
        for (SimulatedNode node : nodes) {
            addresses.put(node.id(), addressOf(node.id()));
            voters.putIfAbsent(node.id(), node.member());
            learners.remove(node.id());
        }
        voters.keySet().retainAll(addresses.keySet());
        request = request.voters(addresses);
        return this;
    }

    IntendedChange quorums(QuorumSystem system) {
        quorums = system;
        request = request.quorums(system);
        return this;
    }

    IntendedChange forced() {
        request = request.forced();
        return this;
    }

    int voterCount() {
        return voters.size();
    }

    MembershipEdits request() {
        return request;
    }

    /** Returns whether no witness is demoted, or a quorum by itself. A run has at most one witness. */
    boolean suitsWitness() {
        if (base.voters().stream().anyMatch(voter -> voter.isWitness() && learners.contains(voter.node()))) {
            return false;
        }
        VoterSet alone = VoterSet.EMPTY.with(0);
        return voters.values().stream().noneMatch(MemberId::isWitness)
                || !(quorums.isPhase1Quorum(alone.size(), voters.size())
                        || quorums.isPhase2Quorum(alone.size(), voters.size()));
    }

    /** Returns the expected membership. Its version rises by 2 if a new voter must be added as a learner first. */
    Membership wanted() {
        boolean joins = voters.keySet().stream()
                .anyMatch(node -> !base.isLearner(node) && !LossBudget.listsAsVoter(base, node));
        long version = base.version() + (joins ? 2 : 1);
        return new Membership(version, List.copyOf(voters.values()), List.copyOf(learners), quorums, base.alpha());
    }
}
