// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.failure;

import static io.paxos.internal.node.failure.FailureNotice.Kind.FAILED;
import static io.paxos.internal.node.failure.FailureNotice.Kind.FAILED_IN_REPLAY;
import static io.paxos.internal.node.failure.FailureNotice.Kind.RETRIES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.driver.failure.SkipRequest.Outcome;
import io.paxos.internal.node.driver.failure.SkipRequest.Result;
import io.paxos.internal.node.driver.failure.SkipRequest.Scope;
import io.paxos.internal.node.failure.ApplyFailure;
import io.paxos.internal.node.failure.Attendance;
import io.paxos.internal.node.failure.AttendanceNotice;
import io.paxos.internal.node.failure.FailedCall;
import io.paxos.internal.node.failure.FailureNotice;
import io.paxos.internal.node.failure.OpenFailure;
import io.paxos.internal.node.failure.SkipCodec;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.model.QuorumSystem;
import io.paxos.model.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** When a command may be skipped. The command is in slot 40. A and B vote, W is a witness, and L a learner. */
class SkipRulesTest {

    private static final MemberId A = new MemberId(new NodeId(1), new Incarnation(11));
    private static final MemberId B = new MemberId(new NodeId(2), new Incarnation(22));
    private static final MemberId W = new MemberId(new NodeId(3), Incarnation.ofWitness(33));
    private static final MemberId L = new MemberId(new NodeId(4), new Incarnation(44));
    private static final Membership MEMBERSHIP =
            new Membership(1, List.of(A, B, W), List.of(L.node()), new QuorumSystem.Majority(), 8);
    private static final MembershipHistory MEMBERS = MembershipHistory.founded(MEMBERSHIP);
    private static final Skip CALL = new Skip(new Position(40, 0), 0, "");
    private static final SessionId SENDER = new SessionId(0, 7);
    private static final long SETTLE_MILLIS = 300;
    private static final String SILENT = "not answered, and may have applied the command";

    private final ApplyFailure failure = new ApplyFailure(
            new FailedCall(CALL, FailedCall.Kind.COMMAND, List.of(), "x.Odd"), 1, sent(5, 0), true, true);
    private final LogAfterFailure log = new LogAfterFailure(40);
    private final Incident incident = incidentOf(failure, false);
    private final Incident automatic = incidentOf(failure, true);
    private final SkipProposer manual = new SkipProposer(SETTLE_MILLIS);
    private final List<Outcome> outcomes = new ArrayList<>();

    private Incident incidentOf(ApplyFailure failed, boolean isAutomatic) {
        return incidentOf(failed, Attendance.ALL_IN, isAutomatic);
    }

    private Incident incidentOf(ApplyFailure failed, Attendance atCall, boolean isAutomatic) {
        var open = new OpenFailure(failed, OpenFailure.Cause.THROWN, null, atCall, isAutomatic);
        return new Incident(A, open, MEMBERS, log);
    }

    private boolean isSkippedAutomatically(MembershipHistory members) {
        return new SkipProposer(SETTLE_MILLIS).isDue(automatic, members, 0);
    }

    private void observe(Map<MemberId, Long> applied) {
        incident.observe(applied);
        automatic.observe(applied);
    }

    private static Command sent(long sequence, long acknowledgedBelow) {
        return new Command(Command.Kind.COMMAND, SENDER, 1, sequence, acknowledgedBelow, new byte[0]);
    }

    private static Command notice(FailureNotice.Kind kind, MemberId member, long boot) {
        return new FailureNotice(kind, member, boot, CALL).toCommand();
    }

    private void choose(Command... commands) {
        log.read(new Proposal(log.lastSlot() + 1, new Ballot(1, A), new Batch(0, 0, 0, List.of(commands)).encode()));
    }

    private void failAll() {
        choose(notice(FAILED, A, 1), notice(FAILED, B, 1), notice(FAILED, L, 1));
    }

