// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.client;

import io.paxos.internal.model.HoldName;
import io.paxos.internal.node.driver.read.LogRetention;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.node.SimulatedProcess;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The log that one directory must keep: its retained size and age, and its acknowledged holds. These promises outlive
 * crashes. Only the bound, a shortage, a received snapshot and damage release the node from them.
 */
public final class RetentionPromises {
    private final SimulatedNode node;
    private final LogRetention retention;
    private final AppliedLog log;
    private final TreeMap<HoldName, Long> heldSlots = new TreeMap<>();
    private final TreeMap<HoldName, Long> latestRequests = new TreeMap<>();
    private final Set<HoldName> acknowledged = new TreeSet<>();
    private long firstSlot = 1;
    private long receivedSlot;
    private boolean isWaived;
    private boolean hasLostFile;

    RetentionPromises(SimulatedNode node, LogRetention retention, AppliedLog log) {
        this.node = node;
        this.retention = retention;
        this.log = log;
    }

    /**
     * Weakens the promise at once, because a request may take effect without an answer. Returns the request's number.
     *
     * @param slot {@link Long#MAX_VALUE} for a release
     */
    public long onHoldRequested(HoldName name, long slot) {
        if (slot == Long.MAX_VALUE) {
            acknowledged.remove(name);
        }
        heldSlots.computeIfPresent(name, (same, held) -> Math.max(held, slot));
        return latestRequests.merge(name, 1L, Long::sum);
    }

    public void onHoldAcknowledged(long request, HoldName name, long slot) {
        acknowledged.add(name);
        if (request == latestRequests.getOrDefault(name, 0L) && slot >= firstSlot) {
            heldSlots.put(name, slot);
        }
    }

    /** Returns whether the directory has acknowledged the hold since its last release. */
    boolean hasAcknowledged(HoldName name) {
        return acknowledged.contains(name);
    }

    void onSnapshotReceived(long slot) {
        receivedSlot = Math.max(receivedSlot, slot);
    }

    /** Ends all promises, because the volume is short of space. */
    void waive() {
        isWaived = true;
    }

    long receivedSlot() {
        return receivedSlot;
    }

    void onLogFileUnusable() {
        hasLostFile = true;
    }

    boolean isDamaged() {
        return hasLostFile || node.isDamaged();
    }

    long firstSlot() {
        return firstSlot;
    }

    /** Records the node's first readable slot. Returns the promise that it breaks, or null. */
    @Nullable
    String moveFirstSlot(long slot) {
        boolean isPromised = slot - 1 > receivedSlot && !isWaived && !isDamaged();
        String broken = slot > firstSlot && isPromised ? findBroken(slot - 1) : null;
        if (slot > firstSlot) {
            heldSlots.values().removeIf(held -> held < slot);
        }
        firstSlot = slot;
        return broken;
    }

    private @Nullable String findBroken(long floor) {
        SimulatedProcess process = node.process();
        long flushedSlot = process == null ? 0 : process.status().snapshots().flushedSlot();
        long snapshotSlot = Math.max(flushedSlot, node.disk().newestSnapshotSlot());
        long keptBytes = log.bytesUpTo(snapshotSlot) - log.bytesUpTo(floor);
        if (keptBytes < retention.bytes()) {
            return "keeps only " + keptBytes + " bytes before its snapshot of slot " + snapshotSlot;
        }
        if (log.bytesUpTo(snapshotSlot) - log.bytesUpTo(firstSlot - 1) > retention.bytesMax()) {
            return null;
        }
        long ageMillis = log.agreedTimeMillisAt(snapshotSlot) - log.agreedTimeMillisAt(floor);
        if (ageMillis < retention.ageMillis()) {
            return "has trimmed a slot that is only " + ageMillis + " ms old";
        }
        for (Map.Entry<HoldName, Long> hold : heldSlots.entrySet()) {
            if (hold.getValue() <= floor) {
                return "has acknowledged the hold " + hold.getKey() + " at slot " + hold.getValue();
            }
        }
        return null;
    }
}
