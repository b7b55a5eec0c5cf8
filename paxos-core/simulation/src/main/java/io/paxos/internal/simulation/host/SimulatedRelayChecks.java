// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.host;

import io.paxos.internal.host.relay.CheckExecutor;
import java.util.ArrayDeque;
import java.util.SplittableRandom;

/** Runs the relay's checks in order, in virtual time. During the faults, some are slow or find no space. */
final class SimulatedRelayChecks implements CheckExecutor {
    private static final int CHECK_MICROS = 20;
    private static final int SLOW_MICROS_MAX = 200_000;
    private static final int FAULTS_ONE_IN = 100;

    private final HostCluster cluster;
    private final SimulatedHostProcess process;
    private final SplittableRandom random;

    /** The first check is the one that runs. */
    private final ArrayDeque<Runnable> checks = new ArrayDeque<>();

    SimulatedRelayChecks(HostCluster cluster, SimulatedHostProcess process, String name) {
        this.cluster = cluster;
        this.process = process;
        this.random = cluster.scheduler().independentRandom(name + " at " + cluster.nowMicros());
    }

    private boolean drawsFault() {
        return cluster.hasFaults() && random.nextInt(FAULTS_ONE_IN) == 0;
    }

    @Override
    public boolean tryExecute(long bytes, Runnable check) {
        if (drawsFault()) {
            return false;
        }
        checks.add(check);
        if (checks.size() == 1) {
            scheduleFirst();
        }
        return true;
    }

    private void scheduleFirst() {
        cluster.scheduler().after(CHECK_MICROS + (drawsFault() ? random.nextInt(SLOW_MICROS_MAX) : 0), this::runFirst);
    }

    private void runFirst() {
        if (process.hasEnded()) {
            checks.clear();
        } else if (!process.isRunning()) {
            cluster.scheduler().after(1_000, this::runFirst); // The process is paused.
        } else {
            checks.element().run();
            checks.remove();
            if (!checks.isEmpty()) {
                scheduleFirst();
            }
        }
    }
}
