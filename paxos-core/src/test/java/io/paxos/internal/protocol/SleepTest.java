// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import static io.paxos.internal.protocol.Given.A;
import static io.paxos.internal.protocol.Given.B;
import static io.paxos.internal.protocol.Given.C;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Claim;
import io.paxos.internal.message.Message;
import io.paxos.internal.message.Message.Heartbeat;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.protocol.ReplicaStatus.Role;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Steps replica A with the claims of B and C. */
class SleepTest {
    private static final long HOUR_MILLIS = 3_600_000;

    private Stepper a = Stepper.of(Given.memory(A, Given.members(3)));
    private HostView.Load load = HostView.Load.LIGHT;
    private List<NodeId> order = List.of();
    private boolean lacksBeats;
    private HostView.DormantTime dormantTime;
    private long unrecordedMillisMax = 24 * HOUR_MILLIS;
    private Ballot ballot = Given.ballot(1, B);

    private Claim idle(MemberId voter, long knownChosen) {
        return new Claim(Claim.State.IDLE, voter.incarnation(), ballot, knownChosen);
    }

    private static Claim dormant(MemberId voter, long knownChosen) {
        return new Claim(Claim.State.IDLE, voter.incarnation(), Ballot.NONE, knownChosen);
    }

    private Claim active(MemberId voter) {
        return new Claim(Claim.State.ACTIVE, voter.incarnation(), ballot, 0);
    }

    private Effects see(Claim ofB, Claim ofC) {
        var claims = new TreeMap<>(Map.of(B.node(), ofB, C.node(), ofC));
        return a.step(new Event.HostViewChanged(
                new HostView(claims, lacksBeats, load, order, true, unrecordedMillisMax, dormantTime)));
    }

    private void sleepAsLeader() {
        ballot = a.lead(B, C);
        a.force();
        a.votes(B, ballot, Given.slot(1));
        a.hear(B, new Message.ReadRoundAnswer(ballot, 1, true));
        see(idle(B, 1), idle(C, 1));
        a.later(99);
        assertFalse(a.replica.isAsleep());
        a.later(1);
        assertTrue(a.replica.isAsleep());
    }

    private void sleepAsFollower() {
        a.at(0);
        a.hear(B, new Message.Prepare(ballot, 1, 1));
        a.hear(B, new Heartbeat(ballot, 1, true, 0));
        see(idle(B, 0), active(C));
        a.later(100);
        assertEquals(Long.MAX_VALUE, a.replica.millisUntilDue());
        assertEquals(Effects.NONE, a.later(HOUR_MILLIS));
    }

    private int sentWithin(long millis, Class<? extends Message> kind) {
        int count = 0;
        for (long passed = 0; passed < millis; passed += 10) {
            count += Stepper.messagesIn(a.later(10).sendNow(), kind).size();
        }
        return count;
    }

    @Test
    void aSleepingLeaderIsSilentAndThenProposesInItsBallotAtTheRightTime() {
        sleepAsLeader();
        assertEquals(idle(A, 1), a.replica.claim());
        assertEquals(Effects.NONE, a.later(HOUR_MILLIS));
        assertEquals(
                List.of(new MemberProgress(B.node(), 1, 0), new MemberProgress(C.node(), 1, 0)),
                a.replica.memberProgress());
        assertEquals(
                List.of(new Proposal(2, ballot, Given.value("x", HOUR_MILLIS + 100))),
                Stepper.acceptsTo(B, a.submit(Given.command(1, "x"))));
        assertEquals(active(A), a.replica.claim());
        assertEquals(0, a.replica.millisUntilDue());
    }

    private void startAfterDormancy(MemberId directory, long knownChosen) {
        dormantTime = new HostView.DormantTime(idle(directory, knownChosen), HOUR_MILLIS);
        a.at(0);
        see(idle(B, 0), idle(C, 0));
    }

    /** Elects A, and returns the timestamps of its first slots. */
    private List<Long> timestampsAfterElection(Proposal... votesOfB) {
        Message.Canvass canvass = awaitPermitAndCanvass();
        Message.Prepare prepare =
                Stepper.prepareIn(a.hear(B, new Message.CanvassReply(canvass.nonce(), true, ballot, Ballot.NONE, 0)));
        a.force();
        return Stepper.acceptsTo(B, a.hear(B, Stepper.report(prepare, 0, votesOfB))).stream()
                .map(proposal -> Batch.agreedTimeMillisOf(proposal.value()))
                .toList();
    }

