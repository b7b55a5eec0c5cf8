// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import static io.paxos.internal.protocol.Given.A;
import static io.paxos.internal.protocol.Given.B;
import static io.paxos.internal.protocol.Given.C;
import static io.paxos.internal.protocol.Given.D;
import static io.paxos.internal.protocol.Given.ballot;
import static io.paxos.internal.protocol.Given.members;
import static io.paxos.internal.protocol.Given.memory;
import static io.paxos.internal.protocol.Stepper.messageIn;
import static io.paxos.internal.protocol.Stepper.messagesIn;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Claim;
import io.paxos.internal.message.Message.Canvass;
import io.paxos.internal.message.Message.CanvassReply;
import io.paxos.internal.message.Message.Heartbeat;
import io.paxos.internal.message.Message.Prepare;
import io.paxos.internal.message.Message.ReadRound;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Membership;
import io.paxos.internal.protocol.ReplicaStatus.Role;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A leads at first. Its followers then get a report that its process has ended. */
class EarlyElectionTest {
    private static final Ballot LEADER = ballot(5, A);
    private static final long TURN_MILLIS = Timing.DEFAULT.heartbeatMillis();
    private static final long TIMEOUT_MILLIS = Timing.DEFAULT.electionTimeoutMinMillis();

    private static Stepper follower(MemberId self, Membership members) {
        return following(Stepper.of(memory(self, members)));
    }

    private static Stepper following(Stepper replica) {
        replica.at(0);
        replica.at(TIMEOUT_MILLIS - 1);
        replica.hear(A, new Heartbeat(LEADER, 1, true, 0));
        return replica;
    }

    private static Effects endOf(MemberId peer, Stepper replica) {
        return replica.step(new Event.PeerEnded(peer.node()));
    }

    private static boolean asks(Effects effects) {
        return !messagesIn(effects.sendNow(), Canvass.class).isEmpty();
    }

    /** Returns the milliseconds after which the replica sends a canvass, for less than an election timeout. */
    private static List<Long> canvassesOf(Stepper replica) {
        return LongStream.range(1, TIMEOUT_MILLIS)
                .filter(millis -> asks(replica.later(1)))
                .boxed()
                .toList();
    }

    private static boolean grants(Stepper replica, MemberId candidate) {
        return messageIn(replica.hear(candidate, new Canvass(7, 0)).sendAfterWrites(), CanvassReply.class)
                .granted();
    }

    @Test
    void theFirstVoterCanvassesAtOnceAndEachLaterOneATurnLater() {
        assertTrue(asks(endOf(A, follower(B, members(5)))));

        Stepper second = follower(C, members(5));
        Stepper third = follower(D, members(5));
        assertFalse(asks(endOf(A, second)));
        assertFalse(asks(endOf(A, third)));
        assertEquals(TURN_MILLIS, canvassesOf(second).get(0));
        assertEquals(2 * TURN_MILLIS, canvassesOf(third).get(0));
    }

    @Test
    void aWitnessHasNoTurnButGrantsTheCanvass() {
        var witness = new MemberId(B.node(), Incarnation.ofWitness(2));
        var members = new Membership(1, List.of(A, witness, C), List.of(), Given.MAJORITY, Given.ALPHA);
        Stepper replica = follower(witness, members);

        assertFalse(asks(endOf(A, replica)));
        assertEquals(List.of(), canvassesOf(replica));
        assertTrue(asks(endOf(A, follower(C, members))));

        Stepper asked = follower(witness, members);
        endOf(A, asked);
        assertTrue(grants(asked, C));
    }

    @Test
    void aRefusedCanvassIsRepeatedWithItsNonceAndNamesNoLeader() {
        Stepper replica = follower(B, members(3));
        long nonce = messageIn(endOf(A, replica).sendNow(), Canvass.class).nonce();

        replica.hear(C, new CanvassReply(nonce, false, LEADER, LEADER, 0));
        assertEquals(Ballot.NONE, replica.replica.status().leader());
        assertEquals(List.of(6L, 18L, 42L, 90L, 140L, 190L, 240L, 290L), canvassesOf(replica));

        replica.hear(C, new CanvassReply(nonce, true, LEADER, Ballot.NONE, 0));
        assertEquals(Role.PREPARING, replica.replica.status().role());
    }