    private void request(boolean force) {
        manual.add(
                new SkipRequest(CALL.position(), "00000001", force ? Scope.FORCED : Scope.ONE, 1_000, outcomes::add),
                failure,
                0);
    }

    private void assertNeedsForce(String reason, MembershipHistory members) {
        assertFalse(isSkippedAutomatically(members));
        request(false);
        assertFalse(manual.isDue(incident, members, SETTLE_MILLIS));
        assertEquals(
                List.of(new Outcome(Result.REFUSED, reason + ". Only --force or forceSkipCommand takes that risk")),
                outcomes);
        request(true);
        assertFalse(manual.isDue(incident, members, SETTLE_MILLIS - 1), "a member may be about to answer");
        assertTrue(manual.isDue(incident, members, SETTLE_MILLIS));
    }

    private void assertNeverSkipped(String reason) {
        assertFalse(isSkippedAutomatically(MEMBERS));
        request(true);
        assertFalse(manual.isDue(incident, MEMBERS, SETTLE_MILLIS));
        assertEquals(List.of(new Outcome(Result.REFUSED, reason)), outcomes);
    }

    @Test
    void theFailureOfEveryFullMemberSufficesButOnlyARequestOrTheSettingSkips() {
        failAll();
        observe(Map.of(W, 41L));

        assertFalse(manual.isDue(incident, MEMBERS, 0));
        assertTrue(isSkippedAutomatically(MEMBERS));
        request(false);
        assertTrue(manual.isDue(incident, MEMBERS, 0));
        assertFalse(incident.isOutvoted(MEMBERS));
    }

    @Test
    void aRetryWithdrawsAFailureAlsoIfALateCopyOfThatFollows() {
        failAll();
        choose(notice(RETRIES, B, 3), notice(FAILED, B, 2));

        assertNeedsForce("[n2] has not answered, and may have applied the command", MEMBERS);
    }

    @Test
    void aLateCopyOfARetryDoesNotWithdrawTheFailureThatHasFollowedIt() {
        choose(notice(FAILED, A, 1), notice(RETRIES, B, 2), notice(FAILED, B, 2), notice(RETRIES, B, 2));
        choose(notice(FAILED, L, 1));

        assertTrue(isSkippedAutomatically(MEMBERS));
    }

    @Test
    void aFailureAtAnotherCallOrInAnotherDirectoryDoesNotCount() {
        var otherCall = new FailureNotice(FAILED, B, 1, new Skip(CALL.position(), 1, ""));
        var otherDirectory = new MemberId(B.node(), new Incarnation(23));
        choose(notice(FAILED, A, 1), otherCall.toCommand(), notice(FAILED, otherDirectory, 1), notice(FAILED, L, 1));
        observe(Map.of(otherDirectory, 39L));

        assertNeedsForce("[n2] has a new directory, and the old one may have applied the command", MEMBERS);
    }

    @Test
    void aNewDirectoryDoesNotCallItsOwnNodeSilent() {
        choose(notice(FAILED, A, 1), notice(FAILED, L, 1));
        var open = new OpenFailure(failure, OpenFailure.Cause.THROWN, null, Attendance.ALL_IN, true);

        var ofNewDirectory = new Incident(new MemberId(B.node(), new Incarnation(23)), open, MEMBERS, log);

        assertEquals(
                List.of("[n2] has a new directory, and the old one may have applied the command"),
                ofNewDirectory.risks(MEMBERS));
    }

    private static Command out(MemberId member) {
        return new AttendanceNotice.Out(member.node()).toCommand();
    }

    private static Command in(MemberId member, long boot) {
        return new AttendanceNotice.In(new Attendance.Entrant(member, boot), 40).toCommand();
    }

    /** Returns the risks of a skip if these entries precede the command. */
    private List<String> risksAfter(Command... before) {
        Attendance atCall = Attendance.ALL_IN.in(List.of(before), Batch.NEW_FORMATS_LEVEL);
        return incidentOf(failure, atCall, true).risks(MEMBERS);
    }

