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

    /** A sent frame with its route and size. */
    private record Packet(long id, SimulatedNode from, SimulatedNode to, Frame frame, int bytes) {}

    private final VirtualTimeScheduler scheduler;
    private final EventRecorder recorder;
    private final SplittableRandom random;
    private final PieceCorruption pieceCorruption;
    private final List<SimulatedNode> nodes;
    private final EnvironmentConditions conditions;
    private final boolean encodes;
    private final int[][] cuts;
    private final long[][] busyUntilMicros;
    private final long[][] lastArrivalMicros;
    private final @Nullable Packet[] replayCandidates = new @Nullable Packet[REMEMBERED_FRAMES];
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
        this.pieceCorruption = new PieceCorruption(scheduler.independentRandom("pieces"));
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
        Frame carried = conditions.damagedPiecesPerMille > 0
                ? pieceCorruption.of(frame, conditions.damagedPiecesPerMille)
                : frame;
        int bytes;
        if (encodes) {
            carried = encodeAndDecode(carried);
            bytes = buffer.limit();
        } else {
            bytes = FrameCodec.encodedLength(carried);
        }
        long id = ++frames;
        recorder.sent(id, from.id(), address, carried.message(), bytes);
        Packet packet = new Packet(id, from, to, carried, bytes);
        if (cuts[from.index()][to.index()] > 0) {
            drop(packet, Loss.CUT);
            return;
        }
        if (conditions.lossPerMille > 0 && random.nextInt(1000) < conditions.lossPerMille) {
            drop(packet, Loss.LOST);
            return;
        }
        if (conditions.replayPerMille > 0) {
            maybeReplayOldFrame(packet);
        }
        transmit(packet);
        if (conditions.duplicatePerMille > 0 && random.nextInt(1000) < conditions.duplicatePerMille) {
            transmit(packet);
        }
    }

    /** Encodes and decodes a frame, as two processes would. */
    private Frame encodeAndDecode(Frame frame) {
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

    private void maybeReplayOldFrame(Packet packet) {
        int place = random.nextInt(REMEMBERED_FRAMES);
        if (random.nextInt(1000) < conditions.replayPerMille) {
            Packet old = replayCandidates[place];
            if (old != null) {
                deliverAt(scheduler.nowMicros() + 1, old);
            }
        }
        // Replace stored frames rarely, so that old ones remain. Messages of earlier leaders are the most likely to
        // expose bugs.
        if (replayCandidates[place] == null || random.nextInt(8) == 0) {
            replayCandidates[place] = packet;
        }
    }

    private void transmit(Packet packet) {
        int from = packet.from.index();
        int to = packet.to.index();
        long leavesMicros = scheduler.nowMicros();
        if (conditions.bytesPerMilli > 0) {
            long queueMicros = Math.max(0, busyUntilMicros[from][to] - leavesMicros);
            if (queueMicros * conditions.bytesPerMilli / 1_000 > conditions.linkQueueBytesMax) {
                drop(packet, Loss.LINK_FULL);
                return;
            }
            leavesMicros += queueMicros + 1_000L * packet.bytes / conditions.bytesPerMilli;
            busyUntilMicros[from][to] = leavesMicros;
        }
        long arrivalMicros = leavesMicros + conditions.delayMicros(random);
        if (!conditions.reorders) {
            arrivalMicros = Math.max(arrivalMicros, lastArrivalMicros[from][to]);
            lastArrivalMicros[from][to] = arrivalMicros;
        }
        deliverAt(arrivalMicros, packet);
    }

    private void deliverAt(long atMicros, Packet packet) {
        scheduler.at(atMicros, () -> {
            Loss loss = packet.to.receive(packet.frame, packet.bytes);
            if (loss == null) {
                recorder.delivered(packet.id, packet.from.id(), packet.to.id(), packet.frame.message());
            } else {
                drop(packet, loss);
            }
        });
    }

    private void drop(Packet packet, Loss loss) {
        recorder.dropped(packet.id, packet.from.id(), packet.to.id(), packet.frame.message(), loss);
    }
}
