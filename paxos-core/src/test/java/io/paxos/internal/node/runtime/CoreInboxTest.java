// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.host.HostParts;
import io.paxos.internal.message.FrameFormat;
import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.CountedMemory;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.driver.Driver;
import io.paxos.internal.node.work.NodeEnvironment;
import io.paxos.internal.node.work.SoleVoter;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

class CoreInboxTest {

    private static final MessageFrame FRAME = new MessageFrame(
            new FoundingId(1, 2), 0, new MemberId(new NodeId(2), new Incarnation(3)), 1, new Message.Canvass(5, 0));

    private final StopSignal stop = new StopSignal();
    private final HostParts host = new HostParts();
    private final HostParts.Load load = new HostParts.Load();
    private final CoreInbox inbox =
            new CoreInbox(host.newReplica(load), 3L * FrameFormat.encodedLength(FRAME), false, stop, message -> {});

    @Test
    void everyInputEndsTheSkippingOfTicks() {
        List<Runnable> producers = List.of(
                () -> inbox.put(driver -> {}),
                () -> inbox.putWithoutWakeup(driver -> {}),
                () -> inbox.putAndRun(driver -> {}),
                () -> inbox.receive(FRAME),
                () -> inbox.receive(List.of(FRAME)));
        load.hasInputs = () -> !inbox.isEmpty();

        for (Runnable producer : producers) {
            HostParts.sleepFor(inbox.ticks(), 1, load);
            assertTrue(inbox.ticks().isAsleep());
            producer.run();
            assertFalse(inbox.ticks().isAsleep());
            HostParts.sleepFor(inbox.ticks(), 1, load);
            assertFalse(inbox.ticks().isAsleep(), "the input still waits");
            assertEquals(1, inbox.poll().size());
        }
    }

    @Test
    void framesBeyondTheBoundAreDroppedAndCountedOnce() {
        for (int i = 0; i < 5; i++) {
            inbox.receive(FRAME);
        }
        assertEquals(3, inbox.poll().size());
        assertEquals(2, inbox.takeDropped());
        assertEquals(0, inbox.takeDropped());
    }

    @Test
    void onlyAQueuedPieceHoldsItsMemoryUntilTheNodeEnds() {
        var memory = new CountedMemory(1_000);
        var piece = new Message.SnapshotPiece(1, new SnapshotId(9, 1_000, 5), 0, Value.borrow(memory));
        MessageFrame frame = new MessageFrame(FRAME.founding(), 0, FRAME.sender(), 1, piece);
        inbox.receive(frame);
        inbox.receive(frame);
        assertEquals(1, inbox.takeDropped());
        assertEquals(2, memory.references());

        inbox.releasePieces();
        inbox.poll().get(0).applyTo(null); // reaches no driver
        assertEquals(1, memory.references());
    }

    /** With its headers, a catch-up page can exceed the inbox limit. If dropped, the node would never catch up. */
    @Test
    void aFrameLongerThanTheBoundIsTakenWhenNothingElseWaits() {
        CoreInbox narrow = new CoreInbox(NodeEnvironment.alone(new NodeId(1)), 1, false, stop, message -> {});
        narrow.receive(FRAME);
        narrow.receive(FRAME);
        assertEquals(1, narrow.poll().size());
        assertEquals(1, narrow.takeDropped());
    }

    @Test
    void inputsOtherThanFramesAreNeverDropped() {
        for (int i = 0; i < 5; i++) {
            inbox.receive(FRAME);
            inbox.put(Driver::endIteration);
        }
        assertEquals(3 + 5, inbox.poll().size());
    }

    @Test
    void stoppingNodeAcceptsNoFrame() {
        stop.close();
        inbox.receive(FRAME);
        assertEquals(0, inbox.poll().size());
        assertEquals(0, inbox.takeDropped());
    }

    @Test
    void theInboxDropsValuesButNotOtherFramesOfAReplicaAboveItsShare() {
        CoreInbox inbox = new CoreInbox(host.newReplica(load), 1 << 20, false, stop, message -> {});
        load.valueBytes = 301;
        host.ticks.tick(0, Runnable::run);
        MemberId sender = new MemberId(new NodeId(2), new Incarnation(2));
        for (Message message : List.of(
                new Message.ChosenValues(((ApplyTask.Slots) SoleVoter.slot(1)).chosen(), 1),
                new Message.ProgressRequest(1))) {
            inbox.receive(new MessageFrame(new FoundingId(1, 1), 0, sender, 1, message));
        }
        assertEquals(1, inbox.takeDropped());
        assertEquals(1, inbox.poll().size());
    }
}
