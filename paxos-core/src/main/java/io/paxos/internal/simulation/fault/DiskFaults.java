// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.world.RunConfig;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.SimulatedDisk;
import io.paxos.simulation.FaultClass;
import io.paxos.simulation.trace.TraceEvent;
import io.paxos.simulation.trace.TraceEvent.Harm;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Injects disk faults. A damaged node restarts and repairs itself from its peers. If the damage prevents the restart,
 * the node stays down until the run ends or an operator reinstalls it.
 */
public final class DiskFaults implements FaultScheduler.Fault {

    private static final int CALLS_AHEAD_MAX = 4;
    private static final int FREE_BYTES_MAX = 8_192;

    private final SimulatedCluster cluster;
    private final FaultScheduler faultScheduler;
    private final Map<Integer, SortedMap<String, byte[]>> backups = new TreeMap<>();

    public DiskFaults(SimulatedCluster cluster, FaultScheduler faultScheduler) {
        this.cluster = cluster;
        this.faultScheduler = faultScheduler;
    }

    @Override
    public void begin() {
        RunConfig config = cluster.config();
        boolean ownsDisks = !cluster.nodes().get(0).isReplica(); // A host's disk is slow or full for all its groups.
        if (ownsDisks && config.has(FaultClass.SLOW_DISK)) {
            faultScheduler.repeat(800, this::slowDownDisk);
        }
        if (config.has(FaultClass.FORCE_FAILS)) {
            faultScheduler.repeat(800, this::failForce);
        }
        if (config.has(FaultClass.WRITE_FAILS)) {
            faultScheduler.repeat(800, this::failWrite);
        }
        if (config.has(FaultClass.READ_FAILS)) {
            faultScheduler.repeat(800, this::failRead);
        }
        if (ownsDisks && config.has(FaultClass.DISK_FULL)) {
            faultScheduler.repeat(1_000, this::fillDisk);
        }
        if (config.has(FaultClass.BIT_FLIPS)) {
            faultScheduler.repeat(1_500, this::flipBit);
        }
        if (config.has(FaultClass.LOST_SECTORS)) {
            cluster.nodes().forEach(node -> node.disk().keepOlderSectors());
            faultScheduler.repeat(1_500, this::loseSector);
        }
        if (config.has(FaultClass.WIPED_DIRECTORY)) {
            faultScheduler.repeat(2_000, this::wipe);
        }
        if (config.has(FaultClass.ROLLED_BACK_DIRECTORY)) {
            faultScheduler.repeat(700, this::backUpOrRollBack);
        }
    }

    @Override
    public void end() {
        for (SimulatedNode node : cluster.nodes()) {
            node.setDiskSlow(false);
            node.disk().forgetFailures();
            node.disk().limitCapacity(Long.MAX_VALUE);
            node.rejoin();
        }
    }

    private SimulatedNode randomNode() {
        return faultScheduler.oneOf(cluster.nodes());
    }

    private void record(SimulatedNode node, Harm harm, String detail) {
        cluster.record(new TraceEvent.DiskFault(cluster.nowMicros(), node.id(), harm, detail));
    }

    private void slowDownDisk() {
        SimulatedNode node = randomNode();
        long millis = faultScheduler.logUniform(20, 3_000);
        node.setDiskSlow(true);
        record(node, Harm.SLOW, "for " + millis + " ms");
        cluster.scheduler().after(1_000 * millis, () -> node.setDiskSlow(false));
    }

    private void failForce() {
        SimulatedNode node = randomNode();
        int calls = faultScheduler.random().nextInt(1, CALLS_AHEAD_MAX + 1);
        node.disk().failForce(calls);
        record(node, Harm.FORCE_FAILS, "force " + calls + " from now");
    }

    private void failWrite() {
        SimulatedNode node = randomNode();
        int calls = faultScheduler.random().nextInt(1, CALLS_AHEAD_MAX + 1);
        node.disk().failWrite(calls);
        record(node, Harm.WRITE_FAILS, "write " + calls + " from now");
    }

    /** Makes an upcoming read fail. Half of the time, also restarts the node, because a running node rarely reads. */
    private void failRead() {
        SimulatedNode node = randomNode();
        int calls = faultScheduler.random().nextInt(1, CALLS_AHEAD_MAX + 1);
        node.disk().failRead(calls);
        record(node, Harm.READ_FAILS, "read " + calls + " from now");
        if (faultScheduler.oneIn(2)) {
            node.crash(faultScheduler.oneIn(2));
            node.tryToStart();
        }
    }

    private void fillDisk() {
        SimulatedNode node = randomNode();
        int freeBytes = faultScheduler.random().nextInt(FREE_BYTES_MAX);
        node.disk().limitCapacity(node.disk().volume().usedBytes() + freeBytes);
        record(node, Harm.FULL, freeBytes + " bytes are left");
        cluster.scheduler().after(1_000 * faultScheduler.logUniform(50, 2_000), () -> node.disk()
                .limitCapacity(Long.MAX_VALUE));
    }

    // ---- loss of data --------------------------------------------------------------------------------------

    private void flipBit() {
        damage(Harm.BIT_FLIPPED, SimulatedDisk::flipProvenBit);
    }

    private void loseSector() {
        damage(Harm.SECTOR_LOST, SimulatedDisk::loseProvenSector);
    }

    /** Stops a node, corrupts its disk and restarts it. */
    private void damage(Harm harm, Function<SimulatedDisk, @Nullable String> corruption) {
        SimulatedNode node = randomNode();
        if (!cluster.canLose(node)) {
            return;
        }
        node.crash(faultScheduler.oneIn(2));
        String where = corruption.apply(node.disk());
        if (where != null) {
            node.markDamaged();
            record(node, harm, where);
            node.tryToStart();
            if (!node.isUp()) {
                node.losePermanently();
            }
        }
    }

    private void wipe() {
        SimulatedNode node = randomNode();
        if (cluster.canLose(node)) {
            node.crash(true);
            boolean byMistake = faultScheduler.oneIn(4) && !cluster.history().allowsChanges();
            record(node, Harm.WIPED, byMistake ? "formatted as a new node by mistake" : "rejoins");
            node.wipe(byMistake);
            node.tryToStart();
            if (byMistake) {
                cluster.scheduler().after(1_000 * faultScheduler.logUniform(20, 2_000), node::rejoin);
            }
        }
    }

    private void backUpOrRollBack() {
        SimulatedNode node = randomNode();
        SortedMap<String, byte[]> copy = backups.remove(node.index());
        if (copy == null) {
            backups.put(node.index(), node.disk().copy());
        } else if (cluster.canLose(node)) {
            node.crash(true);
            node.losePermanently();
            node.markDamaged();
            record(node, Harm.ROLLED_BACK, "to an older copy");
            node.disk().rollBack(copy);
            node.tryToStart();
        }
    }
}
