// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import static io.paxos.internal.protocol.Given.A;
import static io.paxos.internal.protocol.Given.B;
import static io.paxos.internal.protocol.Given.C;
import static io.paxos.internal.protocol.Given.ballot;
import static io.paxos.internal.protocol.Given.members;
import static io.paxos.internal.protocol.Given.memory;
import static io.paxos.internal.protocol.Given.proposal;
import static io.paxos.internal.protocol.Given.slot;
import static io.paxos.internal.protocol.Stepper.messageIn;
import static io.paxos.internal.protocol.Stepper.messagesIn;
import static io.paxos.internal.protocol.Wanted.wanted;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message.Accept;
import io.paxos.internal.message.Message.Accepted;
import io.paxos.internal.message.Message.Canvass;
import io.paxos.internal.message.Message.CanvassReply;
import io.paxos.internal.message.Message.Heartbeat;
import io.paxos.internal.message.Message.HeartbeatAck;
import io.paxos.internal.message.Message.LeadershipOffer;
import io.paxos.internal.message.Message.LeaseSurrender;
import io.paxos.internal.message.Message.Prepare;
import io.paxos.internal.message.Message.Promise;
import io.paxos.internal.message.Message.ReadRound;
import io.paxos.internal.message.Message.ReadRoundAnswer;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.protocol.Event.PauseDetected;
import io.paxos.internal.protocol.Event.ReadPointWanted;
import io.paxos.internal.protocol.Notice.ReadPointReady;
import io.paxos.internal.protocol.read.LeaseGrants;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests leases at the leader and at the members that grant them (hazard P19).
 *
 * <p>Catches these bugs:
 *
 * <ul>
 *   <li>timing a lease from the grant instead of the request
 *   <li>ignoring clock drift
 *   <li>keeping a lease after a pause or a leadership transfer
 *   <li>forgetting a grant, also in a restart
 * </ul>
 */
class LeasesTest {

    /** A grant binds a member for 300 ms. The leader relies on 297 ms, minus a margin for rounding. */
    private static final LeaseTerms TERMS = LeaseTerms.of(300, 5_000);

    private static final ReadPointWanted BY_LEASE = new ReadPointWanted(8, true);

    @Test
    void aCandidateGrantsNoLease() {
        Stepper candidate = Stepper.leased(Given.memory(Given.A, Given.members(3)), new LeaseTerms(250, 200));
        candidate.stand(Given.B);
        Effects answer = candidate.hear(Given.B, new ReadRound(Given.ballot(9, Given.B), 1, 250));
        assertFalse(Stepper.messageIn(answer.sendNow(), ReadRoundAnswer.class).granted());
    }

    @Test
    void theTermsAreShrunkByTheDriftOfBothClocksAndByRounding() {
        assertEquals(new LeaseTerms(300, 298), LeaseTerms.of(300, 0));
        assertEquals(new LeaseTerms(300, 295), TERMS);
        assertEquals(new LeaseTerms(300, 243), LeaseTerms.of(300, 100_000));
        assertThrows(IllegalArgumentException.class, () -> LeaseTerms.of(3, 100_000));
        assertThrows(IllegalArgumentException.class, () -> LeaseTerms.of(300, 100_001));
        assertThrows(IllegalArgumentException.class, () -> LeaseTerms.of(300, -1));
    }

    // ---- the leader ------------------------------------------------------------------------------------------

    /** Makes A the leader, with slot 1 chosen and a lease from B. Returns the time of the lease request. */
    private static long granted(Stepper a, Ballot[] mine) {
        a.at(0);
        mine[0] = a.lead(B);
        a.force();
        Effects recovered = a.votes(B, mine[0], slot(1));
        ReadRound round = messageIn(recovered.sendNow(), ReadRound.class);
        assertEquals(new ReadRound(mine[0], 1, 300), round);
        long asked = a.nowMillis();
        a.at(asked + 20);
        wanted().of(a.hear(B, new ReadRoundAnswer(mine[0], 1, true)));
        return asked;
    }

    private static Stepper leader() {
        return Stepper.leased(memory(A, members(3)), TERMS);
    }

    @Test
    void leaseCountsFromTheTimeOfTheRequest() {
        Stepper a = leader();
        Ballot[] mine = new Ballot[1];
        long asked = granted(a, mine);
        wanted().notice(new ReadPointReady(8, 1, asked + 295)).of(a.step(BY_LEASE));
        a.at(asked + 294);
        assertEquals(
                List.of(new ReadPointReady(9, 1, asked + 295)),
                a.step(new ReadPointWanted(9, true)).notices());
        a.at(asked + 295);
        assertEquals(List.of(), a.step(new ReadPointWanted(10, true)).notices());
    }

