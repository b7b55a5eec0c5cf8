// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.host;

import io.paxos.internal.message.FrameFormat;
import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.message.Frame;
import io.paxos.model.NodeId;
import io.paxos.transport.Introduction;
import io.paxos.transport.Transport;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Connects one process of a host to the simulated network. As with sockets, frames leave only at a flush, and those
 * that arrive together form one batch. Checks {@code FramesAreFlushed}: no frame waits for the flush of a later pass.
 */
public final class SimulatedHostTransport implements Transport {
    private final SimulatedHostProcess process;
    private final HostCluster cluster;
    private final SimulatedNode placementNode;

    /** The node that each group last started here. Its network records the frames in the group's trace. */
    private final Map<Integer, SimulatedProcess> senders = new HashMap<>();

    private final List<Runnable> unflushed = new ArrayList<>();
    private final Map<NodeId, List<MessageFrame>> unread = new HashMap<>();
    private long unflushedSinceMicros;
    private long groupFrameMicros;
    private Set<NodeId> peersWithoutBeats = Set.of();
    private Receiver receiver = frame -> {};

    SimulatedHostTransport(SimulatedHostProcess process, HostCluster cluster, SimulatedNode placementNode) {
        this.process = process;
        this.cluster = cluster;
        this.placementNode = placementNode;
    }

    void setSender(int group, SimulatedProcess sender) {
        senders.put(group, sender);
    }

    @Override
    public void start(Introduction self, Receiver frames) {
        receiver = frames;
    }

    @Override
    public void send(NodeId to, Frame opaque) {
        var frame = (MessageFrame) opaque;
        if (unflushed.isEmpty()) {
            unflushedSinceMicros = cluster.nowMicros();
        }
        if (frame.message() instanceof Message.Beat) {
            unflushed.add(() -> carryBeat(cluster.host(to), frame));
            return;
        }
        if (frame.message() instanceof Message.Relayed) {
            unflushed.add(() -> carry(cluster.host(to), frame));
            return;
        }
        if (frame.group() != 0) {
            groupFrameMicros = cluster.nowMicros();
        }
        unflushed.add(Objects.requireNonNull(senders.get(frame.group())).prepareSend(to, frame));
    }

    private void carryBeat(SimulatedHost to, MessageFrame beat) {
        if (!peersWithoutBeats.contains(to.id())) {
            carry(to, beat);
        }
    }

    private void carry(SimulatedHost to, MessageFrame frame) {
        cluster.placementGroup()
                .network()
                .carryBetweenHosts(
                        placementNode, to.placementNode(), FrameFormat.encodedLength(frame), () -> to.onArrival(frame));
    }

    void loseBeatsTo(Set<NodeId> peers) {
        peersWithoutBeats = peers;
    }

    /** Returns when a replica last sent a frame. */
    long groupFrameMicros() {
        return groupFrameMicros;
    }

    @Override
    public int frameVersion(NodeId peer) {
        return FrameFormat.VERSION_MAX;
    }

    @Override
    public void flush() {
        if (!unflushed.isEmpty() && unflushedSinceMicros < cluster.nowMicros()) {
            cluster.checks().report("FramesAreFlushed", placementNode.id() + " has kept a frame after its pass");
        }
        unflushed.forEach(Runnable::run);
        unflushed.clear();
    }

    void onArrival(MessageFrame frame) {
        List<MessageFrame> batch = unread.computeIfAbsent(frame.sender().node(), sender -> new ArrayList<>());
        if (batch.isEmpty()) {
            cluster.scheduler().after(cluster.config().iterationMicros(), () -> read(batch));
        }
        batch.add(frame);
    }

    void onPeerEnded(Introduction peer) {
        receiver.peerEnded(peer);
    }

    private void read(List<MessageFrame> batch) {
        if (process.isRunning()) {
            receiver.receive(MessageFrame.opaque(batch.size() > 1 ? throughBundle(batch) : batch));
        } else if (!process.hasEnded()) {
            batch.forEach(receiver::receive); // This only queues the frames.
        }
        batch.clear();
    }

    @Override
    public boolean isReachable(NodeId peer) {
        return cluster.connects(placementNode.id(), peer);
    }

    @Override
    public Set<NodeId> backloggedPeers() {
        return cluster.placementGroup().network().backloggedSenders(placementNode);
    }

    @Override
    public void close() {}

    private static List<MessageFrame> throughBundle(List<MessageFrame> frames) {
        ByteBuffer bytes = ByteBuffer.allocate(
                frames.stream().mapToInt(FrameFormat::encodedLength).sum());
        FrameFormat.encodeBundle(frames, bytes);
        return FrameFormat.decodeBundle(bytes.flip());
    }
}
