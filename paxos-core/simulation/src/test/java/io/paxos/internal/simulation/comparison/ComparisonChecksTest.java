// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.comparison;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Value;
import io.paxos.internal.simulation.synod.FastMember;
import io.paxos.internal.simulation.synod.Vote;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ComparisonChecksTest {

    private final List<String> violations = new ArrayList<>();
    private final List<MemberId> voters = IntStream.rangeClosed(1, 3)
            .mapToObj(number -> new MemberId(new NodeId(number), new Incarnation(number)))
            .toList();
    private final Membership group = new Membership(1, voters, List.of(), new QuorumSystem.Majority(), 1);
    private final SynodSafety safety = new SynodSafety(group, violations::add);
    private final Value x = SynodLog.batchOf(List.of(1L));
    private final Value y = SynodLog.batchOf(List.of(2L));

    @Test
    void repeatedStaleAndInventedTicketsAreViolations() {
        TicketCheck check = new TicketCheck(violations::add);
        LongConsumer first = check.begin();
        check.begin().accept(2);
        first.accept(2);
        check.begin().accept(1);
        check.begin().accept(5);

        assertEquals(
                List.of(
                        "two commands received ticket 2",
                        "ticket 1 is outside the possible range 3..3",
                        "ticket 5 is outside the possible range 3..4"),
                violations);
    }

    @Test
    void majorityOfFastVotesChoosesNothing() {
        voteTwice(0, FastMember.fastBallot(group), x);
        safety.onApply(new NodeId(1), 0, x);

        assertEquals(List.of("n1 applies a value that no quorum chose in slot 0"), violations);
    }

    @Test
    void secondValueInASlotAndSecondSlotForAnOperationAreViolations() {
        voteTwice(0, new Ballot(2, voters.get(0)), x);
        voteTwice(0, new Ballot(3, voters.get(0)), y);
        voteTwice(1, new Ballot(2, voters.get(0)), x);

        assertEquals(
                List.of("slot 0 has two chosen values: " + x + " and " + y, "operation 1 is chosen again in slot 1"),
                violations);
    }

    private void voteTwice(int slot, Ballot ballot, Value value) {
        voters.subList(0, 2).forEach(voter -> safety.onVote(voter, slot, new Vote(ballot, value)));
    }
}
