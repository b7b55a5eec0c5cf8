// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.client.SimulatedClients;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.internal.simulation.world.SimulatedCluster;
import java.util.List;

/**
 * Runs the phase of {@link FaultClass#LONG_CATCH_UP}. A follower or learner is cut off or paused, and misses some
 * commands. Then all faults end. Its state machine needs long for the missed slots or for the snapshot, as a large one
 * does. A client uses the node whenever it reports "ready", and {@code ReadyNodesServe} judges that.
 */
public final class LongCatchUp {
    private static final long FIRST_PARTITION_ID = 6L << 40;

    /** With snapshots, this number of commands often lets the others trim the missed slots. */
    private static final int COMMANDS_MAX = 150;

    private static final int ABSENT_TIMEOUTS = 3;
    private static final int LIMIT_TIMEOUTS = 5;
    private static final long LIMIT_MILLIS_MIN = 3_000;

    /** Longer than any absence, which this class ends by itself. */
    private static final long PAUSE_MICROS = 3_600_000_000L;

    private final SimulatedCluster cluster;
    private final SimulatedClients<?, ?> clients;
    private final ExtraPhase phase;
    private final FaultScheduler draws;
    private final long timeoutMillis;
    private int openCommands;
    private boolean hasFailed;

    public LongCatchUp(SimulatedCluster cluster, SimulatedClients<?, ?> clients, ExtraPhase phase) {
        this.cluster = cluster;
        this.clients = clients;
        this.phase = phase;
        this.draws = new FaultScheduler(cluster, "long catch-up");
        this.timeoutMillis = cluster.config().electionTimeoutMaxMillis();
    }

    /** The cluster must have recovered from the earlier faults. */
    public void run() {
        SimulatedNode leader = cluster.leaderExcept(null);
        List<SimulatedNode> expendable = cluster.liveMembers().stream()
                .filter(node -> !node.equals(leader) && node.mustServeClients() && cluster.canLose(node))
                .toList();
        if (leader == null || expendable.isEmpty()) {
            return;
        }
        SimulatedNode absent = draws.oneOf(expendable);
        SimulatedProcess process = absent.process();
        NodeIsolation isolation = new NodeIsolation(cluster, FIRST_PARTITION_ID);
        boolean pauses = draws.oneIn(3);
        if (pauses) {
            absent.pause(PAUSE_MICROS);
        } else {
            isolation.isolate(List.of(absent), List.of());
        }
        phase.run(ABSENT_TIMEOUTS * timeoutMillis);
        writeThrough(leader);
        isolation.heal();
        absent.resume();
        if (process != null && !process.isDead() && absent.appliedSlot() < leader.appliedSlot()) {
            catchUpSlowly(absent, process);
        }
    }

    private void writeThrough(SimulatedNode leader) {
        for (long left = draws.logUniform(1, COMMANDS_MAX); left > 0 && !hasFailed; left--) {
            openCommands++;
            clients.submitExtra(leader, 0, applied -> {
                openCommands--;
                hasFailed |= !applied;
            });
            hasFailed |= !phase.await(timeoutMillis, () -> openCommands == 0);
        }
    }

    private void catchUpSlowly(SimulatedNode node, SimulatedProcess process) {
        long limitMillis = Math.max(LIMIT_MILLIS_MIN, LIMIT_TIMEOUTS * timeoutMillis);
        long workMillis = limitMillis + ABSENT_TIMEOUTS * timeoutMillis;
        process.stallStateMachine(1_000 * workMillis);
        cluster.setReadyLimit(limitMillis);
        phase.await(workMillis, () -> {
            submitIfReady(node, process);
            return false;
        });
        cluster.setReadyLimit(0);
    }

    /** Keeps one command open, as a client behind a load balancer does. */
    private void submitIfReady(SimulatedNode node, SimulatedProcess process) {
        if (openCommands > 0 || cluster.readyLimitMillis() == 0 || !process.isReady()) {
            return;
        }
        long submittedMicros = cluster.nowMicros();
        openCommands++;
        clients.submitExtra(node, 0, applied -> {
            openCommands--;
            if (cluster.nowMicros() > submittedMicros) {
                submitIfReady(node, process);
            }
        });
    }
}
