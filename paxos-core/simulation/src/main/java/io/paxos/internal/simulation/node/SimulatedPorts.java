// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.node;

import io.paxos.internal.message.FrameFormat;
import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.message.Skip;
import io.paxos.internal.node.driver.DriverPorts;
import io.paxos.internal.node.driver.EffectExecutor.StepObserver;
import io.paxos.internal.node.driver.PeerPorts;
import io.paxos.internal.node.driver.state.Divergence;
import io.paxos.internal.node.driver.state.StateDifference;
import io.paxos.internal.protocol.Notice;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.SimulatedTransport;
import io.paxos.model.NodeId;
import io.paxos.transport.Peer;
import io.paxos.transport.Transport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Connects the driver of one process to the simulated network, and records its events. */
final class SimulatedPorts implements DriverPorts {

    private final SimulatedProcess process;
    private final SimulatedNode node;
    private final SimulatedCluster cluster;
    private final SimulatedTransport transport;
    private final @Nullable Transport link;
    private final PeerPorts peers;

    SimulatedPorts(SimulatedProcess process, ProcessParts parts, long boot) {
        this.process = process;
        this.node = process.node;
        this.cluster = process.cluster;
        this.transport = process.transport();
        this.link = parts.link();
        this.peers = node.isReplica()
                ? PeerPorts.NONE
                : cluster.network().addresses().newPorts(node, boot, transport, cluster.network());
    }

    @Override
    public void send(NodeId to, MessageFrame frame) {
        boolean isLost =
                (frame.message() instanceof Message.MemberState || frame.message() instanceof Message.LimitedState)
                        && !cluster.upgrades().changesReleases()
                        && !cluster.config().has(FaultClass.PREFERRED_LEADERS)
                        && !cluster.config().changesMembers();
        if (!process.isDead() && !isLost) {
            cluster.logObserver().onSent(node, frame.message());

            if (link == null) {
                process.prepareSend(to, frame).run();
            } else {
                link.send(to, frame);
            }
        }
    }

    @Override
    public int frameVersion(NodeId peer) {
        return FrameFormat.VERSION_MAX;
    }

    @Override
    public boolean isReachable(NodeId peer) {
        return cluster.network().reaches(transport, peer);
    }

    @Override
    public Set<NodeId> backloggedPeers() {
        if (link != null) {
            return link.backloggedPeers();
        }
        return cluster.network().backloggedSenders(node);
    }

    @Override
    public Map<NodeId, Duration> congestedPeers() {
        if (link != null) {
            return link.congestedPeers();
        }
        return cluster.network().congestedPeers(transport);
    }

    @Override
    public PeerPorts peers() {
        return peers;
    }

    @Override
    public void setPeers(List<Peer> members) {
        cluster.network().connections().setPeers(transport, members);
    }

    @Override
    public StepObserver stepObserver() {
        var observers = cluster.recorder().judges().properties().stream().filter(StepObserver.class::isInstance);
        return observers.map(StepObserver.class::cast).findFirst().orElseGet(DriverPorts.super::stepObserver);
    }

    @Override
    public void onNotice(Notice notice) {
        if (notice instanceof Notice.LeaderChanged changed) {
            cluster.record(new TraceEvent.LeaderChanged(
                    cluster.nowMicros(), node.id(), changed.leader(), changed.leadsHere()));
        } else if (notice instanceof Notice.CommandsRefused refused) {
            process.onCommandsRefused(refused);
        }
    }

    @Override
    public void onDiverged(Divergence divergence) {
        if (!cluster.conditions().hasWrongResults()) {
            process.fail(divergence.toString(), false); // no other fault excuses replicas that differ
        }
    }

    @Override
    public void onStatesDiffer(StateDifference difference) {
        if (!cluster.conditions().hasWrongResults()) {
            process.fail(difference.toString(), false);
        }
    }

    @Override
    public void onSkipped(Skip skip) {
        cluster.upgrades().onSkipped(node, skip);
    }

    @Override
    public void mustStop(String reason) {
        process.fail(reason, node.hasCauseToStop());
    }
}