    private Message.Canvass awaitPermitAndCanvass() {
        see(Claim.NONE, Claim.NONE);
        a.later(10_000);
        a.later(10_000);
        return Stepper.messageIn(a.step(new Event.ElectionPermitted()).sendNow(), Message.Canvass.class);
    }

    @Test
    void theNextLeaderAddsItsDormantTime() {
        startAfterDormancy(A, 0);

        assertEquals(List.of(HOUR_MILLIS), timestampsAfterElection());
    }

    /** B has voted for a lock a moment ago. An hour more in the next slot would end that lock at once. */
    @Test
    void aLeaderThatInheritsAValueAddsNoDormantTime() {
        startAfterDormancy(A, 0);

        assertEquals(List.of(0L, 0L), timestampsAfterElection(new Proposal(1, ballot, Given.value("lock", 0))));
    }

    /** The first leader after the wake has lost the slot with the time, but B has voted in the slot after it. */
    @Test
    void aGapRightAfterThePrefixGetsTheDormantTime() {
        startAfterDormancy(A, 0);

        assertEquals(
                List.of(HOUR_MILLIS, 0L, 0L), timestampsAfterElection(new Proposal(2, ballot, Given.value("x", 0))));
    }

    @Test
    void aGapAfterAnInheritedValueGetsNoDormantTime() {
        startAfterDormancy(A, 0);

        assertEquals(
                List.of(0L, 0L, 0L, 0L),
                timestampsAfterElection(
                        new Proposal(1, ballot, Given.value("lock", 0)), new Proposal(3, ballot, Given.value("x", 0))));
    }

    @Test
    void aLeaderAddsTheLongestTimeThatAVoterReportsForItsPrefix() {
        a.at(0);
        a.hear(B, new Message.PrefixAge(0, HOUR_MILLIS));
        a.hear(C, new Message.PrefixAge(0, 5));

        assertEquals(List.of(HOUR_MILLIS), timestampsAfterElection());
    }

    @Test
    void aReportForAnotherPrefixIsIgnored() {
        a.at(0);
        a.hear(B, new Message.PrefixAge(1, HOUR_MILLIS));

        assertEquals(List.of(0L), timestampsAfterElection());
    }

    @Test
    void aWokenVoterReportsItsTimeToEachCandidate() {
        startAfterDormancy(A, 0);

        for (Message request : List.of(new Message.Canvass(7, 0), new Message.Prepare(ballot, 1, 1))) {
            assertEquals(
                    List.of(new Message.PrefixAge(0, HOUR_MILLIS)),
                    Stepper.messagesIn(a.hear(B, request).sendNow(), Message.PrefixAge.class));
        }
    }

    @Test
    void aWokenReplicaWithoutOtherVotersNeedsNoElectionTimeout() {
        a = Stepper.of(Given.memory(A, Given.members(1)));
        a.at(0);
        a.hear(A, new Message.Prepare(Given.ballot(1, A), 1, 1));
        a.force();
        var time = new HostView.DormantTime(dormant(A, 0), HOUR_MILLIS);
        a.step(new Event.HostViewChanged(
                new HostView(new TreeMap<>(), false, load, order, true, unrecordedMillisMax, time)));

        a.step(new Event.ElectionPermitted());

        assertEquals(Given.ballot(2, A), a.replica.claim().ballot());
    }

    @Test
    void theDormantTimeOfAnotherPrefixIsIgnored() {
        startAfterDormancy(A, 1);

        assertEquals(List.of(0L), timestampsAfterElection());
    }

    @Test
    void theDormantTimeOfAnotherDirectoryIsIgnored() {
        startAfterDormancy(C, 0);

        assertEquals(List.of(0L), timestampsAfterElection());
    }

    @Test
    void aLeaderSleepsOnlyWithDormantVotersThatHaveItsLog() {
        sleepAsLeader();

        see(dormant(B, 1), dormant(C, 1));
        assertTrue(a.replica.isAsleep());
        see(dormant(B, 1), dormant(C, 0));
        assertFalse(a.replica.isAsleep());
    }

    @Test
    void aFollowerDoesNotSleepUnderADormantLeader() {
        sleepAsFollower();

        see(dormant(B, 0), idle(C, 0));
        assertFalse(a.replica.isAsleep());
    }