    @Test
    void aVoterAndALearnerThatWereOutAtTheCommandAreExcused() {
        choose(notice(FAILED, A, 1));

        assertEquals(List.of(), risksAfter(out(B), out(L)));
        assertEquals(List.of("[n4] has " + SILENT), risksAfter(out(B)));
        assertEquals(List.of("[n2] has " + SILENT), risksAfter(out(B), out(L), in(B, 2)));
    }

    @Test
    void aMemberThatIsOutOnlyAfterTheCommandIsNotExcused() {
        choose(notice(FAILED, A, 1), out(B));

        assertEquals(List.of("[n2] has " + SILENT), risksAfter(out(L)));
    }

    @Test
    void aMemberThatHasEnteredSinceTheCommandCountsAlsoIfItIsOutAgain() {
        choose(notice(FAILED, A, 1), in(B, 2), in(L, 2));
        choose(out(B), out(L));

        assertEquals(List.of("[n2, n4] have " + SILENT), risksAfter(out(B), out(L)));
    }

    @Test
    void theNewDirectoryOfANodeThatWasOutCountsInsteadOfTheLostOne() {
        var replacement = new MemberId(B.node(), new Incarnation(23));
        choose(notice(FAILED, A, 1), in(replacement, 1));
        assertEquals(List.of("[n2] has " + SILENT), risksAfter(out(B), out(L)));

        choose(notice(FAILED, replacement, 1));

        assertEquals(List.of(), risksAfter(out(B), out(L)));
    }

    @Test
    void eachDirectoryOfALearnerThatHasEnteredCounts() {
        var replacement = new MemberId(L.node(), new Incarnation(45));
        choose(notice(FAILED, A, 1), in(L, 1), in(replacement, 1), notice(FAILED, L, 1));

        assertEquals(List.of("[n4] has " + SILENT), risksAfter(out(B), out(L)));
    }

    @Test
    void aLaterFailureKeepsTheEntriesAfterItsSlot() {
        choose(in(L, 2));
        choose(in(B, 2));
        Attendance bothOut = Attendance.ALL_IN.in(List.of(out(B), out(L)), Batch.NEW_FORMATS_LEVEL);

        Attendance since = log.continueAt(41).addEntriesTo(bothOut);

        assertEquals(List.of(new Attendance.Entrant(B, 2)), since.entries());
    }

    @Test
    void aFailureInAReplayIsNewOnlyIfNoEarlierProcessHasEntered() {
        choose(notice(FAILED, A, 1), in(B, 3), notice(FAILED_IN_REPLAY, B, 3));
        assertEquals(List.of(), risksAfter(out(B), out(L)));

        assertEquals(1, risksAfter(out(B), out(L), in(B, 2)).size());
        choose(in(B, 2));
        assertEquals(1, risksAfter(out(B), out(L)).size());
    }

    /** Forces the skip of slot 40 in slot 43 without B. Returns whether a later failure is then skipped without B. */
    private boolean isSkippedAfterForce(long slot, boolean isNew, MemberId... failed) {
        choose(notice(FAILED, A, 1), notice(FAILED, L, 1));
        request(true);
        assertTrue(manual.isDue(incident, MEMBERS, SETTLE_MILLIS));
        manual.onProposed(43);
        manual.onSkipped(failure);
        return isLaterCallSkipped(slot, isNew, failed);
    }

    private boolean isLaterCallSkipped(long slot, boolean isNew, MemberId... failed) {
        var later = new Skip(new Position(slot, 1), 0, "");
        for (MemberId member : failed) {
            choose(new FailureNotice(FAILED, member, 1, later).toCommand());
        }
        var call = new FailedCall(later, FailedCall.Kind.COMMAND, List.of(), "x.Odd");
        return manual.isDue(incidentOf(new ApplyFailure(call, 1, sent(6, 0), isNew, true), true), MEMBERS, 0);
    }

    @Test
    void oneForceCoversTheCommandsThatWereInTheLog() {
        assertTrue(isSkippedAfterForce(42, true, A, L));
    }