    @Test
    void fastRoundsAskAllVotersForALease() {
        Stepper a = leader();
        Ballot[] mine = new Ballot[1];
        granted(a, mine);
        for (int number = 2; number <= 12; number++) {
            ReadRound round = new ReadRound(mine[0], number, 300);
            wanted().now(B, round).now(C, round).of(a.step(new ReadPointWanted(9, false)));
            a.hear(B, new ReadRoundAnswer(mine[0], number, true));
        }
    }

    @Test
    void withoutAGrantThereIsNoLeaseThoughTheRoundIsConfirmed() {
        Stepper a = leader();
        a.at(0);
        Ballot mine = a.lead(B);
        a.force();
        a.votes(B, mine, slot(1));
        a.hear(B, new ReadRoundAnswer(mine, 1, false));
        wanted().of(a.step(BY_LEASE));
    }

    @Test
    void leaseIsRenewedWithEachHeartbeat() {
        Stepper a = leader();
        Ballot[] mine = new Ballot[1];
        granted(a, mine);
        ReadRound next = messageIn(a.later(50).sendNow(), ReadRound.class);
        assertEquals(new ReadRound(mine[0], 2, 300), next);
        long asked = a.nowMillis();
        a.hear(C, new ReadRoundAnswer(mine[0], 2, true));
        assertEquals(
                List.of(new ReadPointReady(8, 1, asked + 295)), a.step(BY_LEASE).notices());
    }

    @Test
    void pauseInvalidatesTheLeaseAndTheGrantsInFlight() {
        Stepper a = leader();
        Ballot[] mine = new Ballot[1];
        granted(a, mine);
        messageIn(a.later(50).sendNow(), ReadRound.class);
        a.step(new PauseDetected());
        wanted().of(a.step(BY_LEASE));
        a.hear(B, new ReadRoundAnswer(mine[0], 2, true));
        assertEquals(List.of(), a.step(BY_LEASE).notices());
        messageIn(a.later(50).sendNow(), ReadRound.class);
        a.hear(B, new ReadRoundAnswer(mine[0], 3, true));
        assertEquals(1, a.step(BY_LEASE).notices().size());
    }

    @Test
    void leaderSurrendersItsLeasePermanentlyBeforeAnOffer() {
        Stepper a = leader();
        Ballot[] mine = new Ballot[1];
        granted(a, mine);
        Heartbeat beat = messageIn(a.later(50).sendNow(), Heartbeat.class);
        a.hear(B, new HeartbeatAck(mine[0], beat.sequence(), mine[0], mine[0], 1, true));
        Effects offered = a.step(new Event.TransferRequested(B.node()));
        List<Class<?>> sent = offered.sendNow().stream()
                .<Class<?>>map(each -> each.message().getClass())
                .toList();
        assertEquals(List.of(LeaseSurrender.class, LeaseSurrender.class, LeadershipOffer.class), sent);
        wanted().of(a.step(BY_LEASE));
        a.hear(B, new ReadRoundAnswer(mine[0], 2, true));
        assertEquals(List.of(), a.step(BY_LEASE).notices());
    }

    @Test
    void leaseEndsWithTheLeadership() {
        Stepper a = leader();
        Ballot[] mine = new Ballot[1];
        granted(a, mine);
        a.hear(C, new Prepare(ballot(99, C), 1, 1));
        wanted().of(a.step(BY_LEASE));
    }

    // ---- members ---------------------------------------------------------------------------------------------

    private static final Ballot LEADER = ballot(7, A);

    /** Returns member B, which granted A a lease at time 1,000. The grant counts from 1,010. */
    private static Stepper bound() {
        Stepper b = Stepper.leased(memory(B, members(3)).promised(LEADER, 3), TERMS);
        b.at(0);
        b.at(1_000);
        wanted().now(A, new ReadRoundAnswer(LEADER, 4, true)).of(b.hear(A, new ReadRound(LEADER, 4, 300)));
        b.at(1_010);
        return b;
    }

    private static boolean promises(Stepper b, Ballot ballot) {
        return !messagesIn(b.hear(ballot.owner(), new Prepare(ballot, 3, 1)).sendAfterWrites(), Promise.class)
                .isEmpty();
    }

