// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.world.RunConfig;
import io.paxos.internal.simulation.world.SimulatedCluster;

/** Injects kills, power losses, pauses and clock jumps. It also restarts stopped nodes, as an operator would. */
record ProcessFaults(SimulatedCluster cluster, FaultScheduler faultScheduler) implements FaultScheduler.Fault {

    private static final long OPERATOR_CHECK_INTERVAL_MILLIS = 40;
    private static final int STARTUP_DISK_CALLS_MAX = 16;

    @Override
    public void begin() {
        RunConfig config = cluster.config();
        faultScheduler.repeat(OPERATOR_CHECK_INTERVAL_MILLIS, this::restartSomeNodes);
        if (config.has(FaultClass.KILLS)) {
            long meanMillis = faultScheduler.logUniform(150, 2_000);
            faultScheduler.repeat(meanMillis, this::kill);
        }
        if (config.has(FaultClass.POWER_LOSS)) {
            long meanMillis = faultScheduler.logUniform(150, 2_000);
            faultScheduler.repeat(meanMillis, () -> randomNode().crash(true));
        }
        faultScheduler.repeat(
                FaultClass.POWER_LOSS_OF_ALL, 1_500, () -> cluster.nodes().forEach(node -> node.crash(true)));
        faultScheduler.repeat(FaultClass.PAUSES, 400, () -> pause(randomNode()));
        faultScheduler.repeat(FaultClass.CLOCK_JUMPS, 500, this::jumpClock);
    }

    private SimulatedNode randomNode() {
        return faultScheduler.oneOf(cluster.nodes());
    }

    private void kill() {
        SimulatedNode node = randomNode();
        if (faultScheduler.oneIn(4)) {
            node.close();
        } else {
            node.crash(false);
        }
    }

    private void pause(SimulatedNode node) {
        if (node.isUp()) {
            node.pause(1_000 * faultScheduler.logUniform(1, 4_000));
        }
    }

    private void jumpClock() {
        SimulatedNode node = randomNode();
        if (faultScheduler.oneIn(2)) {
            pause(node);
        }
        long millis = faultScheduler.logUniform(1, 20_000);
        node.clock().jump(cluster.nowMicros(), millis);
        cluster.record(new TraceEvent.ClockJumped(cluster.nowMicros(), node.id(), millis));
    }

    private void restartSomeNodes() {
        for (SimulatedNode node : cluster.nodes()) {
            if (!node.isUp() && faultScheduler.oneIn(5)) {
                if (cluster.config().has(FaultClass.POWER_LOSS) && faultScheduler.oneIn(5)) {
                    node.crashDuringStart(faultScheduler.random().nextInt(1, STARTUP_DISK_CALLS_MAX + 1));
                } else {
                    node.start();
                }
            }
        }
    }
}
