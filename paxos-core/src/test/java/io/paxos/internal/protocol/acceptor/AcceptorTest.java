// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.acceptor;

import static io.paxos.internal.protocol.Given.A;
import static io.paxos.internal.protocol.Given.B;
import static io.paxos.internal.protocol.Given.C;
import static io.paxos.internal.protocol.Given.ballot;
import static io.paxos.internal.protocol.Given.members;
import static io.paxos.internal.protocol.Given.memory;
import static io.paxos.internal.protocol.Given.proposal;
import static io.paxos.internal.protocol.Given.slot;
import static io.paxos.internal.protocol.Given.slots;
import static io.paxos.internal.protocol.Given.upFrom;
import static io.paxos.internal.protocol.Wanted.wanted;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message.Accept;
import io.paxos.internal.message.Message.Accepted;
import io.paxos.internal.message.Message.Prepare;
import io.paxos.internal.message.Message.Promise;
import io.paxos.internal.message.Message.Rejected;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.model.Slots;
import io.paxos.internal.model.Value;
import io.paxos.internal.protocol.Effects;
import io.paxos.internal.protocol.EffectsBuilder;
import io.paxos.internal.protocol.FollowedLeader;
import io.paxos.internal.protocol.Given;
import io.paxos.internal.protocol.InvariantViolation;
import io.paxos.internal.protocol.MemberHealth;
import io.paxos.internal.protocol.Memberships;
import io.paxos.internal.protocol.MessageSizes;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.internal.protocol.Timing;
import io.paxos.internal.protocol.learner.Learner;
import io.paxos.internal.protocol.learner.LostValues;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.QuorumSystem;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the acceptor with lower, equal and higher ballots, and with every state of a slot.
 *
 * <p>Catches these bugs:
 *
 * <ul>
 *   <li>an answer in {@code sendNow}, before the write is durable (S1)
 *   <li>confusing {@code >} and {@code >=} in either phase
 *   <li>an accept that does not raise the promise (S4)
 *   <li>a lower ballot that replaces the promise (S3)
 *   <li>promising one ballot to two attempts (S5)
 *   <li>a page that covers slots that the acceptor did not inspect
 *   <li>reporting a vote although the chosen value is known
 *   <li>reporting a damaged slot as empty (S9)
 * </ul>
 */
class AcceptorTest {

    /** Pages of two slots or 1,024 bytes; two open votes. */
    private static final ProtocolLimits SMALL = new ProtocolLimits(2, 1_024, 16, 1_024, 1_024, 2, 2, Long.MAX_VALUE);

    private static final long ATTEMPT = 41;
    private static final Ballot PROMISED = ballot(5, B);

    /** An acceptor with its dependencies, but without the other roles. */
    private static final class Bench {
        final Acceptor acceptor;
        final Learner learner;
        final FollowedLeader followed = new FollowedLeader(Timing.DEFAULT, Given.noHost());

        Bench(Given.Memory memory, ProtocolLimits limits) {
            DurableState state = memory.state();
            OpenVotes votes = new OpenVotes(state.votes());
            learner = new Learner(state, new Memberships(state), votes, limits.openVotesMax(), new MemberHealth(false));
            acceptor = new Acceptor(
                    state,
                    new MessageSizes(limits),
                    votes,
                    learner,
                    followed,
                    new MemberHealth(false),
                    new LostValues());
        }

        Effects prepare(MemberId from, Prepare prepare) {
            EffectsBuilder out = new EffectsBuilder(0);
            acceptor.onPrepare(from, prepare, out);
            return out.toEffects();
        }

        Effects accept(MemberId from, Proposal proposal) {
            EffectsBuilder out = new EffectsBuilder(0);
            acceptor.onAccept(from, new Accept(proposal), out);
            return out.toEffects();
        }
    }

    private static Given.Memory promisedFive() {
        return memory(A, members(3)).promised(PROMISED, ATTEMPT);
    }

    private static Bench bench(Given.Memory memory) {
        return new Bench(memory, ProtocolLimits.DEFAULT);
    }

