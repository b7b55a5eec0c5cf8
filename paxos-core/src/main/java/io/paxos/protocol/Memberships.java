// SPDX-License-Identifier: Apache-2.0
package io.paxos.protocol;

import io.paxos.model.MemberId;
import io.paxos.model.Membership;
import io.paxos.model.NodeId;
import io.paxos.model.VoterSet;
import java.util.List;

/**
 * Provides the voters and the quorum rules for each slot. Every quorum check uses this class. Membership is fixed, so
 * all slots use the membership that the cluster was founded with.
 */
final class Memberships {

    private final MemberId self;
    private final Membership founding;
    private final List<NodeId> others;

    Memberships(MemberId self, Membership founding) {
        this.self = self;
        this.founding = founding;
        this.others = founding.voters().stream()
                .map(MemberId::node)
                .filter(node -> !node.equals(self.node()))
                .toList();
    }

    MemberId self() {
        return self;
    }

    Membership forSlot(long slot) {
        return founding;
    }

    /** Returns the other voters in ascending order. */
    List<NodeId> others() {
        return others;
    }

    /** Returns the learners in ascending order. They receive chosen values and never vote. */
    List<NodeId> learners() {
        return founding.learners();
    }

    /** Whether the member is a voter, so that its promises, votes and heartbeats count. */
    boolean isVoter(MemberId member) {
        return founding.isVoter(member);
    }

    /** Whether the membership lists the member's node as a learner. */
    boolean isLearner(MemberId member) {
        return founding.isLearner(member.node());
    }

    /**
     * Whether the member may follow without a vote. This holds for learners, and for another voter's node that runs on
     * a new data directory. Such a member receives chosen values and may submit commands, but counts in no quorum.
     */
    boolean mayFollow(MemberId other) {
        return !isVoter(other) && (others.contains(other.node()) || isLearner(other));
    }

    boolean isPhase1Quorum(long slot, VoterSet set) {
        return forSlot(slot).isPhase1Quorum(set);
    }

    boolean isPhase2Quorum(long slot, VoterSet set) {
        return forSlot(slot).isPhase2Quorum(set);
    }

    VoterSet add(long slot, VoterSet set, MemberId member) {
        return forSlot(slot).add(set, member);
    }
}
