// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.SimulatedTree;
import io.paxos.model.MemberId;
import java.util.Map;
import java.util.TreeMap;

/**
 * Moves the nodes' states to disk, in a run with {@link FaultClass#STORES_ON_DISK}. In half of these runs, the nodes
 * begin in memory and migrate one by one. With {@link FaultClass#DAMAGED_SNAPSHOTS}, stores are also lost, or replaced
 * with older copies.
 */
final class StoreFaults implements FaultScheduler.Fault {
    private final SimulatedCluster cluster;
    private final FaultScheduler faultScheduler;
    private final Map<MemberId, Map<String, byte[]>> oldCopies = new TreeMap<>();

    StoreFaults(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.faultScheduler = new FaultScheduler(cluster, "faults of stores");
    }

    @Override
    public void begin() {
        if (!cluster.hasStores()) {
            return;
        }
        if (faultScheduler.oneIn(2)) {
            faultScheduler.repeat(
                    500, () -> faultScheduler.oneOf(cluster.nodes()).migrateToStore());
        } else {
            cluster.nodes().forEach(SimulatedNode::migrateToStore);
        }
        cluster.conditions().setCrashesInInstalls(cluster.config().has(FaultClass.POWER_LOSS));
        faultScheduler.repeat(FaultClass.DAMAGED_SNAPSHOTS, 700, this::damage);
    }

    /** A node in memory cannot fetch the state from nodes with stores, so the operator completes the migration. */
    @Override
    public void end() {
        faultScheduler.end();
        if (cluster.hasStores()) {
            cluster.nodes().forEach(SimulatedNode::migrateToStore);
        }
    }

    private void damage() {
        SimulatedNode node = faultScheduler.oneOf(cluster.nodes());
        SimulatedTree stores = node.disk().stores();
        Map<String, byte[]> older = oldCopies.put(node.member(), stores.copy());
        if (!stores.hasStore()
                || !cluster.canLose(node)
                || !SnapshotFaults.isCommittedOnPeers(cluster, node, node.knownChosenDurably())) {
            return;
        }
        node.crash(faultScheduler.oneIn(2));
        boolean isLost = older == null || faultScheduler.oneIn(2);
        stores.rollBack(older == null || isLost ? Map.of() : older);
        node.markDamaged();
        String description = isLost ? "the store is deleted" : "the store is an older copy";
        node.recordDiskFault(TraceEvent.Harm.SNAPSHOTS_DAMAGED, description);
        node.tryToStart();
    }
}