    private static Promise empty(Ballot ballot, long attempt, long from) {
        return new Promise(ballot, attempt, upFrom(from), 0, 0, List.of(), List.of(), List.of());
    }

    // ---- prepare ---------------------------------------------------------------------------------------------

    @Test
    void aFreshAcceptorPromises() {
        Ballot first = ballot(1, B);
        wanted().write(new DurableRecord.Promised(first, 7))
                .afterWrites(B, empty(first, 7, 1))
                .of(bench(memory(A, members(3))).prepare(B, new Prepare(first, 7, 1)));
    }

    @Test
    void aHigherBallotIsPromisedWhetherByRoundOrByOwner() {
        for (Ballot higher : List.of(ballot(6, B), ballot(5, C), ballot(5 + Acceptor.ROUND_JUMP_MAX, C))) {
            MemberId owner = higher.owner();
            Bench bench = bench(promisedFive());
            wanted().write(new DurableRecord.Promised(higher, 7))
                    .afterWrites(owner, empty(higher, 7, 3))
                    .of(bench.prepare(owner, new Prepare(higher, 7, 3)));
            assertEquals(higher, bench.acceptor.promised());
        }
    }

    /** Hazard P9: promising such a ballot could exhaust the range of rounds. */
    @Test
    void aBallotFarAboveEverythingPromisedIsRefusedInBothPhases() {
        Ballot poison = ballot(6 + Acceptor.ROUND_JUMP_MAX, C);
        Bench bench = bench(promisedFive());
        wanted().afterWrites(C, new Rejected(poison, 7, 1, PROMISED, Ballot.NONE, 0))
                .of(bench.prepare(C, new Prepare(poison, 7, 1)));
        wanted().afterWrites(C, new Rejected(poison, 0, 2, PROMISED, Ballot.NONE, 0))
                .of(bench.accept(C, proposal(2, poison, "two")));
        assertEquals(PROMISED, bench.acceptor.promised());
    }

    @Test
    void theSameAttemptIsAnsweredAgainWithoutAWrite() {
        Bench bench = bench(promisedFive());
        wanted().afterWrites(B, empty(PROMISED, ATTEMPT, 1)).of(bench.prepare(B, new Prepare(PROMISED, ATTEMPT, 1)));
        wanted().afterWrites(B, empty(PROMISED, ATTEMPT, 9)).of(bench.prepare(B, new Prepare(PROMISED, ATTEMPT, 9)));
    }

    @Test
    void anotherAttemptAtTheSameBallotIsRefused() {
        Bench bench = bench(promisedFive());
        wanted().afterWrites(B, new Rejected(PROMISED, 42, 1, PROMISED, Ballot.NONE, 0))
                .of(bench.prepare(B, new Prepare(PROMISED, 42, 1)));
        wanted().afterWrites(B, empty(PROMISED, ATTEMPT, 1)).of(bench.prepare(B, new Prepare(PROMISED, ATTEMPT, 1)));
    }

    @Test
    void aLowerBallotIsRefusedWhetherByRoundOrByOwner() {
        for (Ballot lower : List.of(ballot(4, C), ballot(5, A), ballot(1, B))) {
            Bench bench = bench(promisedFive().known(3, 0));
            wanted().afterWrites(lower.owner(), new Rejected(lower, 7, 2, PROMISED, Ballot.NONE, 3))
                    .of(bench.prepare(lower.owner(), new Prepare(lower, 7, 2)));
            assertEquals(PROMISED, bench.acceptor.promised());
        }
    }

    @Test
    void aRefusalNamesALiveLeaderAndNoOther() {
        Bench bench = bench(promisedFive());
        bench.followed.onHeartbeat(ballot(5, B), false, 0);
        wanted().afterWrites(C, new Rejected(ballot(2, C), 7, 1, PROMISED, Ballot.NONE, 0))
                .of(bench.prepare(C, new Prepare(ballot(2, C), 7, 1)));
        bench.followed.onHeartbeat(ballot(5, B), true, 0);
        wanted().afterWrites(C, new Rejected(ballot(2, C), 7, 1, PROMISED, ballot(5, B), 0))
                .of(bench.prepare(C, new Prepare(ballot(2, C), 7, 1)));
        wanted().afterWrites(C, new Rejected(ballot(2, C), 0, 1, PROMISED, ballot(5, B), 0))
                .of(bench.accept(C, proposal(1, ballot(2, C), "x")));
    }

