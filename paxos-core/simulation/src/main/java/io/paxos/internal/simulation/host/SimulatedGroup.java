// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.host;

import io.paxos.StateMachine;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Lineage;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.model.GroupName;
import io.paxos.internal.node.backup.RestoredSlots;
import io.paxos.internal.simulation.check.Verdict;
import io.paxos.internal.simulation.client.RelayedLogReader;
import io.paxos.internal.simulation.client.SimulatedClients;
import io.paxos.internal.simulation.client.SimulatedLogReaders;
import io.paxos.internal.simulation.client.SimulatedReads;
import io.paxos.internal.simulation.fault.ExtraPhase;
import io.paxos.internal.simulation.fault.FaultInjector;
import io.paxos.internal.simulation.fault.OldCluster;
import io.paxos.internal.simulation.fault.RestoreOracle;
import io.paxos.internal.simulation.fault.Survivor;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.property.Judges;
import io.paxos.internal.simulation.trace.Trace;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.trace.TraceEvent.Loss;
import io.paxos.internal.simulation.world.EventRecorder;
import io.paxos.internal.simulation.world.SearchBudget;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.model.NodeId;
import io.paxos.simulation.Workload;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One founding of a group, with its own clients, disk faults and properties. */
public final class SimulatedGroup<S, I, O> implements HostNetwork {
    /** Further groups for keys get few operations and no reads, so they are mostly idle. */
    private static final int BUSY_GROUPS = 2;

    private static final int QUIET_OPERATIONS_MAX = 12;
    private static final int HOLD_ELECTION_TIMEOUTS = 60;

    /** The state that a restore has taken from an earlier founding, and the first slot of the new log. */
    record RestoredData(@Nullable RestoreOracle oracle, long firstSlot) {}

    private final HostCluster hosts;
    private final boolean beginsEmpty;
    private final OldCluster chosenLog = new OldCluster();
    private final int number;
    private final Workload<S, I, O> workload;
    private final Supplier<StateMachine> machines;
    private final SimulatedCluster cluster;
    private final SimulatedClients<I, O> clients;
    final RelayedClients relayedClients;
    private final SimulatedReads<I, O> reads;
    final SimulatedLogReaders logReaders;
    private @Nullable FaultInjector faults;
    private boolean isRetired;

    /** @param restored the data with which the group begins, or null if it begins empty */
    SimulatedGroup(
            HostCluster hosts,
            GroupName name,
            Founding founding,
            @Nullable RestoredData restored,
            Workload<S, I, O> workload,
            Supplier<StateMachine> machines,
            Judges judges) {
        this.beginsEmpty = restored == null;
        this.hosts = hosts;
        this.number = name.group();
        this.workload = workload;
        this.machines = machines;
        FoundingPlan plan = FoundingPlan.of(founding.membership());
        RestoreOracle oracle = restored == null ? null : restored.oracle();
        this.cluster = new SimulatedCluster(
                hosts.scheduler(),
                new EventRecorder(hosts.scheduler(), new Trace(hosts.options.traceEventsMax()), judges),
                hosts.config(),
                () -> oracle == null ? machines.get() : oracle.watch(machines.get()),
                name.toClusterId(),
                plan,
                hosts.hosts().size() - plan.voters().size());
        cluster.beginOnHosts(founding.membership(), this, hosts.placementGroup().network());
        cluster.nodes().forEach(node -> node.runOn(hosts.host(node.id())));
        cluster.limitLossesTo(
                node -> hosts.isVictim(node.id()) && !node.disk().list().isEmpty());
        cluster.recorder().setEventListener(chosenLog::observe);
        if (restored != null) {
            cluster.setFirstSlot(restored.firstSlot());
        }
        cluster.setKeyHistories(hosts.keyHistories);
        cluster.setWallClocks(hosts.wallClocks());
        GroupRecord known = hosts.checks().latest().groups().get(number);
        Lineage.Origin origin = known == null ? null : known.originOfLog();
        if (origin != null) {
            cluster.setFirstSlot(origin.slot() + 1);
        }
        this.clients = new SimulatedClients<>(cluster, workload);
        this.relayedClients = new RelayedClients(hosts, cluster, number, founding.id());
        clients.relayThrough(relayedClients);
        this.reads = new SimulatedReads<>(
                cluster, workload, clients.historyBuilder(), hosts.scheduler().newRandom());
        boolean isBusy = origin == null
                && (number <= BUSY_GROUPS || number > hosts.settings().groups());
        this.logReaders = new SimulatedLogReaders(cluster, isBusy && beginsEmpty);
        reads.relayThrough(relayedClients);
        if (isBusy && beginsEmpty && hosts.usesRelays) {
            logReaders.addRelayed(relayedClients);
        }
        clients.setSlotListener(reads::onAcknowledged);
        clients.start();
        if (isBusy && !cluster.hasExchange()) {
            reads.start();
        } else { // In a run with transactions, commands without keys would leave few moments for locks.
            clients.limitOperations(QUIET_OPERATIONS_MAX);
        }
        logReaders.start();
        if (hosts.hasFaults()) {
            faults = new FaultInjector(cluster);
            faults.begin();
        }
        if (hosts.config().hasStores() && !(hosts.hasFaults() && beginsEmpty && origin == null)) {
            cluster.nodes().forEach(SimulatedNode::migrateToStore);
        }
    }

