// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.proposer;

import static io.paxos.internal.protocol.Given.A;
import static io.paxos.internal.protocol.Given.B;
import static io.paxos.internal.protocol.Given.C;
import static io.paxos.internal.protocol.Given.command;
import static io.paxos.internal.protocol.Given.members;
import static io.paxos.internal.protocol.Given.memory;
import static io.paxos.internal.protocol.Given.slot;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.protocol.Effects;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.HostView;
import io.paxos.internal.protocol.SlotPace;
import io.paxos.internal.protocol.Stepper;
import io.paxos.internal.protocol.Timing;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The notices of a leader whose slots queue on a crowded host. */
class ChosenNotifierTest {
    private static final long QUEUEING_SLOT_MILLIS = 8;

    private final Stepper leader = Stepper.of(memory(A, members(3)));
    private final List<SlotRange> announced = new ArrayList<>();
    private Ballot ballot = Ballot.NONE;
    private long lastSlot = 1;

    @BeforeEach
    void letSlotsQueue() {
        ballot = leader.lead(B);
        leader.force();
        leader.votes(B, ballot, slot(1));
        var crowded = new HostView.Load(true, false);
        leader.step(new Event.HostViewChanged(
                new HostView(new TreeMap<>(), false, crowded, List.of(), true, 60_000, null)));
        chooseSlotIn(0);
        for (int i = 0; i < 3; i++) {
            chooseSlotIn(QUEUEING_SLOT_MILLIS);
        }
        leader.later(Timing.DEFAULT.heartbeatMillis());
        assertEquals(SlotPace.IDLE, leader.replica.pace());
        announced.clear();
    }

    private void chooseSlotIn(long millis) {
        collect(leader.submit(command(lastSlot++, "x")));
        collect(leader.force());
        collect(leader.later(millis));
        collect(leader.votes(B, ballot, slot(lastSlot)));
    }

    private void collect(Effects effects) {
        for (Effects.Envelope envelope : effects.sendNow()) {
            if (envelope.to().equals(C.node()) && envelope.message() instanceof Message.ChosenNotice notice) {
                announced.add(notice.slots());
            }
        }
    }

    @Test
    void aNoticeWaitsOnlyBrieflyForTheNextAccept() {
        chooseSlotIn(QUEUEING_SLOT_MILLIS);

        collect(leader.later(Timing.DEFAULT.noticeMillis() - 1));
        assertEquals(List.of(), announced);
        collect(leader.later(1));
        assertEquals(List.of(slot(6)), announced);
    }

    @Test
    void transferOfLeadershipEndsTheWait() {
        chooseSlotIn(QUEUEING_SLOT_MILLIS);
        collect(leader.hear(B, new Message.HeartbeatAck(ballot, 1, ballot, ballot, lastSlot - 1, true)));

        collect(leader.step(new Event.TransferRequested(B.node())));

        assertEquals(List.of(slot(6)), announced);
    }

    @Test
    void callerAtAFollowerEndsTheWait() {
        chooseSlotIn(QUEUEING_SLOT_MILLIS);

        collect(leader.hear(C, new Message.ReadPointRequest(1, C.node(), 7)));

        assertEquals(List.of(slot(6)), announced);
    }
}
