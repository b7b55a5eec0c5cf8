// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.host;

import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.hostlog.HostLogScan;
import io.paxos.internal.protocol.HostView;
import io.paxos.internal.simulation.fault.FaultScheduler;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.SimulatedNetwork;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;

/**
 * Lets one replica or host of a healthy cluster fail, and checks the reaction of the others.
 *
 * <ul>
 *   <li>{@code IdleGroupsSleep}: without requests, all replicas sleep, and those of a group have the same log.
 *   <li>{@code QuietClustersSendOnlyBeats}: they then send no frame.
 *   <li>{@code IdleGroupsKeepALeader}: sleep causes no election, and a lost leader is replaced without a request.
 *   <li>{@code BacklogExcusesEnd}: other groups' data on a link hides a dead leader only for a limited time.
 *   <li>{@code CopiesStopTheirHost}: if a replica proves to be a copy, its host stops and does not start again.
 * </ul>
 */
final class ReplicaFailures {
    private static final int IDLE_ELECTION_TIMEOUTS = HostView.EXCUSED_TIMEOUTS + 2;
    private static final int SETTLE_ELECTION_TIMEOUTS = 40;
    private static final int ELECTION_TIMEOUTS_MAX = 10;
    private static final int QUIET_ELECTION_TIMEOUTS = 2;
    private static final long EXCUSE_MILLIS_MAX = 10_000;

    /** How a sleeping group loses its leader. */
    private enum Loss {
        HOST_CRASH,
        HOST_RESTART,
        REPLICA_FAILURE,
        FAILURE_BEHIND_BACKLOG,
        DEAF_HOST,
        STUCK_CORES
    }

    private final HostCluster cluster;
    private final List<SimulatedGroup<?, ?, ?>> groups;
    private final FaultScheduler draws;
    private final SimulatedCluster group;

    ReplicaFailures(HostCluster cluster, List<SimulatedGroup<?, ?, ?>> groups) {
        this.cluster = cluster;
        this.groups = groups;
        this.draws = new FaultScheduler(cluster.placementGroup());
        this.group = draws.oneOf(groups).cluster();
    }

    /** Leaves the leader's host down. */
    void loseIdleLeader() {
        // The placement can name a former leader for a while, so a planned transfer may still follow.
        require("GroupsReachTheirTargets", SETTLE_ELECTION_TIMEOUTS, this::haveTargetLeaders, "a leader is off target");
        groups.forEach(each -> each.setIdle(true));
        groups.forEach(each -> each.clients().silenceIdleSessions());
        requireSleep();
        SimulatedNode leader = group.leaderExcept(null);
        if (leader == null || cluster.settings().replicas() == 1) {
            return;
        }
        if (cluster.await(IDLE_ELECTION_TIMEOUTS, () -> !leader.equals(group.leaderExcept(null)))) {
            cluster.reportViolation("IdleGroupsKeepALeader", leader.id() + " has lost the lead of " + group.name());
        }
        SimulatedHost host = cluster.host(leader.id());
        lose(leader, host, draws.oneOf(List.of(Loss.values())));
        host.placementNode().crash(true);
        require(
                "IdleGroupsKeepALeader",
                ELECTION_TIMEOUTS_MAX + yieldTimeouts(),
                () -> groups.stream().allMatch(each -> each.cluster().leaderExcept(null) != null),
                "a group has no leader after the loss of " + host.id());
        requireSleep();
    }

    private boolean haveTargetLeaders() {
        return groups.stream().allMatch(each -> {
            SimulatedNode leader = each.cluster().leaderExcept(null);
            GroupRecord planned = cluster.checks().latest().groups().get(each.group());
            return planned == null
                    || (leader != null && leader.id().equals(planned.target().get(0)));
        });
    }

    /** On crowded hosts, the groups elect in turn. */
    private int yieldTimeouts() {
        return groups.size() > cluster.hostSettings().crowding().uncrowdedReplicasMax() ? HostView.EXCUSED_TIMEOUTS : 0;
    }

    private void lose(SimulatedNode leader, SimulatedHost host, Loss loss) {
        SimulatedHostProcess process = Objects.requireNonNull(host.process());
        SimulatedNetwork links = cluster.placementGroup().network();
        List<NodeId> others = cluster.hosts().stream()
                .map(SimulatedHost::id)
                .filter(id -> !id.equals(host.id()))
                .toList();
        switch (loss) {
            case HOST_CRASH -> {}
            case HOST_RESTART -> {
                host.placementNode().crash(true);
                host.placementNode().tryToStart();
                Objects.requireNonNull(host.process()).threads.setStuck(true); // Its replicas are slow to start.
                requireOtherLeader(leader, HostView.EXCUSED_TIMEOUTS + yieldTimeouts(), loss);
            }
            case REPLICA_FAILURE -> {
                process.transport().loseBeatsTo(Set.copyOf(others));
                Objects.requireNonNull(leader.process()).failPermanently("its state machine has thrown");
                cluster.scheduler()
                        .after(
                                1_200 * cluster.hostSettings().heartbeatMillis(),
                                () -> process.transport().loseBeatsTo(Set.of()));
                requireOtherLeader(leader, ELECTION_TIMEOUTS_MAX + yieldTimeouts(), loss);
            }
            case FAILURE_BEHIND_BACKLOG -> stopBehindBacklog(leader, host);
            case DEAF_HOST -> {
                others.forEach(other -> links.cut(new TraceEvent.Link(other, host.id())));
                requireOtherLeader(leader, ELECTION_TIMEOUTS_MAX + yieldTimeouts(), loss);
                others.forEach(other -> links.restore(new TraceEvent.Link(other, host.id())));
            }
            case STUCK_CORES -> {
                process.threads.setStuck(true);
                requireOtherLeader(leader, SETTLE_ELECTION_TIMEOUTS, loss);
            }
        }
    }

