// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.Split;
import io.paxos.internal.simulation.trace.TraceEvent.Link;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.model.NodeId;
import java.util.List;

/** Injects the fixed loss rate and the scheduled partitions of a {@link FaultPlan}. */
public final class PlannedFaults {

    private final SimulatedCluster cluster;
    private final Partitions partitions;
    private final FaultPlan plan;
    private boolean ended;

    public PlannedFaults(SimulatedCluster cluster, FaultPlan plan) {
        this.cluster = cluster;
        this.partitions = new Partitions(cluster);
        this.plan = plan;
    }

    public void begin() {
        if (plan.lossPerMille() > 0) {
            cluster.conditions().setLoss(plan.lossPerMille());
        }
        // Negative ids cannot collide with those of random partitions.
        long id = 0;
        for (Split split : plan.splits()) {
            long splitId = --id;
            cluster.scheduler().at(1_000 * split.fromMillis(), () -> cut(splitId, split));
            cluster.scheduler().at(1_000 * split.untilMillis(), () -> partitions.restore(splitId));
        }
    }

    public void end() {
        partitions.restoreAll();
        ended = true;
    }

    private void cut(long id, Split split) {
        List<Link> links = partitions.linksWhere((from, to) -> separates(split, from.id(), to.id()));
        if (!ended && !links.isEmpty()) {
            partitions.cut(id, "split", links);
        }
    }

    private static boolean separates(Split split, NodeId a, NodeId b) {
        return split.parts().stream()
                        .filter(part -> part.contains(a) != part.contains(b))
                        .count()
                == 2;
    }
}
