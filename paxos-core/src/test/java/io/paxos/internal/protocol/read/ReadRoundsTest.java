// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.read;

import static io.paxos.internal.protocol.Given.A;
import static io.paxos.internal.protocol.Given.B;
import static io.paxos.internal.protocol.Given.C;
import static io.paxos.internal.protocol.Given.ballot;
import static io.paxos.internal.protocol.Given.members;
import static io.paxos.internal.protocol.Given.memory;
import static io.paxos.internal.protocol.Given.slot;
import static io.paxos.internal.protocol.Stepper.messagesIn;
import static io.paxos.internal.protocol.Wanted.wanted;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.message.Message.Heartbeat;
import io.paxos.internal.message.Message.ReadPointAnswer;
import io.paxos.internal.message.Message.ReadPointRequest;
import io.paxos.internal.message.Message.ReadRound;
import io.paxos.internal.message.Message.ReadRoundAnswer;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.protocol.Effects;
import io.paxos.internal.protocol.Event.HostViewChanged;
import io.paxos.internal.protocol.Event.ReadPointWanted;
import io.paxos.internal.protocol.Given;
import io.paxos.internal.protocol.HostView;
import io.paxos.internal.protocol.Notice.ReadPointReady;
import io.paxos.internal.protocol.Stepper;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.MemberId;
import io.paxos.model.QuorumSystem;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Tests read points step by step.
 *
 * <p>Catches these bugs:
 *
 * <ul>
 *   <li>a leader that answers before it has recovered (P4), or without a quorum
 *   <li>counting an answer to an earlier round, or from a member with a higher promise (P20)
 *   <li>adding a request to a round that has already started
 * </ul>
 */
class ReadRoundsTest {

    private static final ReadPointWanted WANTED = new ReadPointWanted(71, false);

    /** Returns leader A with its initial no-op chosen. Stores its ballot in the array. */
    private static Stepper recovered(Ballot[] ballot) {
        Stepper a = Stepper.of(memory(A, members(3)));
        ballot[0] = a.lead(B);
        a.force();
        a.votes(B, ballot[0], slot(1));
        return a;
    }

    private static ReadRoundAnswer yes(Ballot ballot, long round) {
        return new ReadRoundAnswer(ballot, round, false);
    }

    @Test
    void leaderAsksAllVotersAndAQuorumConfirmsTheReadPoint() {
        Ballot[] mine = new Ballot[1];
        Stepper a = recovered(mine);
        ReadRound round = new ReadRound(mine[0], 1, 0);
        wanted().now(B, round).now(C, round).of(a.step(WANTED));
        wanted().notice(new ReadPointReady(71, 1, 0)).of(a.hear(C, yes(mine[0], 1)));
        wanted().of(a.hear(B, yes(mine[0], 1)));
    }

    @Test
    void readRoundStartsOnlyWhenTheLeaderHasRecovered() {
        Stepper a = Stepper.of(memory(A, members(3)));
        Ballot mine = a.lead(B);
        a.force();
        assertEquals(List.of(), messagesIn(a.step(WANTED).sendNow(), ReadRound.class));
        Effects effects = a.votes(B, mine, slot(1));
        assertEquals(
                List.of(new ReadRound(mine, 1, 0), new ReadRound(mine, 1, 0)),
                messagesIn(effects.sendNow(), ReadRound.class));
        wanted().notice(new ReadPointReady(71, 1, 0)).of(a.hear(B, yes(mine, 1)));
    }

    @Test
    void newestRequestOfEachNodeWaitsForTheNextRound() {
        Ballot[] mine = new Ballot[1];
        Stepper a = recovered(mine);
        a.step(WANTED);
        wanted().of(a.hear(B, new ReadPointRequest(1, B.node(), 5)));
        wanted().of(a.hear(B, new ReadPointRequest(1, B.node(), 6)));
        ReadRound second = new ReadRound(mine[0], 2, 0);
        wanted().now(B, second)
                .now(C, second)
                .notice(new ReadPointReady(71, 1, 0))
                .of(a.hear(B, yes(mine[0], 1)));
        wanted().now(B, new ReadPointAnswer(B.node(), 6, mine[0], 1)).of(a.hear(B, yes(mine[0], 2)));
    }

