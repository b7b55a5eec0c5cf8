// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.model.Slots;

/**
 * The log between the last regular snapshot and an <em>early</em> one. An early snapshot only shortens a restart. The
 * node stores this record with it, so that a restart does not change when the log is trimmed.
 *
 * @param coveredSlot the highest floor that the regular snapshots allow
 * @param startSlot the slot of the last regular snapshot, or 0
 * @param endSlot the slot of the early snapshot
 * @param bytes the bytes in these slots that count towards the next regular snapshot
 */
public record SnapshotInterval(long coveredSlot, long startSlot, long endSlot, long bytes) {
    /** The interval of a node that has taken no early snapshot. */
    public static final SnapshotInterval NONE = new SnapshotInterval(0, 0, 0, 0);

    public SnapshotInterval {
        AllowedRange.require("covered slot", coveredSlot, 0, Slots.MAX);
        AllowedRange.require("start slot", startSlot, 0, Slots.MAX);
        AllowedRange.require("end slot", endSlot, startSlot, Slots.MAX);
        AllowedRange.require("bytes", bytes, 0, 1L << 60);
    }

    /** Returns whether a snapshot of this slot is an early one. */
    public boolean contains(long slot) {
        return slot > startSlot && slot <= endSlot;
    }

    public SnapshotInterval endingAt(long slot) {
        return new SnapshotInterval(coveredSlot, startSlot, slot, bytes);
    }
}
