// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.message.Skip;
import io.paxos.internal.model.HoldName;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.driver.DriverPorts;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.PeerPorts;
import io.paxos.internal.node.driver.ServiceState;
import io.paxos.internal.node.driver.state.Divergence;
import io.paxos.internal.node.driver.state.StateDifference;
import io.paxos.internal.node.runtime.report.EventReporter;
import io.paxos.internal.node.runtime.report.NodeInstruments;
import io.paxos.internal.node.runtime.request.ClientSessions;
import io.paxos.internal.protocol.Notice;
import io.paxos.model.NodeId;
import io.paxos.transport.Peer;
import io.paxos.transport.Transport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Connects the driver to the transport, and passes its events to clients, listener and meters. Needs the core lock. */
final class RuntimePorts implements DriverPorts {

    private final Transport transport;
    private final PeerPorts peers;
    private final ClientSessions clients;
    private final EventReporter reporter;
    private final StopSignal stop;
    private final NodeInstruments instruments;
    private final UnaryOperator<ServiceState> completion;

    private boolean hasUnflushedFrames;

    RuntimePorts(
            Transport transport,
            PeerPorts peers,
            ClientSessions clients,
            EventReporter reporter,
            StopSignal stop,
            NodeInstruments instruments,
            UnaryOperator<ServiceState> completion) {
        this.transport = transport;
        this.peers = peers;
        this.clients = clients;
        this.reporter = reporter;
        this.stop = stop;
        this.instruments = instruments;
        this.completion = completion;
    }

    @Override
    public ServiceState complete(ServiceState seen) {
        return completion.apply(seen);
    }

    /** Sends the frames that the transport has collected since the last call. */
    void flush() {
        if (hasUnflushedFrames && !stop.isRequested()) {
            hasUnflushedFrames = false;
            transport.flush();
        }
    }

    /** Passes on a status that the node has just published. */
    void onStatus(DriverStatus status, long nowMillis) {
        clients.onStatus(status);
        reporter.onStatus(status, nowMillis);
    }

    @Override
    public void send(NodeId to, MessageFrame frame) {
        // A stopping node sends nothing, not even frames that it has already prepared.
        if (!stop.isRequested()) {
            instruments.protocol().onMessage(frame.message());
            transport.send(to, frame);
            hasUnflushedFrames = true;
        }
    }

    @Override
    public int frameVersion(NodeId node) {
        return transport.frameVersion(node);
    }

    @Override
    public boolean isReachable(NodeId node) {
        return transport.isReachable(node);
    }

    @Override
    public Set<NodeId> backloggedPeers() {
        return transport.backloggedPeers();
    }

    @Override
    public Map<NodeId, Duration> congestedPeers() {
        return transport.congestedPeers();
    }

    @Override
    public PeerPorts peers() {
        return peers;
    }

    @Override
    public void setPeers(List<Peer> members) {
        transport.members(members);
    }

    @Override
    public void onChosen(List<Proposal> values) {
        instruments.protocol().onChosen(values);
    }

    @Override
    public void onNotice(Notice notice) {
        if (notice instanceof Notice.CommandsRefused refused) {
            clients.onCommandsRefused(refused);
        } else if (notice instanceof Notice.LeaderChanged changed) {
            instruments.protocol().onLeaderChanged(changed);
            clients.onLeaderChanged(changed.leader().owner().node());
        }
        reporter.onNotice(notice);
    }

    @Override
    public void onPreferredLeaderReady(NodeId successor) {
        reporter.onPreferredLeaderReady(successor);
    }

    @Override
    public void onLogGaveWay(long freeBytes, long firstSlot) {
        reporter.onLogGaveWay(freeBytes, firstSlot);
    }

    @Override
    public void onAgeNotRetained(long bytesMax, long firstSlot) {
        reporter.onAgeNotRetained(bytesMax, firstSlot);
    }

    @Override
    public void onRetainedLogSkipped(long firstSlot) {
        reporter.onRetainedLogSkipped(firstSlot);
    }

    @Override
    public void onHoldDropped(HoldName name, long heldSlot, long firstSlot) {
        reporter.onHoldDropped(name, heldSlot, firstSlot);
    }

    @Override
    public void onHoldPassed(HoldName name, long heldSlot, long firstSlot) {
        reporter.onHoldPassed(name, heldSlot, firstSlot);
    }

    @Override
    public void onDiverged(Divergence divergence) {
        reporter.onDivergence(divergence);
    }

    @Override
    public void onStatesDiffer(StateDifference difference) {
        reporter.onStatesDiffer(difference);
    }

    @Override
    public void onStateWithheld(String reason) {
        clients.setWithheld(true);
        reporter.onStateWithheld(reason);
    }

    @Override
    public void onStateServedAgain() {
        clients.setWithheld(false);
        reporter.onStateServedAgain();
    }

    @Override
    public void onApplyFailed(Throwable thrown) {
        reporter.onApplyFailed(thrown);
    }

    @Override
    public void onApplyPaused(Throwable thrown) {
        reporter.onApplyPaused(thrown);
    }

    @Override
    public void onFormatsSwitched() {
        reporter.onFormatsSwitched();
    }

    @Override
    public void onSkipped(Skip skip) {
        reporter.onSkipped(skip);
    }

    @Override
    public void mustStop(String reason) {
        stop.failAsUnsafe(reason);
    }

    @Override
    public void onDiskStalled(String reason) {
        stop.fail(reason);
    }
}