    @Test
    void prepareOrAcceptWithAnotherMembersBallotIsIgnored() {
        Bench bench = bench(promisedFive());
        for (Ballot any : List.of(ballot(4, B), PROMISED, ballot(6, B))) {
            wanted().of(bench.prepare(C, new Prepare(any, ATTEMPT, 1)));
            wanted().of(bench.accept(C, proposal(1, any, "x")));
        }
        assertEquals(PROMISED, bench.acceptor.promised());
    }

    /** An accept carries no attempt nonce, so the acceptor records the nonce of the first prepare at that ballot. */
    @Test
    void promiseRaisedByAnAcceptAdmitsOnlyOneAttempt() {
        Bench bench = bench(memory(A, members(3)).promised(PROMISED, 0));
        wanted().write(new DurableRecord.Promised(PROMISED, ATTEMPT))
                .afterWrites(B, empty(PROMISED, ATTEMPT, 1))
                .of(bench.prepare(B, new Prepare(PROMISED, ATTEMPT, 1)));
        wanted().afterWrites(B, new Rejected(PROMISED, 42, 1, PROMISED, Ballot.NONE, 0))
                .of(bench.prepare(B, new Prepare(PROMISED, 42, 1)));
    }

    // ---- pages -----------------------------------------------------------------------------------------------

    @Test
    void aPageReportsVotesFromTheSlotAskedForAndCoversAllAbove() {
        Proposal four = proposal(4, ballot(1, A), "four");
        Proposal nine = proposal(9, ballot(5, B), "nine");
        Bench bench = bench(promisedFive().known(2, 0).floor(1).votes(proposal(3, ballot(1, A), "three"), four, nine));
        wanted().afterWrites(
                        B, new Promise(PROMISED, ATTEMPT, upFrom(4), 1, 2, List.of(four, nine), List.of(), List.of()))
                .of(bench.prepare(B, new Prepare(PROMISED, ATTEMPT, 4)));
    }

    @Test
    void pageReportsThePrefixInsteadOfTheSlotsBelowIt() {
        Proposal six = proposal(6, ballot(1, A), "six");
        Bench bench = bench(promisedFive().known(5, 0).votes(six));
        wanted().afterWrites(B, new Promise(PROMISED, ATTEMPT, upFrom(2), 0, 5, List.of(six), List.of(), List.of()))
                .of(bench.prepare(B, new Prepare(PROMISED, ATTEMPT, 2)));
    }

    @Test
    void pageEndsAtItsSlotLimitAndTheNextPageContinues() {
        Proposal two = proposal(2, ballot(1, A), "two");
        Proposal five = proposal(5, ballot(1, A), "five");
        Proposal seven = proposal(7, ballot(1, A), "seven");
        Bench bench = new Bench(promisedFive().votes(two, seven).chosen(five), SMALL);
        wanted().afterWrites(
                        B, new Promise(PROMISED, ATTEMPT, slots(1, 5), 0, 0, List.of(two), List.of(five), List.of()))
                .of(bench.prepare(B, new Prepare(PROMISED, ATTEMPT, 1)));
        wanted().afterWrites(B, new Promise(PROMISED, ATTEMPT, upFrom(6), 0, 0, List.of(seven), List.of(), List.of()))
                .of(bench.prepare(B, new Prepare(PROMISED, ATTEMPT, 6)));
    }