    @Test
    void grantBlocksPromisesToOtherCandidatesForTheLeaseDuration() {
        Stepper b = bound();
        wanted().of(b.hear(C, new Prepare(ballot(9, C), 3, 1)));
        wanted().of(b.hear(C, new Accept(proposal(1, ballot(9, C), "x"))));
        b.at(1_309);
        assertFalse(promises(b, ballot(9, C)));
        b.at(1_310);
        assertTrue(promises(b, ballot(9, C)));
    }

    @Test
    void grantCountsFromTheNextClockUpdate() {
        Stepper b = Stepper.leased(memory(B, members(3)).promised(LEADER, 3), TERMS);
        b.at(0);
        b.at(1_000);
        b.hear(A, new ReadRound(LEADER, 4, 300));
        assertFalse(promises(b, ballot(9, C)));
        b.at(1_200);
        b.at(1_499);
        assertFalse(promises(b, ballot(9, C)));
        b.at(1_500);
        assertTrue(promises(b, ballot(9, C)));
    }

    @Test
    void leaseHolderMayProposeAndRaiseItsBallot() {
        Stepper b = bound();
        assertEquals(
                1,
                messagesIn(b.hear(A, new Accept(proposal(1, LEADER, "x"))).sendAfterWrites(), Accepted.class)
                        .size());
        assertTrue(promises(b, ballot(8, A)));
    }

    @Test
    void surrenderOfTheMatchingBallotReleasesTheGrant() {
        Stepper b = bound();
        b.hear(A, new LeaseSurrender(ballot(6, A)));
        assertFalse(promises(b, ballot(9, C)));
        b.hear(C, new LeaseSurrender(LEADER));
        assertTrue(promises(b, ballot(9, C)));
    }

    @Test
    void restartedMemberMakesNoPromiseForTheLeaseDuration() {
        Stepper b = Stepper.leased(memory(B, members(3)).promised(LEADER, 3), TERMS);
        assertFalse(promises(b, ballot(9, C)));
        b.at(5_000);
        assertFalse(promises(b, ballot(9, C)));
        assertFalse(promises(b, ballot(8, A)), "another leader may hold a grant");
        b.at(5_299);
        assertFalse(promises(b, ballot(9, C)));
        b.at(5_300);
        assertTrue(promises(b, ballot(9, C)));
    }

    @Test
    void memberRefusesCanvassesWhileItsGrantLasts() {
        Stepper b = bound();
        CanvassReply reply = messageIn(b.hear(C, new Canvass(5, 0)).sendAfterWrites(), CanvassReply.class);
        assertFalse(reply.granted());
        b.at(1_310);
        assertTrue(messageIn(b.hear(C, new Canvass(5, 0)).sendAfterWrites(), CanvassReply.class)
                .granted());
    }

    @Test
    void aSecondLeaderAndALongerLeaseAreNotGranted() {
        Stepper b = bound();
        wanted().now(C, new ReadRoundAnswer(ballot(9, C), 1, false)).of(b.hear(C, new ReadRound(ballot(9, C), 1, 300)));
        wanted().now(A, new ReadRoundAnswer(LEADER, 5, false)).of(b.hear(A, new ReadRound(LEADER, 5, 301)));
    }

    @Test
    void memberWithLeasesDisabledGrantsNoneAndStillPromises() {
        Stepper b = Stepper.of(memory(B, members(3)).promised(LEADER, 3));
        wanted().now(A, new ReadRoundAnswer(LEADER, 4, false)).of(b.hear(A, new ReadRound(LEADER, 4, 300)));
        assertTrue(promises(b, ballot(9, C)));
    }

    @Test
    void successorBroadcastsTheLeaseSurrender() {
        Stepper b = bound();
        b.hear(A, new Heartbeat(LEADER, 1, true, 0));
        Effects taken = b.hear(A, new LeadershipOffer(LEADER, 12, 0));
        assertEquals(
                List.of(new LeaseSurrender(LEADER), new LeaseSurrender(LEADER)),
                messagesIn(taken.sendNow(), LeaseSurrender.class));
        assertFalse(taken.writes().isEmpty(), "B starts an election");
    }

    @Test
    void aLateRoundOfAnEarlierBallotDoesNotExposeTheGrantToItsSurrender() {
        LeaseGrants grants = new LeaseGrants(TERMS);
        grants.onTime(0);
        assertTrue(grants.grant(Given.ballot(2, A), 300, 400));
        assertTrue(grants.grant(Given.ballot(1, A), 300, 400));
        grants.onSurrender(Given.ballot(1, A));
        assertTrue(grants.forbids(Given.ballot(3, B), 400));
    }
}
