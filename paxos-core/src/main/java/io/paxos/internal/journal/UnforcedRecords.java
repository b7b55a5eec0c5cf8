// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.model.DurableRecord;
import java.util.ArrayList;
import java.util.Arrays;

/**
 * The records added since the last force (fsync). They enter the {@link SlotIndex} and repair {@link UnknownSlots} only
 * after the next force, because a crash can undo them until then. Not thread-safe.
 */
final class UnforcedRecords {

    private final SlotIndex index;
    private final UnknownSlots unknownSlots;
    private final ArrayList<DurableRecord> records = new ArrayList<>();
    private long[] lengths = new long[4];
    private long[] valueSlots = new long[4];
    private int count;
    private long offset;
    private long knownChosen;
    private boolean containsTrim;

    /**
     * Creates an empty batch.
     *
     * @param knownChosen the commit index after the last forced record
     */
    UnforcedRecords(SlotIndex index, UnknownSlots unknownSlots, long knownChosen) {
        this.index = index;
        this.unknownSlots = unknownSlots;
        this.knownChosen = knownChosen;
    }

    boolean isEmpty() {
        return count == 0;
    }

    /**
     * Adds the location of a record, which directly follows the previous one.
     *
     * @param valueSlot the slot of its value, or 0
     */
    void add(long offset, long length, long valueSlot) {
        if (count == 0) {
            this.offset = offset;
        } else if (count == lengths.length) {
            lengths = Arrays.copyOf(lengths, count * 2);
            valueSlots = Arrays.copyOf(valueSlots, count * 2);
        }
        lengths[count] = length;
        valueSlots[count] = valueSlot;
        count++;
    }

    /**
     * Adds the content of the record that was last passed to {@link #add}. Callers omit this for the records that
     * startup writes again, because recovery has already applied them.
     */
    void record(DurableRecord record) {
        records.add(record);
        containsTrim |= record instanceof DurableRecord.Trimmed;
    }

    /**
     * Makes the records visible to readers after their force. The index is updated before any slot is marked as
     * repaired. Otherwise a reader could miss the repairing record, and return an older vote as the chosen value.
     *
     * @return whether the records contain a trim
     */
    boolean forced(long segment) {
        if (count > 0) {
            index.add(segment, offset, lengths, valueSlots, count);
        }
        boolean hasUnknownSlots = !unknownSlots.isEmpty();
        for (DurableRecord record : records) {
            if (record instanceof DurableRecord.KnownChosen mark) {
                knownChosen = Math.max(knownChosen, mark.slot());
            } else if (hasUnknownSlots) {
                repairUnknownSlot(record);
            }
        }
        boolean trimmed = containsTrim;
        clear();
        return trimmed;
    }

    boolean mayRepairSlots() {
        return !unknownSlots.isEmpty();
    }

    /** Releases the memory of earlier batches. */
    void shrink() {
        records.trimToSize();
        lengths = Arrays.copyOf(lengths, count + 1);
        valueSlots = Arrays.copyOf(valueSlots, count + 1);
    }

    void clear() {
        count = 0;
        records.clear();
        containsTrim = false;
    }

    private void repairUnknownSlot(DurableRecord record) {
        if (record instanceof DurableRecord.Accepted accepted) {
            unknownSlots.onVote(accepted.proposal(), knownChosen);
        } else if (record instanceof DurableRecord.Chosen chosen) {
            unknownSlots.markKnown(chosen.proposal().slot());
        }
    }
}
