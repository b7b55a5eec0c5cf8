// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;

/**
 * A sparse index from slots to file regions. It divides each log file (segment) into blocks of about
 * {@link #BLOCK_BYTES}, and stores each block's lowest and highest slot. That takes 32 bytes per block. Thread-safe.
 */
final class SlotIndex {

    /** Size at which the next block begins. */
    static final int BLOCK_BYTES = 64 << 10;

    /**
     * A region of complete records.
     *
     * @param segment sequence of its segment
     * @param from offset of the first byte
     * @param to offset after the last byte
     * @param slotFirst the lowest slot in the region
     * @param slotLast the highest slot in the region
     */
    record Block(long segment, long from, long to, long slotFirst, long slotLast) {}

    /**
     * The end of the index at some moment. Readers stop there, because the writer may be changing later bytes.
     *
     * @param segment the last segment; 0 if the index is empty
     * @param offset offset after its last record
     */
    record End(long segment, long offset) {

        /** Returns the offset up to which a segment may be read. */
        long offsetIn(long otherSegment) {
            return otherSegment < segment ? Long.MAX_VALUE : otherSegment == segment ? offset : 0;
        }
    }

    private final TreeMap<Long, SegmentBlocks> segments = new TreeMap<>();

    /**
     * Adds the next record of a segment.
     *
     * @param slot the slot of its value, or 0
     */
    synchronized void add(long segment, long offset, long length, long slot) {
        segments.computeIfAbsent(segment, sequence -> new SegmentBlocks()).add(offset, length, slot);
    }

    /**
     * Adds consecutive records of a segment.
     *
     * @param offset offset of the first record
     * @param lengths their lengths in bytes
     * @param slots the slots of their values, with 0 for none
     * @param count number of array elements to use
     */
    synchronized void add(long segment, long offset, long[] lengths, long[] slots, int count) {
        SegmentBlocks blocks = segments.computeIfAbsent(segment, sequence -> new SegmentBlocks());
        long at = offset;
        for (int i = 0; i < count; i++) {
            blocks.add(at, lengths[i], slots[i]);
            at += lengths[i];
        }
    }

    /** Returns whether all values in the segment belong to this slot or lower ones. */
    synchronized boolean isAtOrBelow(long segment, long slot) {
        SegmentBlocks blocks = segments.get(segment);
        return blocks == null || blocks.segmentSlotLast <= slot;
    }

    /** Removes a trimmed segment. */
    synchronized void remove(long segment) {
        segments.remove(segment);
    }

    synchronized End end() {
        return segments.isEmpty()
                ? new End(0, 0)
                : new End(segments.lastKey(), segments.lastEntry().getValue().end);
    }

    /** Returns the blocks before the given end that overlap the slot range, in log order. */
    synchronized List<Block> overlapping(long first, long last, End end) {
        List<Block> found = new ArrayList<>();
        segments.forEach((segment, blocks) -> blocks.collect(segment, first, last, end.offsetIn(segment), found));
        return found;
    }

    private static final class SegmentBlocks {

        private long[] from = new long[1];
        private long[] to = new long[1];
        private long[] slotFirst = new long[1];
        private long[] slotLast = new long[1];
        private int count;
        private long end;
        private long segmentSlotFirst = Long.MAX_VALUE;
        private long segmentSlotLast;

        void add(long offset, long length, long slot) {
            // Damage leaves a gap. A block must not span it, because readers step from record to record by length.
            if (count == 0 || end - from[count - 1] >= BLOCK_BYTES || offset != end) {
                begin(offset);
            }
            end = offset + length;
            to[count - 1] = end;
            if (slot > 0) {
                int block = count - 1;
                slotFirst[block] = Math.min(slotFirst[block], slot);
                slotLast[block] = Math.max(slotLast[block], slot);
                segmentSlotFirst = Math.min(segmentSlotFirst, slot);
                segmentSlotLast = Math.max(segmentSlotLast, slot);
            }
        }

        private void begin(long offset) {
            if (count == from.length) {
                from = Arrays.copyOf(from, count * 2);
                to = Arrays.copyOf(to, count * 2);
                slotFirst = Arrays.copyOf(slotFirst, count * 2);
                slotLast = Arrays.copyOf(slotLast, count * 2);
            }
            from[count] = offset;
            slotFirst[count] = Long.MAX_VALUE;
            slotLast[count] = 0;
            count++;
        }

        void collect(long segment, long first, long last, long offsetEnd, List<Block> into) {
            if (segmentSlotFirst > last || segmentSlotLast < first) {
                return;
            }
            for (int i = 0; i < count && from[i] < offsetEnd; i++) {
                if (slotFirst[i] <= last && slotLast[i] >= first) {
                    into.add(new Block(segment, from[i], Math.min(to[i], offsetEnd), slotFirst[i], slotLast[i]));
                }
            }
        }
    }
}