    @Test
    void aPageEndsAtItsBoundOfBytesButHasOneSlotAtLeast() {
        Value big = Value.of(new byte[1_000]);
        Value bigger = Value.of(new byte[5_000]);
        Proposal one = new Proposal(1, ballot(1, A), big);
        Proposal two = new Proposal(2, ballot(1, A), Value.of(new byte[24]));
        Proposal three = new Proposal(3, ballot(1, A), bigger);
        Bench bench = new Bench(
                promisedFive().votes(one, two, three),
                new ProtocolLimits(2, 1_024, 16, 1_024, 1_024, 9, 9, Long.MAX_VALUE));
        wanted().afterWrites(
                        B, new Promise(PROMISED, ATTEMPT, slots(1, 2), 0, 0, List.of(one, two), List.of(), List.of()))
                .of(bench.prepare(B, new Prepare(PROMISED, ATTEMPT, 1)));
        wanted().afterWrites(B, new Promise(PROMISED, ATTEMPT, upFrom(3), 0, 0, List.of(three), List.of(), List.of()))
                .of(bench.prepare(B, new Prepare(PROMISED, ATTEMPT, 3)));
        wanted().afterWrites(B, new Promise(PROMISED, ATTEMPT, slot(2), 0, 0, List.of(two), List.of(), List.of()))
                .of(bench.prepare(B, new Prepare(PROMISED, ATTEMPT, 2)));
    }

    @Test
    void theChosenValueIsReportedAndNotTheVote() {
        Proposal vote = proposal(3, ballot(1, A), "old vote");
        Proposal chosen = proposal(3, ballot(4, C), "chosen");
        Bench bench = bench(promisedFive().votes(vote).chosen(chosen));
        wanted().afterWrites(B, new Promise(PROMISED, ATTEMPT, upFrom(1), 0, 0, List.of(), List.of(chosen), List.of()))
                .of(bench.prepare(B, new Prepare(PROMISED, ATTEMPT, 1)));
    }

    @Test
    void damagedSlotsAreReportedUnknownWithinWhatThePageCovers() {
        Proposal six = proposal(6, ballot(1, A), "six");
        Bench bench = bench(promisedFive().votes(six).unknown(slots(2, 4), slots(8, 9)));
        wanted().afterWrites(
                        B,
                        new Promise(
                                PROMISED,
                                ATTEMPT,
                                upFrom(3),
                                0,
                                0,
                                List.of(six),
                                List.of(),
                                List.of(slots(3, 4), slots(8, 9))))
                .of(bench.prepare(B, new Prepare(PROMISED, ATTEMPT, 3)));

        Bench small = new Bench(
                promisedFive()
                        .votes(proposal(1, ballot(1, A), "one"), proposal(6, ballot(1, A), "six"))
                        .votes(proposal(12, ballot(1, A), "twelve"))
                        .unknown(slots(2, 9)),
                SMALL);
        wanted().afterWrites(
                        B,
                        new Promise(
                                PROMISED,
                                ATTEMPT,
                                slots(1, 6),
                                0,
                                0,
                                List.of(proposal(1, ballot(1, A), "one"), six),
                                List.of(),
                                List.of(slots(2, 6))))
                .of(small.prepare(B, new Prepare(PROMISED, ATTEMPT, 1)));
    }

    @Test
    void newVoteClearsAnUnknownSlot() {
        for (long slot : new long[] {4, 5, 6}) {
            Bench bench = bench(promisedFive().unknown(slots(4, 6)));
            Proposal vote = proposal(slot, PROMISED, "x");
            bench.accept(B, vote);
            List<SlotRange> left = new ArrayList<>();
            if (slot > 4) {
                left.add(slots(4, slot - 1));
            }
            if (slot < 6) {
                left.add(slots(slot + 1, 6));
            }
            wanted().afterWrites(B, new Promise(PROMISED, ATTEMPT, upFrom(1), 0, 0, List.of(vote), List.of(), left))
                    .of(bench.prepare(B, new Prepare(PROMISED, ATTEMPT, 1)));
        }
    }

    /** A new vote at or above the promise, or the chosen value, makes an unknown slot known again. */
    @Test
    void chosenValueClearsAnUnknownSlot() {
        Bench bench = bench(promisedFive().unknown(slots(1, 5)));
        Proposal one = proposal(1, ballot(1, C), "one");
        Proposal three = proposal(3, ballot(1, C), "three");
        bench.learner.learn(one, new EffectsBuilder(0));
        bench.learner.learn(three, new EffectsBuilder(0));
        wanted().afterWrites(
                        B,
                        new Promise(
                                PROMISED,
                                ATTEMPT,
                                upFrom(1),
                                0,
                                1,
                                List.of(),
                                List.of(three),
                                List.of(slot(2), slots(4, 5))))
                .of(bench.prepare(B, new Prepare(PROMISED, ATTEMPT, 1)));
    }

