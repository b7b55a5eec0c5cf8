// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.model.Membership;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The steps of a change that is requested as {@link MembershipEdits}. They depend only on the request and its base
 * membership.
 *
 * <p>If a new voter is not a member yet, a <em>learner step</em> adds it as a learner, so that it can catch up. The
 * <em>final step</em> creates the requested membership. Each step raises the membership version by one. The plan does
 * not specify the data directories of new voters, because a node may lose its directory between two attempts.
 */
final class ChangePlan {
    private final Membership base;
    private final QuorumSystem quorums;
    private final Map<NodeId, MemberId> baseVoters = new TreeMap<>();
    private final Set<NodeId> voters = new TreeSet<>();
    private final Set<NodeId> learners = new TreeSet<>();
    private final Set<NodeId> replacedVoters = new TreeSet<>();

    /** The addresses that the request names. */
    final Map<NodeId, String> addresses = new TreeMap<>();

    private final Map<NodeId, Boolean> addedAsWitness = new TreeMap<>();

    /** The membership of the learner step, or null if the change needs none. */
    final @Nullable Membership learnerStep;

    /** @throws IllegalArgumentException if the edits are invalid for the base; the message is for the operator */
    ChangePlan(MembershipEdits request, Membership base) {
        this.base = base;
        this.quorums = request.quorums() == null ? base.quorums() : request.quorums();
        base.voters().forEach(voter -> baseVoters.put(voter.node(), voter));
        voters.addAll(baseVoters.keySet());
        learners.addAll(base.learners());
        request.edits().forEach(this::apply);
        validate(request.learnersMax());

        Set<NodeId> stepLearners = new TreeSet<>(joiningVoters());
        stepLearners.addAll(base.learners());
        this.learnerStep = stepLearners.size() == base.learners().size()
                ? null
                : new Membership(
                        base.version() + 1, base.voters(), List.copyOf(stepLearners), base.quorums(), base.alpha());
    }

    private void apply(MembershipEdits.Edit edit) {
        NodeId node = edit.node();
        switch (edit.kind()) {
            case ADD, ADD_WITNESS -> {
                addedAsWitness.put(node, edit.kind() == MembershipEdits.EditKind.ADD_WITNESS);
                checkArgument(voters.add(node), node + " is already a voter");
                learners.remove(node);
            }
            case ADD_LEARNER ->
                checkArgument(!voters.contains(node) && learners.add(node), node + " is already a member");
            case REMOVE -> checkArgument(voters.remove(node) || learners.remove(node), node + " is not a member");
            case PROMOTE -> {
                checkArgument(learners.remove(node), node + " is not a learner");
                voters.add(node);
            }
            case DEMOTE -> {
                checkArgument(voters.remove(node), node + " is not a voter");
                checkArgument(
                        !baseVoters.getOrDefault(node, MemberId.NONE).isWitness(),
                        node + " is a witness, and is useless without a vote; remove it instead");
                learners.add(node);
            }
            case REPLACE -> {
                checkArgument(voters.contains(node), node + " is not a voter");
                replacedVoters.add(node);
            }
            case REMOVE_ALL_VOTERS -> voters.clear();
        }
        if (!edit.address().isEmpty()) {
            addresses.put(node, edit.address());
        }
    }

    private void validate(int learnersMax) {
        checkArgument(!voters.isEmpty(), "no voter would be left");
        checkArgument(!voters.contains(NodeId.NONE) && !learners.contains(NodeId.NONE), "a member needs a node id");
        checkArgument(
                voters.size() <= Membership.VOTERS_MAX,
                voters.size() + " voters exceed the limit of " + Membership.VOTERS_MAX);
        checkArgument(learners.size() <= learnersMax, learners.size() + " learners exceed the limit of " + learnersMax);
        checkArgument(
                voters.size() + learners.size() <= Membership.MEMBERS_MAX,
                "the members exceed the limit of " + Membership.MEMBERS_MAX);
        quorums.requireFits(voters.size());
        checkArgument(!isResult(base), "version " + base.version() + " already has these members and quorums");
    }

    long finalVersion() {
        return base.version() + (learnerStep == null ? 1 : 2);
    }

    /** Returns the nodes that become voters, including voters that replace a lost data directory. */
    List<NodeId> newVoters() {
        return voters.stream().filter(this::isNewVoter).toList();
    }

    /** Returns the new voters that are not members of the base. */
    List<NodeId> joiningVoters() {
        return voters.stream()
                .filter(node -> !baseVoters.containsKey(node) && !base.isLearner(node))
                .toList();
    }

    /** Returns the voters of the base that are removed or demoted. */
    List<NodeId> leavingVoters() {
        return baseVoters.keySet().stream()
                .filter(node -> !voters.contains(node))
                .toList();
    }

    private boolean isNewVoter(NodeId node) {
        return replacedVoters.contains(node) || !baseVoters.containsKey(node);
    }

    /** Returns the membership of the final step, given the member id of each of the {@link #newVoters}. */
    Membership finalStep(List<MemberId> newVoters) {
        for (MemberId voter : newVoters) {
            checkArgument(
                    addedAsWitness.getOrDefault(voter.node(), voter.isWitness()) == voter.isWitness(),
                    voter.node()
                            + (voter.isWitness()
                                    ? " runs as a witness; add it with --witness or addWitness"
                                    : " does not run as a witness; start it as one, with a new directory"));
        }
        List<MemberId> all = new ArrayList<>(newVoters);
        for (MemberId voter : base.voters()) {
            if (voters.contains(voter.node()) && !isNewVoter(voter.node())) {
                all.add(voter);
            }
        }
        return new Membership(finalVersion(), all, List.copyOf(learners), quorums, base.alpha());
    }

    /** Whether the membership has the requested members and quorums. */
    boolean isResult(Membership membership) {
        return membership.quorums().equals(quorums)
                && membership.learners().equals(List.copyOf(learners))
                && membership.voters().stream().map(MemberId::node).toList().equals(List.copyOf(voters))
                && membership.voters().stream().allMatch(voter -> base.isVoter(voter) != isNewVoter(voter.node()));
    }
}
