// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.world.SimulatedCluster;
import java.util.List;

/** Starts and ends all random faults of a run. Afterwards, everything works except the permanently lost nodes. */
public final class FaultInjector {

    private final SimulatedCluster cluster;
    private final FaultScheduler faultScheduler;
    private final List<FaultScheduler.Fault> faults;

    public FaultInjector(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.faultScheduler = new FaultScheduler(cluster.scheduler());
        // Links, processes and addresses of replicas fail together with their hosts.
        this.faults = cluster.nodes().get(0).isReplica()
                ? List.of(
                        new EnvironmentFaults(cluster, faultScheduler),
                        new DiskFaults(cluster, faultScheduler),
                        new SnapshotFaults(cluster),
                        new StoreFaults(cluster))
                : List.of(
                        new EnvironmentFaults(cluster, faultScheduler),
                        new LinkFaults(cluster, faultScheduler),
                        new ProcessFaults(cluster, faultScheduler),
                        new DiskFaults(cluster, faultScheduler),
                        new SnapshotFaults(cluster),
                        new StoreFaults(cluster),
                        new AddressFaults(cluster));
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