    @Test
    void answerWithAWrongRoundBallotOrSenderIsIgnored() {
        Ballot[] mine = new Ballot[1];
        Stepper a = recovered(mine);
        a.step(WANTED);
        a.hear(B, yes(mine[0], 1));
        a.step(new ReadPointWanted(72, false));
        wanted().of(a.hear(B, yes(mine[0], 1)));
        wanted().of(a.hear(C, yes(mine[0], 3)));
        wanted().of(a.hear(C, yes(ballot(9, A), 2)));
        wanted().of(a.hear(Given.NON_MEMBER, yes(mine[0], 2)));
        wanted().notice(new ReadPointReady(72, 1, 0)).of(a.hear(C, yes(mine[0], 2)));
    }

    @Test
    void readRoundNeedsAPhase2Quorum() {
        Stepper a = Stepper.of(memory(A, members(3, new QuorumSystem.FlexibleSizes(1, 3), Given.ALPHA)));
        Ballot mine = a.lead(B, C);
        a.force();
        a.votes(B, mine, slot(1));
        a.votes(C, mine, slot(1));
        a.step(WANTED);
        wanted().of(a.hear(B, yes(mine, 1)));
        wanted().notice(new ReadPointReady(71, 1, 0)).of(a.hear(C, yes(mine, 1)));
    }

    @Test
    void singleNodeConfirmsItsOwnReadPoint() {
        Stepper a = Stepper.of(memory(A, members(1)));
        a.at(0);
        for (int i = 0; i < 20; i++) {
            a.later(50);
            a.force();
        }
        wanted().notice(new ReadPointReady(71, 1, 0)).of(a.step(WANTED));
    }

    /** Lets C confirm each of the first rounds before B does. */
    private static void confirmRounds(Stepper leader, Ballot ballot, int count, long millisEach) {
        for (int number = 1; number <= count; number++) {
            ReadRound round = new ReadRound(ballot, number, 0);
            wanted().now(B, round).now(C, round).of(leader.step(WANTED));
            leader.hear(C, yes(ballot, number));
            leader.hear(B, yes(ballot, number));
            leader.later(millisEach);
        }
    }

    @Test
    void afterEightFastRoundsTheLeaderAsksOnlyTheFastestQuorum() {
        Ballot[] mine = new Ballot[1];
        Stepper a = recovered(mine);
        confirmRounds(a, mine[0], 8, 5);
        for (int number = 9; number <= 10; number++) {
            wanted().now(C, new ReadRound(mine[0], number, 0)).of(a.step(WANTED));
            wanted().notice(new ReadPointReady(71, 1, 0)).of(a.hear(C, yes(mine[0], number)));
        }
    }

    @Test
    void fasterMemberReplacesOneThatIsNeverLate() {
        Ballot[] mine = new Ballot[1];
        Stepper a = recovered(mine);
        confirmRounds(a, mine[0], 8, 0);
        for (int number = 9; number <= 32; number++) {
            wanted().now(C, new ReadRound(mine[0], number, 0)).of(a.step(WANTED));
            a.later(4);
            a.hear(C, yes(mine[0], number));
        }
        ReadRound comparison = new ReadRound(mine[0], 33, 0);
        wanted().now(B, comparison).now(C, comparison).of(a.step(WANTED));
        a.hear(B, yes(mine[0], 33));

        wanted().now(B, new ReadRound(mine[0], 34, 0)).of(a.step(WANTED));
    }

    @Test
    void crowdedHostAlwaysAsksAllVoters() {
        Ballot[] mine = new Ballot[1];
        Stepper a = recovered(mine);
        var crowded = new HostView.Load(true, false);
        a.step(new HostViewChanged(new HostView(new TreeMap<>(), false, crowded, List.of(), true, 60_000, null)));
        confirmRounds(a, mine[0], 12, 0);
    }

    @Test
    void slowRoundsAlwaysAskAllVoters() {
        Ballot[] mine = new Ballot[1];
        confirmRounds(recovered(mine), mine[0], 12, 6);
    }

