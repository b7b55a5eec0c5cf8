// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.base.health.MonitoredTask;
import io.paxos.internal.base.health.TaskHealth;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.journal.Journal;
import io.paxos.internal.message.FrameFormat;
import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.model.MemberAddress;
import io.paxos.internal.node.driver.PeerPorts;
import io.paxos.internal.transport.TransportExtensions;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.FoundingId;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.transport.Transport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Implements {@link PeerPorts} with the transport and the data directory. The stored addresses have the form of one
 * {@link Message.Addresses} frame, which provides a version and checksums.
 */
final class TransportPeers implements PeerPorts {

    private static final Logger LOG = Loggers.of(TransportPeers.class);

    private final FoundingPlan plan;
    private final Transport transport;
    private final Journal journal;
    private final Executor fileThread;
    private final TaskHealth tasks;
    private final MemberId self;
    private final long boot;

    /** The addresses that wait for the file thread. Newer ones replace them, which bounds its queue. */
    private final AtomicReference<@Nullable List<MemberAddress>> unwritten = new AtomicReference<>();

    /** @param fileThread runs the writes in order, and ends before the journal closes */
    TransportPeers(FoundingPlan plan, Transport transport, Journal journal, Executor fileThread, TaskHealth tasks) {
        this.tasks = tasks;
        this.plan = plan;
        this.transport = transport;
        this.journal = journal;
        this.fileThread = fileThread;
        this.self = journal.recovered().self();
        this.boot = journal.recovered().boot();
    }

    @Override
    public int frameBytesMax(NodeId peer) {
        return transport.frameBytesMaxTo(peer);
    }

    @Override
    public boolean dropsLargeFrames() {
        return transport.dropsLargeFrames();
    }

    @Override
    public Set<NodeId> configuredNodes() {
        Set<NodeId> nodes = new TreeSet<>(plan.voters());
        nodes.addAll(plan.learners());
        TransportExtensions.of(transport).addressedNodes().ifPresent(nodes::addAll);
        return nodes;
    }

    @Override
    public Optional<MemberAddress> connectionTo(NodeId peer) {
        return TransportExtensions.of(transport).connectionTo(peer);
    }

    @Override
    public void setFounding(FoundingId founding) {
        TransportExtensions.of(transport).founding(founding);
    }

    @Override
    public Set<NodeId> takeOtherFoundings() {
        return TransportExtensions.of(transport).takeOtherFoundings();
    }

    @Override
    public void setAddressHints(Map<NodeId, String> addresses) {
        TransportExtensions.of(transport).addressHints(addresses);
    }

    @Override
    public List<MemberAddress> storedAddresses() {
        try {
            ByteBuffer content = journal.readAddresses();
            MessageFrame frame = content.hasRemaining() ? FrameFormat.decode(content) : null;
            if (frame != null && frame.sender().equals(self) && frame.message() instanceof Message.Addresses stored) {
                return stored.known();
            }
        } catch (IOException | MalformedFrameException failed) {
            LOG.warn("{}: ignores the stored addresses of the members: {}", self.node(), failed.getMessage());
        }
        return List.of();
    }

    @Override
    public void storeAddresses(List<MemberAddress> addresses) {
        if (unwritten.getAndSet(addresses) == null) {
            fileThread.execute(this::writeNewest);
        }
    }

    private void writeNewest() {
        List<MemberAddress> addresses = unwritten.getAndSet(null);
        if (addresses == null) {
            return;
        }
        MessageFrame frame = new MessageFrame(FoundingId.NONE, 0, self, boot, new Message.Addresses(addresses, false));
        ByteBuffer content = ByteBuffer.allocate(FrameFormat.encodedLength(frame));
        FrameFormat.encode(frame, content);
        try {
            journal.writeAddresses(content.flip());
            tasks.onSuccess(MonitoredTask.ADDRESSES);
        } catch (IOException failed) {
            tasks.onFailure(MonitoredTask.ADDRESSES, failed);
            LOG.warn("{}: cannot update the stored addresses of the members: {}", self.node(), failed.getMessage());
        }
    }

    @Override
    public void onAdmitting(List<MemberId> directories) {
        LOG.info("{}: admits {}, and gives each a vote when it has caught up", self.node(), directories);
    }

    @Override
    public void onRivalFound(String reason) {
        LOG.error("{}: has met a rival cluster: {}", self.node(), reason);
    }
}
