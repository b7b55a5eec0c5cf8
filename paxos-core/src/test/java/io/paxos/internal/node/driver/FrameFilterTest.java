// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.message.MessageTable;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipCommands;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.Value;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.util.List;
import org.junit.jupiter.api.Test;

class FrameFilterTest {

    private static final MemberId A = member(1);
    private static final MemberId LEARNER = member(4);
    private static final MemberId WIPED = new MemberId(A.node(), new Incarnation(77));
    private static final Ballot BALLOT = new Ballot(7, A);
    private static final Founding FOUNDING = new Founding(
            new FoundingId(1, 2),
            new Membership(1, List.of(A, member(2)), List.of(LEARNER.node()), new QuorumSystem.Majority(), 64));

    private final FrameFilter filter = new FrameFilter(new NodeId(2));

    private static MemberId member(int number) {
        return new MemberId(new NodeId(number), new Incarnation(number));
    }

    private boolean admits(MemberId from, Message message) {
        return admits(from, message, false);
    }

    private boolean admits(MemberId from, Message message, boolean journalBehind) {
        return filter.admits(new MessageFrame(FOUNDING.id(), 0, from, 1, message), FOUNDING, journalBehind, false);
    }

    @Test
    void bootsOfDirectoriesOutsideTheMembershipAreForgotten() {
        admits(A, new Message.Learned(3));
        admits(WIPED, new Message.Learned(3));
        raiseFeatureLevel();
        assertEquals(1, filter.bootOf(A));
        assertEquals(0, filter.bootOf(WIPED));
    }

    private void raiseFeatureLevel() {
        filter.onHistory(MembershipHistory.founded(FOUNDING.membership()).after(1, MembershipCommands.featureLevel(1)));
    }

    @Test
    void chosenValuesAreDroppedWhileTheJournalLags() {
        Message values = new Message.ChosenValues(List.of(new Proposal(1, BALLOT, Value.of(new byte[] {1}))), 1);
        assertTrue(admits(A, values));
        assertFalse(admits(A, values, true));
        assertEquals(1, filter.dropped().get(DropReason.JOURNAL_BEHIND));
    }

    @Test
    void newestCatchUpPageIsDeferredWhileTheJournalLags() {
        Message newest = new Message.CatchUpPage(6, 1, List.of(), 0, 1);
        assertFalse(admits(A, new Message.CatchUpPage(5, 1, List.of(), 0, 1), true));
        assertEquals(0, filter.dropped().get(DropReason.JOURNAL_BEHIND));
        assertFalse(admits(A, newest, true));
        assertEquals(1, filter.dropped().get(DropReason.JOURNAL_BEHIND));
        assertEquals(newest, filter.takeDeferredPage().message());
        assertNull(filter.takeDeferredPage());
    }

    @Test
    void everyMessageIsClassifiedByItsAllowedSenders() {
        raiseFeatureLevel();
        MessageTable.assertClassified(this::allowedSenders, """
                any node: FoundingGreeting FoundingOffer FoundingAdopted FoundingActivation FoundingRefusal
                any node: FollowRequest FollowAnswer Admission Declaration
                cluster: StateHashes CatchUpRequest SnapshotRequest Forward ReadPointRequest
                cluster: Learned CatchUpPage SnapshotPiece CanvassReply Promise Accepted Rejected HeartbeatAck
                cluster: ChosenNotice LeadershipOffer ChosenValues ReadRound ReadRoundAnswer ReadPointAnswer
                cluster: LeaseSurrender ForwardRefused ClientRefused Remembered
                cluster: Receiving Addresses MemberState ProgressRequest DurableProgress ChangeRequest ChangeAnswer
                cluster: SnapshotOrder SnapshotPending Beat Relayed ClockReading ReaderReport ReaderGrant WitnessState
                cluster: StoredSkips LimitedState Settings FailedAt ComparisonOrder ComparisonAnswer WithheldAnswer
                cluster: PrefixAge
                cluster: Canvass Prepare Accept Heartbeat
                """);
    }

    @Test
    void declarationOfAnotherClusterIsDropped() {
        var declaration = new Message.Declaration(List.of(A.node()), List.of(), false);
        var frame = new MessageFrame(new FoundingId(3, 4), 0, member(9), 1, declaration);

        assertFalse(filter.admits(frame, FOUNDING, false, false));
        assertTrue(filter.admits(frame, null, false, false));
    }

    private String allowedSenders(Message message) {
        assertTrue(admits(A, message), message::toString);
        if (filter.admits(new MessageFrame(FoundingId.NONE, 0, member(9), 1, message), FOUNDING, false, false)) {
            return "any node";
        }
        assertTrue(admits(WIPED, message), message::toString);
        assertTrue(admits(LEARNER, message), message::toString);
        return "cluster";
    }

    @Test
    void everyMessageIsClassifiedByItsNeedForTheDisk() {
        MessageTable.assertClassified(this::diskThatDrops, """
                slow or full: Accept CatchUpPage ChosenValues
                full: Prepare
                none: FoundingGreeting FoundingOffer FoundingAdopted FoundingActivation FoundingRefusal FollowRequest
                none: FollowAnswer Canvass CanvassReply Promise Accepted Rejected Heartbeat HeartbeatAck ChosenNotice
                none: LeadershipOffer CatchUpRequest SnapshotRequest SnapshotPiece Learned ReadRound ReadRoundAnswer
                none: ReadPointRequest ReadPointAnswer LeaseSurrender Forward ForwardRefused ClientRefused
                none: StateHashes Remembered
                none: Receiving Addresses MemberState Admission ProgressRequest DurableProgress ChangeRequest \
                ChangeAnswer
                none: SnapshotOrder SnapshotPending Beat Relayed ClockReading ReaderReport ReaderGrant WitnessState
                none: StoredSkips LimitedState Settings FailedAt ComparisonOrder ComparisonAnswer WithheldAnswer
                none: PrefixAge Declaration
                """);
    }

    private String diskThatDrops(Message message) {
        boolean slow = !admits(A, message, true);
        boolean full = !filter.admits(new MessageFrame(FOUNDING.id(), 0, A, 1, message), FOUNDING, false, true);
        return (slow ? "slow or " : "") + (full ? "full" : "none");
    }

    @Test
    void onlyALoneFounderWithoutChangesYieldsToAnotherFounding() {
        Founding alone = new Founding(
                new FoundingId(3, 4),
                new Membership(1, List.of(member(2)), List.of(), new QuorumSystem.Majority(), 64));
        Message canvass = new Message.Canvass(5, 0);
        MessageFrame foreign = new MessageFrame(new FoundingId(5, 6), 0, A, 1, canvass);
        assertTrue(filter.revealsSecondFounding(foreign, alone));
        assertFalse(filter.revealsSecondFounding(foreign, FOUNDING));
        assertFalse(filter.revealsSecondFounding(new MessageFrame(alone.id(), 0, A, 1, canvass), alone));
        assertFalse(filter.revealsSecondFounding(
                new MessageFrame(foreign.founding(), 0, A, 1, new Message.Learned(3)), alone));
        raiseFeatureLevel();
        assertFalse(filter.revealsSecondFounding(foreign, alone));
    }
}
