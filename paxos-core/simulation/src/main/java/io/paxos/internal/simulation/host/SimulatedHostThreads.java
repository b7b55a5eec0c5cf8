// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.host;

import io.paxos.internal.base.jvm.Pass;
import io.paxos.internal.host.agent.CapacitySource;
import io.paxos.internal.host.link.HostTicks;
import io.paxos.internal.node.work.VolumeShare;
import java.util.ArrayDeque;
import java.util.OptionalLong;

/** The timer and the core threads that the replicas of one simulated host share. */
public final class SimulatedHostThreads {
    private final SimulatedHostProcess process;
    private final HostCluster cluster;
    private final ArrayDeque<Runnable> readyCores = new ArrayDeque<>();
    private boolean isStuck;

    SimulatedHostThreads(SimulatedHostProcess process, HostCluster cluster) {
        this.process = process;
        this.cluster = cluster;
    }

    public void addTimed(HostTicks.TimedTask core) {
        process.core().ticks().add(core, true);
    }

    /** Counts a starting replica in the volume of the host. */
    public VolumeShare newVolumeShare(VolumeShare.Usage usage) {
        CapacitySource volume = process.volume();
        return new VolumeShare(volume.diskTotalBytes(), () -> OptionalLong.of(volume.diskFreeBytes()), usage);
    }

    /** Stops or resumes the cores. The timer and the node of group 0 continue. */
    void setStuck(boolean stuck) {
        isStuck = stuck;
    }

    /** Runs a tick now and periodically. */
    void runTimer() {
        process.core().journals().log().tick();
        HostTicks ticks = process.core().ticks();
        if (process.isRunning()) {
            ticks.tick(process.nowNanos(), readyCores::add);
            runReadyCores();
        }
        if (!process.hasEnded()) {
            cluster.scheduler().after(ticks.planTick() / 1_000, this::runTimer);
        }
    }

    /** Runs the core with the others that are ready: at the end of a lending pass, or after a short delay. */
    public void wake(Runnable core) {
        if (!process.passOfCurrentThread().tryBorrow(this::runReadyCores) && readyCores.isEmpty()) {
            cluster.scheduler().after(cluster.config().iterationMicros(), this::runReadyCores);
        }
        readyCores.add(core);
    }

    private void runReadyCores() {
        Pass pass = process.passOfCurrentThread();
        pass.begin();
        try {
            while (!readyCores.isEmpty() && process.isRunning() && !isStuck) {
                readyCores.removeFirst().run();
            }
        } finally {
            pass.end();
        }
    }
}
