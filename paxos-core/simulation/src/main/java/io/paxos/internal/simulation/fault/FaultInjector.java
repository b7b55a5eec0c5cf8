// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.world.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;

/** Starts and ends all random faults of a run. Afterwards, everything works except the permanently lost nodes. */
public final class FaultInjector {

    private final SimulatedCluster cluster;
    private final FaultScheduler faultScheduler;
    private final List<FaultScheduler.Fault> faults = new ArrayList<>();

    public FaultInjector(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.faultScheduler = new FaultScheduler(cluster);
        // Links, processes and addresses of replicas fail together with their hosts.
        boolean ownsMachines = !cluster.nodes().get(0).isReplica();
        faults.add(new EnvironmentFaults(cluster, faultScheduler));
        if (ownsMachines) {
            faults.add(new LinkFaults(cluster, faultScheduler));
            faults.add(new ProcessFaults(cluster, faultScheduler));
        }
        faults.add(new DiskFaults(cluster, faultScheduler));
        faults.add(new SnapshotFaults(cluster, new FaultScheduler(cluster, "faults of snapshots")));
        faults.add(new StoreFaults(cluster));
        if (ownsMachines) {
            faults.add(new AddressFaults(cluster));
        }
        if (ownsMachines && cluster.config().has(FaultClass.END_REPORTS)) {
            faults.add(new EndReports(cluster));
        }
    }

    public void begin() {
        faults.forEach(FaultScheduler.Fault::begin);
    }

    public void end() {
        faultScheduler.end();
        cluster.conditions().clear();
        cluster.network().bypassBacklogs();
        faults.forEach(FaultScheduler.Fault::end);
        for (SimulatedNode node : cluster.nodes()) {
            node.resume();
            node.start();
        }
    }
}