    @Test
    void aForceCoversNoLaterCommand() {
        assertFalse(isSkippedAfterForce(44, true, A, L));
    }

    @Test
    void aLaterSkipDoesNotExtendAForce() {
        assertTrue(isSkippedAfterForce(42, true, A, L));
        manual.onProposed(50);
        manual.onSkipped(failure);

        assertFalse(isLaterCallSkipped(46, true, A, L));
    }

    @Test
    void aLaterForceWithoutARiskGivesUpNoMember() {
        assertTrue(isSkippedAfterForce(42, true, A, L));
        choose(notice(FAILED, B, 1));
        request(true);
        assertTrue(manual.isDue(incident, MEMBERS, SETTLE_MILLIS));
        manual.onProposed(50);
        manual.onSkipped(failure);

        assertFalse(isLaterCallSkipped(46, true, A, L));
    }

    @Test
    void aForceGivesUpNoOtherMember() {
        assertFalse(isSkippedAfterForce(42, true, A));
    }

    @Test
    void aForceCoversNoCommandThatThisNodeMayHaveApplied() {
        assertFalse(isSkippedAfterForce(42, false, A, L));
    }

    @Test
    void aFailureInAReplayNeedsForce() {
        choose(notice(FAILED, A, 1), notice(FAILED_IN_REPLAY, B, 2), notice(FAILED, L, 1));

        assertNeedsForce(
                "[n2] has failed only in a replay, and may have applied the command before a restart", MEMBERS);
        assertTrue(incident.hasLastingRisk(MEMBERS));
    }

    @Test
    void aSilentMemberIsNoLastingRiskButTwoChangesOfTheMembersAre() {
        choose(notice(FAILED, A, 1));

        assertFalse(incident.hasLastingRisk(changedTo(2, List.of(A, B, W), List.of())));
        assertTrue(incident.hasLastingRisk(changedTo(3, List.of(A, B, W), List.of())));
    }

    @Test
    void aRunningLearnerThatHasNotFailedNeedsForce() {
        choose(notice(FAILED, A, 1), notice(FAILED, B, 1));
        observe(Map.of(L, 39L));

        assertNeedsForce("[n4] has no vote, and not failed at the command", MEMBERS);
    }

    @Test
    void aSilentLearnerNeedsForce() {
        choose(notice(FAILED, A, 1), notice(FAILED, B, 1));

        assertNeedsForce("[n4] has not answered, and may have applied the command", MEMBERS);
    }

    @Test
    void aLearnerThatHasFailedInAReplayNeedsForce() {
        choose(notice(FAILED, A, 1), notice(FAILED, B, 1), notice(FAILED_IN_REPLAY, L, 2));

        assertNeedsForce(
                "[n4] has failed only in a replay, and may have applied the command before a restart", MEMBERS);
    }

    @Test
    void aLearnerThatTriesAgainNeedsForce() {
        failAll();
        choose(notice(RETRIES, L, 2));

        assertNeedsForce("[n4] has not answered, and may have applied the command", MEMBERS);
    }

    private static MembershipHistory changedTo(long version, List<MemberId> voters, List<NodeId> learners) {
        var changed = new Membership(version, voters, learners, new QuorumSystem.Majority(), 8);
        return new MembershipHistory(1, 41, changed, 49, null);
    }

    @Test
    void oneChangeOfTheMembersNeedsNoForceIfTheOldAndTheNewOnesHaveFailed() {
        var added = new MemberId(new NodeId(5), new Incarnation(55));
        MembershipHistory grown = changedTo(2, List.of(A, B, W), List.of(L.node(), added.node()));
        failAll();
        assertFalse(isSkippedAutomatically(grown));

        choose(notice(FAILED, added, 1));

        assertTrue(isSkippedAutomatically(grown));
    }

    @Test
    void aVoterThatWasRemovedAfterTheCommandStillCounts() {
        choose(notice(FAILED, A, 1), notice(FAILED, L, 1));

        assertNeedsForce(
                "[n2] has not answered, and may have applied the command", changedTo(2, List.of(A), List.of(L.node())));
    }

