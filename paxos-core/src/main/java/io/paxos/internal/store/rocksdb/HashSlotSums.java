// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.store.rocksdb;

import io.paxos.model.HashSlotRange;
import io.paxos.model.HashSlots;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * A store's counters for each hash slot, so that a split can subtract them without reading a row. Not thread-safe.
 *
 * <p>The heap holds the sums. Each commit adds one row with its changes, whatever the number of hash slots. From time
 * to time, one row with all sums replaces those rows.
 *
 * <p>An older release writes to the store without updating the sums. So they count only with the right <em>stamp</em>,
 * a number that changes with the state.
 */
public final class HashSlotSums {
    private static final byte LETTER = 'c';
    private static final byte[] STAMP_ROW = {LETTER};
    private static final int ROWS_MAX = 1_024;
    private static final int CHANGE_BYTES_MAX = 1 << 20;

    private final RocksStore store;
    private final int columns;
    private final Map<Integer, long[]> sums = new HashMap<>();
    private Map<Integer, long[]> changes = new HashMap<>();
    private int rows;
    private long changeBytes;
    private boolean needsRewrite;

    /** @param columns the number of counters for each hash slot */
    public HashSlotSums(RocksStore store, int columns) {
        this.store = store;
        this.columns = columns;
    }

    /** Reads the sums of the open store. If that returns false, all are zero, and the caller must count the rows. */
    public boolean load(long stamp) {
        sums.clear();
        changes.clear();
        rows = 0;
        changeBytes = 0;
        needsRewrite = !Arrays.equals(store.get(STAMP_ROW), bytesOf(stamp));
        store.visitWhile(rowOf(0), new byte[] {LETTER + 1}, (row, value) -> {
            changeBytes += rows++ == 0 ? 0 : value.length;
            needsRewrite = needsRewrite || !decodeInto(sums, columns, value);
            return true;
        });
        if (needsRewrite) {
            sums.clear();
        }
        return !needsRewrite;
    }

    public void add(int hashSlot, int column, long amount) {
        if (amount != 0) {
            changes.computeIfAbsent(hashSlot, _ -> new long[columns])[column] += amount;
        }
    }

    /** Returns the current sum, including the open transaction. */
    public long sum(int hashSlot, int column) {
        long[] saved = sums.get(hashSlot);
        long[] change = changes.get(hashSlot);
        return (saved == null ? 0 : saved[column]) + (change == null ? 0 : change[column]);
    }

    /** Forgets the hash slots outside the range. Returns their totals, by column. */
    public long[] retain(HashSlotRange range) {
        applyChanges();
        long[] dropped = new long[columns];
        sums.forEach((hashSlot, values) -> {
            if (!range.contains(hashSlot)) {
                Arrays.setAll(dropped, i -> dropped[i] + values[i]);
            }
        });
        sums.keySet().removeIf(hashSlot -> !range.contains(hashSlot));
        needsRewrite = true;
        return dropped;
    }

    /** Writes the changes into the open transaction. Call it before each commit. */
    public void save(long stamp) {
        byte[] changed = encode(changes);
        applyChanges();
        if (needsRewrite || rows >= ROWS_MAX || changeBytes > CHANGE_BYTES_MAX) {
            for (; rows > 1; rows--) {
                store.delete(rowOf(rows - 1));
            }
            store.put(rowOf(0), encode(sums));
            rows = 1;
            changeBytes = 0;
            needsRewrite = false;
        } else if (changed.length > 0) {
            store.put(rowOf(rows++), changed);
            changeBytes += changed.length;
        }
        store.put(STAMP_ROW, bytesOf(stamp));
    }

    /** Returns whether the column had a sum other than 0 outside the range, at the last {@link #save}. */
    public boolean hasSavedAmountOutside(HashSlotRange range, int column) {
        return sums.entrySet().stream().anyMatch(sum -> !range.contains(sum.getKey()) && sum.getValue()[column] != 0);
    }

    private void applyChanges() {
        if (!changes.isEmpty()) {
            changes.forEach((hashSlot, values) -> sums.merge(hashSlot, values, (sum, change) -> {
                Arrays.setAll(sum, i -> sum[i] + change[i]);
                return sum;
            }));
            changes = new HashMap<>(); // A cleared table would keep its size, and slow down each later commit.
        }
    }

    private static byte[] rowOf(int index) {
        return ByteBuffer.allocate(1 + Integer.BYTES).put(LETTER).putInt(index).array();
    }

    private static byte[] bytesOf(long stamp) {
        return ByteBuffer.allocate(Long.BYTES).putLong(stamp).array();
    }

    static byte[] encode(Map<Integer, long[]> table) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteBuffer entry = ByteBuffer.allocate(0);
        for (Map.Entry<Integer, long[]> each : table.entrySet()) {
            int bytesMax = Short.BYTES + each.getValue().length * (1 + Long.BYTES);
            entry = entry.capacity() < bytesMax ? ByteBuffer.allocate(bytesMax) : entry.clear();
            entry.putShort(each.getKey().shortValue());
            boolean isZero = true;
            for (long value : each.getValue()) {
                isZero &= value == 0;
                if (value == (byte) value && value != Byte.MIN_VALUE) {
                    entry.put((byte) value);
                } else {
                    entry.put(Byte.MIN_VALUE).putLong(value);
                }
            }
            out.write(entry.array(), 0, isZero ? 0 : entry.position());
        }
        return out.toByteArray();
    }

    /** Adds the encoded values to the table. Returns false if they are malformed. */
    static boolean decodeInto(Map<Integer, long[]> table, int columns, byte[] encoded) {
        try {
            for (ByteBuffer in = ByteBuffer.wrap(encoded); in.hasRemaining(); ) {
                int hashSlot = Short.toUnsignedInt(in.getShort());
                if (hashSlot >= HashSlots.COUNT) {
                    return false;
                }
                long[] values = table.computeIfAbsent(hashSlot, _ -> new long[columns]);
                for (int i = 0; i < columns; i++) {
                    byte small = in.get();
                    values[i] += small == Byte.MIN_VALUE ? in.getLong() : small;
                }
            }
            return true;
        } catch (BufferUnderflowException truncated) {
            return false;
        }
    }
}
