// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.trace.TraceEvent.Harm;
import io.paxos.internal.simulation.world.RunConfig;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.SimulatedDisk;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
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
        faultScheduler.repeat(
                FaultClass.FORCE_FAILS, 800, () -> failCall(Harm.FORCE_FAILS, "force", SimulatedDisk::failForce));
        faultScheduler.repeat(
                FaultClass.WRITE_FAILS, 800, () -> failCall(Harm.WRITE_FAILS, "write", SimulatedDisk::failWrite));
        faultScheduler.repeat(FaultClass.READ_FAILS, 800, this::failRead);
        if (ownsDisks && config.has(FaultClass.DISK_FULL)) {
            faultScheduler.repeat(1_000, this::fillDisk);
        }
        faultScheduler.repeat(
                FaultClass.BIT_FLIPS, 1_500, () -> damage(Harm.BIT_FLIPPED, SimulatedDisk::flipProvenBit));
        if (config.has(FaultClass.LOST_SECTORS)) {
            cluster.nodes().forEach(node -> node.disk().keepOlderSectors());
            faultScheduler.repeat(1_500, () -> damage(Harm.SECTOR_LOST, SimulatedDisk::loseProvenSector));
        }
        faultScheduler.repeat(FaultClass.WIPED_DIRECTORY, 2_000, this::wipe);
        faultScheduler.repeat(FaultClass.ROLLED_BACK_DIRECTORY, 700, this::backUpOrRollBack);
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

    private void slowDownDisk() {
        SimulatedNode node = randomNode();
        long millis = faultScheduler.logUniform(20, 3_000);
        node.setDiskSlow(true);
        node.recordDiskFault(Harm.SLOW, "for " + millis + " ms");
        cluster.scheduler().after(1_000 * millis, () -> node.setDiskSlow(false));
    }

    /** Lets one of the next calls fail on the disk of a random node, and returns that node. */
    private SimulatedNode failCall(Harm harm, String call, ObjIntConsumer<SimulatedDisk> failure) {
        SimulatedNode node = randomNode();
        int calls = faultScheduler.random().nextInt(1, CALLS_AHEAD_MAX + 1);
        failure.accept(node.disk(), calls);
        node.recordDiskFault(harm, call + " " + calls + " from now");
        return node;
    }

    /** Makes an upcoming read fail. Half of the time, also restarts the node, because a running node rarely reads. */
    private void failRead() {
        SimulatedNode node = failCall(Harm.READ_FAILS, "read", SimulatedDisk::failRead);
        if (faultScheduler.oneIn(2)) {
            node.crash(faultScheduler.oneIn(2));
            node.tryToStart();
        }
    }

    private void fillDisk() {
        SimulatedNode node = randomNode();
        int freeBytes = faultScheduler.random().nextInt(FREE_BYTES_MAX);
        node.disk().limitCapacity(node.disk().volume().usedBytes() + freeBytes);
        node.recordDiskFault(Harm.FULL, freeBytes + " bytes are left");
        cluster.scheduler()
                .after(
                        1_000 * faultScheduler.logUniform(50, 2_000),
                        () -> node.disk().limitCapacity(Long.MAX_VALUE));
    }

    // ---- loss of data --------------------------------------------------------------------------------------

    /** Stops a node, corrupts its disk and restarts it. */
    private void damage(Harm harm, Function<SimulatedDisk, @Nullable String> corruption) {
        SimulatedNode node = randomNode();
        if (cluster.canLose(node)) {
            node.crash(faultScheduler.oneIn(2));
            damageAndStart(node, harm, corruption);
        }
    }

    /** Corrupts the disk of a stopped node, and starts it. The node stays down if the corruption finds no data. */
    static void damageAndStart(SimulatedNode node, Harm harm, Function<SimulatedDisk, @Nullable String> corruption) {
        String where = corruption.apply(node.disk());
        if (where != null) {
            node.markDamaged();
            node.recordDiskFault(harm, where);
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
            node.recordDiskFault(Harm.WIPED, byMistake ? "formatted as a new node by mistake" : "rejoins");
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
            node.recordDiskFault(Harm.ROLLED_BACK, "to an older copy");
            node.disk().rollBack(copy);
            node.tryToStart();
        }
    }
}
