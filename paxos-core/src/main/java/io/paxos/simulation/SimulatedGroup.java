// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.message.Frame;
import io.paxos.model.Founding;
import io.paxos.model.FoundingPlan;
import io.paxos.model.GroupName;
import io.paxos.model.NodeId;
import io.paxos.simulation.check.Verdict;
import io.paxos.simulation.property.Judges;
import io.paxos.simulation.trace.Trace;
import io.paxos.simulation.trace.TraceEvent;
import io.paxos.simulation.trace.TraceEvent.Loss;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** One founding of a group, with its own clients, disk faults and properties. */
final class SimulatedGroup<S, I, O> implements HostNetwork {
    private final HostCluster hosts;
    private final int number;
    private final Workload<S, I, O> workload;
    private final SimulatedCluster cluster;
    private final SimulatedClients<I, O> clients;
    private final SimulatedReads<I, O> reads;
    private final SimulatedLogReaders logReaders;
    private @Nullable FaultInjector faults;
    private boolean isRetired;

    SimulatedGroup(HostCluster hosts, GroupName name, Founding founding, Workload<S, I, O> workload, Judges judges) {
        this.hosts = hosts;
        this.number = name.group();
        this.workload = workload;
        FoundingPlan plan = FoundingPlan.of(founding.membership());
        this.cluster = new SimulatedCluster(
                hosts.scheduler(),
                new EventRecorder(hosts.scheduler(), new Trace(hosts.options().traceEventsMax()), judges),
                hosts.config(),
                workload::newStateMachine,
                name.toClusterId(),
                plan,
                hosts.hosts().size() - plan.voters().size());
        cluster.beginOnHosts(founding.membership(), this, hosts.placementGroup().network());
        cluster.limitLossesTo(
                node -> hosts.isVictim(node.id()) && !node.disk().list().isEmpty());
        this.clients = new SimulatedClients<>(cluster, workload);
        this.reads = new SimulatedReads<>(
                cluster, workload, clients.historyBuilder(), hosts.scheduler().newRandom());
        this.logReaders = new SimulatedLogReaders(cluster);
        clients.setSlotListener(reads::onAcknowledged);
        clients.start();
        reads.start();
        logReaders.start();
        if (hosts.hasFaults()) {
            faults = new FaultInjector(cluster);
            faults.begin();
        } else if (hosts.config().hasStores()) {
            cluster.nodes().forEach(SimulatedNode::migrateToStore);
        }
    }

    SimulatedCluster cluster() {
        return cluster;
    }

    SimulatedClients<I, O> clients() {
        return clients;
    }

    @Override
    public int group() {
        return number;
    }

    @Override
    public boolean connects(NodeId from, NodeId to) {
        return hosts.connects(from, to);
    }

    @Override
    public @Nullable Loss deliver(NodeId host, Frame frame, int bytes) {
        SimulatedHostProcess process = hosts.host(host).process();
        return process == null ? Loss.RECEIVER_DOWN : process.receive(frame, bytes);
    }

    /** The group was deleted or stopped. */
    void retire() {
        isRetired = true;
        endFaults();
        clients.stop();
        reads.stop();
        logReaders.stop();
    }

    boolean isRetired() {
        return isRetired;
    }

    void endFaults() {
        if (faults != null) {
            faults.end();
            faults = null;
        }
    }

    /** From now on, the clients must get answers. */
    void requireProgress() {
        cluster.recorder().record(new TraceEvent.FaultsEnded(cluster.nowMicros()));
        clients.endFaults();
        reads.stop();
    }

    /** Returns whether all members run, and have applied the same slots. */
    boolean hasConverged() {
        long applied = appliedSlot();
        return applied >= cluster.history().lastChangeSlot()
                && cluster.liveMembers().stream()
                        .map(SimulatedNode::process)
                        .allMatch(process -> process != null && process.appliedSlot() == applied);
    }

    long appliedSlot() {
        return cluster.nodes().stream()
                .map(SimulatedNode::process)
                .mapToLong(process -> process == null ? 0 : process.appliedSlot())
                .max()
                .orElse(0);
    }

    boolean isDone() {
        return clients.isDone() && reads.isDone() && clients.hasProgressed() && hasConverged();
    }

    SimulatedLogReaders logReaders() {
        return logReaders;
    }

    /** Checks the final state of the members, and lets the readers finish. */
    void endRun(LongConsumer runUntil, long waitMillis) {
        List<NodeId> members =
                cluster.liveMembers().stream().map(SimulatedNode::id).toList();
        cluster.recorder().record(new TraceEvent.RunEnded(cluster.nowMicros(), members));
        logReaders.readUpTo(appliedSlot(), new ExtraPhase(cluster, runUntil), waitMillis);
    }

    Verdict<I, O> checkHistory(SearchBudget budget) {
        return budget.newChecker(workload.model(), hosts.options()).check(clients.history());
    }
}
