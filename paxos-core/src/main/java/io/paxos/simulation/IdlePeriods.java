// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.simulation.trace.TraceEvent;
import io.paxos.simulation.trace.TraceEvent.Link;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs the phase of {@link FaultClass#IDLE_PERIODS}. After a long pause, one leader after another gets some commands
 * and is cut off. It returns when the next one is cut off, so its unanswered proposals meet a later election.
 */
final class IdlePeriods {
    private static final long IDLE_MILLIS_MIN = 500;
    private static final long IDLE_MILLIS_MAX = 120_000;
    private static final long SHORT_IDLE_MILLIS_MAX = 3_000;
    private static final int SHORT_EPISODES = 2;
    private static final int LEADERS_MAX = 3;
    private static final int COMMANDS_MAX = 12;
    private static final int ELECTION_TIMEOUTS_MAX = 6;

    /** Above the ids of the other partitions. */
    private static final long FIRST_PARTITION_ID = 1L << 40;

    private final SimulatedCluster cluster;
    private final SimulatedClients<?, ?> clients;
    private final ExtraPhase phase;
    private final FaultScheduler draws;
    private final List<Link> cutLinks = new ArrayList<>();
    private long partitionId = FIRST_PARTITION_ID;
    private @Nullable SimulatedNode isolated;

    IdlePeriods(SimulatedCluster cluster, SimulatedClients<?, ?> clients, ExtraPhase phase) {
        this.cluster = cluster;
        this.clients = clients;
        this.phase = phase;
        this.draws = new FaultScheduler(cluster.scheduler(), cluster.scheduler().independentRandom("idle periods"));
    }

    void run() {
        runEpisode(IDLE_MILLIS_MAX);
        for (int i = 0; i < SHORT_EPISODES; i++) {
            runEpisode(SHORT_IDLE_MILLIS_MAX);
        }
    }

    private void runEpisode(long idleMillisMax) {
        long electionMillis = ELECTION_TIMEOUTS_MAX * cluster.config().electionTimeoutMaxMillis();
        phase.run(electionMillis + draws.logUniform(IDLE_MILLIS_MIN, idleMillisMax));
        for (int leaders = draws.random().nextInt(2, LEADERS_MAX + 1); leaders > 0; leaders--) {
            phase.await(electionMillis, () -> phase.leaderExcept(isolated) != null);
            SimulatedNode leader = phase.leaderExcept(isolated);
            if (leader != null) {
                boolean staysIdle = isolated == null && !draws.oneIn(4);
                submit(leader, staysIdle ? 0 : draws.random().nextInt(1, 3));
                phase.run(draws.logUniform(5, 100));
            }
            reconnect();
            if (leader != null) {
                isolate(leader);
                submit(leader, draws.oneIn(4) ? 0 : draws.random().nextInt(COMMANDS_MAX / 2, COMMANDS_MAX + 1));
            }
        }
        phase.await(electionMillis, () -> phase.leaderExcept(isolated) != null);
        reconnect();
    }

    /** Submits the commands far enough apart to get a slot each. */
    private void submit(SimulatedNode node, int commands) {
        for (int i = 0; i < commands; i++) {
            clients.submitExtra(node, 0, applied -> {});
            phase.run(draws.logUniform(1, 10));
        }
    }

    private void isolate(SimulatedNode node) {
        isolated = node;
        for (SimulatedNode other : cluster.nodes()) {
            if (!other.equals(node)) {
                cutLinks.add(new Link(node.id(), other.id()));
                cutLinks.add(new Link(other.id(), node.id()));
            }
        }
        cutLinks.forEach(cluster.network()::cut);
        cluster.recorder()
                .record(new TraceEvent.PartitionBegan(
                        cluster.nowMicros(), ++partitionId, node.id() + " alone", List.copyOf(cutLinks)));
    }

    private void reconnect() {
        if (isolated != null) {
            isolated = null;
            cutLinks.forEach(cluster.network()::restore);
            cutLinks.clear();
            cluster.recorder().record(new TraceEvent.PartitionEnded(cluster.nowMicros(), partitionId));
        }
    }
}
