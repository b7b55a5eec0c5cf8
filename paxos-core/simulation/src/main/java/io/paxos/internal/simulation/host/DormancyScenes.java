// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.host;

import io.paxos.internal.host.agent.DormantReplicas.DormancySettings;
import io.paxos.internal.host.agent.DormantTable;
import io.paxos.internal.host.agent.Reservation;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.PlacementPlanner;
import io.paxos.internal.host.placement.PlannedHost;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Lets the unused replicas of a run become dormant. During the faults, the groups have idle periods. Afterwards, a
 * scene checks these properties:
 *
 * <ul>
 *   <li>{@code RowsDescribeDirectories}: the stored table never lists a running replica. This holds at all times.
 *   <li>{@code ReservationsAreUnused}: no reservation exists next to a running replica. This holds at all times too.
 *   <li>{@code DormantReplicasStayClosed}: a restart of all hosts starts only the first dormant replica of each.
 *   <li>{@code LaggingReplicasWake}: a dormant replica that has missed a slot catches up without a request.
 *   <li>{@code RequestsWakeGroups}: a caller that repeats its request at one replica gives its group a leader.
 *   <li>{@code DormantTimeCounts}: agreed time then includes the dormant time, and no more. That also holds if one
 *       host has lost its files on dormant replicas, or if all hosts crash between the wake and the election.
 *   <li>{@code DormantLogsGiveWay}: in a shortage, a dormant replica trims its retained log without a request.
 * </ul>
 */
public final class DormancyScenes {
    private static final int SETTLE_TIMEOUTS = 60;
    private static final int IDLE_TIMEOUTS_MAX = 12;
    private static final int DORMANT_TIMEOUTS = 10;
    private static final int DISTURBANCES = 16;
    private static final int SPACED_COMMANDS = 4;

    private final HostCluster cluster;
    private final SplittableRandom random;
    private final DormantAccountScenes accounts;
    private final long timeoutMillis;

    private boolean hasPlayedScene;
    private boolean hasSeenReservation;

    /**
     * Call it before the run begins.
     *
     * @param includesNewGroups whether the groups are dormant from their founding
     */
    public DormancyScenes(HostRun<?, ?, ?> run, boolean includesNewGroups) {
        this.cluster = run.cluster();
        this.random = cluster.scheduler().independentRandom("dormancy");
        this.timeoutMillis = cluster.config().electionTimeoutMaxMillis();
        cluster.setDormancy(new DormancySettings(random.nextLong(2 * timeoutMillis), 1, includesNewGroups));
        this.accounts = new DormantAccountScenes(cluster);
        cluster.scheduler().after(1, this::changeLoad);
        cluster.scheduler().after(1, this::checkRows);
        run.setExtraScene(this::play);
    }

    /** Returns whether a whole group became dormant after the faults. */
    public boolean hasPlayedScene() {
        return hasPlayedScene;
    }

    public boolean hasSeenReservation() {
        return hasSeenReservation;
    }

    private List<SimulatedGroup<?, ?, ?>> groups() {
        return cluster.checks().groups().stream()
                .filter(group -> !group.isRetired())
                .toList();
    }

    private void changeLoad() {
        if (!cluster.hasFaults()) {
            groups().forEach(group -> group.setIdle(false));
            return;
        }
        for (SimulatedGroup<?, ?, ?> group : groups()) {
            boolean isIdle = random.nextInt(3) > 0;
            group.setIdle(isIdle);
            SimulatedHostProcess process = cluster.drawHost(random).process();
            if (process != null && !isIdle) {
                process.core().requestStart(group.group());
            }
        }
        cluster.scheduler().after(1_000 * random.nextLong(1, IDLE_TIMEOUTS_MAX * timeoutMillis), this::changeLoad);
    }

    private void checkRows() {
        for (SimulatedHost host : cluster.hosts()) {
            SimulatedHostProcess process = host.process();
            if (process == null) {
                continue;
            }
            for (DormantTable.Row row : storedRowsOf(host)) {
                cluster.require(
                        process.core().replica(row.group()) == null,
                        "RowsDescribeDirectories",
                        "the table of " + host.id() + " lists the running replica of group " + row.group());
            }
        }
        cluster.processes().forEach(this::checkReservations);
        cluster.scheduler().after(500 * timeoutMillis, this::checkRows);
    }

