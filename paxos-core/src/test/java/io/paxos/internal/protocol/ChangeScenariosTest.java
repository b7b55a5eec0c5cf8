// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import static io.paxos.internal.protocol.Given.A;
import static io.paxos.internal.protocol.Given.B;
import static io.paxos.internal.protocol.Given.C;
import static io.paxos.internal.protocol.Given.D;
import static io.paxos.internal.protocol.Given.E;
import static io.paxos.internal.protocol.Given.ballot;
import static io.paxos.internal.protocol.Given.members;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.Effort;
import io.paxos.internal.message.ChangeObstacle;
import io.paxos.internal.message.Message.Accept;
import io.paxos.internal.message.Message.CatchUpPage;
import io.paxos.internal.message.Message.ChangeAnswer;
import io.paxos.internal.message.Message.ChosenNotice;
import io.paxos.internal.message.Message.ChosenValues;
import io.paxos.internal.message.Message.DurableProgress;
import io.paxos.internal.message.Message.Heartbeat;
import io.paxos.internal.message.Message.HeartbeatAck;
import io.paxos.internal.message.Message.Prepare;
import io.paxos.internal.message.Message.ProgressRequest;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Membership;
import io.paxos.internal.protocol.ReplicaStatus.Role;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.QuorumSystem;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Whole membership changes under scripted faults. {@link ChosenLog} checks every chosen value in each of them. */
class ChangeScenariosTest {
    private static final MemberId F = Given.member(6);
    private static final MemberId NEW_C = new MemberId(C.node(), new Incarnation(4_711));

    private final ChangingCluster cluster = ChangingCluster.of(3, 4);

    @Test
    void allVotersAreReplacedWithoutAnElectionTimeout() {
        cluster.addLearners(B, D, E, F);
        cluster.choose(E, cluster.next(D, E, F));
        long chosenMillis = cluster.nowMillis();
        cluster.await(cluster.log()::isComplete);
        assertTrue(cluster.nowMillis() - chosenMillis < Timing.DEFAULT.electionTimeoutMinMillis());
        cluster.await(() -> Stream.of(A, B, C).allMatch(old -> cluster.role(old) == Role.REMOVED));
        cluster.stop(A, B, C, D);
        cluster.awaitService(E, F);
    }

    @Test
    void aLeaderThatKeepsItsVoteKeepsLeading() {
        cluster.change(B, cluster.next(A, B));
        assertEquals(A, cluster.awaitService(A, B));
    }

    @Test
    void aNewDirectoryVotesOnlyAfterItHasReplacedTheLostOne() {
        cluster.stop(C);
        cluster.start(NEW_C);
        cluster.awaitService(A, B, NEW_C);
        assertEquals(Role.FOLLOWER_WITHOUT_VOTE, cluster.role(NEW_C));
        cluster.change(NEW_C, cluster.next(A, B, NEW_C));
        cluster.stop(A);
        cluster.awaitService(B, NEW_C);

        cluster.stop(NEW_C);
        cluster.start(A, C);
        cluster.await(() -> cluster.role(C) == Role.REMOVED);
    }

    @Test
    void theNextLeaderFinishesAChangeWhereverTheFirstOneFails() {
        for (int alpha = 1; alpha <= Effort.of(8, 64); alpha *= 2) {
            for (int offset = 0; offset <= alpha + 1; offset++) {
                failAt(alpha, offset, B, D, E);
                failAt(alpha, offset, A, D, E);
            }
        }
    }

    /** Stops the leader when it has voted in the slot at this offset from the change. */
    private static void failAt(int alpha, int offset, MemberId... voters) {
        ChangingCluster failing = ChangingCluster.of(3, alpha);
        failing.addLearners(A, D, E);
        long slot = failing.log().length() + 1 + offset;
        failing.crashAfter(
                A,
                record -> record instanceof DurableRecord.Accepted vote
                        && vote.proposal().slot() == slot);
        failing.change(C, failing.next(voters));
        failing.stop(A, B, C);
        failing.awaitService(D, E);
    }

