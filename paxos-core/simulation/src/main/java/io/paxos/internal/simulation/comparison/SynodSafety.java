// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.comparison;

import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Value;
import io.paxos.internal.model.VoterSet;
import io.paxos.internal.simulation.synod.FastMember;
import io.paxos.internal.simulation.synod.FastVotes;
import io.paxos.internal.simulation.synod.Vote;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Checks the safety of {@link SynodLog}s. A value is <em>chosen</em> once a quorum has durably voted for it at one
 * ballot. Each slot (log index) has at most one chosen value, and nodes apply only that value. Each operation is chosen
 * at most once.
 */
public final class SynodSafety {

    private record SlotVote(int slot, Vote vote) {}

    private final Membership group;
    private final Consumer<String> violations;
    private final Map<SlotVote, VoterSet> votes = new HashMap<>();
    private final Map<Integer, Value> chosen = new HashMap<>();
    private final BitSet chosenOperations = new BitSet();

    /** @param violations receives a description of each violation */
    public SynodSafety(Membership group, Consumer<String> violations) {
        this.group = group;
        this.violations = violations;
    }

    /** Records a durable vote. */
    public void onVote(MemberId voter, int slot, Vote vote) {
        SlotVote key = new SlotVote(slot, vote);
        VoterSet voters = group.add(votes.getOrDefault(key, VoterSet.EMPTY), voter);
        votes.put(key, voters);
        boolean hasQuorum = vote.ballot().equals(FastMember.fastBallot(group))
                ? voters.size()
                        >= FastVotes.quorumSize(group.quorums(), group.voters().size())
                : group.isPhase2Quorum(voters);
        if (!hasQuorum) {
            return;
        }
        Value earlier = chosen.putIfAbsent(slot, vote.value());
        if (earlier == null) {
            for (long operation : SynodLog.operationsOf(vote.value())) {
                if (chosenOperations.get((int) operation)) {
                    violations.accept("operation " + operation + " is chosen again in slot " + slot);
                }
                chosenOperations.set((int) operation);
            }
        } else if (!earlier.equals(vote.value())) {
            violations.accept("slot " + slot + " has two chosen values: " + earlier + " and " + vote.value());
        }
    }

    /** Checks a value that a node applies. */
    public void onApply(NodeId node, int slot, Value value) {
        if (!Objects.equals(value, chosen.get(slot))) {
            violations.accept(node + " applies a value that no quorum chose in slot " + slot);
        }
    }
}