    @Test
    void theLastSlotCanBeAskedForAndReported() {
        Proposal last = proposal(Slots.MAX, ballot(1, A), "last");
        Bench bench = bench(promisedFive().votes(last).unknown(slots(Slots.MAX - 1, Slots.MAX)));
        wanted().afterWrites(
                        B,
                        new Promise(
                                PROMISED,
                                ATTEMPT,
                                upFrom(Slots.MAX),
                                0,
                                0,
                                List.of(last),
                                List.of(),
                                List.of(slot(Slots.MAX))))
                .of(bench.prepare(B, new Prepare(PROMISED, ATTEMPT, Slots.MAX)));
    }

    // ---- accept ----------------------------------------------------------------------------------------------

    @Test
    void anAcceptAtThePromiseIsAVote() {
        Proposal vote = proposal(3, PROMISED, "x");
        wanted().write(new DurableRecord.Accepted(vote))
                .afterWrites(B, new Accepted(PROMISED, slot(3), PROMISED, 0))
                .of(bench(promisedFive()).accept(B, vote));
    }

    @Test
    void anAcceptAboveThePromiseIsAVoteAndAPromiseInOneRecord() {
        Ballot higher = ballot(6, C);
        Bench bench = bench(promisedFive());
        Proposal vote = proposal(3, higher, "x");
        wanted().write(new DurableRecord.Accepted(vote))
                .afterWrites(C, new Accepted(higher, slot(3), higher, 0))
                .of(bench.accept(C, vote));
        assertEquals(higher, bench.acceptor.promised());
        wanted().afterWrites(B, new Rejected(PROMISED, 0, 4, higher, Ballot.NONE, 0))
                .of(bench.accept(B, proposal(4, PROMISED, "y")));
        wanted().afterWrites(B, new Rejected(PROMISED, ATTEMPT, 1, higher, Ballot.NONE, 0))
                .of(bench.prepare(B, new Prepare(PROMISED, ATTEMPT, 1)));
    }

    @Test
    void anAcceptBelowThePromiseIsRefusedWhateverTheSlotHolds() {
        for (Ballot lower : List.of(ballot(4, C), ballot(5, A))) {
            Bench bench = bench(promisedFive()
                    .known(2, 0)
                    .votes(proposal(3, PROMISED, "voted"), proposal(4, ballot(4, C), "x"))
                    .chosen(proposal(5, ballot(1, A), "known")));
            for (long slot = 1; slot <= 6; slot++) {
                wanted().afterWrites(lower.owner(), new Rejected(lower, 0, slot, PROMISED, Ballot.NONE, 2))
                        .of(bench.accept(lower.owner(), proposal(slot, lower, "x")));
            }
        }
    }

    @Test
    void aVoteAtALowerBallotIsReplaced() {
        Bench bench = bench(promisedFive().votes(proposal(3, ballot(1, A), "old")));
        Proposal vote = proposal(3, PROMISED, "new");
        wanted().write(new DurableRecord.Accepted(vote))
                .afterWrites(B, new Accepted(PROMISED, slot(3), PROMISED, 0))
                .of(bench.accept(B, vote));
        wanted().afterWrites(B, new Promise(PROMISED, ATTEMPT, upFrom(1), 0, 0, List.of(vote), List.of(), List.of()))
                .of(bench.prepare(B, new Prepare(PROMISED, ATTEMPT, 1)));
    }

    @Test
    void theSameAcceptAgainIsAnsweredWithoutAWrite() {
        Proposal vote = proposal(3, PROMISED, "x");
        wanted().afterWrites(B, new Accepted(PROMISED, slot(3), PROMISED, 0))
                .of(bench(promisedFive().votes(vote)).accept(B, vote));
    }

