// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import static io.paxos.internal.protocol.Given.A;
import static io.paxos.internal.protocol.Given.B;
import static io.paxos.internal.protocol.Given.C;
import static io.paxos.internal.protocol.Given.NON_MEMBER;
import static io.paxos.internal.protocol.Given.ballot;
import static io.paxos.internal.protocol.Given.command;
import static io.paxos.internal.protocol.Given.members;
import static io.paxos.internal.protocol.Given.memory;
import static io.paxos.internal.protocol.Given.proposal;
import static io.paxos.internal.protocol.Given.slots;
import static io.paxos.internal.protocol.Given.upFrom;
import static io.paxos.internal.protocol.Wanted.wanted;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.Message.Accept;
import io.paxos.internal.message.Message.Accepted;
import io.paxos.internal.message.Message.Canvass;
import io.paxos.internal.message.Message.CanvassReply;
import io.paxos.internal.message.Message.CatchUpPage;
import io.paxos.internal.message.Message.CatchUpRequest;
import io.paxos.internal.message.Message.ChosenNotice;
import io.paxos.internal.message.Message.Forward;
import io.paxos.internal.message.Message.ForwardRefused;
import io.paxos.internal.message.Message.FoundingActivation;
import io.paxos.internal.message.Message.FoundingAdopted;
import io.paxos.internal.message.Message.FoundingGreeting;
import io.paxos.internal.message.Message.FoundingRefusal;
import io.paxos.internal.message.Message.Heartbeat;
import io.paxos.internal.message.Message.HeartbeatAck;
import io.paxos.internal.message.Message.LeadershipOffer;
import io.paxos.internal.message.Message.LeaseSurrender;
import io.paxos.internal.message.Message.Prepare;
import io.paxos.internal.message.Message.Promise;
import io.paxos.internal.message.Message.ReadPointAnswer;
import io.paxos.internal.message.Message.ReadPointRequest;
import io.paxos.internal.message.Message.ReadRound;
import io.paxos.internal.message.Message.ReadRoundAnswer;
import io.paxos.internal.message.Message.RefusalReason;
import io.paxos.internal.message.Message.Rejected;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.CorruptValueException;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.model.Value;
import io.paxos.internal.protocol.Effects.Envelope;
import io.paxos.model.FoundingId;
import io.paxos.model.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Tests a whole replica: failure is permanent, time is monotonic, and steps are deterministic.
 *
 * <p>Catches these bugs:
 *
 * <ul>
 *   <li>continuing after an invariant violation
 *   <li>unseeded randomness, or iteration in hash order
 *   <li>an answer of the acceptor in {@code sendNow} (S1)
 * </ul>
 */
class ReplicaTest {

    // ---- failure --------------------------------------------------------------------------------------------

    @Test
    void afterAViolatedInvariantEveryStepThrowsAndEmitsNothing() {
        Stepper a = Stepper.of(memory(A, members(3)).votes(proposal(1, ballot(1, B), "x")));
        assertThrows(InvariantViolation.class, () -> a.hear(B, new Accept(proposal(1, ballot(1, B), "y"))));
        for (int i = 0; i < 3; i++) {
            IllegalStateException dead = assertThrows(IllegalStateException.class, () -> a.at(10));
            assertEquals("this replica is dead: an earlier step failed", dead.getMessage());
        }
        assertThrows(IllegalStateException.class, () -> a.hear(B, new Prepare(ballot(3, B), 1, 1)));
        assertThrows(IllegalStateException.class, () -> a.submit(command(1, "x")));
    }

    @Test
    void anyOtherExceptionAlsoStopsTheReplica() {
        Proposal noBatch = new Proposal(1, ballot(1, B), Value.of(new byte[3]));
        Stepper a = Stepper.of(memory(A, members(3)).votes(noBatch));
        ChosenNotice chosen = new ChosenNotice(ballot(1, B), new SlotRange(1, 1), 1);
        assertThrows(CorruptValueException.class, () -> a.hear(B, chosen));
        assertThrows(IllegalStateException.class, () -> a.at(1));
    }