    private void checkReservations(SimulatedHostProcess process) {
        for (String name : cluster.host(process.id()).storage().list()) {
            Reservation.named(name).ifPresent(reservation -> {
                hasSeenReservation = true;
                cluster.require(
                        process.core().replica(reservation.group()) == null,
                        "ReservationsAreUnused",
                        process.id() + " keeps " + name + " next to a running replica");
            });
        }
    }

    static List<DormantTable.Row> storedRowsOf(SimulatedHost host) {
        try {
            return DormantTable.read(host.root).rows();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private void play() {
        if (cluster.hasViolation() || groups().isEmpty()) {
            return;
        }
        // The first dormant replica of a host starts with the host, so the scene uses the last group.
        SimulatedGroup<?, ?, ?> group = groups().stream()
                .max(Comparator.comparingInt(SimulatedGroup::group))
                .orElseThrow();
        List<NodeId> voters = group.cluster().history().voterNodes();
        groups().forEach(each -> each.setIdle(true));
        groups().forEach(each -> each.clients().silenceIdleSessions());
        cluster.setNeedsAllReplicas(false);
        hasPlayedScene = awaitDormant(group, voters);
        if (hasPlayedScene) {
            wakeAfterPause(group, voters);
        }
        if (hasPlayedScene && awaitDormant(group, voters)) {
            restartAll(group, voters);
        }
        if (hasPlayedScene && voters.size() > 1 && awaitDormant(group, voters)) {
            returnWithLag(group, voters);
        }
        if (hasPlayedScene && !cluster.hasViolation()) {
            accounts.runShortOfSpace(group, voters);
        }
        if (hasPlayedScene) {
            disturb(group);
        }
        cluster.setNeedsAllReplicas(true);
        groups().forEach(each -> each.setIdle(false));
    }

    /** A hold, a local reader or an old host can keep a group running, so the result may be false. */
    private boolean awaitDormant(SimulatedGroup<?, ?, ?> group, List<NodeId> hosts) {
        return cluster.await(SETTLE_TIMEOUTS, () -> hosts.stream().allMatch(host -> hasRow(host, group.group())));
    }

    private boolean hasRow(NodeId host, int group) {
        return storedRowsOf(cluster.host(host)).stream().anyMatch(row -> row.group() == group);
    }

    private void wakeAfterPause(SimulatedGroup<?, ?, ?> group, List<NodeId> voters) {
        long submittedMicros = 0;
        long beforeMillis = agreedMillisAfterWake(group, voters);
        for (int command = 0; command < SPACED_COMMANDS; command++) { // The group sleeps between them.
            SimulatedNode leader = group.cluster().leaderExcept(null);
            if (leader == null) {
                return;
            }
            submittedMicros = cluster.nowMicros();
            group.clients().submitExtra(leader, 0, isApplied -> {});
            cluster.runUntil(submittedMicros + 1_500 * timeoutMillis);
            SimulatedProcess process = leader.process();
            beforeMillis = process != null ? process.agreedTimeMillis() : -1;
        }
        if (beforeMillis < 0 || !awaitDormant(group, voters)) {
            return;
        }
        long pauseMillis = DORMANT_TIMEOUTS * timeoutMillis;
        cluster.runUntil(cluster.nowMicros() + 1_000 * pauseMillis);
        accounts.endangerTime(group, voters);
        long advanceMillis = agreedMillisAfterWake(group, voters) - beforeMillis;
        long elapsedMillis = (cluster.nowMicros() - submittedMicros) / 1_000;
        long driftMillis = elapsedMillis * cluster.config().driftPartsPerMillionMax() / 1_000_000;
        cluster.require(
                advanceMillis >= pauseMillis / 2 && advanceMillis <= elapsedMillis + driftMillis,
                "DormantTimeCounts",
                "agreed time has advanced by " + advanceMillis + " ms in " + elapsedMillis + " ms");
    }

    /** Returns -1 after a violation. */
    private long agreedMillisAfterWake(SimulatedGroup<?, ?, ?> group, List<NodeId> voters) {
        NodeId asked = voters.get(random.nextInt(voters.size()));
        boolean hasLeader = false;
        for (int request = 0; request < SETTLE_TIMEOUTS && !hasLeader; request++) {
            SimulatedHostProcess process = cluster.host(asked).process();
            if (process != null) {
                process.core().requestStart(group.group()); // A host drops a waiting wake whose caller is silent.
            }
            hasLeader = cluster.await(1, () -> readyLeaderOf(group) != null);
        }
        SimulatedProcess leader = readyLeaderOf(group);
        cluster.require(leader != null, "RequestsWakeGroups", "group " + group.group() + " has no leader");
        return leader != null ? leader.agreedTimeMillis() : -1;
    }

    static @Nullable SimulatedProcess readyLeaderOf(SimulatedGroup<?, ?, ?> group) {
        SimulatedNode leader = group.cluster().leaderExcept(null);
        SimulatedProcess process = leader == null ? null : leader.process();
        return process != null && process.status().ready() ? process : null;
    }

    /** Lets commands, crashes and moves meet replicas that close or start. The run's own properties judge that. */
    private void disturb(SimulatedGroup<?, ?, ?> group) {
        for (int round = 0; round < DISTURBANCES && !cluster.hasViolation(); round++) {
            List<NodeId> voters = group.cluster().history().voterNodes();
            NodeId voter = voters.get(random.nextInt(voters.size()));
            if (random.nextBoolean()) {
                var _ = cluster.await(
                        IDLE_TIMEOUTS_MAX, () -> !group.cluster().node(voter).isUp());
            }
            SimulatedHost host = cluster.host(voters.get(random.nextInt(voters.size())));
            SimulatedNode replica = group.cluster().node(host.id());
            int action = random.nextInt(6);
            SimulatedHostProcess process = host.process();
            if (process == null) {
                host.placementNode().start();
            } else if (action == 0) {
                host.placementNode().crash(random.nextBoolean());
            } else if (action == 1) {
                move(group, host);
            } else if (!replica.isUp()) {
                process.core().requestStart(group.group());
            } else if (!replica.isWitness()) {
                group.clients().submitExtra(replica, 0, isApplied -> {});
            }
            cluster.runUntil(cluster.nowMicros() + 1_000 * random.nextLong(1, 2 * timeoutMillis));
        }
    }

    private void move(SimulatedGroup<?, ?, ?> group, SimulatedHost through) {
        Placement placement = cluster.checks().latest();
        List<NodeId> target = new ArrayList<>(
                placement.servingHosts().stream().map(PlannedHost::node).toList());
        while (target.size() > cluster.settings().replicas()) {
            target.remove(random.nextInt(target.size()));
        }
        try {
            var _ = cluster.submit(through, new PlacementPlanner(placement).pinGroup(group.group(), target));
        } catch (IllegalArgumentException refused) {
            // The drawn hosts can be witnesses, or be in one zone.
        }
    }

    private void restartAll(SimulatedGroup<?, ?, ?> group, List<NodeId> voters) {
        boolean areAllDormant = cluster.await(
                SETTLE_TIMEOUTS,
                () -> cluster.processes().stream()
                        .allMatch(process -> process.core().replicas().isEmpty()
                                && process.core().dormant().groups().stream()
                                        .allMatch(each -> hasRow(process.id(), each))));
        boolean startsWithHost = voters.stream()
                .anyMatch(host ->
                        storedRowsOf(cluster.host(host)).stream().noneMatch(row -> row.group() < group.group()));
        List<SimulatedHost> running =
                cluster.hosts().stream().filter(host -> host.process() != null).toList();
        running.forEach(host -> host.placementNode().crash(true));
        running.forEach(host -> host.placementNode().start());
        boolean hasStarted = cluster.await(
                DORMANT_TIMEOUTS,
                () -> voters.stream()
                        .anyMatch(host -> group.cluster().node(host).isUp()));
        cluster.require(
                !hasStarted || startsWithHost || !areAllDormant || cluster.usesRelays, // A relay repeats its calls.
                "DormantReplicasStayClosed",
                "a restart has started group " + group.group());
    }

    private void returnWithLag(SimulatedGroup<?, ?, ?> group, List<NodeId> voters) {
        NodeId absent = voters.get(random.nextInt(voters.size()));
        List<NodeId> others =
                voters.stream().filter(host -> !host.equals(absent)).toList();
        cluster.host(absent).placementNode().crash(true);
        if (agreedMillisAfterWake(group, others) < 0) {
            return;
        }
        long slot = Objects.requireNonNull(readyLeaderOf(group)).appliedSlot();
        if (random.nextBoolean()) {
            var _ = awaitDormant(group, others);
        }
        cluster.host(absent).placementNode().start();
        SimulatedNode lagging = group.cluster().node(absent);
        cluster.require(
                cluster.await(SETTLE_TIMEOUTS, () -> lagging.appliedSlot() >= slot),
                "LaggingReplicasWake",
                absent + " lacks slot " + slot + " of group " + group.group());
    }
}