    @Test
    void twoChangesOfTheMembersAfterTheCommandNeedForce() {
        failAll();

        assertNeedsForce(
                "the members have changed since, and a former one may have applied the command",
                changedTo(3, List.of(A, B, W), List.of(L.node())));
    }

    @Test
    void aRefundIsNeverDroppedWithoutForce() {
        assertEquals(
                List.of("the command is the refund of a refused message, which is then lost"),
                risksOf(FailedCall.Kind.REFUND));
    }

    @Test
    void aTransactionIsNeverBrokenWithoutForce() {
        assertEquals(
                List.of("the command is part of a committed transaction, whose outcome becomes Broken"),
                risksOf(FailedCall.Kind.PART));
    }

    private List<String> risksOf(FailedCall.Kind kind) {
        var call = new FailedCall(CALL, kind, List.of(), "x.Odd");
        failAll();
        return incidentOf(new ApplyFailure(call, 1, sent(5, 0), true, true), false)
                .risks(MEMBERS);
    }

    @Test
    void aRequestWithAnotherChecksumIsRefused() {
        manual.add(new SkipRequest(CALL.position(), "00000002", Scope.FORCED, 1_000, outcomes::add), failure, 0);

        assertEquals(
                List.of(Result.REFUSED), outcomes.stream().map(Outcome::result).toList());
    }

    @Test
    void aVoterThatHasNotReachedTheCommandIsAwaited() {
        choose(notice(FAILED, A, 1));
        observe(Map.of(B, 39L));

        assertNeverSkipped("[n2] has answered, but not failed at the command");
    }

    @Test
    void aVoterThatHasAppliedTheCommandIsRememberedWhenItStops() {
        choose(notice(FAILED, A, 1));
        observe(Map.of(B, 40L, W, 40L));
        assertTrue(incident.isOutvoted(MEMBERS));
        observe(Map.of(W, 40L));

        assertFalse(incident.isOutvoted(MEMBERS));
        assertNeverSkipped("[n2] has applied the command, so the fault is local or not deterministic");
    }

    @Test
    void aCommandWhoseResultTheSenderHasReceivedIsNeverSkipped() {
        failAll();
        choose(sent(6, 5));
        assertTrue(isSkippedAutomatically(MEMBERS));
        choose(sent(7, 6));

        assertNeverSkipped("the sender has received the command's result, so start the build that has applied it");
    }

    @Test
    void aLaterProcessOfTheSenderAcknowledgesOnlyItsOwnCommands() {
        failAll();
        choose(new Command(Command.Kind.COMMAND, SENDER, 2, 7, 6, new byte[0]));

        assertTrue(isSkippedAutomatically(MEMBERS));
    }

    @Test
    void aVoterThatAChangeIsRemovingStillCounts() {
        var withoutB = new Membership(2, List.of(A), List.of(), new QuorumSystem.Majority(), 8);
        choose(notice(FAILED, A, 1));
        observe(Map.of(B, 40L));

        assertEquals(List.of(B.node()), incident.passedVoters(new MembershipHistory(1, 39, withoutB, 47, MEMBERSHIP)));
    }

    @Test
    void aRequestIsNotRefusedWhileTheMemberThatHasPassedMayHaveSkipped() {
        failAll();
        observe(Map.of(B, 42L));
        request(false);

        assertFalse(manual.isDue(incident, MEMBERS, SETTLE_MILLIS));
        assertEquals(List.of(), outcomes);
    }

    @Test
    void aSecondRequestDoesNotReplaceTheFirst() {
        request(false);
        request(true);
        manual.onSkipped(failure);

        assertEquals(
                List.of(Result.UNKNOWN, Result.SKIPPED),
                outcomes.stream().map(Outcome::result).toList());
    }

