// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.node.time.ClockComparison;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.client.SimulatedClients;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.WallClocks;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the two phases of {@link FaultClass#SLOW_LINKS}. In each, the leader sometimes restarts. The cluster must make
 * progress while the links stay slow. If no node restarts, it must also keep its leader.
 */
public final class SlowLinks {
    /** Leaves capacity for heartbeats, acknowledgements and polls. */
    private static final long BYTES_PER_HEARTBEAT_MIN = 1_000;

    /** The send queue of a link holds this many full batches, as with the defaults of the Netty transport. */
    private static final int QUEUED_BATCHES_MAX = 16;

    private static final int COMMANDS_MAX = 24;

    /** How often the bytes of the burst may cross one link: as commands, proposals, promises and pages. */
    private static final int CROSSINGS_MAX = 8;

    private static final int ELECTION_TIMEOUTS_MAX = 20;

    /** An odd number, so that the shared queue ends full. */
    private static final int QUEUE_CHANGES = 5;

    /** The slots that a leader must apply behind the full queue. */
    private static final int CONGESTED_SLOTS = 4;

    private final SimulatedCluster cluster;
    private final SimulatedClients<?, ?> clients;
    private final ExtraPhase phase;
    private final FaultScheduler draws;
    private final long timeoutMillis;
    private boolean isProbeOpen;
    private boolean isProbeApplied;

    public SlowLinks(SimulatedCluster cluster, SimulatedClients<?, ?> clients, ExtraPhase phase) {
        this.cluster = cluster;
        this.clients = clients;
        this.phase = phase;
        this.draws = new FaultScheduler(cluster, "slow links");
        this.timeoutMillis = cluster.config().electionTimeoutMaxMillis();
    }

    /**
     * Makes all links so slow that a full batch can take several election timeouts. Clients send one burst of large
     * commands. The cluster must have recovered from the earlier faults.
     */
    public void throttle() {
        SimulatedNode leader = cluster.leaderExcept(null);
        if (leader == null) {
            return;
        }
        ProtocolLimits limits = cluster.driverOptions().limits();
        long bytesPerMilli = Math.max(
                1 + BYTES_PER_HEARTBEAT_MIN / cluster.driverOptions().timing().heartbeatMillis(),
                limits.batchBytesMax() / draws.logUniform(Math.max(1, timeoutMillis / 8), 4 * timeoutMillis));
        cluster.network().throttle(bytesPerMilli, (long) QUEUED_BATCHES_MAX * limits.batchBytesMax());

        long burstMillis = sendBurst(limits.batchBytesMax()) / bytesPerMilli;
        boolean restarts = draws.oneIn(2);
        if (restarts) {
            phase.run(draws.logUniform(1, 1 + burstMillis));
            leader.crash(false);
            leader.start();
        }
        long limitMillis = CROSSINGS_MAX * burstMillis + ELECTION_TIMEOUTS_MAX * timeoutMillis;
        requireProgress(
                this::probe,
                restarts ? null : leader,
                limitMillis,
                "a burst on links of " + bytesPerMilli + " bytes per ms");
    }

    /**
     * Lets other traffic fill and drain a queue that all links share. No link has a backlog, but the transports report
     * congestion. The cluster must have recovered from the earlier faults.
     */
    public void congest() {
        SimulatedNode leader = cluster.leaderExcept(null);
        if (leader == null) {
            return;
        }
        long queueMillis = draws.logUniform(Math.max(1, timeoutMillis / 4), 2 * timeoutMillis);
        long delayMillis = 4 * queueMillis + timeoutMillis;
        cluster.conditions().setCongestion(delayMillis);
        for (int change = 0; change < QUEUE_CHANGES; change++) {
            phase.run(draws.logUniform(Math.max(1, timeoutMillis / 2), delayMillis));
            cluster.conditions().setSharedQueue(change % 2 == 0 ? 1_000 * queueMillis : 0);
        }
        long goalSlot = appliedByLeader() + CONGESTED_SLOTS;
        boolean restarts = draws.oneIn(2) && !holdsCommandsAfterRestart(queueMillis);
        if (restarts) {
            leader.crash(false);
            leader.start();
        }
        // With the smallest limits, such a round trip lets every command time out. So only the log must advance.
        BooleanSupplier hasAdvanced = () -> {
            isProbeApplied = false;
            probe();
            return appliedByLeader() >= goalSlot;
        };
        String fault = "a shared queue of " + queueMillis + " ms";
        // A transfer to a preferred leader may still be due after the earlier faults.
        boolean mayChangeLeader = restarts || cluster.config().has(FaultClass.PREFERRED_LEADERS);
        requireProgress(hasAdvanced, mayChangeLeader ? null : leader, ELECTION_TIMEOUTS_MAX * delayMillis, fault);
    }

    /** With a declared clock error, a new process proposes nothing until the voters have confirmed its clock. */
    private boolean holdsCommandsAfterRestart(long queueMillis) {
        WallClocks clocks = cluster.wallClocks();
        long roundTripMillis =
                2 * queueMillis + cluster.driverOptions().timing().heartbeatMillis();
        return clocks != null
                && clocks.declaresError()
                && 1_000 * roundTripMillis >= ClockComparison.READING_AGE_MICROS_MAX;
    }

    private long appliedByLeader() {
        SimulatedNode leader = cluster.leaderExcept(null);
        return leader == null ? 0 : leader.appliedSlot();
    }

    /**
     * Waits for the goal, and then ends the fault.
     *
     * @param leader the node that must keep leading, if any
     */
    private void requireProgress(BooleanSupplier goal, @Nullable SimulatedNode leader, long limitMillis, String fault) {
        if (!phase.await(limitMillis, () -> goal.getAsBoolean() || (leader != null && !leader.isLeading()))) {
            cluster.reportViolation("ProgressAfterFaults", "no progress for " + limitMillis + " ms with " + fault);
        } else if (leader != null && !leader.isLeading()) {
            cluster.reportViolation("ProgressAfterFaults", leader.id() + " lost its leadership to " + fault);
        }
        cluster.conditions().clear();
        cluster.network().bypassBacklogs();
    }

    /** Returns the size of the commands. */
    private long sendBurst(int batchBytesMax) {
        int payloadBytesMax = batchBytesMax - Batch.HEADER_BYTES - Command.OVERHEAD_BYTES;
        long bytes = 0;
        for (int commands = draws.random().nextInt(1, COMMANDS_MAX + 1); commands > 0; commands--) {
            int payloadBytes = draws.random().nextInt(payloadBytesMax / 2, payloadBytesMax + 1);
            clients.submitExtra(drawNode(), payloadBytes, applied -> {});
            bytes += payloadBytes;
        }
        return bytes;
    }

    /** Keeps one small command in flight, and returns whether one has been applied. */
    private boolean probe() {
        if (!isProbeOpen && !isProbeApplied && draws.oneIn(20)) {
            isProbeOpen = true;
            clients.submitExtra(drawNode(), 0, applied -> {
                isProbeOpen = false;
                isProbeApplied = applied;
            });
        }
        return isProbeApplied;
    }

    private SimulatedNode drawNode() {
        List<SimulatedNode> serving =
                cluster.nodes().stream().filter(SimulatedNode::mustServeClients).toList();
        return draws.oneOf(serving.isEmpty() ? cluster.nodes() : serving);
    }
}
