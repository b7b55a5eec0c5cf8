// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.VoterSet;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.internal.simulation.world.SimulatedCluster;
import java.util.List;
import java.util.function.Consumer;

/**
 * Makes a leader miss both a change of voters and its reversal. Independent faults almost never do that, because the
 * leader must stay absent for both changes, and must not notice its successor afterwards.
 *
 * <pre>
 *   idle ── a change is chosen: cut off the leader, or a random group ──▶ separated
 *   separated ── a node of the group leads or runs phase 1: pause it, and reconnect the others ──▶ paused
 *   paused ── an operator has restored the previous voters: resume the node, with few links ──▶ resumed
 *   resumed ── a random time has passed: restore all links ──▶ idle
 * </pre>
 */
final class MissedReversals {

    private static final long FIRST_PARTITION_ID = 1L << 40;
    private static final long SEPARATION_DELAY_MICROS_MAX = 10_000;
    private static final long ELECTION_POLL_MICROS = 2_000;
    private static final long PAUSE_POLL_MICROS = 20_000;

    private final SimulatedCluster cluster;
    private final FaultScheduler faultScheduler;
    private final RandomChanges changes;
    private final Consumer<IntendedChange> operator;
    private final NodeIsolation isolation;
    private boolean active;

    /** The version on which the last requested reversal is based. */
    private long reversedVersion;

    MissedReversals(RandomChanges changes, Consumer<IntendedChange> operator) {
        this.cluster = changes.cluster;
        this.faultScheduler = changes.faultScheduler;
        this.changes = changes;
        this.operator = operator;
        this.isolation = new NodeIsolation(cluster, FIRST_PARTITION_ID);
    }

    /** Starts the fault, if it is idle and a change of voters is in progress. */
    void onMembershipChanged() {
        Membership previous = cluster.history().previous();
        if (!active && previous != null && changes.backTo(previous) != null) {
            active = true;
            faultScheduler.runAfter(
                    faultScheduler.logUniform(1, SEPARATION_DELAY_MICROS_MAX), () -> separate(previous));
        }
    }

    void end() {
        isolation.heal();
    }

    private void separate(Membership previous) {
        boolean onlyLeaders = !faultScheduler.oneIn(3);
        List<SimulatedNode> group = cluster.nodes().stream()
                .filter(node -> onlyLeaders ? isDispensableLeader(node, previous) : faultScheduler.oneIn(2))
                .toList();
        isolation.isolate(group, List.of());
        awaitLeader(
                group, previous, cluster.nowMicros() + 2_000 * cluster.config().electionTimeoutMaxMillis());
    }

    /** Whether the node holds a ballot, and the other voters can finish both changes without it. */
    private boolean isDispensableLeader(SimulatedNode node, Membership previous) {
        return holdsBallot(node)
                && hasQuorumsWithout(node, previous)
                && hasQuorumsWithout(node, cluster.history().current());
    }

    private static boolean hasQuorumsWithout(SimulatedNode node, Membership membership) {
        VoterSet others = membership.votersAmong(membership.voters().stream()
                .filter(voter -> !voter.node().equals(node.id()))
                .toList());
        return membership.isPhase1Quorum(others) && membership.isPhase2Quorum(others);
    }

    private static boolean holdsBallot(SimulatedNode node) {
        SimulatedProcess process = node.process();
        ReplicaStatus.Role role = process == null
                ? ReplicaStatus.Role.FOLLOWER
                : process.status().replica().role();
        return role == ReplicaStatus.Role.PREPARING
                || role == ReplicaStatus.Role.RECOVERING
                || role == ReplicaStatus.Role.LEADING;
    }

    private void awaitLeader(List<SimulatedNode> group, Membership previous, long deadlineMicros) {
        SimulatedNode leader = group.stream()
                .filter(node -> isDispensableLeader(node, previous))
                .findFirst()
                .orElse(null);
        if (leader != null) {
            isolation.isolate(List.of(leader), List.of());
            keepPaused(leader, previous, cluster.nowMicros() + 1_000 * faultScheduler.logUniform(1_000, 4_000));
        } else if (group.isEmpty() || cluster.nowMicros() >= deadlineMicros) {
            finish();
        } else {
            faultScheduler.runAfter(ELECTION_POLL_MICROS, () -> awaitLeader(group, previous, deadlineMicros));
        }
    }

    private void keepPaused(SimulatedNode leader, Membership previous, long deadlineMicros) {
        MembershipHistory history = cluster.history();
        boolean isReversed = history.current().votesLike(previous);
        if (!leader.isUp() || cluster.nowMicros() >= deadlineMicros || (isReversed && history.isComplete())) {
            resume(leader);
            return;
        }
        leader.pause(PAUSE_POLL_MICROS + 1);
        IntendedChange reversal = history.current().version() > reversedVersion ? changes.backTo(previous) : null;
        if (reversal != null) {
            reversedVersion = history.current().version();
            operator.accept(reversal);
        }
        faultScheduler.runAfter(PAUSE_POLL_MICROS, () -> keepPaused(leader, previous, deadlineMicros));
    }

    /** A voter would report the new leader at once. So the contacts are often the nodes without a vote. */
    private void resume(SimulatedNode leader) {
        Membership current = cluster.history().current();
        boolean avoidsVoters = !faultScheduler.oneIn(4);
        List<SimulatedNode> contacts = cluster.nodes().stream()
                .filter(node -> avoidsVoters ? !current.isVoter(node.member()) : faultScheduler.oneIn(3))
                .toList();
        isolation.isolate(List.of(leader), contacts);
        faultScheduler.runAfter(1_000 * faultScheduler.logUniform(100, 1_000), this::finish);
    }

    private void finish() {
        isolation.heal();
        active = false;
    }
}
