// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.simulation.client.SimulatedClients;
import io.paxos.internal.simulation.client.SimulatedReads;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.world.SimulatedCluster;
import java.util.List;

/**
 * Sends linearizable reads so densely that the leader asks only its fastest quorum. The ordinary readers pause too long
 * for that. In the middle of each burst, the leader or another member is cut off. Some writes run alongside.
 */
public final class DenseReads implements FaultScene {
    private static final long FIRST_PARTITION_ID = 4L << 40;
    private static final int BURSTS = 2;

    /** A leader asks only a quorum after eight rounds in a row that began at most 5 ms apart. */
    private static final int READS_MIN = 15;

    private static final int READS_MAX = 60;
    private static final long PAUSE_MILLIS_MAX = 3;
    private static final int READS_PER_WRITE = 8;
    private static final int ELECTION_TIMEOUTS_MAX = 6;

    @Override
    public void play(ExtraPhase phase, SimulatedClients<?, ?> clients, SimulatedReads<?, ?> reads) {
        SimulatedCluster cluster = phase.cluster();
        FaultScheduler draws = new FaultScheduler(cluster, "dense reads");
        NodeIsolation isolation = new NodeIsolation(cluster, FIRST_PARTITION_ID);
        long electionMillis = ELECTION_TIMEOUTS_MAX * cluster.config().electionTimeoutMaxMillis();
        cluster.conditions().setDelay(100, 1_000);
        for (int burst = 0;
                burst < BURSTS && phase.await(electionMillis, () -> cluster.leaderExcept(null) != null);
                burst++) {
            SimulatedNode leader = cluster.leaderExcept(null);
            sendBurst(phase, draws, leader, clients, reads);
            SimulatedNode absent = draws.oneIn(2) ? leader : draws.oneOf(cluster.liveMembers());
            isolation.isolate(List.of(absent), List.of());
            sendBurst(phase, draws, leader, clients, reads);
            if (phase.await(electionMillis, () -> cluster.leaderExcept(absent) != null)) {
                sendBurst(phase, draws, cluster.leaderExcept(absent), clients, reads);
            }
            isolation.heal();
        }
    }

    private static void sendBurst(
            ExtraPhase phase,
            FaultScheduler draws,
            SimulatedNode leader,
            SimulatedClients<?, ?> clients,
            SimulatedReads<?, ?> reads) {
        for (int count = draws.random().nextInt(READS_MIN, READS_MAX + 1); count > 0; count--) {
            SimulatedNode other = phase.cluster().drawNode(draws.random());
            reads.sendExtra(draws.oneIn(4) ? other : leader);
            if (draws.oneIn(READS_PER_WRITE)) {
                clients.submitExtra(other, 0, applied -> {});
            }
            phase.run(draws.logUniform(1, PAUSE_MILLIS_MAX));
        }
    }
}
