// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.model.Membership;
import io.paxos.internal.simulation.client.SimulatedClients;
import io.paxos.internal.simulation.client.SimulatedReads;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.trace.TraceEvent.Harm;
import io.paxos.internal.simulation.world.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds an election in which the only voter that has accepted a chosen value has lost its vote.
 *
 * <ol>
 *   <li>C is cut off. A and B choose some values.
 *   <li>B stops, and its disk damages one of its last records.
 *   <li>A is cut off. B and C are a quorum, but must not propose in a slot that B reports as unknown.
 *   <li>A returns, and the cluster must recover.
 * </ol>
 *
 * <p>In a larger cluster, A and B together are a smallest phase-2 quorum, and C stands for all other nodes.
 */
public final class LostVotes implements FaultScene {
    private static final long FIRST_PARTITION_ID = 5L << 40;
    private static final int COMMANDS_MIN = 3;
    private static final int COMMANDS_MAX = 10;

    /** The records of the last few slots. */
    private static final int RECENT_BYTES = 400;

    private static final int ELECTION_TIMEOUTS = 4;

    @Override
    public void play(ExtraPhase phase, SimulatedClients<?, ?> clients, SimulatedReads<?, ?> reads) {
        SimulatedCluster cluster = phase.cluster();
        FaultScheduler draws = new FaultScheduler(cluster, "lost votes");
        List<SimulatedNode> quorum = drawQuorumWithLeader(cluster, draws);
        NodeIsolation isolation = new NodeIsolation(cluster, FIRST_PARTITION_ID);

        isolation.isolate(quorum, List.of());
        for (int count = draws.random().nextInt(COMMANDS_MIN, COMMANDS_MAX + 1); count > 0; count--) {
            clients.submitExtra(quorum.get(0), 0, applied -> {});
            phase.run(draws.logUniform(2, 20));
        }

        List<SimulatedNode> expendable =
                quorum.stream().filter(cluster::canLose).toList();
        if (!expendable.isEmpty()) {
            SimulatedNode damaged = draws.oneOf(expendable);
            damaged.crash(draws.oneIn(2));
            isolation.isolate(
                    quorum.stream().filter(node -> !node.equals(damaged)).toList(), List.of());
            DiskFaults.damageAndStart(damaged, Harm.BIT_FLIPPED, disk -> disk.flipRecentBit(RECENT_BYTES));
            damaged.start();
            phase.run(ELECTION_TIMEOUTS * cluster.config().electionTimeoutMaxMillis());
        }
        isolation.heal();
    }

    /** Returns the leader, followed by just enough running voters to choose values. */
    private static List<SimulatedNode> drawQuorumWithLeader(SimulatedCluster cluster, FaultScheduler draws) {
        Membership membership = cluster.history().current();
        List<SimulatedNode> quorum = new ArrayList<>(List.of(cluster.leaderExcept(null)));
        for (SimulatedNode node : draws.shuffled(cluster.liveMembers())) {
            boolean isEnough = membership.isPhase2Quorum(membership.votersAmong(
                    quorum.stream().map(SimulatedNode::member).toList()));
            if (!isEnough && membership.isVoter(node.member()) && !quorum.contains(node)) {
                quorum.add(node);
            }
        }
        return quorum;
    }
}