    @Test
    void aVoterGrantsOnlyAfterItsOwnReportAndThenGivesUpItsTurn() {
        Stepper replica = follower(C, members(3));
        assertFalse(grants(replica, B), "a false report at B alone must not depose A");

        endOf(A, replica);
        assertTrue(grants(replica, B));
        assertEquals(List.of(), canvassesOf(replica));
    }

    @Test
    void theFirstVoterKeepsItsTurnIfALaterOneCanvassesToo() {
        Stepper replica = follower(B, members(3));
        endOf(A, replica);

        assertTrue(grants(replica, C));
        assertEquals(Role.CANVASSING, replica.replica.status().role());
    }

    @Test
    void aHeartbeatUndoesAFalseReport() {
        Stepper replica = follower(C, members(3));
        endOf(A, replica);

        replica.hear(A, new Heartbeat(LEADER, 2, true, 0));

        assertEquals(LEADER, replica.replica.status().leader());
        assertFalse(grants(replica, B));
        assertEquals(List.of(), canvassesOf(replica));
    }

    @Test
    void theEndOfAnotherFollowerChangesNothing() {
        Stepper replica = follower(B, members(3));

        assertFalse(asks(endOf(C, replica)));
        assertEquals(LEADER, replica.replica.status().leader());
        assertEquals(List.of(), canvassesOf(replica));
    }

    @Test
    void aVoterThatHasOnlyPromisedToTheEndedProcessIsEarlyToo() {
        Stepper replica = Stepper.of(memory(B, members(3)));
        replica.at(0);
        replica.hear(A, new Prepare(LEADER, 1, 1));

        assertTrue(asks(endOf(A, replica)));
    }

    @Test
    void aGroupKeepsItsPermitWhileItRepeatsItsCanvass() {
        Stepper replica = follower(B, members(3));
        List<NodeId> order = List.of(A.node(), B.node(), C.node());
        var claims = new TreeMap<>(Map.of(C.node(), new Claim(Claim.State.ACTIVE, C.incarnation(), LEADER, 0)));
        replica.step(
                new Event.HostViewChanged(new HostView(claims, false, HostView.Load.LIGHT, order, true, 60_000, null)));

        assertFalse(asks(endOf(A, replica)), "it has no permit");
        Canvass canvass = messageIn(replica.step(new Event.ElectionPermitted()).sendNow(), Canvass.class);
        replica.hear(C, new CanvassReply(canvass.nonce(), false, LEADER, LEADER, 0));

        assertEquals(ElectionNeed.RUNNING, replica.replica.electionNeed(false));
    }

    @Test
    void aLeaseStillBindsAndTheTurnsCountFromItsEnd() {
        Stepper replica = following(Stepper.leased(memory(C, members(3)), new LeaseTerms(100, 80)));
        replica.hear(A, new ReadRound(LEADER, 1, 100));

        endOf(A, replica);

        assertFalse(grants(replica, B));
        assertEquals(100 + TURN_MILLIS, canvassesOf(replica).get(0));
    }

    @Test
    void aLateEarlyCanvassDoesNotDelayTheUsualOne() {
        Stepper unaware = follower(B, members(3));
        Stepper replica = follower(B, members(3));
        long usualMillis = LongStream.iterate(1, millis -> millis + 1)
                .filter(millis -> asks(unaware.later(1)))
                .findFirst()
                .orElseThrow();
        replica.later(usualMillis - 2);
        long nonce = messageIn(endOf(A, replica).sendNow(), Canvass.class).nonce();

        assertNotEquals(
                nonce, messageIn(replica.later(2).sendNow(), Canvass.class).nonce());
    }
}
