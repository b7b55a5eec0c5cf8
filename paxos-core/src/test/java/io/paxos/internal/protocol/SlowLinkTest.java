// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import static io.paxos.internal.protocol.Given.A;
import static io.paxos.internal.protocol.Given.B;
import static io.paxos.internal.protocol.Given.C;
import static io.paxos.internal.protocol.Given.ballot;
import static io.paxos.internal.protocol.Given.command;
import static io.paxos.internal.protocol.Given.members;
import static io.paxos.internal.protocol.Given.memory;
import static io.paxos.internal.protocol.Given.slot;
import static io.paxos.internal.protocol.Stepper.messageIn;
import static io.paxos.internal.protocol.Stepper.prepareIn;
import static io.paxos.internal.protocol.Stepper.report;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.Message.Accept;
import io.paxos.internal.message.Message.Canvass;
import io.paxos.internal.message.Message.CanvassReply;
import io.paxos.internal.message.Message.CatchUpRequest;
import io.paxos.internal.message.Message.Heartbeat;
import io.paxos.internal.message.Message.Prepare;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.protocol.ReplicaStatus.Role;
import io.paxos.model.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The timers of replica A while its link to B has a {@link Backlog}. */
class SlowLinkTest {
    private static final String LARGE = "x".repeat(2_000);

    private final Stepper a = Stepper.of(memory(A, members(3)));

    @Test
    void aCandidateWaitsForAPageWithoutAskingAgain() {
        Prepare prepare = prepareIn(a.stand(B));
        a.force();
        assertEquals(List.of(), sentToB(5_000, Prepare.class));
        a.hear(B, report(prepare, 0));
        assertEquals(Role.RECOVERING, role());
    }

    @Test
    void aCandidateWaitsForAPageForAMinuteAtMost() {
        a.stand(B);
        a.force();
        assertEquals(List.of(), sentToB(59_000, Canvass.class));
        assertEquals(Role.PREPARING, role());
        assertFalse(sentToB(3_000, Canvass.class).isEmpty());
    }

    @Test
    void aCandidateAsksAgainWhenTheBacklogEndsAndThenGivesUp() {
        a.stand(B);
        a.force();
        sentToB(5_000, Prepare.class);
        assertEquals(1, prepareIn(a.later(300)).from());
        a.later(450);
        assertEquals(Role.FOLLOWER, role());
    }

    @Test
    void aMemberWhosePageIsInFlightBlocksOtherElectionsUntilTheCandidateGivesUp() {
        a.hear(B, new Prepare(ballot(1, B), 7, 1));
        assertEquals(List.of(), sentToB(5_000, Canvass.class));
        assertFalse(grantsCanvassOf(C));
        grantsCanvassOf(B);
        assertFalse(sentToB(500, Canvass.class).isEmpty());
    }

    @Test
    void aBacklogExcusesACandidateForAMinuteAtMost() {
        a.hear(B, new Prepare(ballot(1, B), 7, 1));
        assertEquals(List.of(), sentToB(59_000, Canvass.class));
        assertFalse(sentToB(2_000, Canvass.class).isEmpty());
    }

    @Test
    void aCandidateDoesNotWaitForAVoterWhosePromiseIsComplete() {
        Stepper candidate = Stepper.of(memory(A, members(5)));
        Prepare prepare = prepareIn(candidate.stand(B, C));
        candidate.force();
        candidate.hear(B, report(prepare, 0));
        candidate.later(440);
        candidate.step(new Event.LinkBacklogged(B.node()));
        candidate.later(10);
        assertEquals(Role.FOLLOWER, candidate.replica.status().role());
    }

    @Test
    void aBacklogExcusesALeaderForAMinuteAtMost() {
        a.hear(B, new Heartbeat(ballot(1, B), 1, true, 0));
        assertEquals(List.of(), sentToB(59_000, Canvass.class));
        assertFalse(grantsCanvassOf(C));
        assertEquals(ballot(1, B), a.replica.status().leader());
        assertFalse(sentToB(2_000, Canvass.class).isEmpty());
    }

    @Test
    void aBacklogDoesNotExcuseALeaderWithoutAQuorum() {
        a.hear(B, new Heartbeat(ballot(1, B), 1, true, 0));
        a.hear(B, new Heartbeat(ballot(1, B), 2, false, 0));
        assertFalse(sentToB(500, Canvass.class).isEmpty());
    }

    @Test
    void aBacklogDoesNotExcuseAFormerLeader() {
        a.hear(B, new Heartbeat(ballot(1, B), 1, true, 0));
        sentToB(1_000, Canvass.class);
        assertTrue(grantsCanvassOf(B));
    }

    @Test
    void aBacklogToAnotherMemberDoesNotExcuseTheLeader() {
        a.hear(C, new Heartbeat(ballot(1, C), 1, true, 0));
        assertFalse(sentToB(500, Canvass.class).isEmpty());
    }

