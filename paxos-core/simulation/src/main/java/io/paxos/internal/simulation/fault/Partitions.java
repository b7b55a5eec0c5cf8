// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.trace.TraceEvent.Link;
import io.paxos.internal.simulation.world.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/** The active partitions of one source of faults. Their ids must differ from those of all other sources. */
final class Partitions {

    private final SimulatedCluster cluster;
    private final TreeMap<Long, List<Link>> active = new TreeMap<>();

    Partitions(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    /** Selects links by their sender and their receiver. */
    List<Link> linksWhere(BiPredicate<SimulatedNode, SimulatedNode> isSelected) {
        List<Link> links = new ArrayList<>();
        for (SimulatedNode from : cluster.nodes()) {
            for (SimulatedNode to : cluster.nodes()) {
                if (from != to && isSelected.test(from, to)) {
                    links.add(new Link(from.id(), to.id()));
                }
            }
        }
        return links;
    }

    void cut(long id, String shape, List<Link> links) {
        active.put(id, links);
        links.forEach(cluster.network()::cut);
        cluster.record(new TraceEvent.PartitionBegan(cluster.nowMicros(), id, shape, links));
    }

    /** Ends the partition, unless it has ended already. */
    void restore(long id) {
        List<Link> links = active.remove(id);
        if (links != null) {
            links.forEach(cluster.network()::restore);
            cluster.record(new TraceEvent.PartitionEnded(cluster.nowMicros(), id));
        }
    }

    void restoreAll() {
        List.copyOf(active.keySet()).forEach(this::restore);
    }
}