    @Test
    void aChangeWhoseOnlyVoteIsLostHasNoEffect() {
        cluster.addLearners(A, D);
        cluster.lose(
                packet -> packet.message() instanceof Accept && packet.from().equals(A));
        cluster.crashAfter(A, DurableRecord.Accepted.class::isInstance);
        cluster.request(A, cluster.next(A, B, D), false, () -> !cluster.isRunning(A));
        cluster.awaitService(B, C);
        assertEquals(List.of(A, B, C), cluster.log().latest().voters());
        cluster.change(B, cluster.next(B, C, D));
    }

    @Test
    void oldVotersThatMissedTheChangeChooseNothingBeyondItAndAnswerNoRead() {
        cluster.addLearners(A, D, E, F);
        Set<MemberId> old = Set.of(B, C);
        cluster.lose(packet -> old.contains(packet.to())
                && !(packet.from().equals(A)
                        && (packet.message() instanceof Accept
                                || packet.message() instanceof Heartbeat
                                || packet.message() instanceof ProgressRequest)));
        cluster.change(A, cluster.next(D, E, F));
        cluster.lose(packet -> old.contains(packet.from()) != old.contains(packet.to()));
        for (int i = 1; i <= 100; i++) {
            for (MemberId member : old) {
                cluster.submit(member);
                cluster.step(member, new Event.ReadPointWanted(i, false));
            }
            cluster.run(25);
        }
        for (MemberId member : old) {
            assertEquals(cluster.log().effectiveFrom() - 1, cluster.knownChosen(member));
            assertEquals(List.of(), cluster.notices(member, Notice.ReadPointReady.class));
        }
        cluster.heal();
        cluster.await(() -> cluster.role(B) == Role.REMOVED && cluster.role(C) == Role.REMOVED);
    }

    @Test
    void aLeaderThatHasLostItsVoteAnswersNoRead() {
        assertNoReadAfterTheLastSlot(cluster, false);
    }

    @Test
    void aLeaseOfTheOldVotersEndsWithTheirLastSlot() {
        assertNoReadAfterTheLastSlot(
                new ChangingCluster(members(3, Given.MAJORITY, 4), new LeaseTerms(250, 200)), true);
    }

    private static void assertNoReadAfterTheLastSlot(ChangingCluster leaving, boolean byLease) {
        leaving.addLearners(A, D);
        leaving.step(A, new Event.ReadPointWanted(1, byLease));
        leaving.lose(packet -> packet.from().equals(D) && packet.message() instanceof HeartbeatAck);
        leaving.choose(A, leaving.next(D));
        leaving.await(() -> leaving.role(A) == Role.HANDING_OVER);
        leaving.step(A, new Event.ReadPointWanted(2, byLease));
        leaving.run(200);
        assertEquals(
                List.of(1L),
                leaving.notices(A, Notice.ReadPointReady.class).stream()
                        .map(Notice.ReadPointReady::nonce)
                        .toList());
    }

    @Test
    void onlyTheNewVotersConfirmReads() {
        cluster.addLearners(A, D, E);
        cluster.change(A, cluster.next(A, D, E));
        cluster.stop(B, C, D);
        cluster.step(A, new Event.ReadPointWanted(1, false));
        cluster.run(100);
        assertEquals(1, cluster.notices(A, Notice.ReadPointReady.class).size());
    }

    @Test
    void aVoterThatWasDownLearnsTheChangeFromANodeThatItDoesNotKnow() {
        cluster.stop(C);
        cluster.addLearners(A, D, E);
        cluster.change(A, cluster.next(C, D, E));
        cluster.stop(A, B, E);
        cluster.start(C);
        cluster.awaitService(C, D);
    }

    @Test
    void aLearnerThatMissedItsPromotionCompletesTheQuorum() {
        cluster.addLearners(A, D, E, F);
        cluster.choose(A, cluster.next(D, E, F));
        cluster.stop(F);
        cluster.await(cluster.log()::isComplete);
        cluster.stop(A, B, C, D);
        cluster.start(F);
        assertEquals(Role.LEARNER, cluster.role(F));
        cluster.awaitService(E, F);
    }

