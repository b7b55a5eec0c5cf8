// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.world;

import io.paxos.internal.message.FrameFormat;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.simulation.fault.PieceCorruption;
import io.paxos.internal.simulation.host.HostNetwork;
import io.paxos.internal.simulation.node.SimulatedHandshakes;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.trace.TraceEvent.Loss;
import io.paxos.model.NodeId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries frames between nodes. Each directed link has a delay, a bandwidth and a bounded queue, as set in
 * {@link EnvironmentConditions}. A frame that is already in flight arrives even if its link is cut.
 *
 * <p>The sender must know the receiver's address, and the receiver must admit the sender. {@link SimulatedTransport}
 * has the rules. Otherwise the frame is lost as if the link were cut.
 */
public final class SimulatedNetwork {

    private static final long BACKLOG_MICROS_MAX = 1_000_000;

    /** A receiver notices a backlog once the link has been busy for this long, as with the Netty transport. */
    private static final long BACKLOG_MICROS_MIN = 20_000;

    private static final int REMEMBERED_FRAMES = 64;
    private static final int FRAME_BUFFER_BYTES = 64 << 10;

    /** The content of a packet. If the packet is duplicated or replayed, these methods are called more than once. */
    public interface Payload {
        void onArrival();

        default void onLoss(Loss loss) {}
    }

    private record Packet(SimulatedNode from, SimulatedNode to, int bytes, Payload payload) {}

    /** A protocol message between two nodes. Its delivery or loss becomes a trace event. */
    private final class TracedFrame implements Payload {
        private final long id;
        private final SimulatedTransport from;
        private final SimulatedNode to;
        private final String address;
        private final MessageFrame frame;
        private final int bytes;
        private final BooleanSupplier isWelcome;

        TracedFrame(long id, SimulatedTransport from, SimulatedNode to, MessageFrame frame, int bytes) {
            this.id = id;
            this.from = from;
            this.to = to;
            this.address = addresses.addressOf(to.id());
            this.frame = frame;
            this.bytes = bytes;
            this.isWelcome =
                    handshakes == null ? () -> true : handshakes.onSending(from.self, to.id(), frame.message());
        }

        @Override
        public void onArrival() {
            Loss loss = deliver();
            if (loss == null) {
                recorder.dispatch(new TraceEvent.MessageDelivered(
                        scheduler.nowMicros(), id, from.self, to.id(), frame.message()));
            } else {
                onLoss(loss);
            }
        }

        private @Nullable Loss deliver() {
            if (hosts != null) {
                return hosts.deliver(to.id(), frame, bytes);
            }

            boolean refused =
                    to.isUp() && !(connections.isAccepted(from, to.id(), address) && isWelcome.getAsBoolean());
            return refused ? Loss.CUT : to.receive(frame, bytes);
        }

        @Override
        public void onLoss(Loss loss) {
            recorder.dispatch(new TraceEvent.MessageDropped(
                    scheduler.nowMicros(), id, from.self, to.id(), frame.message(), loss));
        }
    }

    private final VirtualTimeScheduler scheduler;
    private final EventRecorder recorder;
    private final SplittableRandom random;
    private final PieceCorruption pieceCorruption;
    private final List<SimulatedNode> nodes;
    private final EnvironmentConditions conditions;
    private final boolean encodes;
    private final AddressBook addresses = new AddressBook();
    private final PeerConnections connections = new PeerConnections(this::isCut);
    private final int[][] cutCounts;
    private final long[][] busySinceMicros;
    private final long[][] busyUntilMicros;
    private final long[][] lastArrivalMicros;
    private final @Nullable Packet[] replayCandidates = new @Nullable Packet[REMEMBERED_FRAMES];
    private ByteBuffer buffer = ByteBuffer.allocate(FRAME_BUFFER_BYTES);
    private long lastFrameId;
    private @Nullable RegionMap regions;
    private @Nullable HostNetwork hosts;
    private @Nullable SimulatedHandshakes handshakes;

    /** The network whose links carry the packets. All groups share those of their hosts. */
    private SimulatedNetwork links = this;

