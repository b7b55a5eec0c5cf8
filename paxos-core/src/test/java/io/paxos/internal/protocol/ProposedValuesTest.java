// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import static io.paxos.internal.protocol.Given.A;
import static io.paxos.internal.protocol.Given.B;
import static io.paxos.internal.protocol.Given.C;
import static io.paxos.internal.protocol.Given.D;
import static io.paxos.internal.protocol.Given.E;
import static io.paxos.internal.protocol.Given.ballot;
import static io.paxos.internal.protocol.Given.command;
import static io.paxos.internal.protocol.Given.members;
import static io.paxos.internal.protocol.Given.memory;
import static io.paxos.internal.protocol.Given.noOp;
import static io.paxos.internal.protocol.Given.proposal;
import static io.paxos.internal.protocol.Given.slot;
import static io.paxos.internal.protocol.Given.slots;
import static io.paxos.internal.protocol.Given.value;
import static io.paxos.internal.protocol.Stepper.acceptsTo;
import static io.paxos.internal.protocol.Stepper.messageIn;
import static io.paxos.internal.protocol.Stepper.nothing;
import static io.paxos.internal.protocol.Stepper.prepareIn;
import static io.paxos.internal.protocol.Stepper.report;
import static io.paxos.internal.protocol.Wanted.wanted;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.message.Message.Accept;
import io.paxos.internal.message.Message.Accepted;
import io.paxos.internal.message.Message.CatchUpPage;
import io.paxos.internal.message.Message.CatchUpRequest;
import io.paxos.internal.message.Message.Heartbeat;
import io.paxos.internal.message.Message.Prepare;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.protocol.ReplicaStatus.Role;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the values and timestamps that a new leader proposes after phase 1.
 *
 * <p>Catches these bugs:
 *
 * <ul>
 *   <li>preferring the leader's own vote to a higher one (P1)
 *   <li>leaving a gap open, or replacing a chosen value with a no-op (P3)
 * </ul>
 */
class ProposedValuesTest {

    /** Small enough that every queue of the core is full after one or two. */
    private static final ProtocolLimits TINY = new ProtocolLimits(1, 1_024, 1, 1_024, 1_024, 1, 1, Long.MAX_VALUE);

    private final Stepper a = Stepper.of(memory(A, members(3)));

    @Test
    void highestBallotWinsEachSlotAndGapsBecomeNoOps() {
        Stepper leader = Stepper.of(memory(A, members(3))
                .promised(ballot(3, C), 9)
                .votes(
                        proposal(1, ballot(1, A), "own and low"),
                        proposal(2, ballot(3, C), "own and high"),
                        proposal(5, ballot(1, A), "own alone")));
        Prepare prepare = prepareIn(leader.stand(B));
        leader.force();
        Ballot mine = prepare.ballot();

        Effects leads = leader.hear(
                B,
                report(
                        prepare,
                        0,
                        proposal(1, ballot(2, B), "theirs and high"),
                        proposal(2, ballot(2, B), "theirs and low"),
                        proposal(7, ballot(1, B), "theirs alone")));

        List<Proposal> proposed = List.of(
                proposal(1, mine, "theirs and high"),
                proposal(2, mine, "own and high"),
                new Proposal(3, mine, noOp(0)),
                new Proposal(4, mine, noOp(0)),
                proposal(5, mine, "own alone"),
                new Proposal(6, mine, noOp(0)),
                proposal(7, mine, "theirs alone"),
                new Proposal(8, mine, noOp(0)));
        assertEquals(proposed, acceptsTo(B, leads));
        assertEquals(proposed, acceptsTo(C, leads));
        assertEquals(
                proposed.stream().map(DurableRecord.Accepted::new).toList(), leads.writes(), "its own votes, in order");
    }

    /** A, D and E form the quorum, and only D reports a vote. */
    @Test
    void voteReportedByOneQuorumMemberIsProposed() {
        Stepper five = Stepper.of(memory(A, members(5)));
        Prepare prepare = prepareIn(five.stand(B, C));
        five.force();
        wanted().of(five.hear(D, report(prepare, 0, proposal(1, ballot(1, E), "x"))));
        Effects leads = five.hear(E, nothing(prepare));

        assertEquals(
                List.of(proposal(1, prepare.ballot(), "x"), new Proposal(2, prepare.ballot(), noOp(0))),
                acceptsTo(B, leads));
    }

    @Test
    void aValueReportedAsChosenIsLearntAndNotProposedAgain() {
        Stepper leader =
                Stepper.of(memory(A, members(3)).promised(ballot(1, A), 9).votes(proposal(1, ballot(1, A), "old")));
        Prepare prepare = prepareIn(leader.stand(B));
        leader.force();

        Proposal chosen = proposal(1, ballot(1, C), "chosen");
        Proposal own = new Proposal(2, prepare.ballot(), noOp(0));
        wanted().write(
                        new DurableRecord.Chosen(chosen),
                        new DurableRecord.Accepted(own),
                        new DurableRecord.KnownChosen(1))
                .now(B, new Heartbeat(prepare.ballot(), 1, true, 0))
                .now(C, new Heartbeat(prepare.ballot(), 1, true, 0))
                .now(B, new Accept(own))
                .now(C, new Accept(own))
                .afterWrites(A, new Accepted(prepare.ballot(), slot(2), prepare.ballot(), 1))
                .chosen(chosen)
                .notice(new Notice.LeaderChanged(prepare.ballot(), true))
                .of(leader.hear(B, report(prepare, 0, List.of(), List.of(chosen))));
    }

