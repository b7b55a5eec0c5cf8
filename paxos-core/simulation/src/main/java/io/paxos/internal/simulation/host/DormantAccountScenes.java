// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.host;

import io.paxos.internal.host.agent.DormantNotes;
import io.paxos.internal.host.agent.DormantTable;
import io.paxos.internal.node.driver.read.LogStatus;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** The parts of {@link DormancyScenes} in which a host could lose the time or the size of a dormant replica. */
final class DormantAccountScenes {
    private static final int SETTLE_TIMEOUTS = 60;
    private static final int SNAPSHOTS = 3;
    private static final int COMMANDS_PER_SNAPSHOT = 3;

    private final HostCluster cluster;
    private final SplittableRandom random;

    /** Call it before the run begins. Half of the runs then retain their logs. */
    DormantAccountScenes(HostCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.scheduler().independentRandom("accounts of dormant replicas");
        if (random.nextBoolean()) {
            cluster.config().retainEntries();
        }
    }

    /** Restarts hosts of a dormant group, so that the rows alone would lose its time. Leaves all of them running. */
    void endangerTime(SimulatedGroup<?, ?, ?> group, List<NodeId> voters) {
        int kind = random.nextInt(3);
        if (kind == 0 && voters.size() > 1) {
            SimulatedHost host = cluster.host(voters.get(random.nextInt(voters.size())));
            stopInOrder(host);
            deleteFiles(host);
            start(List.of(host.id()));
        } else if (kind == 1) {
            voters.forEach(voter -> stopInOrder(cluster.host(voter)));
            start(voters);
            cluster.processes().forEach(process -> process.core().requestStart(group.group()));
            var _ = cluster.await(
                    SETTLE_TIMEOUTS,
                    () -> voters.stream()
                            .anyMatch(voter -> group.cluster().node(voter).isUp()));
            voters.forEach(voter -> cluster.host(voter).placementNode().crash(true));
            start(voters);
        }
    }

    private static void stopInOrder(SimulatedHost host) {
        SimulatedHostProcess process = host.process();
        if (process != null) {
            process.core().dormant().close();
            host.placementNode().crash(false);
        }
    }

    private static void deleteFiles(SimulatedHost host) {
        try {
            for (String file : List.of(DormantTable.FILE, DormantNotes.FILE)) {
                if (host.root.status(file) != null) {
                    host.root.delete(file);
                }
            }
            host.root.force();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private void start(List<NodeId> hosts) {
        hosts.forEach(host -> cluster.host(host).placementNode().start());
        var _ = cluster.await(
                SETTLE_TIMEOUTS,
                () -> hosts.stream().allMatch(host -> cluster.host(host).process() != null));
    }

    /** Lets one replica retain some log and become dormant. Its volume then runs short of space. */
    void runShortOfSpace(SimulatedGroup<?, ?, ?> group, List<NodeId> voters) {
        SimulatedHost host = cluster.host(voters.get(random.nextInt(voters.size())));
        SimulatedNode replica = group.cluster().node(host.id());
        boolean anyWitness = voters.stream().anyMatch(cluster::isWitness); // It can keep the log of all voters.
        if (anyWitness || !group.cluster().driverOptions().retention().isEnabled()) {
            return;
        }
        Map<Integer, LogStatus> logs = fillLog(group, replica);
        LogStatus log = logs.get(group.group());
        if (log == null || log.account().surplusBytes() == 0 || !awaitRow(host, group.group())) {
            return;
        }
        logs.keySet().removeIf(number -> !hasRow(host, number));
        if (random.nextBoolean()) {
            host.placementNode().crash(true);
            start(List.of(host.id()));
        }
        cluster.checks()
                .groups()
                .forEach(each -> each.logReaders.allowGivingWay(each.cluster().node(host.id())));
        host.isShortOfSpace = true;
        // The host may choose a larger log than that of this group.
        boolean hasGivenWay = cluster.await(
                SETTLE_TIMEOUTS,
                () -> logsOn(host.id()).entrySet().stream()
                        .anyMatch(now -> now.getValue().firstSlot()
                                > logs.getOrDefault(now.getKey(), now.getValue())
                                        .firstSlot()));
        host.isShortOfSpace = false;
        cluster.require(
                hasGivenWay,
                "DormantLogsGiveWay",
                host.id() + " lacks space, but the dormant groups " + logs.keySet() + " keep their logs");
    }

    /** Takes several snapshots on the replica. Returns the logs of its host afterwards. */
    private Map<Integer, LogStatus> fillLog(SimulatedGroup<?, ?, ?> group, SimulatedNode replica) {
        cluster.setNeedsAllReplicas(true);
        var _ = cluster.await(SETTLE_TIMEOUTS, () -> replica.isUp() && DormancyScenes.readyLeaderOf(group) != null);
        for (int i = 0; i < SNAPSHOTS && replica.isUp(); i++) {
            for (int command = 0; command < COMMANDS_PER_SNAPSHOT; command++) {
                group.clients().submitExtra(replica, 0, isApplied -> {});
            }
            runForTimeout();
            SimulatedProcess process = replica.process();
            if (process != null) {
                process.enqueue(driver -> {
                    var unusedResult = driver.snapshots().takeNow();
                });
            }
            runForTimeout();
        }
        runForTimeout();
        cluster.setNeedsAllReplicas(false);
        return logsOn(replica.id());
    }

    /** Returns the logs of the running replicas, by group. */
    private Map<Integer, LogStatus> logsOn(NodeId host) {
        Map<Integer, LogStatus> logs = new TreeMap<>();
        for (SimulatedGroup<?, ?, ?> group : cluster.checks().groups()) {
            SimulatedProcess process = group.cluster().node(host).process();
            if (process != null && !group.isRetired()) {
                logs.put(group.group(), process.status().log());
            }
        }
        return logs;
    }

    private void runForTimeout() {
        cluster.runUntil(cluster.nowMicros() + 1_000 * cluster.config().electionTimeoutMaxMillis());
    }

    private boolean awaitRow(SimulatedHost host, int group) {
        return cluster.await(SETTLE_TIMEOUTS, () -> hasRow(host, group));
    }

    private static boolean hasRow(SimulatedHost host, int group) {
        return DormancyScenes.storedRowsOf(host).stream().anyMatch(row -> row.group() == group);
    }
}