    private boolean isMuted;
    private NodeId busySender = NodeId.NONE;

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
        this.cutCounts = new int[nodes.size()][nodes.size()];
        this.busySinceMicros = new long[nodes.size()][nodes.size()];
        this.busyUntilMicros = new long[nodes.size()][nodes.size()];
        this.lastArrivalMicros = new long[nodes.size()][nodes.size()];
    }

    /**
     * Lets new frames overtake the long queue of a throttled link, as a new connection would. Queued frames keep their
     * arrival times, so the fault would otherwise outlast its end by seconds.
     */
    public void bypassBacklogs() {
        for (int from = 0; from < busyUntilMicros.length; from++) {
            for (int to = 0; to < busyUntilMicros.length; to++) {
                if (busyUntilMicros[from][to] - scheduler.nowMicros() > BACKLOG_MICROS_MAX) {
                    lastArrivalMicros[from][to] = 0;
                }
            }
        }
    }

    /** Limits the bandwidth and the queue of every link. The queues start empty. */
    public void throttle(long bytesPerMilli, long queueBytesMax) {
        conditions.setBandwidth(bytesPerMilli, queueBytesMax);
        for (long[] ofSender : busyUntilMicros) {
            Arrays.fill(ofSender, 0);
        }
    }

    /** Returns the nodes whose link to the receiver has been busy without a break, and still is. */
    public Set<NodeId> backloggedSenders(SimulatedNode receiver) {
        if (conditions.bytesPerMilli == 0) {
            return busySender.isNone() || busySender.equals(receiver.id()) ? Set.of() : Set.of(busySender);
        }
        Set<NodeId> senders = new TreeSet<>();
        long nowMicros = scheduler.nowMicros();
        for (SimulatedNode sender : nodes) {
            boolean isBusy = busyUntilMicros[sender.index()][receiver.index()] > nowMicros
                    && nowMicros - busySinceMicros[sender.index()][receiver.index()] >= BACKLOG_MICROS_MIN;
            if (isBusy && !isCut(sender.id(), receiver.id())) {
                senders.add(sender.id());
            }
        }
        return senders;
    }

    /** Returns the delay for each peer that the sender reaches, while the links are congested. */
    public Map<NodeId, Duration> congestedPeers(SimulatedTransport sender) {
        if (conditions.congestionMillis == 0) {
            return Map.of();
        }
        Map<NodeId, Duration> delays = new TreeMap<>();
        for (SimulatedNode peer : nodes) {
            if (!peer.id().equals(sender.self) && reaches(sender, peer.id())) {
                delays.put(peer.id(), Duration.ofMillis(conditions.congestionMillis));
            }
        }
        return Collections.unmodifiableMap(delays);
    }

    /** Lets the fast links from one node count as backlogged, as an endless transfer would. */
    public void setBusySender(NodeId sender) {
        busySender = sender;
    }

    /** Adds the delays between regions to all later packets. */
    public void setRegions(RegionMap placement) {
        regions = placement;
    }

    /** Sends all frames through hosts, whose links are those of the other network. */
    void runOn(HostNetwork hostNetwork, SimulatedNetwork ofHosts) {
        hosts = hostNetwork;
        links = ofHosts;
    }

    /** Drops all frames of this network from now on. Networks that share its links are not affected. */
    public void mute() {
        isMuted = true;
    }

    public void unmute() {
        isMuted = false;
    }

    /** Lets all processes that start from now on check the ages of their directories. */
    public void use(SimulatedHandshakes ofProcesses) {
        handshakes = ofProcesses;
    }

    public @Nullable SimulatedHandshakes handshakes() {
        return handshakes;
    }

    public AddressBook addresses() {
        return addresses;
    }

    public PeerConnections connections() {
        return connections;
    }

    /** Returns whether the peer is running, and the sender can connect to it unless the link is cut. */
    public boolean reaches(SimulatedTransport sender, NodeId peer) {
        if (hosts != null) {
            return hosts.connects(sender.self, peer);
        }
        String address = addresses.addressOf(peer);
        return sender.connectsTo(peer, address) && connections.isAccepted(sender, peer, address);
    }

    // ---- cuts -----------------------------------------------------------------------------------------------

    /** Cuts one direction. Each cut needs its own {@link #restore}. */
    public void cut(TraceEvent.Link link) {
        cutCounts[link.from().number() - 1][link.to().number() - 1]++;
    }

    public void restore(TraceEvent.Link link) {
        cutCounts[link.from().number() - 1][link.to().number() - 1]--;
        connections.reconcile();
    }

    private boolean isCut(NodeId from, NodeId to) {
        return links.cutCounts[from.number() - 1][to.number() - 1] > 0;
    }

    // ---- frames ---------------------------------------------------------------------------------------------

    /** Records a frame as sent. It leaves when the result runs. */
    public Runnable prepareSend(SimulatedTransport from, NodeId receiver, MessageFrame frame) {
        SimulatedNode to = nodes.get(receiver.number() - 1);
        MessageFrame carried = conditions.damagedPiecesPerMille > 0
                ? pieceCorruption.maybeCorrupt(frame, conditions.damagedPiecesPerMille)
                : frame;
        int bytes;
        if (encodes) {
            carried = encodeAndDecode(carried);
            bytes = buffer.limit();
        } else {
            bytes = FrameFormat.encodedLength(carried);
        }
        long id = ++lastFrameId;
        recorder.dispatch(
                new TraceEvent.MessageSent(scheduler.nowMicros(), id, from.self, receiver, carried.message(), bytes));
        TracedFrame traced = new TracedFrame(id, from, to, carried, bytes);
        if (hosts == null ? from.connectsTo(receiver, traced.address) : hosts.connects(from.self, receiver)) {
            return () -> carry(nodes.get(from.self.number() - 1), to, bytes, traced);
        }
        return () -> traced.onLoss(Loss.CUT);
    }

    /** Sends any payload, subject to the current cuts and conditions. */
    public void carry(SimulatedNode from, SimulatedNode to, int bytes, Payload payload) {
        if (isMuted || isCut(from.id(), to.id())) {
            payload.onLoss(Loss.CUT);
        } else {
            links.carry(new Packet(from, to, bytes, payload));
        }
    }

    /** Sends a payload that belongs to no group, so that {@link #mute} does not drop it. */
    public void carryBetweenHosts(SimulatedNode from, SimulatedNode to, int bytes, Payload payload) {
        if (!isCut(from.id(), to.id())) {
            carry(new Packet(from, to, bytes, payload));
        }
    }

    private void carry(Packet packet) {
        if (conditions.lossPerMille > 0 && random.nextInt(1000) < conditions.lossPerMille) {
            packet.payload.onLoss(Loss.LOST);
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
    private MessageFrame encodeAndDecode(MessageFrame frame) {
        int length = FrameFormat.encodedLength(frame);
        if (length > buffer.capacity()) {
            buffer = ByteBuffer.allocate(2 * length);
        }
        FrameFormat.encode(frame, buffer.clear());
        buffer.flip();
        MessageFrame decoded = FrameFormat.decode(buffer);
        recorder.addToFingerprint(buffer.getInt(FrameFormat.HEADER_BYTES - Integer.BYTES));
        return decoded;
    }

    private void maybeReplayOldFrame(Packet packet) {
        int index = random.nextInt(REMEMBERED_FRAMES);
        if (random.nextInt(1000) < conditions.replayPerMille) {
            Packet old = replayCandidates[index];
            if (old != null) {
                scheduler.after(1, old.payload::onArrival);
            }
        }
        // Replace stored frames rarely, so that old ones remain. Messages of earlier leaders are the most likely to
        // expose bugs.
        if (replayCandidates[index] == null || random.nextInt(8) == 0) {
            replayCandidates[index] = packet;
        }
    }

    private void transmit(Packet packet) {
        int from = packet.from.index();
        int to = packet.to.index();
        long departureMicros = scheduler.nowMicros();
        if (conditions.bytesPerMilli > 0) {
            long queueMicros = Math.max(0, busyUntilMicros[from][to] - departureMicros);
            if (queueMicros * conditions.bytesPerMilli / 1_000 > conditions.linkQueueBytesMax) {
                packet.payload.onLoss(Loss.LINK_FULL);
                return;
            }
            if (queueMicros == 0) {
                busySinceMicros[from][to] = departureMicros;
            }
            departureMicros += queueMicros + 1_000L * packet.bytes / conditions.bytesPerMilli;
            busyUntilMicros[from][to] = departureMicros;
        }
        long arrivalMicros = departureMicros + conditions.delayMicros(random);
        if (regions != null) {
            arrivalMicros += regions.oneWayMicros(packet.from.id(), packet.to.id());
        }
        if (!conditions.reorders) {
            arrivalMicros = Math.max(arrivalMicros, lastArrivalMicros[from][to]);
            lastArrivalMicros[from][to] = arrivalMicros;
        }
        scheduler.at(arrivalMicros, packet.payload::onArrival);
    }
}