    @Test
    void aMemberThatWasRemovedWhileItWasDownDisturbsNoLeader() {
        cluster.stop(C);
        cluster.change(A, cluster.next(A, B));
        cluster.run(100);
        Ballot leader = cluster.replica(B).status().promised();
        cluster.step(B, new Event.MessageArrived(C, new Prepare(ballot(99, C), 1, 1)));
        cluster.start(C);
        cluster.await(() -> cluster.role(C) == Role.REMOVED);
        assertEquals(leader, cluster.replica(B).status().promised());
        cluster.start(C);
        assertEquals(Role.REMOVED, cluster.role(C));
    }

    @Test
    void aLeaderThatReachesOnlyTheNewVotersResignsWhileOldSlotsAreOpen() {
        cluster.addLearners(A, D, E);
        cluster.choose(A, cluster.next(A, D, E));
        long changeSlot = cluster.log().length();
        cluster.await(() -> cluster.knownChosen(A) >= changeSlot);
        assertTrue(cluster.knownChosen(A) < cluster.log().effectiveFrom() - 1, "old slots are open");
        cluster.lose(packet -> packet.to().equals(A) && Set.of(B, C).contains(packet.from()));
        cluster.run(100);
        assertEquals(Role.LEADING, cluster.role(A), "the old voters have answered recently");
        cluster.awaitService(A, D, E);
    }

    @Test
    void aForcedChangeStopsTheClusterUntilTheNewVotersStart() {
        cluster.addLearners(A, D, E);
        cluster.stop(D, E);
        cluster.request(B, cluster.next(A, D, E), true, cluster.after(2_000));
        assertEquals(cluster.log().effectiveFrom() - 1, cluster.log().length());
        assertEquals(List.of(Role.FOLLOWER, Role.FOLLOWER), List.of(cluster.role(B), cluster.role(C)));
        cluster.start(D);
        cluster.awaitService(A, D);
    }

    @Test
    void aChangeIsCompleteOnlyWhenAQuorumOfTheNewVotersStoresTheOldSlots() {
        cluster.addLearners(A, D);
        cluster.choose(A, cluster.next(A, D));
        cluster.lose(packet -> packet.to().equals(D)
                && (packet.message() instanceof ChosenNotice || packet.message() instanceof CatchUpPage));
        cluster.request(B, cluster.next(A), false, cluster.after(1_000));
        assertFalse(cluster.log().isComplete());
        assertDeferred(B, ChangeObstacle.CHANGE_IN_PROGRESS, D);
        cluster.heal();
        cluster.awaitService(A, D);
    }

    @Test
    void aSoleVoterWithALostValueCompletesAChangeOfItsQuorums() {
        ChangingCluster single = ChangingCluster.of(1, 4);
        single.step(A, new Event.ValuesUnknown(Given.slot(1)));
        single.change(A, new Membership(2, List.of(A), List.of(), new QuorumSystem.FlexibleSizes(1, 1), 4));
        assertEquals(A, single.awaitService(A));
    }

    @Test
    void reportsThatArriveFarApartCompleteAChange() {
        cluster.addLearners(A, D);
        cluster.choose(A, cluster.next(A, B, C, D));
        for (MemberId reporter : List.of(B, A, D)) {
            assertFalse(cluster.log().isComplete());
            cluster.lose(packet -> packet.message() instanceof DurableProgress
                    && !packet.from().equals(reporter));
            cluster.run(1_000);
        }
        assertTrue(cluster.log().isComplete());
    }

    @Test
    void aLaggingLearnerIsPromotedOnlyWhenItHasCaughtUp() {
        cluster.addLearners(A, D);
        cluster.lose(packet -> packet.message() instanceof ChosenValues || packet.message() instanceof CatchUpPage);
        cluster.awaitService(A, B, C);
        Membership next = cluster.next(A, B, C, D);
        cluster.request(D, next, false, cluster.after(500));
        assertEquals(1, assertDeferred(D, ChangeObstacle.NOT_CAUGHT_UP, D).lag());
        cluster.heal();
        cluster.change(D, next);
    }