    @Test
    void aSkipIsVoidAfterAnySlotOrCommandThatItsSenderHasNotSeen() {
        failAll();
        Command skip = SkipCodec.commandFor(42, CALL);
        choose(notice(RETRIES, B, 2), skip);
        choose(skip);
        assertNull(incident.decision());

        choose(SkipCodec.commandFor(44, CALL));
        assertEquals(CALL, incident.decision());
    }

    @Test
    void aRequestWhoseSkipIsInFlightAtItsTimeoutHasAnUnknownOutcome() {
        failAll();
        request(false);
        manual.onProposed(42);

        assertFalse(manual.isDue(incident, MEMBERS, 1_000));
        assertEquals(Result.UNKNOWN, outcomes.get(0).result());
    }

    @Test
    void aFailedCheckProvesNothingAboutTheMessagesThatItsCarrierHasDelivered() {
        var secondCheck = new Skip(new Position(40, 0), 2, "");
        var call = new FailedCall(secondCheck, FailedCall.Kind.CHECK, List.of(), "x.Odd");
        var atCheck = new ApplyFailure(call, 1, sent(5, 0), true, true);

        assertFalse(atCheck.provesNew(new Skip(new Position(40, 0), 1, "")), "the check of the first message");
        assertFalse(atCheck.provesNew(new Skip(new Position(40, 1), 0, "")), "the first message");
        assertTrue(atCheck.provesNew(secondCheck));
        assertTrue(atCheck.provesNew(new Skip(new Position(41, 0), 0, "")));
        assertFalse(new ApplyFailure(call, 1, sent(5, 0), false, true).provesNew(secondCheck));
        assertFalse(failure.provesNew(new Skip(new Position(39, 3), 0, "")));
    }

    @Test
    void aSeriesContinuesWhileTheSameExceptionFollowsWithinAMinute() {
        startSeries();

        for (long minute = 1; minute <= 20; minute++) {
            manual.onFailed(failure, minute * 100_000);
            assertTrue(manual.isDue(incident, MEMBERS, minute * 100_000));
            manual.onSkipped(failure);
            manual.onRecovered(minute * 100_000 + 40_000); // A rebuild may take any time.
        }
        manual.onFailed(failure, 2_100_001);

        assertFalse(manual.isDue(incident, MEMBERS, 2_100_001));
    }

    @Test
    void aSeriesEndsWithAnotherException() {
        startSeries();
        var other = new FailedCall(CALL, FailedCall.Kind.COMMAND, List.of(), "x.Other");

        manual.onFailed(new ApplyFailure(other, 1, sent(5, 0), true, true), 50_000);
        manual.onFailed(failure, 50_000);

        assertFalse(manual.isDue(incident, MEMBERS, 50_000));
    }

    @Test
    void aSeriesTakesNoRisk() {
        startSeries();
        choose(notice(RETRIES, B, 2));

        manual.onFailed(failure, 50_000);

        assertFalse(manual.isDue(incident, MEMBERS, 50_000));
    }

    private void startSeries() {
        failAll();
        manual.add(new SkipRequest(CALL.position(), "00000001", Scope.SERIES, 1_000, outcomes::add), failure, 0);
        manual.onSkipped(failure);
        manual.onRecovered(40_000);
    }

    @Test
    void aLaterFailureUsesTheSlotsThatAnEarlierOneHasRead() {
        var later = new Skip(new Position(41, 0), 0, "");
        choose(sent(6, 6));
        choose(new FailureNotice(FAILED, B, 1, later).toCommand(), notice(FAILED, A, 1));

        LogAfterFailure continued = log.continueAt(41);

        assertEquals(42, continued.lastSlot());
        assertEquals(List.of(new FailureNotice(FAILED, B, 1, later)), continued.noticesOf(later));
        assertEquals(List.of(), continued.noticesOf(CALL));
        var call = new FailedCall(later, FailedCall.Kind.COMMAND, List.of(), "x.Odd");
        assertFalse(continued.showsResultOf(new ApplyFailure(call, 1, sent(5, 0), true, true)));
        assertEquals(43, log.continueAt(43).lastSlot());
    }
}
