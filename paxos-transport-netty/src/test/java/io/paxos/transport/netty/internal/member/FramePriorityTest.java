// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import static io.paxos.transport.netty.internal.member.Fixtures.accept;
import static io.paxos.transport.netty.internal.member.Fixtures.heartbeat;
import static io.paxos.transport.netty.internal.member.Fixtures.notice;
import static io.paxos.transport.netty.internal.member.Fixtures.piece;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.message.FrameFormat;
import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.message.SampleMessages;
import io.paxos.internal.model.Command;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks which frames may overtake others. Frames whose order matters must share a priority, even if small. */
class FramePriorityTest {

    private static FramePriority of(MessageFrame frame) {
        return FramePriority.of(frame.message(), FrameFormat.encodedLength(frame));
    }

    @Test
    void everyMessageTypeHasItsExpectedUrgency() {
        Map<FramePriority, Set<Class<?>>> expected = Map.of(
                FramePriority.BULK,
                Set.of(Message.CatchUpPage.class, Message.SnapshotPiece.class),
                FramePriority.VALUES,
                Set.of(
                        Message.Accept.class,
                        Message.ChosenNotice.class,
                        Message.ChosenValues.class,
                        Message.Forward.class,
                        Message.Relayed.class),
                FramePriority.URGENT,
                Set.of(
                        Message.FoundingGreeting.class,
                        Message.ClockReading.class,
                        Message.ReaderReport.class,
                        Message.ReaderGrant.class,
                        Message.WitnessState.class,
                        Message.StoredSkips.class,
                        Message.PrefixAge.class,
                        Message.FailedAt.class,
                        Message.ComparisonOrder.class,
                        Message.ComparisonAnswer.class,
                        Message.WithheldAnswer.class,
                        Message.LimitedState.class,
                        Message.Settings.class,
                        Message.Declaration.class,
                        Message.FoundingOffer.class,
                        Message.FoundingAdopted.class,
                        Message.FoundingActivation.class,
                        Message.FoundingRefusal.class,
                        Message.FollowRequest.class,
                        Message.FollowAnswer.class,
                        Message.Canvass.class,
                        Message.CanvassReply.class,
                        Message.Prepare.class,
                        Message.Promise.class,
                        Message.Accepted.class,
                        Message.Rejected.class,
                        Message.Heartbeat.class,
                        Message.HeartbeatAck.class,
                        Message.LeadershipOffer.class,
                        Message.CatchUpRequest.class,
                        Message.SnapshotRequest.class,
                        Message.Learned.class,
                        Message.ReadRound.class,
                        Message.ReadRoundAnswer.class,
                        Message.ReadPointRequest.class,
                        Message.ReadPointAnswer.class,
                        Message.LeaseSurrender.class,
                        Message.ForwardRefused.class,
                        Message.ClientRefused.class,
                        Message.StateHashes.class,
                        Message.Admission.class,
                        Message.ChangeRequest.class,
                        Message.ChangeAnswer.class,
                        Message.Receiving.class,
                        Message.Addresses.class,
                        Message.MemberState.class,
                        Message.SnapshotOrder.class,
                        Message.SnapshotPending.class,
                        Message.Beat.class,
                        Message.ProgressRequest.class,
                        Message.DurableProgress.class,
                        Message.Remembered.class));
        assertEquals(
                Set.of(Message.class.getPermittedSubclasses()),
                expected.values().stream().flatMap(Set::stream).collect(Collectors.toSet()),
                "a new message needs an entry in this table");
        Map<FramePriority, Set<Class<?>>> actual = new EnumMap<>(FramePriority.class);
        for (Message message : SampleMessages.all()) {
            actual.computeIfAbsent(FramePriority.of(message, 100), _ -> new HashSet<>())
                    .add(message.getClass());
        }
        assertEquals(expected, actual);
    }

    @Test
    void heartbeatsOvertakeValuesAndBulk() {
        assertEquals(FramePriority.URGENT, of(heartbeat(1, 1, 1)));
        assertEquals(FramePriority.BULK, of(piece(1, 1, 10)));
        assertEquals(FramePriority.VALUES, of(accept(1, 1, 60_000)));
    }

    @Test
    void smallValuesAndChosenNoticesShareOnePriority() {
        MessageFrame nine = accept(1, 1, 10);
        assertEquals(FramePriority.VALUES, of(nine));
        assertEquals(FramePriority.VALUES, of(notice(1, 1)));
        assertEquals(
                FramePriority.VALUES,
                FramePriority.of(
                        new Message.ChosenValues(List.of(((Message.Accept) nine.message()).proposal()), 9), 60));
    }

    /** If the commands of a session were reordered, all of them would have to be resent. */
    @Test
    void smallForwardedCommandsAreNotUrgent() {
        assertEquals(FramePriority.VALUES, FramePriority.of(new Message.Forward(1, List.of(Command.tick())), 60));
    }

    @Test
    void largeFrameIsNeverUrgent() {
        Message any = heartbeat(1, 1, 1).message();
        assertEquals(FramePriority.URGENT, FramePriority.of(any, TransportLimits.SMALL_FRAME_BYTES_MAX));
        assertEquals(FramePriority.VALUES, FramePriority.of(any, TransportLimits.SMALL_FRAME_BYTES_MAX + 1));
    }
}
