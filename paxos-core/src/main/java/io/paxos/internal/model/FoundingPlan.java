// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.model;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.base.AllowedRange;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.util.List;

/**
 * The configuration for founding (bootstrapping) a cluster. It must be equal on all initial members.
 *
 * @param voters 1 to {@link Membership#VOTERS_MAX} distinct node ids; stored in ascending order
 * @param learners distinct ids of other nodes, up to {@link Membership#MEMBERS_MAX} in total; stored in ascending order
 * @param quorums a quorum system that is valid for the number of voters
 * @param alpha how many slots beyond the commit index a leader may propose, 1 to {@link Membership#ALPHA_MAX}
 */
public record FoundingPlan(List<NodeId> voters, List<NodeId> learners, QuorumSystem quorums, int alpha) {

    public FoundingPlan {
        voters = voters.stream().sorted().toList();
        AllowedRange.require("founding voters", voters.size(), 1, Membership.VOTERS_MAX);
        Membership.requireDistinct("founding voters: ", voters);
        learners = learners.stream().sorted().toList();
        AllowedRange.require("founding learners", learners.size(), 0, Membership.MEMBERS_MAX - voters.size());
        Membership.requireDistinct("founding learners: ", learners);
        for (NodeId learner : learners) {
            checkArgument(
                    !voters.contains(learner),
                    "founding learners: " + learner + " is one of the founding voters " + voters);
        }
        AllowedRange.require("founding alpha", alpha, "slots", 1, Membership.ALPHA_MAX);
        quorums.requireFits(voters.size());
    }

    /** A plan without learners. */
    public FoundingPlan(List<NodeId> voters, QuorumSystem quorums, int alpha) {
        this(voters, List.of(), quorums, alpha);
    }

    /** Returns a plan with the membership's voters, learners, quorums and alpha. */
    public static FoundingPlan of(Membership membership) {
        List<NodeId> voters = membership.voters().stream().map(MemberId::node).toList();
        return new FoundingPlan(voters, membership.learners(), membership.quorums(), membership.alpha());
    }

    /** Returns the settings as text for an operator. */
    public String describe() {
        return "voters " + voters + (learners.isEmpty() ? "" : ", learners " + learners) + ", quorums " + quorums
                + ", alpha " + alpha;
    }

    /** Whether the membership equals this plan, ignoring incarnations (the ids of the voters' data directories). */
    public boolean matches(Membership membership) {
        return membership.voters().stream().map(MemberId::node).toList().equals(voters)
                && membership.learners().equals(learners)
                && membership.quorums().equals(quorums)
                && membership.alpha() == alpha;
    }

    /** Whether the node is a learner. */
    public boolean isLearner(NodeId node) {
        return learners.contains(node);
    }

    /** Returns the voter that coordinates the bootstrap, which is the one with the lowest id. */
    public NodeId founder() {
        return voters.get(0);
    }

    /** Returns a 64-bit FNV-1a hash of the plan's text, by which members compare their plans. */
    public long checksum() {
        long hash = 0xcbf29ce484222325L;
        String text = voters + " " + quorums + " " + alpha + (learners.isEmpty() ? "" : " " + learners);
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * 0x100000001b3L;
        }
        return hash;
    }
}