    /**
     * A knows that slot 3 is chosen, and cannot store another value. B reports slot 5 as chosen, without a vote. If A
     * dropped that value, the slot would appear free and receive a no-op.
     */
    @Test
    void chosenValueThatCannotBeStoredIsProposedAgain() {
        Stepper leader = Stepper.of(
                memory(A, members(3)).promised(ballot(1, C), 9).chosen(proposal(3, ballot(1, C), "three")), TINY);
        Prepare prepare = prepareIn(leader.stand(B));
        leader.force();
        // Each page of A's own promise holds only one slot.
        leader.force();
        List<Proposal> proposed = new ArrayList<>();
        Proposal five = proposal(5, ballot(1, C), "five");
        proposed.addAll(acceptsTo(B, leader.hear(B, report(prepare, 0, List.of(), List.of(five)))));
        for (int turn = 0; turn < 10; turn++) {
            long open = leader.replica.status().knownChosen() + 1;
            leader.force();
            proposed.addAll(acceptsTo(B, leader.votes(B, prepare.ballot(), slots(open, open + 2))));
        }

        Ballot mine = prepare.ballot();
        assertEquals(
                List.of(
                        new Proposal(1, mine, noOp(0)),
                        new Proposal(2, mine, noOp(0)),
                        new Proposal(4, mine, noOp(0)),
                        proposal(5, mine, "five"),
                        new Proposal(6, mine, noOp(0))),
                proposed);
    }

    @Test
    void leaderProposesOnlyAfterFetchingTheReportedPrefix() {
        Prepare prepare = prepareIn(a.stand(B));
        a.force();

        Effects elected = a.hear(B, report(prepare, 2, proposal(3, ballot(1, B), "three")));
        CatchUpRequest request = messageIn(elected.sendNow(), CatchUpRequest.class);
        wanted().now(B, new Heartbeat(prepare.ballot(), 1, true, 0))
                .now(C, new Heartbeat(prepare.ballot(), 1, true, 0))
                .now(B, new CatchUpRequest(request.nonce(), slots(1, 2), 0))
                .notice(new Notice.LeaderChanged(prepare.ballot(), true))
                .of(elected);
        assertEquals(Role.RECOVERING, a.replica.status().role());

        Proposal one = proposal(1, ballot(1, B), "one");
        Proposal two = proposal(2, ballot(1, B), "two");
        Effects page = a.hear(B, new CatchUpPage(request.nonce(), 1, List.of(one), 0, 2));
        CatchUpRequest next = messageIn(page.sendNow(), CatchUpRequest.class);
        wanted().write(new DurableRecord.Chosen(one), new DurableRecord.KnownChosen(1))
                .now(B, new CatchUpRequest(next.nonce(), slot(2), 1))
                .chosen(one)
                .of(page);
        Effects leads = a.hear(B, new CatchUpPage(next.nonce(), 2, List.of(two), 0, 2));
        Ballot mine = prepare.ballot();
        assertEquals(List.of(two), leads.chosen());
        assertEquals(List.of(proposal(3, mine, "three"), new Proposal(4, mine, noOp(0))), acceptsTo(C, leads));
    }

    @Test
    void newTimestampsAreNotBelowThoseOfEarlierReportedSlots() {
        Stepper leader =
                Stepper.of(memory(A, members(3)).promised(ballot(1, A), 9).known(4, 100));
        Prepare prepare = prepareIn(leader.stand(B));
        leader.force();
        Ballot mine = prepare.ballot();
        leader.hear(B, report(prepare, 0, new Proposal(6, ballot(1, B), value("x", 300))));
        assertEquals(List.of(), acceptsTo(B, leader.later(199)), "the inherited value is 200 ms ahead of the prefix");
        Effects leads = leader.later(1);
        assertEquals(
                List.of(
                        new Proposal(5, mine, noOp(100)),
                        new Proposal(6, mine, value("x", 300)),
                        new Proposal(7, mine, noOp(300))),
                acceptsTo(B, leads));

        leader.later(30);
        Effects batch = leader.submit(command(1, "y"));
        assertEquals(List.of(new Proposal(8, mine, value("y", 330))), acceptsTo(B, batch));
    }

    /** The timestamp of a chosen value after a gap counts, although no member reports a vote for it. */
    @Test
    void chosenValueAfterAGapRaisesTheTimestamp() {
        Prepare prepare = prepareIn(a.stand(B));
        a.force();
        Ballot mine = prepare.ballot();
        a.hear(B, report(prepare, 0, List.of(), List.of(new Proposal(2, ballot(1, B), value("two", 100)))));
        Effects leads = a.later(100);
        assertEquals(List.of(new Proposal(1, mine, noOp(0)), new Proposal(3, mine, noOp(100))), acceptsTo(B, leads));
    }
}