    /** The acceptor did vote at this ballot, and the leader may still need that vote. */
    @Test
    void theSameAcceptForASlotKnownChosenAboveThePrefixIsAnsweredToo() {
        Proposal vote = proposal(3, PROMISED, "x");
        wanted().afterWrites(B, new Accepted(PROMISED, slot(3), PROMISED, 0))
                .of(bench(promisedFive().votes(vote).chosen(vote)).accept(B, vote));
    }

    @Test
    void anotherValueAtTheBallotOfTheVoteStopsTheReplica() {
        Bench bench = bench(promisedFive().votes(proposal(3, PROMISED, "x")));
        InvariantViolation stopped =
                assertThrows(InvariantViolation.class, () -> bench.accept(B, proposal(3, PROMISED, "y")));
        assertEquals("two values at one ballot", stopped.getMessage().split(":", 2)[0]);
    }

    @Test
    void aSlotKnownChosenIsNotVotedInAndThePromiseStays() {
        Bench bench = bench(promisedFive().known(2, 0).chosen(proposal(4, ballot(1, A), "known")));
        Ballot higher = ballot(7, C);
        for (long slot : new long[] {1, 2, 4}) {
            wanted().afterWrites(C, new Rejected(higher, 0, slot, PROMISED, Ballot.NONE, 2))
                    .of(bench.accept(C, proposal(slot, higher, "x")));
        }
        assertEquals(PROMISED, bench.acceptor.promised());
    }

    @Test
    void fullVoteTableOnlyReplacesExistingVotes() {
        Bench bench = new Bench(
                promisedFive().votes(proposal(3, ballot(1, A), "three"), proposal(4, ballot(1, A), "four")), SMALL);
        wanted().of(bench.accept(B, proposal(5, PROMISED, "five")));
        wanted().of(bench.accept(C, proposal(5, ballot(9, C), "five")));
        assertEquals(PROMISED, bench.acceptor.promised(), "what is dropped leaves no trace");
        Proposal again = proposal(4, PROMISED, "four anew");
        wanted().write(new DurableRecord.Accepted(again))
                .afterWrites(B, new Accepted(PROMISED, slot(4), PROMISED, 0))
                .of(bench.accept(B, again));
    }

    /** A member keeps voting while it fetches a snapshot. Its prefix is stalled, so large votes could fill the heap. */
    @Test
    void voteTableAtItsByteLimitRefusesNewSlots() {
        ProtocolLimits limits = new ProtocolLimits(1_000, 1_024, 16, 1_024, 1_024, 2, 1_000, Long.MAX_VALUE);
        Bench bench = new Bench(promisedFive(), limits);
        String value = "v".repeat(1_000);
        long votes = 0;
        while (!bench.accept(B, proposal(2 + votes, PROMISED, value)).writes().isEmpty()) {
            votes++;
        }
        assertTrue(votes >= 100 && votes <= 132, "votes of 1 KB, for 128 KiB: " + votes);
        assertEquals(
                1, bench.accept(B, proposal(2, ballot(6, B), value)).writes().size(), "replaces a vote");
        assertEquals(
                1, bench.accept(B, proposal(1, ballot(6, B), value)).writes().size(), "after the prefix");
        bench.learner.learn(proposal(1, ballot(6, B), value), new EffectsBuilder(0));
        bench.learner.learn(proposal(2, ballot(6, B), value), new EffectsBuilder(0));
        assertEquals(
                1,
                bench.accept(B, proposal(2 + votes, ballot(6, B), value))
                        .writes()
                        .size(),
                "the table has space again");
    }

    /** With the default batches of 1 MiB, the limit of a full voter would exceed a heap of 64 MiB. */
    @Test
    void aWitnessThatLagsHoldsAtMostSixteenBatches() {
        var witness = new MemberId(A.node(), Incarnation.ofWitness(1));
        var voters = new Membership(1, List.of(witness, B, C), List.of(), new QuorumSystem.Majority(), 64);
        Bench bench = new Bench(
                memory(witness, voters), new ProtocolLimits(1_000, 1_024, 16, 1_024, 1_024, 2, 1_000, Long.MAX_VALUE));
        long votes = 0;
        while (!bench.accept(B, proposal(2 + votes, PROMISED, "v".repeat(1_000)))
                .writes()
                .isEmpty()) {
            votes++;
        }

        assertTrue(votes >= 14 && votes <= 17, "votes of 1 KB, for 16 KiB: " + votes);
    }