    private void requireOtherLeader(SimulatedNode lost, int electionTimeouts, Loss loss) {
        require(
                "IdleGroupsKeepALeader",
                electionTimeouts,
                () -> group.leaderExcept(lost) != null,
                group.name() + " has no leader after " + loss + " on " + lost.id());
    }

    private void requireSleep() {
        require("IdleGroupsSleep", SETTLE_ELECTION_TIMEOUTS, this::areAllAsleep, group.name() + " stays awake");
        long quietMicros = 1_000 * QUIET_ELECTION_TIMEOUTS * cluster.config().electionTimeoutMaxMillis();
        require(
                "QuietClustersSendOnlyBeats",
                SETTLE_ELECTION_TIMEOUTS,
                () -> cluster.processes().stream()
                        .allMatch(process ->
                                cluster.nowMicros() - process.transport().groupFrameMicros() > quietMicros),
                "the replicas keep sending frames");
    }

    private boolean areAllAsleep() {
        List<SimulatedProcess> running = group.liveMembers().stream()
                .map(SimulatedNode::process)
                .filter(Objects::nonNull)
                .toList();
        return running.stream()
                .allMatch(process -> process.ticks().isAsleep()
                        && process.status().ready()
                        && process.appliedSlot() == running.get(0).appliedSlot());
    }

    private void stopBehindBacklog(SimulatedNode leader, SimulatedHost host) {
        SimulatedNetwork links = cluster.placementGroup().network();
        links.setBusySender(host.id());
        Objects.requireNonNull(leader.process()).failPermanently("its state machine has thrown");
        int excusedTimeouts = (int) (EXCUSE_MILLIS_MAX / cluster.config().electionTimeoutMaxMillis());
        require(
                "BacklogExcusesEnd",
                excusedTimeouts + ELECTION_TIMEOUTS_MAX,
                () -> group.leaderExcept(null) != null,
                group.name() + " still waits for its leader on " + host.id());
        links.setBusySender(NodeId.NONE);
    }

    /** Starts a follower twice from one copy of its directory. The host cannot be used afterwards. */
    void startOnCopy() {
        List<SimulatedNode> followers = new ArrayList<>(group.liveMembers());
        followers.removeIf(SimulatedNode::isWitness); // Only a session reveals a copy, so its host's group 0 does that.
        if (!followers.remove(group.leaderExcept(null)) || followers.isEmpty()) {
            return;
        }
        SimulatedNode replica = draws.oneOf(followers);
        SimulatedNode host = cluster.host(replica.id()).placementNode();
        replica.close(); // A copy that needs the host log would be refused before it could prove to be one.
        host.crash(true);
        SortedMap<String, byte[]> copy = replica.disk().copy();
        host.tryToStart();
        if (!cluster.await(
                ELECTION_TIMEOUTS_MAX,
                () -> replica.process() != null && replica.process().status().ready())) {
            return;
        }
        replica.close();
        var unusedToo = cluster.await(1, () -> !isInHostLog(replica));
        host.crash(false); // This can complete a write to the host log.
        if (isInHostLog(replica)) {
            return; // A newer entry would also refuse the copy.
        }
        replica.markDamaged();
        replica.disk().rollBack(copy);
        var fault = new TraceEvent.DiskFault(cluster.nowMicros(), host.id(), TraceEvent.Harm.ROLLED_BACK, "a replica");
        group.record(fault);
        cluster.placementGroup().record(fault);
        host.tryToStart();
        // A crowded host starts its replicas one after another.
        var _ = cluster.await(groups.size() * ELECTION_TIMEOUTS_MAX, () -> !host.isUp() || replica.isUp());
        require(
                "CopiesStopTheirHost",
                ELECTION_TIMEOUTS_MAX,
                () -> !host.isUp(),
                host.id() + " runs with a copied replica");
        host.tryToStart();
        require("CopiesStopTheirHost", 0, () -> !host.isUp(), host.id() + " starts again with a copied replica");
    }

    private boolean isInHostLog(SimulatedNode replica) {
        try {
            HostLogScan log =
                    HostLogScan.of(cluster.host(replica.id()).storage().logDirectory());
            return replica.isUp() || log.entryOf(replica.member().incarnation().bits()) != null;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private void require(String property, int electionTimeouts, BooleanSupplier condition, String violation) {
        cluster.require(cluster.await(electionTimeouts, condition), property, violation);
    }
}
