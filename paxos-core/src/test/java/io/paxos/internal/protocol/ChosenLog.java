// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipCommands;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.model.MemberId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Checks what replicas learn. It derives the voters of each slot without {@code MembershipHistory}. */
final class ChosenLog {
    private final Map<Proposal, Set<MemberId>> votes = new HashMap<>();
    private final List<Proposal> chosen = new ArrayList<>();

    /** The memberships, by the first slot that they govern. */
    private final TreeMap<Long, Membership> memberships = new TreeMap<>();

    private boolean complete = true;

    ChosenLog(Membership founding) {
        memberships.put(1L, founding);
    }

    void voted(MemberId member, Proposal vote) {
        votes.computeIfAbsent(vote, first -> new TreeSet<>()).add(member);
    }

    void learned(Proposal proposal) {
        Membership voters = memberships.floorEntry(proposal.slot()).getValue();
        assertTrue(voters.isVoter(proposal.ballot().owner()), () -> "the leader has no vote: " + proposal);
        assertTrue(voters.isPhase2Quorum(voters.votersAmong(votes.get(proposal))), () -> "no quorum: " + proposal);
        if (proposal.slot() <= length()) {
            assertEquals(chosen.get((int) proposal.slot() - 1).value(), proposal.value(), "two values are chosen");
            return;
        }
        chosen.add(proposal);
        Command command = Batch.decode(proposal.value()).commands().get(0);
        if (command.kind() == Command.Kind.MEMBERSHIP_COMPLETE) {
            complete |= MembershipCommands.versionOf(command) == latest().version();
        } else if (command.kind() == Command.Kind.MEMBERSHIP) {
            Membership next = MembershipCommands.membershipOf(command);
            if (complete && next.version() == latest().version() + 1) {
                complete = next.votesLike(latest());
                memberships.put(proposal.slot() + (complete ? 1 : next.alpha()), next);
            }
        }
    }

    List<Proposal> read(SlotRange slots) {
        return chosen.subList((int) slots.first() - 1, (int) slots.last());
    }

    long length() {
        return chosen.size();
    }

    Membership latest() {
        return memberships.lastEntry().getValue();
    }

    /** Returns the first slot of the latest membership. */
    long effectiveFrom() {
        return memberships.lastKey();
    }

    boolean isComplete() {
        return complete;
    }
}