    @Test
    void aWokenFirstCandidateCanvassesAsSoonAsAPeerRuns() {
        order = List.of(A.node());
        ballot = Given.ballot(1, A);
        a.hear(B, new Message.Prepare(Given.ballot(1, B), 1, 1));
        startAfterDormancy(A, 0);
        assertEquals(ElectionNeed.NONE, a.replica.electionNeed(true));

        see(active(B), idle(C, 0));
        assertEquals(ElectionNeed.WAITING, a.replica.electionNeed(true));
    }

    @Test
    void aSleepingLeaderWakesOnlyToRecordItsTime() {
        unrecordedMillisMax = HOUR_MILLIS;
        sleepAsLeader();
        assertEquals(HOUR_MILLIS - 100, a.replica.millisUntilDue());
        assertEquals(Effects.NONE, a.later(HOUR_MILLIS - 101));

        assertEquals(
                List.of(new Proposal(2, ballot, new Batch(0, HOUR_MILLIS, 0, List.of(Command.tick()), 0).encode())),
                Stepper.acceptsTo(B, a.later(1)));
    }

    @Test
    void idleGroupsOfAHostRecordTheirTimeRarelyAndNotTogether() {
        for (int replicas : List.of(1, 12, 1_000, 16_384)) {
            long boundMillis = Math.max(60_000, 2_000L * replicas);
            Map<Long, Integer> wakesBySecond = new TreeMap<>();
            double wakesPerSecond = 0;
            for (int group = 1; group <= replicas; group++) {
                long millis = HostView.unrecordedMillisMaxOf(group, replicas);
                assertTrue(millis <= boundMillis);
                wakesPerSecond += 1_000.0 / (double) millis;
                assertTrue(wakesBySecond.merge(millis / 1_000, 1, Integer::sum) <= 3);
            }
            assertTrue(wakesPerSecond < 1);
        }
    }

    @Test
    void aRunningVoterThatDiffersKeepsTheLeaderAwake() {
        sleepAsLeader();
        var higher = new Claim(Claim.State.IDLE, C.incarnation(), Given.ballot(9, C), 1);
        var full = new Claim(Claim.State.SUSPENDED, C.incarnation(), ballot, 0);
        for (Claim ofC : List.of(idle(C, 0), active(C), higher, full)) {
            see(idle(B, 1), ofC);
            assertEquals(4, sentWithin(100, Heartbeat.class), ofC::toString);
        }
    }

    @Test
    void aLeaderSleepsWithoutALostVoterButResignsWithoutAQuorum() {
        sleepAsLeader();
        a.later(HOUR_MILLIS);
        assertEquals(Effects.NONE, see(idle(B, 1), Claim.NONE));
        assertEquals(List.of(new MemberProgress(B.node(), 1, 0)), a.replica.memberProgress());
        see(idle(Given.NON_MEMBER, 1), Claim.NONE);
        assertEquals(Role.FOLLOWER, a.replica.status().role());
        assertEquals(Ballot.NONE, a.replica.claim().ballot());
    }

    @Test
    void withoutBeatsAFollowerGetsEveryHeartbeat() {
        sleepAsLeader();
        lacksBeats = true;
        load = new HostView.Load(true, false);
        see(idle(B, 1), Claim.NONE);
        assertEquals(36, sentWithin(900, Heartbeat.class));
        lacksBeats = false;
        see(active(B), Claim.NONE);
        assertEquals(4, sentWithin(900, Heartbeat.class));
    }

    @Test
    void anOverloadedLeaderKeepsItsBallotAndRarelyRetransmits() {
        sleepAsLeader();
        load = new HostView.Load(true, true);
        see(active(B), active(C));
        a.submit(Given.command(1, "x"));
        assertEquals(20, sentWithin(12_000, Message.Accept.class));
        assertEquals(Role.LEADING, a.replica.status().role());
        a.later(6_000);
        assertEquals(Role.FOLLOWER, a.replica.status().role());
    }

    @Test
    void onlyALeaderThatAwaitsVotesAmongClaimsToleratesRareTicks() {
        sleepAsLeader();
        a.submit(Given.command(1, "x"));
        a.force();
        assertFalse(a.replica.toleratesRareTicks(), "the hosts are not crowded");

        load = new HostView.Load(true, true);
        see(active(B), active(C));
        assertTrue(a.replica.toleratesRareTicks());

        a.votes(B, ballot, Given.slot(2));
        assertFalse(a.replica.toleratesRareTicks(), "the notice waits for a tick");
        a.later(10);
        assertTrue(a.replica.toleratesRareTicks());

        lacksBeats = true;
        see(active(B), Claim.NONE);
        assertFalse(a.replica.toleratesRareTicks(), "a node without beats needs each heartbeat");
    }