    @Test
    void aLeaderStaysAndResendsOnlyWhatALaterVoteShowsAsLost() {
        Ballot mine = lead();
        long first = a.replica.status().knownChosen() + 1;
        a.submit(command(1, LARGE));
        a.later(10);
        a.submit(command(2, LARGE));
        a.force();
        assertEquals(List.of(), sentToB(5_000, Accept.class));
        assertEquals(Role.LEADING, role());

        a.votes(B, mine, slot(first + 1));
        assertEquals(List.of(first), slotsOf(sentToB(5_000, Accept.class)));
    }

    @Test
    void aLeaderThatHasResignedSaysSoOnceDuringABacklog() {
        lead();
        a.later(450);
        assertTrue(a.replica.status().leader().isNone());
        assertEquals(
                List.of(false),
                sentToB(200, Heartbeat.class).stream().map(Heartbeat::hasQuorum).toList());
    }

    @Test
    void aMemberWhoseAcknowledgementsAreDelayedCanBeTheSuccessor() {
        Ballot mine = lead();
        a.hear(B, new Message.HeartbeatAck(mine, 1, mine, mine, 1, true));
        sentToB(2_000, Heartbeat.class);
        a.step(new Event.TransferRequested(null));
        assertEquals(Role.HANDING_OVER, role());
    }

    @Test
    void aSilentMemberOnACongestedLinkIsNoSuccessor() {
        Ballot mine = lead();
        a.hear(B, new Message.HeartbeatAck(mine, 1, mine, mine, 1, true));
        for (int step = 0; step < 40; step++) {
            a.step(new Event.LinkCongested(B.node(), 5_000));
            a.later(25);
        }
        a.step(new Event.TransferRequested(null));
        assertEquals(Role.LEADING, role());
    }

    @Test
    void aLeaderWaitsForTheFirstAcknowledgementOfAVoterOutsideItsPhase1Quorum() {
        Prepare prepare = prepareIn(a.stand(C));
        a.force();
        a.hear(C, report(prepare, 0));
        sentToB(5_000, Heartbeat.class);
        assertEquals(Role.RECOVERING, role());
    }

    @Test
    void aLeaderResendsItsLowestSlotIfItIsSmall() {
        lead();
        long first = a.replica.status().knownChosen() + 1;
        a.submit(command(1, "small"));
        a.submit(command(2, "small"));
        assertEquals(List.of(first), slotsOf(sentToB(150, Accept.class)));
    }

    @Test
    void aNewLeaderWaitsForTheReportedPrefixWithoutAskingAgain() {
        Prepare prepare = prepareIn(a.stand(B));
        a.force();
        a.hear(B, report(prepare, 9));
        assertEquals(List.of(), sentToB(5_000, CatchUpRequest.class));
        assertEquals(Role.RECOVERING, role());
    }

    @Test
    void aPageIsRequestedAgainOnceMoreValuesHaveArrivedThanFitInFrontOfIt() {
        a.hear(B, new Heartbeat(ballot(1, B), 1, true, 9));
        assertEquals(1, sentToB(5_000, CatchUpRequest.class).size());
        String mebibyte = "x".repeat(1 << 20);
        for (long slot = 10; slot < 26; slot++) {
            a.hear(B, new Accept(Given.proposal(slot, ballot(1, B), mebibyte)));
        }
        assertEquals(1, sentToB(500, CatchUpRequest.class).size());
    }

    private Ballot lead() {
        Ballot mine = a.lead(B);
        a.force();
        a.votes(B, mine, slot(1));
        return mine;
    }

    /** Lets time pass during a backlog. Returns the messages of that kind for B. */
    private <M extends Message> List<M> sentToB(long millis, Class<M> kind) {
        List<M> sent = new ArrayList<>();
        for (long elapsed = 0; elapsed < millis; elapsed += 25) {
            Stream.of(a.step(new Event.LinkBacklogged(B.node())), a.later(25))
                    .flatMap(effects -> Stream.concat(effects.sendNow().stream(), effects.sendAfterWrites().stream()))
                    .filter(envelope -> envelope.to().equals(B.node()) && kind.isInstance(envelope.message()))
                    .forEach(envelope -> sent.add(kind.cast(envelope.message())));
        }
        return sent;
    }

    private boolean grantsCanvassOf(MemberId member) {
        return messageIn(a.hear(member, new Canvass(1, 0)).sendAfterWrites(), CanvassReply.class)
                .granted();
    }

    private static List<Long> slotsOf(List<Accept> accepts) {
        return accepts.stream().map(Accept::proposal).map(Proposal::slot).toList();
    }

    private Role role() {
        return a.replica.status().role();
    }
}
