// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.trace.TraceEvent.Link;
import io.paxos.internal.simulation.world.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;

/** Cuts links in various topologies. Cuts can overlap, and a link works again when its last cut ends. */
public final class LinkFaults implements FaultScheduler.Fault {

    private final SimulatedCluster cluster;
    private final Partitions partitions;
    private final FaultScheduler faultScheduler;
    private final int nodeCount;
    private long lastId;

    public LinkFaults(SimulatedCluster cluster, FaultScheduler faultScheduler) {
        this.cluster = cluster;
        this.partitions = new Partitions(cluster);
        this.faultScheduler = faultScheduler;
        this.nodeCount = cluster.nodes().size();
    }

    @Override
    public void begin() {
        if (nodeCount == 1) {
            return;
        }

        faultScheduler.repeat(FaultClass.ONE_WAY_CUTS, 300, this::cutOneWay);
        faultScheduler.repeat(FaultClass.PARTITIONS, 800, this::partition);
        faultScheduler.repeat(FaultClass.TOPOLOGIES, 1_500, this::cutToTopology);
        faultScheduler.repeat(FaultClass.FLAPPING, 100, this::flap);
        faultScheduler.repeat(FaultClass.SWIZZLE, 2_000, this::swizzle);
    }

    @Override
    public void end() {
        partitions.restoreAll();
    }

    // ---- cutting --------------------------------------------------------------------------------------------

    private long cut(String shape, List<Link> links) {
        partitions.cut(++lastId, shape, links);
        return lastId;
    }

    private void cutFor(long millis, String shape, List<Link> links) {
        if (!links.isEmpty()) {
            long id = cut(shape, links);
            cluster.scheduler().after(1_000 * millis, () -> partitions.restore(id));
        }
    }

    /** Returns the directed links that match the predicate. It receives node indexes from 0. */
    private List<Link> linksWhere(BiPredicate<Integer, Integer> isCut) {
        return partitions.linksWhere((from, to) -> isCut.test(from.index(), to.index()));
    }

    // ---- shapes ---------------------------------------------------------------------------------------------

    private void cutOneWay() {
        int from = faultScheduler.random().nextInt(nodeCount);
        int to = faultScheduler.random().nextInt(nodeCount);
        boolean allLinks = faultScheduler.oneIn(3);
        // Cut all outgoing links of a node, all its incoming links, or one direction of one link.
        String shape = !allLinks ? "one way" : from < to ? "mute" : "deaf";
        cutFor(
                faultScheduler.logUniform(20, 3_000),
                shape,
                linksWhere((a, b) -> !allLinks ? a == from && b == to : from < to ? a == from : b == from));
    }

    private void partition() {
        int groups = faultScheduler.random().nextInt(2, 4);
        int[] group = new int[nodeCount];
        for (int i = 0; i < nodeCount; i++) {
            group[i] = faultScheduler.random().nextInt(groups);
        }
        // A bridge node reaches all groups, which can create two majorities that share one node.
        int bridge = faultScheduler.oneIn(4) ? faultScheduler.random().nextInt(nodeCount) : -1;
        cutFor(
                faultScheduler.logUniform(50, 4_000),
                bridge < 0 ? groups + " parts" : "bridge at n" + (bridge + 1),
                linksWhere((a, b) -> group[a] != group[b] && a != bridge && b != bridge));
    }

    /**
     * Creates one of the topologies from Omni-Paxos, EuroSys 2023, section 2. In a star, only the centre reaches a
     * quorum. A constrained election is a star whose centre has an outdated log. In a chain, each node reaches only the
     * adjacent ones.
     */
    private void cutToTopology() {
        int centre = faultScheduler.random().nextInt(nodeCount);
        long millis = faultScheduler.logUniform(500, 4_000);
        switch (faultScheduler.random().nextInt(3)) {
            case 0 -> cutFor(millis, "star around n" + (centre + 1), linksBypassing(centre));
            case 1 -> {
                long isolationMillis = faultScheduler.logUniform(100, 1_000);
                cutFor(isolationMillis, "n" + (centre + 1) + " alone", linksOf(centre));
                String shape = "constrained around n" + (centre + 1);
                faultScheduler.runAfter(1_000 * isolationMillis, () -> cutFor(millis, shape, linksBypassing(centre)));
            }
            default -> cutFor(millis, "chain", linksWhere((a, b) -> Math.abs(a - b) > 1));
        }
    }

    private List<Link> linksBypassing(int centre) {
        return linksWhere((a, b) -> a != centre && b != centre);
    }

    private List<Link> linksOf(int node) {
        return linksWhere((a, b) -> a == node || b == node);
    }

    private void flap() {
        int a = faultScheduler.random().nextInt(nodeCount);
        int b = faultScheduler.random().nextInt(nodeCount);
        cutFor(
                faultScheduler.logUniform(2, 300),
                "flap",
                linksWhere((from, to) -> (from == a && to == b) || (from == b && to == a)));
    }

    /** Isolates nodes one by one, and reconnects them in another order (FoundationDB's swizzle-clogging). */
    private void swizzle() {
        List<SimulatedNode> victims = faultScheduler
                .shuffled(cluster.nodes())
                .subList(0, faultScheduler.random().nextInt(1, nodeCount + 1));
        List<Long> cutIds = new ArrayList<>();
        long atMicros = 0;
        for (SimulatedNode node : victims) {
            atMicros += faultScheduler.microsUpTo(300);
            faultScheduler.runAfter(atMicros, () -> cutIds.add(cut("swizzle " + node.id(), linksOf(node.index()))));
        }
        atMicros += faultScheduler.microsUpTo(1_000);
        for (int i = 0; i < victims.size(); i++) {
            atMicros += faultScheduler.microsUpTo(300);
            faultScheduler.runAfter(atMicros, () -> {
                if (!cutIds.isEmpty()) {
                    partitions.restore(cutIds.remove(faultScheduler.random().nextInt(cutIds.size())));
                }
            });
        }
    }
}
