// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.trace.TraceEvent.Harm;
import io.paxos.internal.simulation.world.SimulatedCluster;

/** Corrupts stored and transferred snapshots. It has its own random stream, so it does not affect other faults. */
record SnapshotFaults(SimulatedCluster cluster, FaultScheduler faultScheduler) implements FaultScheduler.Fault {

    @Override
    public void begin() {
        faultScheduler.repeat(FaultClass.DAMAGED_SNAPSHOTS, 700, this::damage);
        if (cluster.config().has(FaultClass.DAMAGED_PIECES)) {
            changeCorruptionRate();
            faultScheduler.repeat(1_000, this::changeCorruptionRate);
        }
    }

    @Override
    public void end() {
        faultScheduler.end();
    }

    private void changeCorruptionRate() {
        cluster.conditions().setDamagedPieces((int) faultScheduler.logUniform(1, 100));
    }

    /**
     * Corrupts a node's snapshots. Usually the node is restarted too, and finds the damage at startup. Otherwise the
     * damage shows when a peer fetches a snapshot.
     */
    private void damage() {
        SimulatedNode node = faultScheduler.oneOf(cluster.nodes());
        if (!cluster.canLose(node)
                || !isCommittedOnPeers(cluster, node, node.disk().newestSnapshotSlot())) {
            return;
        }
        boolean keepsRunning = faultScheduler.oneIn(4);
        if (!keepsRunning) {
            node.crash(faultScheduler.oneIn(2));
        }
        String description = node.disk().damageSnapshots(faultScheduler.random());
        if (description != null) {
            node.markDamaged();
            node.recordDiskFault(Harm.SNAPSHOTS_DAMAGED, description);
        }
        node.tryToStart();
    }

    /**
     * Returns whether the durable commit index of every other healthy voter has reached the slot. Only then can the
     * cluster survive the loss of this node's snapshots.
     */
    static boolean isCommittedOnPeers(SimulatedCluster cluster, SimulatedNode node, long slot) {
        for (SimulatedNode other : cluster.nodes()) {
            boolean healthy = cluster.history().hasVoter(other.member())
                    && cluster.lossBudget().isIntact(other.member());
            if (other != node && healthy && other.knownChosenDurably() < slot) {
                return false;
            }
        }
        return slot > 0;
    }
}
