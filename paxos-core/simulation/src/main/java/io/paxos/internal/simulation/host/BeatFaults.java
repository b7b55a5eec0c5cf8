// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.host;

import io.paxos.internal.simulation.FaultClass;
import io.paxos.model.NodeId;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** Faults of hosts that beats must reveal or tolerate: lost beats in one direction, stuck cores, and old releases. */
final class BeatFaults {
    private static final int FAULT_TIMEOUTS_MAX = 14;

    private final HostCluster cluster;
    private final SplittableRandom random;

    BeatFaults(HostCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.scheduler().independentRandom("beats");
    }

    /** Draws the faults of one process. */
    void onStart(SimulatedHostProcess process) {
        if (!cluster.hasFaults()) {
            return;
        }
        if (cluster.config().has(FaultClass.PARTITIONS) && random.nextInt(4) == 0) {
            Set<NodeId> peer = Set.of(cluster.drawHost(random).id());
            schedule(isOn -> process.transport().loseBeatsTo(isOn ? peer : Set.of()));
        }
        if (cluster.config().has(FaultClass.PAUSES) && random.nextInt(8) == 0) {
            schedule(process.threads::setStuck);
        }
    }

    private void schedule(Consumer<Boolean> fault) {
        long microsMax = 1_000 * FAULT_TIMEOUTS_MAX * cluster.config().electionTimeoutMaxMillis();
        long beginMicros = random.nextLong(1, microsMax);
        cluster.scheduler().after(beginMicros, () -> setDuringFaults(fault, true));
        cluster.scheduler().after(beginMicros + random.nextLong(1, microsMax), () -> setDuringFaults(fault, false));
    }

    private void setDuringFaults(Consumer<Boolean> fault, boolean isOn) {
        if (cluster.hasFaults()) {
            fault.accept(isOn);
        }
    }

    void end() {
        for (SimulatedHostProcess process : cluster.processes()) {
            process.transport().loseBeatsTo(Set.of());
            process.threads.setStuck(false);
        }
    }
}
