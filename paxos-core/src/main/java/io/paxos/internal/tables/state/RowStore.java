// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

import io.paxos.internal.store.CapturableMap;
import io.paxos.internal.store.RowHash;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The rows of all tables with their versions, their size and their digest. The tree stores each value followed by the
 * eight bytes of its version.
 */
final class RowStore {
    /** The heap for two array headers and a place in a half-full tree. */
    private static final int OVERHEAD_BYTES = 80;

    private final CapturableMap tree = new CapturableMap();
    private final TableSizes sizes = new TableSizes();

    private long bytes;
    private long requestBytes;
    private long digest;

    /** Returns the estimated heap of a row with a value of this length. */
    static long sizeOf(byte[] key, int valueBytes) {
        return (long) OVERHEAD_BYTES + key.length + valueBytes + Long.BYTES;
    }

    static long versionOf(byte[] stored) {
        return ByteBuffer.wrap(stored).getLong(stored.length - Long.BYTES);
    }

    /** Returns a copy of the value. */
    static byte[] valueOf(byte[] stored) {
        return Arrays.copyOf(stored, stored.length - Long.BYTES);
    }

    /** Callers may read or capture the tree, but only this class changes it. */
    CapturableMap tree() {
        return tree;
    }

    /** Returns the estimated heap of all rows, including those of requests. */
    long bytes() {
        return bytes;
    }

    long requestBytes() {
        return requestBytes;
    }

    TableSizes sizes() {
        return sizes;
    }

    long digest() {
        return digest;
    }

    /** Returns the estimated heap of the row, or 0 if there is none. */
    long sizeAt(byte[] key) {
        return sizeOfStored(key, tree.get(key));
    }

    static long sizeOfStored(byte[] key, byte @Nullable [] stored) {
        return stored == null ? 0 : sizeOf(key, stored.length - Long.BYTES);
    }

    /** Returns the estimated heap of the replaced row, or 0. */
    long put(byte[] key, byte[] value, long version) {
        byte[] stored = Arrays.copyOf(value, value.length + Long.BYTES);
        ByteBuffer.wrap(stored).putLong(value.length, version);
        count(key, stored, 1);
        return count(key, tree.put(key, stored), -1);
    }

    /** Returns the estimated heap of the removed row, or 0. */
    long remove(byte[] key) {
        return count(key, tree.remove(key), -1);
    }

    /** Adds a row to the sums, or subtracts it. Returns its size. */
    long count(byte[] key, byte @Nullable [] stored, int sign) {
        if (stored == null) {
            return 0;
        }
        long size = sizeOf(key, stored.length - Long.BYTES);
        bytes += sign * size;
        requestBytes += RowKeys.belongsToRequest(key) ? sign * size : 0;
        sizes.count(key, size, sign);
        digest += sign * RowHash.ofRow(key, stored);
        return size;
    }
}
