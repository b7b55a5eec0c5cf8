// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.learner;

import static io.paxos.internal.protocol.Given.A;
import static io.paxos.internal.protocol.Given.ALPHA;
import static io.paxos.internal.protocol.Given.B;
import static io.paxos.internal.protocol.Given.C;
import static io.paxos.internal.protocol.Given.D;
import static io.paxos.internal.protocol.Given.E;
import static io.paxos.internal.protocol.Given.MAJORITY;
import static io.paxos.internal.protocol.Given.ballot;
import static io.paxos.internal.protocol.Given.command;
import static io.paxos.internal.protocol.Given.memory;
import static io.paxos.internal.protocol.Given.proposal;
import static io.paxos.internal.protocol.Given.slot;
import static io.paxos.internal.protocol.Given.slots;
import static io.paxos.internal.protocol.Given.upFrom;
import static io.paxos.internal.protocol.Stepper.messagesIn;
import static io.paxos.internal.protocol.Stepper.prepareIn;
import static io.paxos.internal.protocol.Wanted.wanted;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.Message.Accepted;
import io.paxos.internal.message.Message.CanvassReply;
import io.paxos.internal.message.Message.CatchUpRequest;
import io.paxos.internal.message.Message.ChosenNotice;
import io.paxos.internal.message.Message.ChosenValues;
import io.paxos.internal.message.Message.Heartbeat;
import io.paxos.internal.message.Message.HeartbeatAck;
import io.paxos.internal.message.Message.Learned;
import io.paxos.internal.message.Message.Prepare;
import io.paxos.internal.message.Message.Promise;
import io.paxos.internal.message.Message.Rejected;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.protocol.Effects;
import io.paxos.internal.protocol.Given;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.internal.protocol.ReplicaStatus.LearnerProgress;
import io.paxos.internal.protocol.ReplicaStatus.Role;
import io.paxos.internal.protocol.Stepper;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Tests how voters A, B and C replicate to learners D and E.
 *
 * <p>Catches these bugs:
 *
 * <ul>
 *   <li>waiting for a learner, or counting it in a quorum (M5)
 *   <li>sending more than a learner can process
 *   <li>sending a chosen value later than necessary
 * </ul>
 */
class LearnerReplicationTest {

    private static final Membership THREE_AND_TWO =
            new Membership(1, List.of(A, B, C), List.of(D.node(), E.node()), MAJORITY, ALPHA);

    /** Limits a page to 16 slots and 1,024 bytes. */
    private static final ProtocolLimits SMALL = new ProtocolLimits(64, 1_024, 3, 1_024, 1_024, 16, 128, Long.MAX_VALUE);

    private final Stepper a = Stepper.of(memory(A, THREE_AND_TWO), SMALL);

    private static Proposal at(long slot, Ballot ballot, Command... commands) {
        return new Proposal(slot, ballot, new Batch(0, 0, 0, List.of(commands)).encode());
    }

    /** Makes A the leader and chooses its initial no-op, so the next slot is 2. */
    private Ballot lead() {
        Ballot mine = a.lead(B);
        a.force();
        a.votes(B, mine, slot(1));
        assertEquals(Role.LEADING, a.replica.status().role());
        return mine;
    }

    private Effects choose(long slot, Ballot mine) {
        a.submit(command(slot, "x"));
        a.force();
        return a.votes(B, mine, slot(slot));
    }

    private static List<Long> pushedIn(Effects effects, MemberId to) {
        return effects.sendNow().stream()
                .filter(each -> each.to().equals(to.node()) && each.message() instanceof ChosenValues)
                .flatMap(each -> ((ChosenValues) each.message()).chosen().stream())
                .map(Proposal::slot)
                .toList();
    }

    @Test
    void activeLearnerIsSentEachValueAsSoonAsItIsChosen() {
        Ballot mine = lead();
        Proposal two = at(2, mine, command(2, "x"));
        a.submit(command(2, "x"));
        a.force();
        wanted().of(a.hear(D, new Learned(1)));
        wanted().now(D, new ChosenValues(List.of(two), 2)).chosen(two).of(a.votes(C, mine, slot(2)));
    }

    @Test
    void learnerReceivesHeartbeatsButNoPreparesOrAccepts() {
        Prepare prepare = prepareIn(a.stand(B));
        assertEquals(List.of(), toLearners(a.force()));
        Effects leads = a.hear(B, Stepper.nothing(prepare));
        Heartbeat first = new Heartbeat(prepare.ballot(), 1, true, 0);
        assertEquals(
                List.of(first, first),
                toLearners(leads).stream().map(Effects.Envelope::message).toList());
        assertEquals(List.of(), toLearners(a.submit(command(1, "x"))));
    }

    private static List<Effects.Envelope> toLearners(Effects effects) {
        List<Effects.Envelope> all = new java.util.ArrayList<>(effects.sendNow());
        all.addAll(effects.sendAfterWrites());
        return all.stream()
                .filter(each -> each.to().equals(D.node()) || each.to().equals(E.node()))
                .toList();
    }

    @Test
    void slotsThatAreChosenOutOfOrderAreSentAsTheyAreChosen() {
        Ballot mine = lead();
        a.hear(D, new Learned(1));
        for (long slot = 2; slot <= 5; slot++) {
            a.submit(command(slot, "x"));
        }
        a.force();
        assertEquals(List.of(4L, 5L), pushedIn(a.votes(B, mine, slots(4, 5)), D));
        Effects rest = a.votes(B, mine, slots(2, 5));
        assertEquals(List.of(2L, 3L), pushedIn(rest, D));
        assertEquals(5, messagesIn(rest.sendNow(), ChosenValues.class).get(0).knownChosen());
    }

