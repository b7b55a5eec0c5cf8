// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.hostlog.HostLog;
import io.paxos.simulation.trace.TraceEvent;
import java.util.List;
import java.util.SplittableRandom;

/** Fails the writes and forces of host logs, and damages the log of the victim after a crash. */
final class HostLogFaults {
    private static final int CALLS_AHEAD_MAX = 4;
    private static final int PAUSE_MICROS_MAX = 1_500_000;

    private final HostCluster cluster;
    private final SplittableRandom random;

    HostLogFaults(HostCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.scheduler().independentRandom("faults of host logs");
    }

    void begin() {
        repeat(FaultClass.FORCE_FAILS, () -> randomLog().failForce(1 + random.nextInt(CALLS_AHEAD_MAX)));
        repeat(FaultClass.WRITE_FAILS, () -> randomLog().failWrite(1 + random.nextInt(CALLS_AHEAD_MAX)));
        repeat(FaultClass.BIT_FLIPS, this::damage);
        repeat(FaultClass.LOST_SECTORS, this::damage);
    }

    private void repeat(FaultClass kind, Runnable fault) {
        cluster.scheduler().after(random.nextInt(1, PAUSE_MICROS_MAX), () -> {
            if (cluster.hasFaults() && cluster.config().has(kind)) {
                fault.run();
                repeat(kind, fault);
            }
        });
    }

    private SimulatedDisk randomLog() {
        return cluster.hosts()
                .get(random.nextInt(cluster.hosts().size()))
                .storage()
                .logDirectory();
    }

    private void damage() {
        SimulatedHost host = cluster.victim().isNone() ? null : cluster.host(cluster.victim());
        SimulatedHostProcess process = host == null ? null : host.process();
        if (host == null || process == null) {
            return;
        }
        HostLog log = process.core().journals().log();
        List<SimulatedCluster> affected = cluster.checks().groups().stream()
                .map(SimulatedGroup::cluster)
                .filter(group ->
                        log.entryOf(group.node(host.id()).member().incarnation().bits()) != null)
                .toList();
        if (affected.isEmpty() || !affected.stream().allMatch(group -> group.canLose(group.node(host.id())))) {
            return;
        }
        host.placementNode().crash(true);
        String where = "the host log" + host.storage().logDirectory().damageHostLog(random);
        for (SimulatedCluster group : affected) {
            group.node(host.id()).markDamaged();
            group.recorder()
                    .record(new TraceEvent.DiskFault(
                            cluster.nowMicros(), host.id(), TraceEvent.Harm.BIT_FLIPPED, where));
            group.node(host.id()).losePermanently();
        }
        host.placementNode().tryToStart();
    }
}