    public SimulatedCluster cluster() {
        return cluster;
    }

    public SimulatedClients<I, O> clients() {
        return clients;
    }

    public int group() {
        return number;
    }

    @Override
    public boolean connects(NodeId from, NodeId to) {
        return hosts.connects(from, to);
    }

    @Override
    public @Nullable Loss deliver(NodeId host, MessageFrame frame, int bytes) {
        return cluster.node(host).receive(frame, bytes);
    }

    /** The group was deleted or stopped. */
    void retire() {
        isRetired = true;
        endFaults();
        clients.stop();
        reads.stop();
        logReaders.stop();
    }

    public boolean isRetired() {
        return isRetired;
    }

    void endFaults() {
        if (faults != null) {
            faults.end();
            faults = null;
        }
    }

    /** Suspends or resumes all requests, so that the replicas can fall asleep. */
    void setIdle(boolean isIdle) {
        clients.setPaused(isIdle);
        reads.setPaused(isIdle);
        if (isIdle || isRetired) {
            logReaders.stop();
        } else {
            logReaders.start();
        }
    }

    /** From now on, the clients must get answers. */
    void requireProgress() {
        cluster.record(new TraceEvent.FaultsEnded(cluster.nowMicros()));
        setIdle(false);
        clients.endFaults();
        reads.stop();
    }

    boolean isDone() {
        return clients.isDone() && reads.isDone() && clients.hasProgressed() && cluster.hasConverged();
    }

    /** Checks the final state of the members, and lets the readers finish. */
    void endRun(long waitMillis) {
        cluster.recordEnd();
        logReaders.readUpTo(cluster.appliedSlot(), new ExtraPhase(cluster, hosts::runUntil), waitMillis);
    }

    /** Checks {@code HoldsReachAllReplicas} after the faults. */
    void requireHoldOnAllReplicas() {
        RelayedLogReader reader = logReaders.relayed();
        if (reader != null
                && !hosts.await(
                        HOLD_ELECTION_TIMEOUTS,
                        () -> reader.replicasWithoutHold().isEmpty())) {
            hosts.reportViolation(
                    "HoldsReachAllReplicas",
                    "group " + number + " has acknowledged the hold of " + reader + ", but "
                            + reader.replicasWithoutHold() + " never get it");
        }
    }

    /** Returns the directories from which a restore can take this group's data, and be checked. */
    List<Survivor> survivors() {
        return cluster.nodes().stream()
                .filter(node -> (beginsEmpty || hosts.keyHistories != null)
                        && !node.isWitness()
                        && node.knownChosenDurably() >= cluster.firstSlot()
                        && !node.isDamaged()
                        && !node.disk().list().isEmpty())
                .map(node -> Survivor.copyOf(node, cluster.nowMicros(), Ballot.NONE))
                .toList();
    }

    /** Returns the check that a later founding continues these slots of this group's log. */
    RestoredData expectedAfter(RestoredSlots slots) {
        if (hosts.keyHistories != null) {
            return new RestoredData(null, slots.firstNew()); // The oracle knows no keys, so their histories check it.
        }
        var oracle =
                new RestoreOracle(machines.get(), slots, text -> cluster.reportViolation("RestoreKeepsState", text));
        oracle.applyOldLog(
                cluster.recorder().historyAsOf(0).current(),
                chosenLog.logUpTo(slots.certain()),
                chosenLog.logUpTo(slots.last()),
                List.of());
        return new RestoredData(oracle, slots.firstNew());
    }

    /** Returns null after a restore with data. The model begins empty, so the oracle checks the results instead. */
    @Nullable
    Verdict<I, O> checkHistory(SearchBudget budget) {
        return beginsEmpty ? budget.newChecker(workload.model(), hosts.options).check(clients.history()) : null;
    }
}
