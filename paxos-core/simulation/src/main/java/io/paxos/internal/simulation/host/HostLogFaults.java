// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.host;

import io.paxos.internal.hostlog.HostLog;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.SimulatedDisk;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Function;

/** Fails the writes and forces of host logs, and damages the victim's log or restores an older copy of it. */
final class HostLogFaults {
    private static final int CALLS_AHEAD_MAX = 4;
    private static final int PAUSE_MICROS_MAX = 1_500_000;

    /** How much more often than other faults a copy is attempted. Most attempts find no replica in the log. */
    private static final int COPY_RATE = 4;

    private final HostCluster cluster;
    private final SplittableRandom random;

    /** The victim's log at an earlier crash. */
    private Map<String, byte[]> olderLog = Map.of();

    HostLogFaults(HostCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.scheduler().independentRandom("faults of host logs");
    }

    void begin() {
        repeat(FaultClass.FORCE_FAILS, () -> randomLog().failForce(1 + random.nextInt(CALLS_AHEAD_MAX)));
        repeat(FaultClass.WRITE_FAILS, () -> randomLog().failWrite(1 + random.nextInt(CALLS_AHEAD_MAX)));
        repeat(FaultClass.BIT_FLIPS, this::damage);
        repeat(FaultClass.LOST_SECTORS, this::damage);
        for (int i = 0; i < COPY_RATE; i++) {
            repeat(FaultClass.WIPED_DIRECTORY, this::copyOrRestore);
        }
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
        return cluster.drawHost(random).storage().logDirectory();
    }

    /** Returns the groups that the log of the running victim lists. */
    private List<SimulatedCluster> groupsInVictimsLog() {
        SimulatedHostProcess process =
                cluster.victim.isNone() ? null : cluster.host(cluster.victim).process();
        if (process == null) {
            return List.of();
        }
        HostLog log = process.core().journals().log();
        return cluster.checks().groups().stream()
                .map(SimulatedGroup::cluster)
                .filter(group -> log.entryOf(
                                group.node(process.id()).member().incarnation().bits())
                        != null)
                .toList();
    }

    private void damage() {
        harm(groupsInVictimsLog(), TraceEvent.Harm.BIT_FLIPPED, log -> log.damageHostLog(random));
    }

    /** Each replica restarts between the two steps, because no check can detect a copy from its current join. */
    private void copyOrRestore() {
        List<SimulatedCluster> listed = groupsInVictimsLog();
        if (listed.isEmpty()
                || !listed.stream().allMatch(group -> group.node(cluster.victim).isUp())) {
            return;
        }
        if (olderLog.isEmpty()) {
            SimulatedHost host = cluster.host(cluster.victim);
            host.placementNode().crash(true);
            olderLog = host.storage().logDirectory().copy();
            host.placementNode().tryToStart();
        } else {
            harm(listed, TraceEvent.Harm.SECTOR_LOST, log -> {
                log.rollBack(olderLog);
                olderLog = Map.of();
                return " is an older copy";
            });
        }
    }

    /** @param fault changes the log after a crash, and describes the change */
    private void harm(List<SimulatedCluster> affected, TraceEvent.Harm harm, Function<SimulatedDisk, String> fault) {
        if (affected.isEmpty() || !affected.stream().allMatch(group -> group.canLose(group.node(cluster.victim)))) {
            return;
        }
        SimulatedHost host = cluster.host(cluster.victim);
        host.placementNode().crash(true);
        String where = "the host log" + fault.apply(host.storage().logDirectory());
        for (SimulatedCluster group : affected) {
            group.node(host.id()).markDamaged();
            group.node(host.id()).recordDiskFault(harm, where);
            group.node(host.id()).losePermanently();
        }
        host.placementNode().tryToStart();
    }
}
