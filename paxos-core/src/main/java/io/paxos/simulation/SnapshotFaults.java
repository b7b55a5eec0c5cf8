// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.simulation.trace.TraceEvent;
import io.paxos.simulation.trace.TraceEvent.Harm;

/** Corrupts stored and transferred snapshots. It has its own random stream, so it does not affect other faults. */
final class SnapshotFaults implements Chance.Fault {

    private final Cluster cluster;
    private final Chance chance;

    SnapshotFaults(Cluster cluster) {
        this.cluster = cluster;
        this.chance = new Chance(cluster.world(), cluster.world().randomApart("faults of snapshots"));
    }

    @Override
    public void begin() {
        if (cluster.config().has(FaultClass.DAMAGED_SNAPSHOTS)) {
            chance.often(700, this::damage);
        }
        if (cluster.config().has(FaultClass.DAMAGED_PIECES)) {
            changePieces();
            chance.often(1_000, this::changePieces);
        }
    }

    @Override
    public void end() {
        chance.end();
    }

    private void changePieces() {
        cluster.weather().damagedPiecesPerMille = (int) chance.spread(1, 100);
    }

    /** Corrupts a node's snapshots. Usually the node restarts and notices; otherwise a peer that fetches one does. */
    private void damage() {
        SimulatedNode node = chance.oneOf(cluster.nodes());
        if (!cluster.canLose(node) || !othersKnow(node, node.disk().newestSnapshotSlot())) {
            return;
        }
        boolean goesOn = chance.oneIn(4);
        if (!goesOn) {
            node.crash(chance.oneIn(2));
        }
        String what = node.disk().damageSnapshots(chance.random());
        if (what != null) {
            node.damage();
            cluster.recorder()
                    .record(new TraceEvent.DiskFault(cluster.nowMicros(), node.id(), Harm.SNAPSHOTS_DAMAGED, what));
            cluster.tally().damagedSnapshots++;
        }
        node.tryToStart();
    }

    /**
     * Returns whether all healthy peers durably know the slot as chosen. Only then can the cluster survive the loss of
     * this node's snapshots.
     */
    private boolean othersKnow(SimulatedNode node, long slot) {
        for (SimulatedNode other : cluster.nodes()) {
            boolean sound =
                    !other.isLearner() && !other.isLostForGood() && !other.isDamaged() && !other.hasLostItsVote();
            if (other != node && sound && other.knownChosenDurably() < slot) {
                return false;
            }
        }
        return slot > 0;
    }
}