    @Test
    void timeNeverGoesBack() {
        Stepper a = Stepper.of(memory(A, members(3)));
        a.at(100);
        a.at(100);
        InvariantViolation back = assertThrows(InvariantViolation.class, () -> a.at(99));
        assertEquals("time goes back: 99", back.getMessage());
        assertThrows(IllegalStateException.class, () -> a.at(100));
    }

    // ---- unknown senders ------------------------------------------------------------------------------------

    @Test
    void messagesFromNonMembersAreIgnored() {
        Stepper a = Stepper.of(memory(A, members(3)));
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 2_000; i++) {
            Message message = randomMessage(random, NON_MEMBER);
            if (!(message instanceof FoundingGreeting) && !(message instanceof FoundingActivation)) {
                wanted().of(a.hear(NON_MEMBER, message));
            }
        }
        wanted().of(a.hear(Given.member(4), new Prepare(ballot(1, Given.member(4)), 1, 1)));
    }

    // ---- determinism ----------------------------------------------------------------------------------------

    @Test
    void theSameSeedAndEventsGiveTheSameEffects() {
        int steps = 0;
        int deaths = 0;
        for (long seed = 0; seed < 300; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            Stepper one = replica(seed);
            Stepper two = replica(seed);
            long now = 0;
            for (int i = 0; i < 200; i++) {
                Event event = randomEvent(random, now, one);
                if (event instanceof Event.TimeIsNow time) {
                    now = time.nowMillis();
                }
                String first = outcome(one, event);
                assertEquals(first, outcome(two, event), "seed " + seed + ", step " + i + ", " + event);
                assertEquals(one.replica.status(), two.replica.status());
                steps++;
                if (first.startsWith("died")) {
                    deaths++;
                    break;
                }
            }
        }
        assertTrue(steps > 40_000, "steps " + steps + ", deaths " + deaths);
    }

    @Test
    void anotherSeedGivesOtherNonces() {
        assertNotEquals(replica(1).canvass().nonce(), replica(2).canvass().nonce());
    }

    /** Hazard S1: for any input, a message that depends on a write waits until the write is durable. */
    @Test
    void messagesThatRevealAPromiseOrVoteWaitForTheWrites() {
        TreeSet<String> seen = new TreeSet<>();
        for (long seed = 0; seed < 300; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            Stepper a = replica(seed);
            long now = 0;
            for (int i = 0; i < 200; i++) {
                Event event = randomEvent(random, now, a);
                if (event instanceof Event.TimeIsNow time) {
                    now = time.nowMillis();
                }
                Effects effects;
                try {
                    effects = a.step(event);
                } catch (IllegalStateException died) {
                    break;
                }
                for (Envelope each : effects.sendNow()) {
                    assertFalse(reveals(each.message()), "seed " + seed + ", step " + i + ": " + each);
                    assertNotEquals(A.node(), each.to(), "to itself at once: " + each);
                }
                for (Envelope each : effects.sendAfterWrites()) {
                    seen.add(each.message().getClass().getSimpleName());
                }
            }
        }
        assertEquals(
                new TreeSet<>(List.of(
                        "Accepted",
                        "CanvassReply",
                        "FollowAnswer",
                        "FoundingActivation",
                        "FoundingRefusal",
                        "HeartbeatAck",
                        "Prepare",
                        "Promise",
                        "Rejected")),
                seen,
                "the random events must reach every kind of answer");
    }

    private static boolean reveals(Message message) {
        return message instanceof Promise
                || message instanceof Accepted
                || message instanceof Rejected
                || message instanceof CanvassReply
                || message instanceof HeartbeatAck
                || message instanceof FoundingAdopted
                || message instanceof FoundingGreeting
                || message instanceof FoundingActivation
                || message instanceof FoundingRefusal;
    }

    private static Stepper replica(long seed) {
        return new Stepper(
                memory(A, members(3)).known(2, 0).votes(value(4, ballot(1, B))).state(),
                Given.plan(members(3)),
                new ProtocolLimits(4, 1_024, 4, 1_024, 1_024, 3, 8, Long.MAX_VALUE),
                seed);
    }

    private static String outcome(Stepper replica, Event event) {
        try {
            return replica.step(event).toString();
        } catch (IllegalStateException died) {
            return "died: " + died.getMessage();
        }
    }

    /** Returns a random event, such as a clock tick, a message to itself, a positive answer, or any other message. */
    private static Event randomEvent(SplittableRandom random, long now, Stepper replica) {
        List<Message> own = replica.toItself();
        Message agreement = replica.agreement();
        int lot = random.nextInt(14);
        if (lot == 13) {
            return random.nextInt(4) == 0
                    ? new Event.PauseDetected()
                    : new Event.ReadPointWanted(1 + random.nextInt(9), random.nextBoolean());
        }
        if (lot == 12) {
            return random.nextInt(4) == 0
                    ? new Event.TransferRequested(random.nextBoolean() ? null : B.node())
                    : new Event.HealthChanged(random.nextInt(3) > 0, random.nextInt(4) > 0, random.nextInt(3) > 0);
        }
        if (lot >= 9 && agreement != null) {
            return new Event.MessageArrived(B, agreement);
        }
        if (lot < 3) {
            return new Event.TimeIsNow(now + random.nextInt(120));
        }
        if (lot < 5 && !own.isEmpty()) {
            return new Event.MessageArrived(A, own.get(own.size() - 1));
        }
        if (lot < 6) {
            return new Event.CommandsSubmitted(List.of(command(1 + random.nextInt(9), "x")));
        }
        MemberId from = random.nextBoolean() ? B : C;
        return new Event.MessageArrived(from, randomMessage(random, from));
    }

    /** Uses one value per slot for all ballots, so that random messages rarely conflict. */
    private static Proposal value(long slot, Ballot ballot) {
        return proposal(slot, ballot, "value of " + slot);
    }

    private static Message randomMessage(SplittableRandom random, MemberId from) {
        Ballot theirs = ballot(1 + random.nextInt(6), from);
        Ballot any = ballot(1 + random.nextInt(6), Given.member(1 + random.nextInt(3)));
        Ballot maybe = random.nextBoolean() ? any : Ballot.NONE;
        long slot = 1 + random.nextLong(8);
        long known = random.nextInt(6);
        long nonce = 1 + random.nextLong(3);
        boolean yes = random.nextBoolean();
        List<Message> all = new ArrayList<>();
        all.add(new FoundingGreeting(yes ? Given.FOUNDING : FoundingId.NONE, 5));
        all.add(new FoundingActivation(Given.FOUNDING));
        all.add(new Canvass(nonce, known));
        all.add(new CanvassReply(nonce, yes, maybe, maybe, known));
        all.add(new Prepare(theirs, nonce, slot));
        all.add(new Promise(any, nonce, upFrom(slot), 0, known, List.of(value(slot, theirs)), List.of(), List.of()));
        all.add(new Accept(value(slot, theirs)));
        all.add(new Accepted(any, slots(slot, slot + 2), any, known));
        all.add(new Rejected(any, yes ? nonce : 0, slot, any, maybe, known));
        all.add(new Heartbeat(theirs, nonce, yes, known));
        all.add(new HeartbeatAck(any, nonce, any, maybe, known, true));
        all.add(new LeadershipOffer(yes ? theirs : any, nonce, known));
        all.add(new ChosenNotice(theirs, slots(slot, slot + 1), known));
        all.add(new CatchUpRequest(nonce, slots(slot, slot + 3), known));
        all.add(new CatchUpPage(nonce, slot, List.of(value(slot, theirs)), 0, known));
        all.add(new Forward(yes ? 1 : 0, List.of(command(slot, "forwarded"))));
        all.add(new ReadRound(theirs, nonce, yes ? 300 : 0));
        all.add(new ReadRoundAnswer(any, nonce, yes));
        all.add(new ReadPointRequest(yes ? 1 : 0, from.node(), nonce));
        all.add(new ReadPointAnswer(from.node(), nonce, any, known));
        all.add(new LeaseSurrender(any));
        all.add(new ForwardRefused(RefusalReason.NO_LEADER, slot, yes ? A : C, maybe, known));
        return all.get(random.nextInt(all.size()));
    }
}
