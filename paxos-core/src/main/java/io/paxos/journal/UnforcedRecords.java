// SPDX-License-Identifier: Apache-2.0
package io.paxos.journal;

import io.paxos.model.DurableRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The records added since the last force. They enter the index and repair unknown slots only after the force, because a
 * crash can still undo them. Not thread-safe.
 */
final class UnforcedRecords {

    private final SlotIndex index;
    private final UnknownSlots unknownSlots;
    private final List<DurableRecord> records = new ArrayList<>();
    private long[] lengths = new long[64];
    private long[] valueSlots = new long[64];
    private int count;
    private long offset;
    private long knownChosen;
    private boolean trims;

    /**
     * Creates an empty batch.
     *
     * @param knownChosen the known-chosen mark after the last forced record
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
     * Adds the content of the last record. Callers omit this for copies of the tail, which recovery has already
     * applied.
     */
    void record(DurableRecord record) {
        records.add(record);
        trims |= record instanceof DurableRecord.Trimmed;
    }

    /**
     * Publishes the records after their force. Updates the index before the unknown slots, or a reader could mistake an
     * older record for the chosen value.
     *
     * @return whether the records contain a trim
     */
    boolean forced(long segment) {
        if (count > 0) {
            index.add(segment, offset, lengths, valueSlots, count);
        }
        boolean settles = !unknownSlots.isEmpty();
        for (DurableRecord record : records) {
            if (record instanceof DurableRecord.KnownChosen mark) {
                knownChosen = Math.max(knownChosen, mark.slot());
            } else if (settles) {
                apply(record);
            }
        }
        boolean trimmed = trims;
        clear();
        return trimmed;
    }

    void clear() {
        count = 0;
        records.clear();
        trims = false;
    }

    private void apply(DurableRecord record) {
        if (record instanceof DurableRecord.Accepted accepted) {
            unknownSlots.voted(accepted.proposal(), knownChosen);
        } else if (record instanceof DurableRecord.Chosen chosen) {
            unknownSlots.known(chosen.proposal().slot());
        }
    }
}
