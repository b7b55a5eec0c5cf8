// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.client.SimulatedClients;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.world.SimulatedCluster;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs the phase of {@link FaultClass#IDLE_PERIODS}. After a long pause, one leader after another gets some commands
 * and is cut off. It returns when the next one is cut off, so its unanswered proposals meet a later election.
 */
public final class IdlePeriods {
    private static final long IDLE_MILLIS_MIN = 500;
    private static final long IDLE_MILLIS_MAX = 120_000;
    private static final long SHORT_IDLE_MILLIS_MAX = 3_000;
    private static final int SHORT_EPISODES = 2;
    private static final int LEADERS_MAX = 3;
    private static final int COMMANDS_MAX = 12;
    private static final int ELECTION_TIMEOUTS_MAX = 6;

    /** Above the ids of the other partitions. */
    private static final long FIRST_PARTITION_ID = 3L << 40;

    private final SimulatedCluster cluster;
    private final SimulatedClients<?, ?> clients;
    private final ExtraPhase phase;
    private final FaultScheduler draws;
    private final NodeIsolation isolation;
    private @Nullable SimulatedNode isolated;

    public IdlePeriods(SimulatedCluster cluster, SimulatedClients<?, ?> clients, ExtraPhase phase) {
        this.cluster = cluster;
        this.clients = clients;
        this.phase = phase;
        this.isolation = new NodeIsolation(cluster, FIRST_PARTITION_ID);
        this.draws = new FaultScheduler(cluster, "idle periods");
    }

    public void run() {
        runEpisode(IDLE_MILLIS_MAX);
        for (int i = 0; i < SHORT_EPISODES; i++) {
            runEpisode(SHORT_IDLE_MILLIS_MAX);
        }
    }

    private void runEpisode(long idleMillisMax) {
        long electionMillis = ELECTION_TIMEOUTS_MAX * cluster.config().electionTimeoutMaxMillis();
        phase.run(electionMillis + draws.logUniform(IDLE_MILLIS_MIN, idleMillisMax));
        for (int leaders = draws.random().nextInt(2, LEADERS_MAX + 1); leaders > 0; leaders--) {
            phase.await(electionMillis, () -> cluster.leaderExcept(isolated) != null);
            SimulatedNode leader = cluster.leaderExcept(isolated);
            if (leader != null) {
                boolean staysIdle = isolated == null && !draws.oneIn(4);
                submit(leader, staysIdle ? 0 : draws.random().nextInt(1, 3));
                phase.run(draws.logUniform(5, 100));
            }
            reconnect();
            if (leader != null) {
                isolated = leader;
                isolation.isolate(List.of(leader), List.of());
                submit(leader, draws.oneIn(4) ? 0 : draws.random().nextInt(COMMANDS_MAX / 2, COMMANDS_MAX + 1));
            }
        }
        phase.await(electionMillis, () -> cluster.leaderExcept(isolated) != null);
        reconnect();
    }

    /** Submits the commands far enough apart to get a slot each. */
    private void submit(SimulatedNode node, int commands) {
        for (int i = 0; i < commands; i++) {
            clients.submitExtra(node, 0, applied -> {});
            phase.run(draws.logUniform(1, 10));
        }
    }

    private void reconnect() {
        isolated = null;
        isolation.heal();
    }
}