    @Test
    void aChangeWaitsIfEitherQuorumNeedsALaggingVoter() {
        cluster.lose(packet -> packet.to().equals(C)
                && (packet.message() instanceof ChosenNotice || packet.message() instanceof CatchUpPage));
        cluster.awaitService(A, B);
        Membership removal = cluster.next(A, C);
        Membership demotion = cluster.next(List.of(A, C), List.of(B));
        Membership withoutLeader = cluster.next(B, C);
        Membership largerQuorum =
                new Membership(2, List.of(A, B, C), List.of(), new QuorumSystem.FlexibleSizes(1, 3), 4);
        Membership largerElection =
                new Membership(2, List.of(A, B, C), List.of(), new QuorumSystem.FlexibleSizes(3, 2), 4);
        for (Membership next : List.of(removal, demotion, withoutLeader, largerQuorum, largerElection)) {
            cluster.request(B, next, false, cluster.after(500));
            assertDeferred(B, ChangeObstacle.NOT_CAUGHT_UP, C);
            assertEquals(0, cluster.replica(A).history().featureLevel());
        }
        cluster.heal();
        cluster.change(B, removal);
        cluster.awaitService(A, C);
    }

    @Test
    void aLaggingVoterCanBeRemoved() {
        cluster.lose(packet -> packet.to().equals(C)
                && (packet.message() instanceof ChosenNotice || packet.message() instanceof CatchUpPage));
        cluster.awaitService(A, B);
        cluster.change(A, cluster.next(A, B));
        assertEquals(A, cluster.awaitService(A, B));
    }

    @Test
    void aLeaderKeepsLeadingThroughAChangeIfAllDisksAreSlow() {
        cluster.addLearners(A, D);
        Stream.of(D, C, B).forEach(member -> cluster.step(member, new Event.HealthChanged(false, true, true)));
        cluster.run(200);
        cluster.step(A, new Event.HealthChanged(false, true, true));
        cluster.lose(packet -> packet.message() instanceof Prepare);
        cluster.choose(A, cluster.next(A, B, C, D));
        cluster.run(50);
        cluster.heal();
        assertEquals(A, cluster.awaitService(A, B, C, D));
    }

    @Test
    void aFullDiskEndsThePhase1OfAChange() {
        cluster.addLearners(A, D);
        cluster.lose(packet -> packet.message() instanceof Prepare);
        cluster.choose(A, cluster.next(A, B, C, D));
        cluster.await(() -> cluster.role(A) == Role.PREPARING);
        cluster.step(A, new Event.HealthChanged(false, false, true));
        assertEquals(Role.FOLLOWER, cluster.role(A));
    }

    @Test
    void theReportOfOneDirectoryDoesNotCountForAnother() {
        cluster.request(A, cluster.next(A, B, NEW_C), false, cluster.after(500));
        assertDeferred(A, ChangeObstacle.UNREACHABLE, C);
    }

    @Test
    void aChangeWithoutALiveQuorumWaitsAndKeepsADowngradePossible() {
        cluster.stop(C);
        cluster.request(B, cluster.next(A, C), false, cluster.after(500));
        assertDeferred(B, ChangeObstacle.NO_QUORUM, C);
        assertEquals(0, cluster.replica(A).history().featureLevel());
    }

    @Test
    void theFirstChangeWaitsUntilAQuorumHasStoredTheFeatureLevel() {
        cluster.awaitService(A, B, C);
        cluster.lose(packet -> packet.message() instanceof ChosenNotice || packet.message() instanceof CatchUpPage);
        cluster.request(A, cluster.next(A, B), false, cluster.after(500));
        assertEquals(1, cluster.replica(A).history().featureLevel());
        assertEquals(1, cluster.log().latest().version());
        cluster.heal();
        cluster.change(A, cluster.next(A, B));
    }

    @Test
    void aJoiningNodeAdoptsNothingUntilItIsAdded() {
        cluster.start(D);
        cluster.run(1_000);
        assertNull(cluster.replica(D).history());
        cluster.addLearners(A, D);
    }

    private ChangeAnswer assertDeferred(MemberId at, ChangeObstacle reason, MemberId cause) {
        List<Notice.ChangeDeferred> answers = cluster.notices(at, Notice.ChangeDeferred.class);
        ChangeAnswer last = answers.get(answers.size() - 1).answer();
        assertEquals(List.of(reason, cause.node()), List.of(last.reason(), last.node()));
        return last;
    }
}
