// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.message.Frame;
import io.paxos.message.FrameCodec;
import io.paxos.model.NodeId;
import io.paxos.simulation.trace.TraceEvent;
import io.paxos.simulation.trace.TraceEvent.Loss;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Carries frames between nodes. Each directed link has a delay, a bandwidth and a bounded queue, as set in
 * {@link EnvironmentConditions}. A frame that is already in flight arrives even if its link is cut.
 */
final class SimulatedNetwork {

    private static final int REMEMBERED_FRAMES = 64;
    private static final int FRAME_BUFFER_BYTES = 64 << 10;

    /** A frame that can be replayed. */
    private record Carried(long id, SimulatedNode from, SimulatedNode to, Frame frame, int bytes) {}

    private final VirtualTimeScheduler scheduler;
    private final EventRecorder recorder;
    private final SplittableRandom random;
    private final PieceCorruption pieces;
    private final List<SimulatedNode> nodes;
    private final EnvironmentConditions conditions;
    private final boolean encodes;
    private final int[][] cuts;
    private final long[][] busyUntilMicros;
    private final long[][] lastArrivalMicros;
    private final @Nullable Carried[] remembered = new @Nullable Carried[REMEMBERED_FRAMES];
    private ByteBuffer buffer = ByteBuffer.allocate(FRAME_BUFFER_BYTES);
    private long frames;

    /** @param encodes whether frames pass through the codec */
    SimulatedNetwork(
            VirtualTimeScheduler scheduler,
            EventRecorder recorder,
            List<SimulatedNode> nodes,
            EnvironmentConditions conditions,
            boolean encodes) {
        this.scheduler = scheduler;
        this.recorder = recorder;
        this.random = scheduler.newRandom();
        this.pieces = new PieceCorruption(scheduler.independentRandom("pieces"));
        this.nodes = nodes;
        this.conditions = conditions;
        this.encodes = encodes;
        this.cuts = new int[nodes.size()][nodes.size()];
        this.busyUntilMicros = new long[nodes.size()][nodes.size()];
        this.lastArrivalMicros = new long[nodes.size()][nodes.size()];
    }

    // ---- cuts -----------------------------------------------------------------------------------------------

    /** Cuts one direction. Each cut needs its own {@link #restore}. */
    void cut(TraceEvent.Link link) {
        cuts[link.from().number() - 1][link.to().number() - 1]++;
    }

    void restore(TraceEvent.Link link) {
        cuts[link.from().number() - 1][link.to().number() - 1]--;
    }

    // ---- frames ---------------------------------------------------------------------------------------------

    void send(SimulatedNode from, NodeId address, Frame frame) {
        SimulatedNode to = nodes.get(address.number() - 1);
        Frame carried =
                conditions.damagedPiecesPerMille > 0 ? pieces.of(frame, conditions.damagedPiecesPerMille) : frame;
        int bytes;
        if (encodes) {
            carried = throughBytes(carried);
            bytes = buffer.limit();
        } else {
            bytes = FrameCodec.encodedLength(carried);
        }
        long id = ++frames;
        recorder.sent(id, from.id(), address, carried.message(), bytes);
        Carried whole = new Carried(id, from, to, carried, bytes);
        if (cuts[from.index()][to.index()] > 0) {
            drop(whole, Loss.CUT);
            return;
        }
        if (conditions.lossPerMille > 0 && random.nextInt(1000) < conditions.lossPerMille) {
            drop(whole, Loss.LOST);
            return;
        }
        if (conditions.replayPerMille > 0) {
            replaySome(whole);
        }
        carry(whole);
        if (conditions.duplicatePerMille > 0 && random.nextInt(1000) < conditions.duplicatePerMille) {
            carry(whole);
        }
    }

    /** Encodes and decodes a frame, as two processes would. */
    private Frame throughBytes(Frame frame) {
        int length = FrameCodec.encodedLength(frame);
        if (length > buffer.capacity()) {
            buffer = ByteBuffer.allocate(2 * length);
        }
        FrameCodec.encode(frame, buffer.clear());
        buffer.flip();
        Frame read = FrameCodec.decode(buffer);
        recorder.seal(buffer.getInt(FrameCodec.HEADER_BYTES - Integer.BYTES));
        return read;
    }

    private void replaySome(Carried whole) {
        int place = random.nextInt(REMEMBERED_FRAMES);
        if (random.nextInt(1000) < conditions.replayPerMille) {
            Carried old = remembered[place];
            if (old != null) {
                deliverAt(scheduler.nowMicros() + 1, old);
            }
        }
        // Replace frames rarely, because messages of earlier ballots are the dangerous ones.
        if (remembered[place] == null || random.nextInt(8) == 0) {
            remembered[place] = whole;
        }
    }

    private void carry(Carried whole) {
        int from = whole.from.index();
        int to = whole.to.index();
        long leavesMicros = scheduler.nowMicros();
        if (conditions.bytesPerMilli > 0) {
            long waits = Math.max(0, busyUntilMicros[from][to] - leavesMicros);
            if (waits * conditions.bytesPerMilli / 1_000 > conditions.linkQueueBytesMax) {
                drop(whole, Loss.LINK_FULL);
                return;
            }
            leavesMicros += waits + 1_000L * whole.bytes / conditions.bytesPerMilli;
            busyUntilMicros[from][to] = leavesMicros;
        }
        long arrives = leavesMicros + conditions.delayMicros(random);
        if (!conditions.reorders) {
            arrives = Math.max(arrives, lastArrivalMicros[from][to]);
            lastArrivalMicros[from][to] = arrives;
        }
        deliverAt(arrives, whole);
    }

    private void deliverAt(long atMicros, Carried whole) {
        scheduler.at(atMicros, () -> {
            Loss loss = whole.to.receive(whole.frame, whole.bytes);
            if (loss == null) {
                recorder.delivered(whole.id, whole.from.id(), whole.to.id(), whole.frame.message());
            } else {
                drop(whole, loss);
            }
        });
    }

    private void drop(Carried whole, Loss loss) {
        recorder.dropped(whole.id, whole.from.id(), whole.to.id(), whole.frame.message(), loss);
    }
}
