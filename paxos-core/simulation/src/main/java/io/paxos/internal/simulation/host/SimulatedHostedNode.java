// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.host;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.host.HostCore;
import io.paxos.internal.host.agent.HostedNode;
import io.paxos.internal.model.Membership;
import io.paxos.internal.node.apply.Fork;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.member.ChangeOutcome;
import io.paxos.internal.node.driver.member.MembershipEdits;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Presents one process of a simulated node to a {@link HostCore}. */
record SimulatedHostedNode(HostCluster hosts, SimulatedCluster cluster, SimulatedNode node, SimulatedProcess process)
        implements HostedNode {

    @Override
    public DriverStatus status() {
        return process.status();
    }

    @Override
    public @Nullable Failure failure() {
        return process.isDead() ? new Failure("the replica has stopped", process.needsOperator(), null) : null;
    }

    @Override
    public boolean hasStoppedAsCopy() {
        return process.isMarkedAsCopy();
    }

    @Override
    public CompletableFuture<?> changeMembership(MembershipEdits request, long timeoutMillis) {
        Membership base = cluster.history().current();
        if (base.version() == request.baseVersion()) {
            Membership wanted = resultOf(request, base);
            cluster.lossBudget().onRequested(wanted);
            cluster.record(new TraceEvent.ChangeRequested(
                    cluster.nowMicros(), wanted.version(), node.id(), base, wanted, request.force()));
        }
        CompletableFuture<ChangeOutcome> outcome = new CompletableFuture<>();
        process.changeMembership(request, timeoutMillis, outcome::complete);
        return outcome;
    }

    private Membership resultOf(MembershipEdits request, Membership base) {
        List<MemberId> voters = new ArrayList<>(base.voters());
        List<NodeId> learners = new ArrayList<>(base.learners());
        for (MembershipEdits.Edit edit : request.edits()) {
            voters.removeIf(voter -> voter.node().equals(edit.node()));
            learners.remove(edit.node());
            switch (edit.kind()) {
                case ADD_LEARNER, DEMOTE -> learners.add(edit.node());
                case PROMOTE, REPLACE -> voters.add(cluster.node(edit.node()).member());
                case REMOVE -> {}
                case ADD, ADD_WITNESS, REMOVE_ALL_VOTERS -> throw new IllegalStateException("a host requests " + edit);
            }
        }
        return new Membership(base.version() + 1, voters, learners, base.quorums(), base.alpha());
    }

    @Override
    public void transferLeadership(NodeId target) {
        process.transferLeadership(target);
    }

    @Override
    public boolean usesNewFormats() {
        return process.usesNewFormats();
    }

    @Override
    public @Nullable GroupRange range() {
        return process.ranges().range();
    }

    @Override
    public void setCourier(Runnable wake) {
        process.exchange().setCourier(wake);
    }

    @Override
    public @Nullable Fork takeFork() {
        return process.ranges().takeFork();
    }

    @Override
    public void submitRange(GroupRange step) {
        process.enqueue(driver -> driver.submitRange(step));
    }

    @Override
    public void requestComparison() {
        process.enqueue(driver -> driver.comparison().requestIfCommandsAreNew());
    }

    @Override
    public @Nullable String splitObstacle() {
        return null;
    }

    @Override
    public void requestSnapshot() {
        process.enqueue(driver -> {
            var _ = driver.snapshots().takeNow();
        });
    }

    @Override
    public int release() {
        return SimulatedRelayMachine.releaseOf(node.id());
    }

    @Override
    public long lastCommandSlot() {
        return process.lastCommandSlot();
    }

    @Override
    public boolean hasOpenReads() {
        return false; // Simulated states take no heap.
    }

    @Override
    public boolean hasDuty() {
        return hosts.needsAllReplicas() || !process.exchange().isEmpty();
    }

    @Override
    public void close() {
        if (!process.isDead()) {
            node.close();
        }
    }
}