    @Test
    void aFollowerNeedsItsTicksOnceItsLeaderMakesNoClaim() {
        sleepAsFollower();
        load = new HostView.Load(true, true);
        see(active(B), active(C));
        assertTrue(a.replica.toleratesRareTicks());

        a.hear(B, new Heartbeat(ballot, 2, true, 0));
        see(Claim.NONE, active(C));
        assertFalse(a.replica.toleratesRareTicks());
    }

    @Test
    void aSleepingLeaderWakesForTheNextExpiry() {
        sleepAsLeader();
        a.step(new Event.NextExpiry(60_000));
        assertEquals(59_900, a.replica.millisUntilDue());
        assertEquals(1, Stepper.acceptsTo(B, a.later(59_900)).size());
    }

    @Test
    void aSleeperHasNoLeaseAndNoReadPoint() {
        a = Stepper.leased(Given.memory(A, Given.members(3)), new LeaseTerms(250, 240));
        sleepAsLeader();
        assertEquals(List.of(), a.step(new Event.ReadPointWanted(1, true)).notices());
        assertFalse(a.replica.isAsleep());
    }

    @Test
    void claimsConfirmNoRead() {
        sleepAsLeader();
        assertEquals(List.of(), a.step(new Event.ReadPointWanted(1, false)).notices());
        assertEquals(0, a.replica.millisUntilDue());
        assertEquals(
                List.of(new Notice.ReadPointReady(1, 1, 0)),
                a.hear(B, new Message.ReadRoundAnswer(ballot, 1, false)).notices());
    }

    @Test
    void aNewBallotOrSlotOrOtherMessageWakesAFollower() {
        for (Message message : List.of(
                new Heartbeat(Given.ballot(2, B), 1, true, 0),
                new Heartbeat(ballot, 2, true, 1),
                new Heartbeat(ballot, 2, false, 0),
                new Message.ProgressRequest(0))) {
            a = Stepper.of(Given.memory(A, Given.members(3)));
            sleepAsFollower();
            a.hear(B, message);
            assertEquals(active(A), a.replica.claim(), message::toString);
        }
    }

    /** Wakes the follower, and returns for how long it then stays active. */
    private long activeMillisAfterWork() {
        a.hear(B, new Message.ProgressRequest(0));
        long millis = 0;
        for (; a.replica.claim().state() == Claim.State.ACTIVE; millis += 10) {
            a.later(10);
        }
        return millis;
    }

    @Test
    void workThatReturnsSoonDelaysTheNextSleepOnlyOnACrowdedHost() {
        sleepAsFollower();
        assertEquals(100, activeMillisAfterWork());
        assertEquals(100, activeMillisAfterWork());
        load = new HostView.Load(true, false);
        see(idle(B, 0), active(C));
        a.later(499);
        assertEquals(600, activeMillisAfterWork());
        assertEquals(100, activeMillisAfterWork());
    }

    @Test
    void aLocalCommandThatFollowsSoonDelaysTheNextSleepOfACrowdedLeader() {
        sleepAsLeader();
        load = new HostView.Load(true, false);
        see(idle(B, 1), idle(C, 1));
        a.submit(Given.command(1, "x"));
        a.force();
        a.votes(B, ballot, Given.slot(2));
        see(idle(B, 2), idle(C, 2));
        sentWithin(590, Heartbeat.class);
        assertEquals(active(A), a.replica.claim());
        a.later(10);
        assertEquals(idle(A, 2), a.replica.claim());
    }

    @Test
    void aReplicaWithoutAViewNeedsEveryTick() {
        a.at(0);
        assertEquals(0, a.replica.millisUntilDue());
        see(Claim.NONE, Claim.NONE);
        assertTrue(a.replica.millisUntilDue() > 0);
    }

    @Test
    void anAwakeFollowerWaitsTenTimeoutsForALeaderWhoseHostBeats() {
        sleepAsFollower();
        see(active(B), active(C));
        a.later(4_499);
        assertEquals(ballot, a.replica.status().leader());
        a.later(1);
        a.later(50);
        assertEquals(ElectionNeed.WAITING, a.replica.electionNeed(false));
    }

