// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import static io.paxos.internal.protocol.Given.A;
import static io.paxos.internal.protocol.Given.B;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageTable;
import io.paxos.internal.model.Membership;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** One table for each place in the core that classifies messages. A new message must be added to all of them. */
class MessageRoutingTest {

    private static final MemberId REPLACED_B = new MemberId(B.node(), new Incarnation(4_711));

    private static Stepper voter() {
        return Stepper.of(Given.memory(A, Given.members(3)));
    }

    @Test
    void aVoterHasARoleForEveryMessageThatTheDriverDoesNotHandle() {
        MessageTable.assertClassified(MessageRoutingTest::handler, """
                driver: SnapshotRequest SnapshotPiece StateHashes Receiving Addresses MemberState
                driver: SnapshotOrder SnapshotPending Beat Relayed ClockReading WitnessState
                driver: StoredSkips LimitedState Settings FailedAt ComparisonOrder ComparisonAnswer WithheldAnswer
                core: PrefixAge Declaration
                core: ReaderReport ReaderGrant
                core: FoundingGreeting FoundingOffer FoundingAdopted FoundingActivation FoundingRefusal FollowRequest
                core: FollowAnswer Canvass CanvassReply Prepare Promise Accept Accepted Rejected Heartbeat
                core: HeartbeatAck ChosenNotice LeadershipOffer CatchUpRequest CatchUpPage ChosenValues Learned
                core: ReadRound ReadRoundAnswer ReadPointRequest ReadPointAnswer LeaseSurrender Forward ForwardRefused
                core: ClientRefused Remembered Admission ProgressRequest DurableProgress ChangeRequest ChangeAnswer
                """);
    }

    private static String handler(Message message) {
        try {
            voter().hear(B, message);
            return "core";
        } catch (InvariantViolation violation) {
            assertEquals("no role for " + message, violation.getMessage());
            return "driver";
        }
    }

    @Test
    void everyMessageThatRevealsAPromiseIsRemembered() {
        MessageTable.assertClassified(MessageRoutingTest::memory, """
                remembered: Accepted HeartbeatAck Promise Rejected CanvassReply DurableProgress
                no promise: FoundingGreeting FoundingOffer FoundingAdopted FoundingActivation FoundingRefusal
                no promise: FollowRequest FollowAnswer Canvass Prepare Accept Heartbeat ChosenNotice LeadershipOffer
                no promise: CatchUpRequest CatchUpPage SnapshotRequest SnapshotPiece ChosenValues Learned ReadRound
                no promise: ReadRoundAnswer ReadPointRequest ReadPointAnswer LeaseSurrender Forward ForwardRefused
                no promise: ClientRefused StateHashes Remembered
                no promise: Receiving Addresses MemberState Admission ProgressRequest ChangeRequest ChangeAnswer
                no promise: SnapshotOrder SnapshotPending Beat Relayed ClockReading
                no promise: ReaderReport ReaderGrant WitnessState
                no promise: StoredSkips LimitedState Settings FailedAt ComparisonOrder ComparisonAnswer WithheldAnswer
                no promise: PrefixAge Declaration
                """);
    }

    private static String memory(Message message) {
        if (handler(message).equals("driver")) {
            return "no promise";
        }
        Stepper voter = voter();
        voter.hear(B, message);
        Effects effects = voter.step(new Event.PeerStarted(B));
        return Stepper.messagesIn(effects.sendNow(), Message.Remembered.class).isEmpty() ? "no promise" : "remembered";
    }

    /** This voter has no chosen values and knows no leader, so it has no answer to a request for a read point. */
    @Test
    void aVoterAnswersOnlyRequestsOfANodeWithoutAVote() {
        MessageTable.assertClassified(message -> reaction(voter(), REPLACED_B, message), """
                reacts: FoundingGreeting FoundingActivation FollowRequest CatchUpRequest Forward
                reacts: ProgressRequest ChangeRequest ChangeAnswer
                silent: Admission DurableProgress Receiving Addresses MemberState
                silent: SnapshotOrder SnapshotPending Beat Relayed ClockReading ReaderReport ReaderGrant WitnessState
                silent: StoredSkips LimitedState Settings FailedAt ComparisonOrder ComparisonAnswer WithheldAnswer
                silent: PrefixAge Declaration
                silent: FoundingOffer FoundingAdopted FoundingRefusal FollowAnswer Canvass CanvassReply Prepare
                silent: Promise Accept Accepted Rejected Heartbeat HeartbeatAck ChosenNotice LeadershipOffer
                silent: CatchUpPage SnapshotRequest SnapshotPiece ChosenValues Learned ReadRound ReadRoundAnswer
                silent: ReadPointRequest ReadPointAnswer LeaseSurrender ForwardRefused ClientRefused
                silent: StateHashes Remembered
                """);
    }

    /** The sample answers match no request of this learner. It only passes on the refusal of a client. */
    @Test
    void aLearnerIgnoresElectionsAndVotes() {
        Membership membership = new Membership(1, List.of(A, B), List.of(Given.D.node()), Given.MAJORITY, Given.ALPHA);
        MessageTable.assertClassified(
                message -> reaction(Stepper.of(Given.memory(Given.D, membership)), B, message), """
                reacts: Heartbeat ChosenNotice CatchUpRequest ChosenValues ClientRefused Learned ProgressRequest
                silent: Receiving Addresses MemberState CatchUpPage Admission DurableProgress ChangeRequest ChangeAnswer
                silent: SnapshotOrder SnapshotPending Beat Relayed ClockReading ReaderReport ReaderGrant WitnessState
                silent: StoredSkips LimitedState Settings FailedAt ComparisonOrder ComparisonAnswer WithheldAnswer
                silent: PrefixAge Declaration
                silent: FoundingGreeting FoundingOffer FoundingAdopted FoundingActivation FoundingRefusal
                silent: FollowRequest FollowAnswer Canvass CanvassReply Prepare Promise Accept Accepted Rejected
                silent: HeartbeatAck LeadershipOffer SnapshotRequest SnapshotPiece ReadRound ReadRoundAnswer
                silent: ReadPointRequest ReadPointAnswer LeaseSurrender Forward ForwardRefused
                silent: StateHashes Remembered
                """);
    }

    private static String reaction(Stepper receiver, MemberId sender, Message message) {
        return receiver.hear(sender, message).equals(Effects.NONE) ? "silent" : "reacts";
    }
}
