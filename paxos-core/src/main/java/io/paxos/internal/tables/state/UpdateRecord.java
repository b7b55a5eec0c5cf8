// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one run of a function has read, and what it writes if those reads still hold.
 *
 * @param wantsTurn whether a loss queues the node for a turn. See {@link RowTurns}
 * @param writes in ascending order of their keys
 */
public record UpdateRecord(
        boolean wantsTurn, List<Read> reads, List<RangeRead> scans, List<Write> writes, List<byte[]> events) {
    /**
     * The read of one key.
     *
     * @param source {@link #PRESENT}, {@link #ABSENT}, or the index of the earlier update that has written the key
     */
    @SuppressWarnings("ArrayRecordComponent") // Reads are not compared.
    public record Read(byte[] key, int source) {
        /** The capture of the batch had the row. */
        public static final int PRESENT = -1;

        /** The capture of the batch did not have the row. */
        public static final int ABSENT = -2;
    }

    /**
     * The part of a range that a scan has passed.
     *
     * @param count the number of rows in it, without the update's own changes
     * @param sources the indexes of the earlier updates that have written or deleted rows in it
     */
    public record RangeRead(KeySpan span, int count, List<Integer> sources) {}

    /**
     * The new content of one key.
     *
     * @param value null for a deletion
     */
    @SuppressWarnings("ArrayRecordComponent") // Writes are not compared.
    public record Write(byte[] key, byte @Nullable [] value) {}

    /** Returns whether a commit changes anything. */
    public boolean hasEffect() {
        return !writes.isEmpty() || !events.isEmpty();
    }

    /** Returns the number of rows that {@code apply} must visit. An empty scan counts as one. */
    public long rows() {
        long rows = (long) reads.size() + writes.size();
        for (int i = 0; i < scans.size(); i++) {
            rows += 1L + scans.get(i).count();
        }
        return rows;
    }

    /** Returns the same keys, without the heap of the values and events. */
    public UpdateRecord withoutValues() {
        List<Write> keys =
                writes.stream().map(write -> new Write(write.key(), null)).toList();
        return new UpdateRecord(wantsTurn, reads, scans, keys, List.of());
    }

    /** Returns whether the update reads or writes the key. */
    public boolean uses(byte[] key) {
        return reads.stream().anyMatch(read -> Arrays.equals(read.key(), key))
                || writes.stream().anyMatch(write -> Arrays.equals(write.key(), key))
                || scans.stream().anyMatch(scan -> scan.span().contains(key));
    }

    /** Adds all keys that the update reads or writes. */
    public void addKeysTo(KeySpans spans) {
        reads.forEach(read -> spans.add(KeySpan.of(read.key())));
        scans.forEach(scan -> spans.add(scan.span()));
        writes.forEach(write -> spans.add(KeySpan.of(write.key())));
    }

    /** Returns the key of an item, or null if there is no such item. Reads come first, then scans, then writes. */
    public byte @Nullable [] keyAt(int item) {
        int scan = item - reads.size();
        int write = scan - scans.size();
        if (scan < 0) {
            return reads.get(item).key();
        }
        if (write < 0) {
            return scans.get(scan).span().from();
        }
        return write < writes.size() ? writes.get(write).key() : null;
    }
}
