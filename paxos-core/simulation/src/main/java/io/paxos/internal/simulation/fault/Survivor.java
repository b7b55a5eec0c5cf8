// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.hostlog.HostLog;
import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.node.failure.FailureFile;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.internal.simulation.world.SimulatedDisk;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A copy of a node's directory, as it would remain if the cluster were lost at that moment.
 *
 * @param atMicros the virtual time of the copy
 * @param files the contents by file name
 * @param isDamaged whether an injected fault may have destroyed data that the node had stored, or the node is a
 *     witness
 * @param knownChosen the highest commit index that the node had written durably
 * @param snapshotSlot the slot of the newest snapshot, or 0
 * @param canBeBackedUp whether the log continues a snapshot
 * @param promised the highest ballot that the node had promised durably
 * @param hostLog the log of a replica's host, which is not copied
 */
public record Survivor(
        NodeId node,
        long atMicros,
        Map<String, byte[]> files,
        boolean isDamaged,
        long knownChosen,
        long snapshotSlot,
        boolean canBeBackedUp,
        Ballot promised,
        @Nullable SimulatedDisk hostLog) {

    public static Survivor copyOf(SimulatedNode node, long atMicros, Ballot promised) {
        SimulatedDisk disk = node.disk();
        SimulatedProcess process = node.process();
        boolean isLogContinued =
                !node.hasStore() || (process != null && process.status().floor() <= disk.newestSnapshotSlot());
        return new Survivor(
                node.id(),
                atMicros,
                disk.copy(),
                node.isDamaged() || node.isLostPermanently() || node.isWitness(),
                node.knownChosenDurably(),
                disk.newestSnapshotSlot(),
                disk.newestSnapshotSlot() > 0 && isLogContinued,
                promised,
                disk.sibling(HostLog.DIRECTORY));
    }

    /** Returns the skips that the node has stored. Their decisions may lie beyond its log. */
    public List<Skip> storedSkips() {
        var copy = new SimulatedDisk("copy of " + node, new SplittableRandom(0));
        copy.rollBack(new TreeMap<>(files));
        try {
            return FailureFile.readFrom(copy).skips();
        } catch (IOException damaged) {
            return List.of();
        }
    }

    /** Returns a copy that later writes to the host log leave unchanged. */
    public Survivor withCopyOfHostLog(SplittableRandom random) {
        if (hostLog == null) {
            return this;
        }
        var copy = new SimulatedDisk("copy of the host log of " + node, random);
        copy.rollBack(hostLog.copy());
        return new Survivor(node, atMicros, files, isDamaged, knownChosen, snapshotSlot, canBeBackedUp, promised, copy);
    }
}
