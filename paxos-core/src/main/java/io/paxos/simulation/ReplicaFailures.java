// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.model.NodeId;
import io.paxos.protocol.LeaseTerms;
import io.paxos.simulation.trace.TraceEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;

/**
 * Lets one replica or host of a healthy cluster fail, and checks the reaction of the others.
 *
 * <ul>
 *   <li>{@code IdleGroupsSleep}: without requests and leases, all replicas of a group skip ticks.
 *   <li>{@code IdleGroupsKeepALeader}: sleep causes no election, and a lost leader is replaced without a request.
 *   <li>{@code BacklogExcusesEnd}: other groups' data on a link hides a dead leader only for a limited time.
 *   <li>{@code CopiesStopTheirHost}: if a replica proves to be a copy, its host stops and does not start again.
 * </ul>
 */
final class ReplicaFailures {
    private static final int IDLE_ELECTION_TIMEOUTS = 3;
    private static final int SETTLE_ELECTION_TIMEOUTS = 40;
    private static final int ELECTION_TIMEOUTS_MAX = 10;
    private static final int BACKLOG_ONE_IN = 6;
    private static final long EXCUSE_MILLIS_MAX = 10_000;

    private final HostCluster cluster;
    private final List<SimulatedGroup<?, ?, ?>> groups;
    private final HeldMove.Clock clock;
    private final FaultScheduler draws;
    private final SimulatedCluster group;

    ReplicaFailures(HostCluster cluster, List<SimulatedGroup<?, ?, ?>> groups, HeldMove.Clock clock) {
        this.cluster = cluster;
        this.groups = groups;
        this.clock = clock;
        this.draws = new FaultScheduler(cluster.scheduler());
        this.group = draws.oneOf(groups).cluster();
    }

    /** Leaves the leader's host down. */
    void loseIdleLeader() {
        if (cluster.settings().replicas() == 1) {
            return; // An only voter sends no heartbeats, so it never sleeps.
        }
        groups.forEach(each -> each.setIdle(true));
        groups.forEach(each -> each.clients().silenceIdleSessions());
        boolean isAsleep = group.driverOptions().leases().equals(LeaseTerms.OFF);
        if (isAsleep) {
            require("IdleGroupsSleep", SETTLE_ELECTION_TIMEOUTS, this::areAllAsleep, group.name() + " stays awake");
        }
        SimulatedNode leader = group.leaderExcept(null);
        if (leader == null) {
            return;
        }
        if (isAsleep && clock.await(IDLE_ELECTION_TIMEOUTS, () -> !leader.equals(group.leaderExcept(null)))) {
            cluster.checks().report("IdleGroupsKeepALeader", leader.id() + " has lost the lead of " + group.name());
        }
        SimulatedHost host = cluster.host(leader.id());
        if (draws.oneIn(BACKLOG_ONE_IN)) {
            stopBehindBacklog(leader, host);
        }
        host.placementNode().crash(true);
        require(
                "IdleGroupsKeepALeader",
                ELECTION_TIMEOUTS_MAX,
                () -> groups.stream().allMatch(each -> each.cluster().leaderExcept(null) != null),
                "a group has no leader after the loss of " + host.id());
    }

    private boolean areAllAsleep() {
        return group.liveMembers().stream()
                .map(SimulatedNode::process)
                .allMatch(process -> process != null && process.ticks().isAsleep());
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
        if (!followers.remove(group.leaderExcept(null)) || followers.isEmpty()) {
            return;
        }
        SimulatedNode replica = draws.oneOf(followers);
        SimulatedNode host = cluster.host(replica.id()).placementNode();
        replica.close(); // A copy that needs the host log would be refused before it could prove to be one.
        host.crash(true);
        SortedMap<String, byte[]> copy = replica.disk().copy();
        host.tryToStart();
        if (!clock.await(
                ELECTION_TIMEOUTS_MAX,
                () -> replica.process() != null && replica.process().status().ready())) {
            return;
        }
        host.crash(true);
        replica.markDamaged();
        replica.disk().rollBack(copy);
        var fault = new TraceEvent.DiskFault(cluster.nowMicros(), host.id(), TraceEvent.Harm.ROLLED_BACK, "a replica");
        group.recorder().record(fault);
        cluster.placementGroup().recorder().record(fault);
        host.tryToStart();
        require(
                "CopiesStopTheirHost",
                ELECTION_TIMEOUTS_MAX,
                () -> !host.isUp(),
                host.id() + " runs with a copied replica");
        host.tryToStart();
        require("CopiesStopTheirHost", 0, () -> !host.isUp(), host.id() + " starts again with a copied replica");
    }

    private void require(String property, int electionTimeouts, BooleanSupplier condition, String violation) {
        if (!clock.await(electionTimeouts, condition) && cluster.checks().violation() == null) {
            cluster.checks().report(property, violation);
        }
    }
}
