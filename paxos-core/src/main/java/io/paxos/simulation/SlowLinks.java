// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.model.Batch;
import io.paxos.model.Command;
import io.paxos.protocol.ProtocolLimits;
import java.util.List;

/**
 * Runs the phase of {@link FaultClass#SLOW_LINKS}. All links become so slow that a full batch can take several election
 * timeouts. Clients send one burst of large commands, and sometimes the leader restarts. The cluster must then answer
 * while the links stay slow. If no node restarts, it must also keep its leader.
 */
final class SlowLinks {
    /** Leaves capacity for heartbeats, acknowledgements and polls. */
    private static final long BYTES_PER_HEARTBEAT_MIN = 1_000;

    /** The send queue of a link holds this many full batches, as with the defaults of the Netty transport. */
    private static final int QUEUED_BATCHES_MAX = 16;

    private static final int COMMANDS_MAX = 24;

    /** How often the bytes of the burst may cross one link: as commands, proposals, promises and pages. */
    private static final int CROSSINGS_MAX = 8;

    private static final int ELECTION_TIMEOUTS_MAX = 20;

    private final SimulatedCluster cluster;
    private final SimulatedClients<?, ?> clients;
    private final ExtraPhase phase;
    private final FaultScheduler draws;
    private final long timeoutMillis;
    private boolean isProbeOpen;
    private boolean isProbeApplied;

    SlowLinks(SimulatedCluster cluster, SimulatedClients<?, ?> clients, ExtraPhase phase) {
        this.cluster = cluster;
        this.clients = clients;
        this.phase = phase;
        this.draws = new FaultScheduler(cluster.scheduler(), cluster.scheduler().independentRandom("slow links"));
        this.timeoutMillis = cluster.config().electionTimeoutMaxMillis();
    }

    /** The cluster must have recovered from the earlier faults. */
    void run() {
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
        boolean answered = phase.await(limitMillis, () -> probe() || (!restarts && !leads(leader)));
        String links = " on links of " + bytesPerMilli + " bytes per ms";
        if (!answered) {
            report("no answer for " + limitMillis + " ms after a burst" + links);
        } else if (!isProbeApplied) {
            report(leader.id() + " lost its leadership to a burst" + links);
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

    private static boolean leads(SimulatedNode node) {
        SimulatedProcess process = node.process();
        return process != null && process.isLeading();
    }

    private void report(String explanation) {
        if (!cluster.recorder().hasViolation()) {
            cluster.recorder().reportViolation("ProgressAfterFaults", explanation);
        }
    }
}