    @Test
    void voteTableAtItsByteLimitStillFillsTheGapBelowItsVotes() {
        Bench bench =
                new Bench(promisedFive(), new ProtocolLimits(1_000, 1_024, 16, 1_024, 1_024, 2, 1_000, Long.MAX_VALUE));
        long slot = 10;
        while (!bench.accept(B, proposal(slot, PROMISED, "v".repeat(1_000)))
                .writes()
                .isEmpty()) {
            slot++;
        }

        Proposal inGap = proposal(5, PROMISED, "five");
        assertEquals(
                List.of(new DurableRecord.Accepted(inGap)),
                bench.accept(B, inGap).writes());
    }

    /** Only an advancing prefix frees space in the table, and the prefix may need this vote to advance. */
    @Test
    void fullVoteTableAcceptsTheSlotAfterThePrefix() {
        Bench bench = new Bench(
                promisedFive().votes(proposal(3, ballot(1, A), "three"), proposal(4, ballot(1, A), "four")), SMALL);
        Proposal next = proposal(1, PROMISED, "one");
        wanted().write(new DurableRecord.Accepted(next))
                .afterWrites(B, new Accepted(PROMISED, slot(1), PROMISED, 0))
                .of(bench.accept(B, next));
    }

    // ---- restart ---------------------------------------------------------------------------------------------

    /** The forced records must support every answer that the acceptor has sent. */
    @Test
    void promiseAndVotesSurviveARestart() {
        Bench before = bench(memory(A, members(3)));
        List<DurableRecord> written = new ArrayList<>();
        written.addAll(before.prepare(B, new Prepare(PROMISED, ATTEMPT, 1)).writes());
        Proposal vote = proposal(2, PROMISED, "two");
        written.addAll(before.accept(B, vote).writes());

        Bench after = bench(memory(A, members(3)).after(written));
        wanted().afterWrites(C, new Rejected(ballot(4, C), 7, 1, PROMISED, Ballot.NONE, 0))
                .of(after.prepare(C, new Prepare(ballot(4, C), 7, 1)));
        wanted().afterWrites(B, new Promise(PROMISED, ATTEMPT, upFrom(1), 0, 0, List.of(vote), List.of(), List.of()))
                .of(after.prepare(B, new Prepare(PROMISED, ATTEMPT, 1)));
        wanted().afterWrites(B, new Rejected(PROMISED, 42, 1, PROMISED, Ballot.NONE, 0))
                .of(after.prepare(B, new Prepare(PROMISED, 42, 1)));
    }

    @Test
    void aPromiseRaisedByAVoteSurvivesARestartToo() {
        Ballot higher = ballot(8, C);
        List<DurableRecord> written =
                bench(promisedFive()).accept(C, proposal(2, higher, "x")).writes();
        Bench after = bench(promisedFive().after(written));
        assertEquals(higher, after.acceptor.promised());
        wanted().afterWrites(B, new Rejected(ballot(7, B), 7, 1, higher, Ballot.NONE, 0))
                .of(after.prepare(B, new Prepare(ballot(7, B), 7, 1)));
    }

    /** Hazard S3: no sequence of prepares and accepts lowers the promise. */
    @Test
    void thePromiseNeverGoesBack() {
        Bench bench = bench(memory(A, members(3)));
        Ballot highest = Ballot.NONE;
        int attempt = 1;
        for (long round : new long[] {3, 1, 4, 1, 5, 9, 2, 6, 5, 3, 5, 8, 9, 7, 9}) {
            for (MemberId owner : List.of(C, A, B)) {
                Ballot next = ballot(round, owner);
                if (attempt % 2 == 0) {
                    bench.prepare(owner, new Prepare(next, attempt, 1));
                } else {
                    bench.accept(owner, new Proposal(attempt, next, Given.value("x")));
                }
                attempt++;
                highest = Ballot.max(highest, next);
                assertEquals(highest, bench.acceptor.promised());
            }
        }
    }
}
