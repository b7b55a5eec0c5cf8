// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.trace.TraceEvent.Link;
import io.paxos.internal.simulation.world.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;

/** One partition at a time, which separates some nodes from the others until its owner ends it. */
public final class NodeIsolation {

    private final SimulatedCluster cluster;
    private final Partitions partitions;
    private long id;

    /** @param firstId the first of the ids for the trace, which must differ from those of all other partitions */
    public NodeIsolation(SimulatedCluster cluster, long firstId) {
        this.cluster = cluster;
        this.partitions = new Partitions(cluster);
        this.id = firstId;
    }

    /** Replaces the current partition. The group then reaches only itself and its contacts. */
    public void isolate(List<SimulatedNode> group, List<SimulatedNode> contacts) {
        heal();
        List<Link> links = new ArrayList<>();
        for (SimulatedNode inside : group) {
            for (SimulatedNode outside : cluster.nodes()) {
                if (!group.contains(outside) && !contacts.contains(outside)) {
                    links.add(new Link(inside.id(), outside.id()));
                    links.add(new Link(outside.id(), inside.id()));
                }
            }
        }
        if (!links.isEmpty()) {
            partitions.cut(id++, group.stream().map(SimulatedNode::id).toList() + " cut off", links);
        }
    }

    public void heal() {
        partitions.restoreAll();
    }
}