    @Test
    void lateQuorumMakesTheLeaderAskTheOthersOnce() {
        Ballot[] mine = new Ballot[1];
        Stepper a = recovered(mine);
        confirmRounds(a, mine[0], 8, 0);
        a.step(WANTED);
        ReadRound late = new ReadRound(mine[0], 9, 0);
        assertEquals(List.of(), messagesIn(a.later(5).sendNow(), ReadRound.class));
        assertEquals(List.of(late, late), messagesIn(a.later(1).sendNow(), ReadRound.class));
        assertEquals(List.of(), messagesIn(a.later(1).sendNow(), ReadRound.class));
        wanted().notice(new ReadPointReady(71, 1, 0)).of(a.hear(B, yes(mine[0], 9)));

        ReadRound next = new ReadRound(mine[0], 10, 0);
        wanted().now(B, next).now(C, next).of(a.step(WANTED));
    }

    @Test
    void roundIsResentToMembersThatHaveNotAnswered() {
        Ballot[] mine = new Ballot[1];
        Stepper a = Stepper.of(memory(A, members(5)));
        mine[0] = a.lead(B, C);
        a.force();
        a.votes(B, mine[0], slot(1));
        a.votes(C, mine[0], slot(1));
        a.step(WANTED);
        a.hear(B, yes(mine[0], 1));
        Effects again = a.later(Timing.DEFAULT.retransmitMillis());
        assertEquals(
                List.of(C.node(), Given.D.node(), Given.E.node()),
                again.sendNow().stream()
                        .filter(each -> each.message().equals(new ReadRound(mine[0], 1, 0)))
                        .map(Effects.Envelope::to)
                        .toList());
        wanted().notice(new ReadPointReady(71, 1, 0)).of(a.hear(C, yes(mine[0], 1)));
    }

    // ---- members ---------------------------------------------------------------------------------------------

    @Test
    void memberConfirmsARoundUnlessItPromisedAHigherBallot() {
        Ballot leader = ballot(7, A);
        for (Ballot promised : List.of(Ballot.NONE, ballot(6, C), leader)) {
            Stepper b = Stepper.of(memory(B, members(3)).promised(promised, 3));
            wanted().now(A, yes(leader, 3)).of(b.hear(A, new ReadRound(leader, 3, 0)));
        }
        Stepper b = Stepper.of(memory(B, members(3)).promised(ballot(7, C), 3));
        wanted().of(b.hear(A, new ReadRound(leader, 3, 0)));
        Stepper forged = Stepper.of(memory(B, members(3)));
        wanted().of(forged.hear(C, new ReadRound(leader, 3, 0)));
    }

    @Test
    void followerGetsItsReadPointFromTheLeader() {
        Stepper b = follower(A);
        wanted().now(A, new ReadPointRequest(1, B.node(), 71)).of(b.step(WANTED));
        wanted().notice(new ReadPointReady(71, 40, 0))
                .of(b.hear(A, new ReadPointAnswer(B.node(), 71, ballot(7, A), 40)));
        wanted().of(b.step(new ReadPointWanted(72, true)));
    }

    @Test
    void aMemberRelaysOnceAndBringsTheAnswerBack() {
        Stepper b = follower(A);
        wanted().now(A, new ReadPointRequest(0, C.node(), 5)).of(b.hear(C, new ReadPointRequest(1, C.node(), 5)));
        wanted().of(b.hear(C, new ReadPointRequest(0, C.node(), 5)));
        ReadPointAnswer answer = new ReadPointAnswer(C.node(), 5, ballot(7, A), 40);
        wanted().now(C, answer).of(b.hear(A, answer));
        wanted().of(b.hear(C, answer));
    }

    private static Stepper follower(MemberId leader) {
        Stepper b = Stepper.of(memory(B, members(3)).promised(ballot(7, leader), 3));
        b.at(1_000);
        b.hear(leader, new Heartbeat(ballot(7, leader), 1, true, 0));
        return b;
    }

    @Test
    void noReadPointIsRequestedWithoutALeader() {
        Stepper b = Stepper.of(memory(B, members(3)));
        b.at(1_000);
        wanted().of(b.step(WANTED));
    }
}
