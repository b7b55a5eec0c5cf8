// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.model;

import io.paxos.internal.base.AllowedRange;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * The voters, learners and quorum system of a cluster.
 *
 * <p>The name {@code alpha} (α) comes from Lamport, Malkhi and Zhou, Reconfiguring a State Machine (2010). There, a
 * membership change takes effect α slots after its own slot. See {@link MembershipHistory}.
 *
 * @param version the version of the membership, from 1
 * @param voters 1 to {@link #VOTERS_MAX} members with distinct nodes; stored in ascending order
 * @param learners nodes that receive the log but do not vote; stored in ascending order. A node id suffices to identify
 *     a learner, because the loss of its directory cannot affect safety
 * @param quorums a quorum system that is valid for the number of voters
 * @param alpha how many slots beyond the commit index a leader may propose, 1 to {@link #ALPHA_MAX}
 */
public record Membership(long version, List<MemberId> voters, List<NodeId> learners, QuorumSystem quorums, int alpha) {

    /** Maximum number of voters. */
    public static final int VOTERS_MAX = 31;

    /** Maximum number of learners of a cluster with one log. Earlier releases cannot read a membership with more. */
    public static final int LEARNERS_MAX = 64;

    /** Maximum number of voters and learners together. Only the hosts of a cluster with groups reach it. */
    public static final int MEMBERS_MAX = 100;

    /** Largest α, in slots. */
    public static final int ALPHA_MAX = 65_536;

    public Membership {
        voters = List.copyOf(voters.stream().sorted().toList());
        learners = List.copyOf(learners.stream().sorted().toList());
        if (version < 1) {
            throw new IllegalArgumentException("membership version: " + version + " is below 1");
        }
        AllowedRange.require("membership voters", voters.size(), 1, VOTERS_MAX);
        AllowedRange.require("membership learners", learners.size(), 0, MEMBERS_MAX - voters.size());
        AllowedRange.require("membership alpha", alpha, "slots", 1, ALPHA_MAX);
        requireDistinctNodes(voters, learners);
        quorums.requireFits(voters.size());
        requireFullVoterInEachQuorum(voters, quorums);
    }

    private static void requireFullVoterInEachQuorum(List<MemberId> voters, QuorumSystem quorums) {
        VoterSet witnesses = VoterSet.EMPTY;
        for (int i = 0; i < voters.size(); i++) {
            witnesses = voters.get(i).isWitness() ? witnesses.with(i) : witnesses;
        }
        if (quorums.isPhase1Quorum(witnesses.size(), voters.size())
                || quorums.isPhase2Quorum(witnesses.size(), voters.size())) {
            throw new IllegalArgumentException("the witnesses alone would be a quorum, but none of them has the state;"
                    + " use more full voters, or larger quorums");
        }
    }

    private static void requireDistinctNodes(List<MemberId> voters, List<NodeId> learners) {
        Stream<NodeId> nodes = Stream.concat(learners.stream(), voters.stream().map(MemberId::node));
        requireDistinct("membership: node ", nodes.sorted().toList());
    }

    /** Requires that no node is none or named twice. The prefix begins the message. */
    static void requireDistinct(String prefix, List<NodeId> sorted) {
        for (int i = 0; i < sorted.size(); i++) {
            if (sorted.get(i).isNone() || (i > 0 && sorted.get(i).equals(sorted.get(i - 1)))) {
                throw new IllegalArgumentException(prefix + sorted.get(i) + " is named twice, or is none");
            }
        }
    }

    /** Returns the member's bit in a {@link VoterSet}, or -1 if it is not a voter. */
    public int indexOf(MemberId member) {
        return Math.max(-1, Collections.binarySearch(voters, member));
    }

    public boolean isVoter(MemberId member) {
        return indexOf(member) >= 0;
    }

    /** Whether any voter is a witness. */
    public boolean hasWitness() {
        return voters.stream().anyMatch(MemberId::isWitness);
    }

    /** Returns the voters that are no witnesses. */
    public List<MemberId> fullVoters() {
        return voters.stream().filter(voter -> !voter.isWitness()).toList();
    }

    /** Whether the node is a learner. */
    public boolean isLearner(NodeId node) {
        return Collections.binarySearch(learners, node) >= 0;
    }

    /** Whether the member is a voter or a learner. */
    public boolean contains(MemberId member) {
        return isVoter(member) || isLearner(member.node());
    }

    /** Returns the set with the member added, or the same set if the member is not a voter. */
    public VoterSet add(VoterSet set, MemberId member) {
        int index = indexOf(member);
        return index < 0 ? set : set.with(index);
    }

    public boolean isPhase1Quorum(VoterSet set) {
        return quorums.isPhase1Quorum(set.size(), voters.size());
    }

    public boolean isPhase2Quorum(VoterSet set) {
        return quorums.isPhase2Quorum(set.size(), voters.size());
    }

    /** Whether both memberships have the same voters and the same quorum system. */
    public boolean votesLike(Membership other) {
        return voters.equals(other.voters) && quorums.equals(other.quorums);
    }

    /** Whether this membership can replace the other one: it has the next version and the same α. */
    public boolean succeeds(Membership other) {
        return version == other.version + 1 && alpha == other.alpha;
    }

    /** Returns the set of those members that are voters. */
    public VoterSet votersAmong(Iterable<MemberId> members) {
        VoterSet set = VoterSet.EMPTY;
        for (MemberId member : members) {
            set = add(set, member);
        }
        return set;
    }
}
