// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.comparison;

import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.Split;
import io.paxos.internal.simulation.fault.DiskFaults;
import io.paxos.internal.simulation.fault.EnvironmentFaults;
import io.paxos.internal.simulation.fault.FaultScheduler;
import io.paxos.internal.simulation.fault.LinkFaults;
import io.paxos.internal.simulation.fault.PlannedFaults;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.world.SimulatedCluster;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Injects the faults of a {@link ProtocolComparison}. No random choice depends on a node's state, so all Paxos variants
 * meet the same faults.
 */
final class ComparisonFaults {

    private static final long OUTAGE_EVERY_MILLIS = 2_000;
    private static final long RESTART_CHECK_MILLIS = 40;

    private final SimulatedCluster cluster;
    private final List<? extends ComparedNode> nodes;
    private final FaultScheduler faultScheduler;
    private final List<FaultScheduler.Fault> faults;
    private final PlannedFaults plannedFaults;
    private final long[] downUntilMicros;
    private final long endMicros;

    /** Prepares the faults. The start and end times of the partitions in {@code plan} are relative to this call. */
    ComparisonFaults(SimulatedCluster cluster, List<? extends ComparedNode> nodes, FaultPlan plan) {
        this.cluster = cluster;
        this.nodes = nodes;
        this.faultScheduler = new FaultScheduler(cluster, "compared faults");
        this.faults = List.of(
                new EnvironmentFaults(cluster, faultScheduler),
                new LinkFaults(cluster, faultScheduler),
                new DiskFaults(cluster, faultScheduler));
        long nowMillis = cluster.nowMicros() / 1_000;
        List<Split> splits = plan.splits().stream()
                .map(split -> new Split(nowMillis + split.fromMillis(), nowMillis + split.untilMillis(), split.parts()))
                .toList();
        this.plannedFaults = new PlannedFaults(cluster, plan.withSplits(splits));
        this.downUntilMicros = new long[nodes.size()];
        this.endMicros = cluster.nowMicros() + cluster.config().faultPhaseMicros();
    }

    void begin() {
        faults.forEach(FaultScheduler.Fault::begin);
        plannedFaults.begin();
        faultScheduler.repeat(RESTART_CHECK_MILLIS, this::restartDueNodes);
        faultScheduler.repeat(FaultClass.KILLS, OUTAGE_EVERY_MILLIS, () -> crash(randomIndex(), false));
        faultScheduler.repeat(FaultClass.POWER_LOSS, OUTAGE_EVERY_MILLIS, () -> crash(randomIndex(), true));
        faultScheduler.repeat(FaultClass.POWER_LOSS_OF_ALL, OUTAGE_EVERY_MILLIS, this::cutAllPower);
        faultScheduler.repeat(FaultClass.PAUSES, OUTAGE_EVERY_MILLIS, this::pause);
    }

    void end() {
        plannedFaults.end();
        faultScheduler.end();
        cluster.conditions().clear();
        faults.forEach(FaultScheduler.Fault::end);
        nodes.forEach(ComparedNode::start);
    }

    private int randomIndex() {
        return faultScheduler.random().nextInt(nodes.size());
    }

    private long drawOutageMicros() {
        return Math.min(1_000 * faultScheduler.logUniform(50, 2_000), endMicros - cluster.nowMicros());
    }

    private void pause() {
        SimulatedNode node = cluster.nodes().get(randomIndex());
        node.pause(Math.max(drawOutageMicros(), node.pausedUntilMicros() - cluster.nowMicros()));
    }

    private void crash(int index, boolean powerLost) {
        downUntilMicros[index] = cluster.nowMicros() + drawOutageMicros();
        nodes.get(index).crash(powerLost);
    }

    private void cutAllPower() {
        IntStream.range(0, nodes.size()).forEach(index -> crash(index, true));
    }

    private void restartDueNodes() {
        for (int index = 0; index < nodes.size(); index++) {
            if (cluster.nowMicros() >= downUntilMicros[index]) {
                nodes.get(index).start();
            }
        }
    }
}
