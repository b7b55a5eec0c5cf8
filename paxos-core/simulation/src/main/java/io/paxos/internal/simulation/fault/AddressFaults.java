// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.internal.simulation.world.AddressBook;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;

/**
 * Restarts nodes at new addresses, for {@link FaultClass#MOVING_ADDRESSES}. The operator follows the manual:
 *
 * <ul>
 *   <li>If one node moves, the operator edits only that node's configuration. Its other entries may stay outdated once
 *       the node has joined, as long as the entry of one other voter is right.
 *   <li>If all nodes move at once, the operator updates every peer list.
 * </ul>
 *
 * <p>No node moves while an old release runs, because that release neither sends nor reads announcements.
 */
final class AddressFaults implements FaultScheduler.Fault {

    /** Number of new addresses per node. It is small, so that nodes also return to earlier addresses. */
    private static final int ADDRESSES = 4;

    private static final int FIRST_PORT = 7201;

    /** A change that was in flight at the end of the faults has added its learner by this time. */
    private static final long LATE_CHANGE_MICROS = 8_000_000;

    private final SimulatedCluster cluster;
    private final AddressBook addresses;
    private final FaultScheduler faultScheduler;

    AddressFaults(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.addresses = cluster.network().addresses();
        this.faultScheduler = new FaultScheduler(cluster, "addresses");
    }

    @Override
    public void begin() {
        faultScheduler.repeat(FaultClass.MOVING_ADDRESSES, faultScheduler.logUniform(200, 2_000), this::moveSomeNodes);
    }

    @Override
    public void end() {
        faultScheduler.end();
        if (cluster.config().has(FaultClass.MOVING_ADDRESSES)) {
            cluster.liveMembers().stream().filter(this::needsOperator).forEach(this::restartWithNewPeerList);
            cluster.scheduler().after(LATE_CHANGE_MICROS, this::helpLateLearners);
        }
    }

    private void helpLateLearners() {
        cluster.liveMembers().stream().filter(this::needsOperator).forEach(node -> {
            restartWithNewPeerList(node);
            node.start();
        });
    }

    /** A new learner knows only moved voters, and a crash has kept its own address out of the log. */
    private boolean needsOperator(SimulatedNode node) {
        return node.isJoining()
                && node.knownChosenDurably() == 0
                && cluster.history().current().isLearner(node.id())
                && cluster.history().voterNodes().stream()
                        .noneMatch(voter -> addresses.listsCurrentAddress(node, voter))
                && cluster.nodes().stream().noneMatch(other -> knowsAddress(other, node));
    }

    private boolean knowsAddress(SimulatedNode node, SimulatedNode peer) {
        SimulatedProcess process = node.process();
        return process != null
                && cluster.history().hasVoter(node.member())
                && process.transport().connectsTo(peer.id(), addresses.addressOf(peer.id()));
    }

    private void restartWithNewPeerList(SimulatedNode node) {
        node.crash(false);
        updatePeerList(node);
    }

    private void moveSomeNodes() {
        if (faultScheduler.oneIn(8)) {
            cluster.nodes().forEach(this::restartElsewhere);
            cluster.nodes().forEach(this::updatePeerList);
            return;
        }
        SimulatedNode node = faultScheduler.oneOf(cluster.nodes());
        restartElsewhere(node);
        if (!canKeepPeerList(node) || faultScheduler.oneIn(4)) {
            updatePeerList(node);
        }
    }

    private void restartElsewhere(SimulatedNode node) {
        if (faultScheduler.oneIn(2)) {
            node.close();
        } else {
            node.crash(false);
        }
        addresses.move(
                node.id(),
                node.id() + ":" + (FIRST_PORT + faultScheduler.random().nextInt(ADDRESSES)));
        node.start();
    }

    private boolean canKeepPeerList(SimulatedNode node) {
        return node.knownChosenDurably() > 0
                && cluster.history().current().voters().stream()
                        .anyMatch(voter -> !voter.node().equals(node.id())
                                && !cluster.node(voter.node()).isLostPermanently()
                                && addresses.listsCurrentAddress(node, voter.node()));
    }

    private void updatePeerList(SimulatedNode node) {
        List<NodeId> members = new ArrayList<>(cluster.history().voterNodes());
        members.addAll(cluster.history().current().learners());
        addresses.configure(node, members);
    }
}