    @Test
    void aLearnerThatIsSilentIsSentNothingAndNotWaitedFor() {
        Ballot mine = lead();
        for (long slot = 2; slot <= 40; slot++) {
            Effects effects = choose(slot, mine);
            assertEquals(slot, a.replica.status().knownChosen());
            assertEquals(List.of(), pushedIn(effects, D));
        }
        a.hear(D, new Learned(0));
        assertEquals(List.of(41L), pushedIn(choose(41, mine), D));
        for (long waited = 50; waited <= 300; waited += 50) {
            a.later(50);
            a.hear(B, new HeartbeatAck(mine, waited / 50 + 1, mine, mine, 41, true));
        }
        assertEquals(List.of(), pushedIn(choose(42, mine), D), "silent for an election timeout");
    }

    @Test
    void atMostOneUnacknowledgedPageIsInFlight() {
        Ballot mine = lead();
        a.hear(D, new Learned(1));
        a.hear(E, new Learned(1));
        long pushed = 0;
        for (long slot = 2; slot <= 40; slot++) {
            Effects effects = choose(slot, mine);
            a.hear(E, new Learned(slot));
            pushed += pushedIn(effects, D).size();
            assertEquals(List.of(slot), pushedIn(effects, E), "a current learner receives every value");
        }
        int length = at(2, mine, command(2, "x")).value().length();
        assertEquals(Math.min(16, 1_024 / length), pushed);
        a.hear(D, new Learned(1 + pushed));
        assertEquals(List.of(41L), pushedIn(choose(41, mine), D));
    }

    @Test
    void valuesThatALearnerHasAreNotResent() {
        Ballot mine = lead();
        a.hear(D, new Learned(2));
        assertEquals(List.of(), pushedIn(choose(2, mine), D));
        assertEquals(List.of(3L), pushedIn(choose(3, mine), D));
    }

    @Test
    void voterStatusShowsTheProgressOfEachLearner() {
        Stepper b = Stepper.of(memory(B, THREE_AND_TWO).known(9, 0));
        b.at(1_000);
        assertEquals(
                List.of(new LearnerProgress(D.node(), 0, -1), new LearnerProgress(E.node(), 0, -1)),
                b.replica.status().learners());
        b.hear(E, new Learned(7));
        MemberId newE = new MemberId(E.node(), new Incarnation(0x55));
        b.at(1_120);
        assertEquals(
                List.of(new LearnerProgress(D.node(), 0, -1), new LearnerProgress(E.node(), 7, 120)),
                b.replica.status().learners());
        b.hear(newE, new Learned(0));
        assertEquals(
                new LearnerProgress(E.node(), 0, 0),
                b.replica.status().learners().get(1),
                "its directory was lost; it is the same learner");
    }

    /** B needs one more promise, and later one more vote. Learner D sends both. */
    @Test
    void learnerNeverCountsInAQuorum() {
        Stepper b = Stepper.of(memory(B, THREE_AND_TWO));
        Message.Canvass canvass = b.canvass();
        wanted().of(b.hear(D, new CanvassReply(canvass.nonce(), true, Ballot.NONE, Ballot.NONE, 0)));
        Effects begun = b.hear(A, new CanvassReply(canvass.nonce(), true, Ballot.NONE, Ballot.NONE, 0));
        Prepare prepare = prepareIn(begun);
        Ballot mine = prepare.ballot();
        b.force();
        wanted().of(b.hear(D, new Promise(mine, prepare.attempt(), upFrom(1), 0, 0, List.of(), List.of(), List.of())));
        assertEquals(Role.PREPARING, b.replica.status().role());
        b.hear(A, Stepper.nothing(prepare));
        b.force();
        wanted().of(b.hear(D, new Accepted(mine, slot(1), mine, 0)));
        wanted().of(b.hear(D, new Rejected(mine, prepare.attempt(), 1, ballot(99, D), Ballot.NONE, 0)));
        wanted().of(b.hear(D, new ChosenNotice(mine, slot(1), 0)));
        b.hear(D, new Learned(0));
        b.hear(E, new Learned(0));
        assertEquals(0, b.replica.status().knownChosen());
        // Only learners respond to the heartbeats, so B resigns.
        for (long sequence = 1; b.replica.status().role() != Role.FOLLOWER && sequence < 40; sequence++) {
            b.later(50);
            b.hear(D, new HeartbeatAck(mine, sequence, mine, mine, 0, true));
            b.hear(E, new Learned(0));
        }
        assertEquals(Role.FOLLOWER, b.replica.status().role());
    }

    @Test
    void aVoterPullsFromALearnerThatHasMoreThanIt() {
        Stepper b = Stepper.of(memory(B, THREE_AND_TWO));
        b.at(0);
        b.hear(D, new Learned(2));
        Effects asks = b.at(100);
        List<CatchUpRequest> requests = messagesIn(asks.sendNow(), CatchUpRequest.class);
        assertEquals(
                List.of(slots(1, 2)),
                requests.stream().map(CatchUpRequest::slots).toList());
        Proposal one = proposal(1, ballot(7, A), "x");
        Effects learns = b.hear(D, new Message.CatchUpPage(requests.get(0).nonce(), 1, List.of(one), 0, 2));
        assertEquals(List.of(one), learns.chosen());
    }

    @Test
    void voterIgnoresPushedValues() {
        Stepper b = Stepper.of(memory(B, THREE_AND_TWO));
        Proposal one = proposal(1, ballot(7, A), "x");
        for (MemberId from : List.of(A, D, Given.NON_MEMBER)) {
            wanted().of(b.hear(from, new ChosenValues(List.of(one), 1)));
        }
        assertEquals(
                LongStream.of(0, 0).boxed().toList(),
                List.of(b.replica.status().knownChosen(), b.replica.status().highestVote()));
    }
}