    @Test
    void theFirstFollowerOfALostLeaderCanvassesWithAPermit() {
        sleepAsFollower();
        see(Claim.NONE, active(C));
        assertEquals(50, a.replica.millisUntilDue());
        assertEquals(0, sentWithin(50, Message.Canvass.class));
        assertEquals(ElectionNeed.WAITING, a.replica.electionNeed(false));
        assertEquals(Claim.State.QUEUED, a.replica.claim().state());
        assertEquals(2, a.step(new Event.ElectionPermitted()).sendNow().size());
        assertEquals(ElectionNeed.RUNNING, a.replica.electionNeed(false));
    }

    @Test
    void onCrowdedHostsAnotherFollowerYieldsUnlessACallerWaits() {
        order = List.of(B.node(), C.node(), A.node());
        load = new HostView.Load(true, false);
        sleepAsFollower();
        see(Claim.NONE, active(C));
        a.later(450);
        assertEquals(ElectionNeed.NONE, a.replica.electionNeed(false));
        assertEquals(ElectionNeed.WAITING, a.replica.electionNeed(true));
        see(Claim.NONE, new Claim(Claim.State.QUEUED, C.incarnation(), ballot, 0));
        a.later(HOUR_MILLIS);
        see(Claim.NONE, active(C));
        assertEquals(4_500, a.replica.millisUntilDue());
        a.later(4_500);
        assertEquals(ElectionNeed.WAITING, a.replica.electionNeed(false));
    }

    @Test
    void theFirstHostOfANewGroupWaitsOnlyForAQuorum() {
        order = List.of(A.node(), B.node(), C.node());
        ballot = Ballot.NONE;
        see(Claim.NONE, Claim.NONE);
        assertEquals(ElectionNeed.NONE, a.replica.electionNeed(false));
        see(active(B), Claim.NONE);
        assertEquals(ElectionNeed.WAITING, a.replica.electionNeed(false));
    }

    @Test
    void aDiskThatSeemedSlowUnderOverloadGetsTimeToRecover() {
        sleepAsLeader();
        load = new HostView.Load(true, true);
        see(idle(B, 1), idle(C, 1));
        a.step(new Event.HealthChanged(false, true, true));
        load = HostView.Load.LIGHT;
        see(active(B), active(C));
        Heartbeat last = Stepper.messageIn(a.later(4_499).sendNow(), Heartbeat.class);
        a.hear(B, new Message.HeartbeatAck(ballot, last.sequence(), ballot, ballot, 1, true));
        assertEquals(Role.LEADING, a.replica.status().role());
        a.later(1);
        assertEquals(Role.HANDING_OVER, a.replica.status().role());
    }

    @Test
    void aFollowerKeepsItsTicksWhileItGrantsALease() {
        a = Stepper.leased(Given.memory(A, Given.members(3)), new LeaseTerms(250, 240));
        a.at(0);
        a.later(250);
        a.hear(B, new Message.Prepare(ballot, 1, 1));
        a.hear(B, new Heartbeat(ballot, 1, true, 0));
        a.hear(B, new Message.ReadRound(ballot, 1, 250));
        see(idle(B, 0), active(C));
        a.later(100);
        assertEquals(0, a.replica.millisUntilDue());
        a.later(250);
        assertEquals(Long.MAX_VALUE, a.replica.millisUntilDue());
    }

    @Test
    void aClockThatFiresNoTimerStillDatesTheNextSlot() {
        sleepAsLeader();
        assertEquals(Effects.NONE, a.step(new Event.ClockAdvanced(a.nowMillis() + 40)));
        assertEquals(
                List.of(new Proposal(2, ballot, Given.value("x", 140))),
                Stepper.acceptsTo(B, a.submit(Given.command(1, "x"))));
    }

    @Test
    void aLastingOverloadExcusesAHangingDiskForTwentyTimeouts() {
        sleepAsLeader();
        load = new HostView.Load(true, true);
        see(idle(B, 1), idle(C, 1));
        a.step(new Event.HealthChanged(false, true, true));
        a.later(8_999);
        assertEquals(Role.LEADING, a.replica.status().role());
        a.later(1);
        assertEquals(Role.HANDING_OVER, a.replica.status().role());
    }
}
