// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.failure;

import static io.paxos.internal.node.failure.FailureNotice.Kind.FAILED;
import static io.paxos.internal.node.failure.FailureNotice.Kind.FAILED_IN_REPLAY;
import static io.paxos.internal.node.failure.FailureNotice.Kind.RETRIES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.node.driver.failure.SkipRequest.Outcome;
import io.paxos.internal.node.driver.failure.SkipRequest.Result;
import io.paxos.internal.node.failure.ApplyFailure;
import io.paxos.internal.node.failure.FailedCall;
import io.paxos.internal.node.failure.FailureNotice;
import io.paxos.internal.node.failure.SkipCodec;
import io.paxos.message.Skip;
import io.paxos.model.Ballot;
import io.paxos.model.Batch;
import io.paxos.model.Command;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.Membership;
import io.paxos.model.MembershipHistory;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.model.Proposal;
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

    private final ApplyFailure failure = new ApplyFailure(
            new FailedCall(CALL, FailedCall.Kind.COMMAND, List.of(), "x.Odd"), 1, sent(5, 0), true, true);
    private final Incident incident = new Incident(failure);
    private final SkipProposer manual = new SkipProposer(false, SETTLE_MILLIS);
    private final SkipProposer automatic = new SkipProposer(true, SETTLE_MILLIS);
    private final List<Outcome> outcomes = new ArrayList<>();

    private static Command sent(long sequence, long acknowledgedBelow) {
        return new Command(Command.Kind.COMMAND, SENDER, 1, sequence, acknowledgedBelow, new byte[0]);
    }

    private static Command notice(FailureNotice.Kind kind, MemberId member, long boot) {
        return new FailureNotice(kind, member, boot, CALL).toCommand();
    }

    private void choose(Command... commands) {
        incident.read(new Proposal(
                incident.lastSlot() + 1, new Ballot(1, A), new Batch(0, 0, 0, List.of(commands)).encode()));
    }

    private void failBoth() {
        choose(notice(FAILED, A, 1), notice(FAILED, B, 1));
    }

    private void request(boolean force) {
        manual.add(new SkipRequest(CALL.position(), "00000001", force, 1_000, outcomes::add), failure, 0);
    }

    private void assertNeedsForce(String reason, MembershipHistory members) {
        assertFalse(automatic.isDue(incident, members, SETTLE_MILLIS));
        request(false);
        assertFalse(manual.isDue(incident, members, SETTLE_MILLIS));
        assertEquals(List.of(new Outcome(Result.REFUSED, reason + ". Force accepts that")), outcomes);
        request(true);
        assertFalse(manual.isDue(incident, members, SETTLE_MILLIS - 1), "a member may be about to answer");
        assertTrue(manual.isDue(incident, members, SETTLE_MILLIS));
    }

    private void assertNeverSkipped(String reason) {
        assertFalse(automatic.isDue(incident, MEMBERS, SETTLE_MILLIS));
        request(true);
        assertFalse(manual.isDue(incident, MEMBERS, SETTLE_MILLIS));
        assertEquals(List.of(new Outcome(Result.REFUSED, reason)), outcomes);
    }

    @Test
    void theFailureOfEveryFullVoterSufficesButOnlyARequestOrTheSettingSkips() {
        failBoth();
        incident.observe(Map.of(W.node(), 41L));

        assertFalse(manual.isDue(incident, MEMBERS, 0));
        assertTrue(automatic.isDue(incident, MEMBERS, 0));
        request(false);
        assertTrue(manual.isDue(incident, MEMBERS, 0));
        assertFalse(incident.isOutvoted(MEMBERS));
    }

    @Test
    void aRetryWithdrawsAFailureAlsoIfALateCopyOfThatFollows() {
        failBoth();
        choose(notice(RETRIES, B, 2), notice(FAILED, B, 1));

        assertNeedsForce("[n2] has not answered, and may have applied the command", MEMBERS);
    }

    @Test
    void aLateCopyOfARetryDoesNotWithdrawTheFailureThatHasFollowedIt() {
        choose(notice(FAILED, A, 1), notice(RETRIES, B, 2), notice(FAILED, B, 2), notice(RETRIES, B, 2));

        assertTrue(automatic.isDue(incident, MEMBERS, 0));
    }

    @Test
    void aFailureAtAnotherCallOrInAnotherDirectoryDoesNotCount() {
        var otherCall = new FailureNotice(FAILED, B, 1, new Skip(CALL.position(), 1, ""));
        var otherDirectory = new MemberId(B.node(), new Incarnation(23));
        choose(notice(FAILED, A, 1), otherCall.toCommand(), notice(FAILED, otherDirectory, 1));
        incident.observe(Map.of(B.node(), 39L));

        assertNeedsForce("[n2] has not answered, and may have applied the command", MEMBERS);
    }

    @Test
    void aFailureInAReplayNeedsForce() {
        choose(notice(FAILED, A, 1), notice(FAILED_IN_REPLAY, B, 2));

        assertNeedsForce(
                "[n2] has failed only in a replay, and may have applied the command before a restart", MEMBERS);
    }

    @Test
    void aRunningLearnerThatHasNotFailedNeedsForce() {
        failBoth();
        incident.observe(Map.of(L.node(), 39L));

        assertNeedsForce("[n4] has no vote, and not failed at the command", MEMBERS);
    }

    @Test
    void aChangeOfTheMembersAfterTheCommandNeedsForce() {
        failBoth();

        assertNeedsForce(
                "the members have changed since, and a former one may have applied the command",
                new MembershipHistory(1, 41, MEMBERSHIP, 49, null));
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

    private static List<String> risksOf(FailedCall.Kind kind) {
        var call = new FailedCall(CALL, kind, List.of(), "x.Odd");
        var ofKind = new Incident(new ApplyFailure(call, 1, sent(5, 0), true, true));
        Batch notices = new Batch(0, 0, 0, List.of(notice(FAILED, A, 1), notice(FAILED, B, 1)));
        ofKind.read(new Proposal(41, new Ballot(1, A), notices.encode()));
        return ofKind.risks(MEMBERS);
    }

    @Test
    void aRequestWithAnotherChecksumIsRefused() {
        manual.add(new SkipRequest(CALL.position(), "00000002", true, 1_000, outcomes::add), failure, 0);

        assertEquals(
                List.of(Result.REFUSED), outcomes.stream().map(Outcome::result).toList());
    }

    @Test
    void aVoterThatHasNotReachedTheCommandIsAwaited() {
        choose(notice(FAILED, A, 1));
        incident.observe(Map.of(B.node(), 39L));

        assertNeverSkipped("[n2] has answered, but not failed at the command");
    }

    @Test
    void aVoterThatHasAppliedTheCommandIsRememberedWhenItStops() {
        choose(notice(FAILED, A, 1));
        incident.observe(Map.of(B.node(), 40L, W.node(), 40L));
        assertTrue(incident.isOutvoted(MEMBERS));
        incident.observe(Map.of(W.node(), 40L));

        assertFalse(incident.isOutvoted(MEMBERS));
        assertNeverSkipped("[n2] has applied the command, so the fault is local or not deterministic");
    }

    @Test
    void aCommandWhoseResultTheSenderHasReceivedIsNeverSkipped() {
        failBoth();
        choose(sent(6, 5));
        assertTrue(automatic.isDue(incident, MEMBERS, 0));
        choose(sent(7, 6));

        assertNeverSkipped("the sender has received the command's result, so start the build that has applied it");
    }

    @Test
    void aLaterProcessOfTheSenderAcknowledgesOnlyItsOwnCommands() {
        failBoth();
        choose(new Command(Command.Kind.COMMAND, SENDER, 2, 7, 6, new byte[0]));

        assertTrue(automatic.isDue(incident, MEMBERS, 0));
    }

    @Test
    void aVoterThatAChangeIsRemovingStillCounts() {
        var withoutB = new Membership(2, List.of(A), List.of(), new QuorumSystem.Majority(), 8);
        choose(notice(FAILED, A, 1));
        incident.observe(Map.of(B.node(), 40L));

        assertEquals(List.of(B.node()), incident.passedVoters(new MembershipHistory(1, 39, withoutB, 47, MEMBERSHIP)));
    }

    @Test
    void aRequestIsNotRefusedWhileTheMemberThatHasPassedMayHaveSkipped() {
        failBoth();
        incident.observe(Map.of(B.node(), 42L));
        request(false);

        assertFalse(manual.isDue(incident, MEMBERS, SETTLE_MILLIS));
        assertEquals(List.of(), outcomes);
    }

    @Test
    void aSecondRequestDoesNotReplaceTheFirst() {
        request(false);
        request(true);
        manual.onSkipped(0);

        assertEquals(
                List.of(Result.UNKNOWN, Result.SKIPPED),
                outcomes.stream().map(Outcome::result).toList());
    }

    @Test
    void aSkipIsVoidAfterAnySlotOrCommandThatItsSenderHasNotSeen() {
        failBoth();
        Command skip = SkipCodec.commandFor(42, CALL);
        choose(notice(RETRIES, B, 2), skip);
        choose(skip);
        assertNull(incident.decision());

        choose(SkipCodec.commandFor(44, CALL));
        assertEquals(CALL, incident.decision());
    }

    @Test
    void aRequestWhoseSkipIsInFlightAtItsTimeoutHasAnUnknownOutcome() {
        failBoth();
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
    void automaticSkipsPauseAfterTenInAMinute() {
        failBoth();
        for (int second = 0; second < 10; second++) {
            assertTrue(automatic.isDue(incident, MEMBERS, 1_000L * second));
            automatic.onSkipped(1_000L * second);
        }

        assertFalse(automatic.isDue(incident, MEMBERS, 59_999));
        assertTrue(automatic.isDue(incident, MEMBERS, 60_000));
    }
}
