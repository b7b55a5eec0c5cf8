// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.store;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Map;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A node of the B+ tree in {@link CapturableMap}: up to {@link #CAPACITY} ascending keys, each with an item. In a leaf,
 * the item is the key's value. Otherwise it is a child, and the key is the first key of that child.
 *
 * <p>Each key is a separate array, so a comparison usually costs a cache miss. The node therefore stores a
 * <em>head</em> for each key: the eight bytes after the prefix that all its keys share. A search compares heads first.
 */
final class MapNode {

    static final int CAPACITY = 64;

    private static final VarHandle BIG_ENDIAN_LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    final boolean leaf;
    final long generation;
    private byte[][] keys;
    private long[] heads;
    private final Object[] items;
    private int count;
    private int prefixBytes;

    /** Whether the keys and heads belong to an older node too. Most changes replace only an item. */
    private boolean sharesKeys;

    /** Creates an empty node. */
    MapNode(boolean leaf, long generation) {
        this(leaf, generation, new byte[CAPACITY][], new long[CAPACITY], new Object[CAPACITY]);
    }

    private MapNode(boolean leaf, long generation, byte[][] keys, long[] heads, Object[] items) {
        this.leaf = leaf;
        this.generation = generation;
        this.keys = keys;
        this.heads = heads;
        this.items = items;
    }

    /** Returns a copy that may be changed. This node must never change again. */
    MapNode copyIn(long currentGeneration) {
        MapNode copy = new MapNode(leaf, currentGeneration, keys, heads, items.clone());
        copy.sharesKeys = true;
        copy.count = count;
        copy.prefixBytes = prefixBytes;
        return copy;
    }

    int count() {
        return count;
    }

    byte[] key(int index) {
        return keys[index];
    }

    byte[] value(int index) {
        return (byte[]) items[index];
    }

    MapNode child(int index) {
        return (MapNode) items[index];
    }

    /** Returns the index of the key. For a missing key, returns {@code -(insertion point) - 1}. */
    int search(byte[] key) {
        long head = headOf(key);
        int low = 0;
        int high = count - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = Long.compareUnsigned(heads[middle], head);
            if (order == 0) {
                order = Arrays.compareUnsigned(keys[middle], key);
            }
            if (order == 0) {
                return middle;
            } else if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        // The heads order only keys with the shared prefix. Any other key precedes or follows the whole node.
        int order = count == 0 ? 0 : compareWithPrefix(key);
        return -(order == 0 ? low : order < 0 ? 0 : count) - 1;
    }

    /** Returns the index of the child that holds the key, or would hold it. */
    int childIndex(byte[] key) {
        int found = search(key);
        return found >= 0 ? found : Math.max(0, -found - 2);
    }

    /** Returns the index of the first key that is not below this one. */
    private int ceilingIndex(byte[] key) {
        int found = search(key);
        return found >= 0 ? found : -found - 1;
    }

    /** Returns the first entry below this node whose key is not below the given one, or null. */
    Map.@Nullable Entry<byte[], byte[]> ceiling(byte[] key) {
        if (leaf) {
            int index = ceilingIndex(key);
            return index < count ? Map.entry(keys[index], value(index)) : null;
        }
        int index = childIndex(key);
        Map.Entry<byte[], byte[]> entry = child(index).ceiling(key);
        return entry != null || index + 1 == count ? entry : child(index + 1).ceiling(key);
    }

    /** Returns the last entry below this node whose key is below the given one, or null. */
    Map.@Nullable Entry<byte[], byte[]> lower(byte[] key) {
        int index = ceilingIndex(key) - 1;
        if (index < 0) {
            return null;
        }
        return leaf ? Map.entry(keys[index], value(index)) : child(index).lower(key);
    }

    /** Implements {@link CapturableMap#visitRange}. */
    boolean visitRange(byte[] from, byte[] to, BiPredicate<byte[], byte[]> visitor) {
        int end = ceilingIndex(to);
        for (int i = leaf ? ceilingIndex(from) : childIndex(from); i < end; i++) {
            if (!(leaf ? visitor.test(keys[i], value(i)) : child(i).visitRange(from, to, visitor))) {
                return false;
            }
        }
        return true;
    }

    private int compareWithPrefix(byte[] key) {
        return Arrays.compareUnsigned(key, 0, Math.min(prefixBytes, key.length), keys[0], 0, prefixBytes);
    }

    /** Returns the bytes after the prefix as a number. Zeros fill the end of a short key. */
    private long headOf(byte[] key) {
        if (prefixBytes + Long.BYTES <= key.length) {
            return (long) BIG_ENDIAN_LONG.get(key, prefixBytes);
        }
        long head = 0;
        for (int i = prefixBytes; i < key.length; i++) {
            head |= Byte.toUnsignedLong(key[i]) << (Long.SIZE - Byte.SIZE * (i - prefixBytes + 1));
        }
        return head;
    }

    // ---- changes, which need a node that no capture shares ----

    private void ownKeys() {
        if (sharesKeys) {
            keys = keys.clone();
            heads = heads.clone();
            sharesKeys = false;
        }
    }

    void setItem(int index, Object item) {
        items[index] = item;
    }

    /** Replaces a key by one that keeps the order. */
    void setKey(int index, byte[] key) {
        ownKeys();
        boolean keepsPrefix = count > 1 && compareWithPrefix(key) == 0;
        keys[index] = key;
        if (keepsPrefix) {
            heads[index] = headOf(key);
        } else {
            computeHeads();
        }
    }

    /** Inserts a key at its position. The node must not be full. */
    void insert(int index, byte[] key, Object item) {
        boolean keepsPrefix = count > 0 && compareWithPrefix(key) == 0;
        shift(index, 1);
        keys[index] = key;
        items[index] = item;
        if (keepsPrefix) {
            heads[index] = headOf(key);
        } else {
            computeHeads();
        }
    }

    void remove(int index) {
        shift(index + 1, -1);
    }

    /** Moves entries between this node and its right sibling, so that this node has the given number. */
    void redistribute(MapNode right, int newCount) {
        int oldCount = count;
        if (newCount < oldCount) {
            right.shift(0, oldCount - newCount);
            copy(this, newCount, right, 0, oldCount - newCount);
            shift(oldCount, newCount - oldCount);
        } else {
            shift(oldCount, newCount - oldCount);
            copy(right, 0, this, oldCount, newCount - oldCount);
            right.shift(newCount - oldCount, oldCount - newCount);
        }
        computeHeads();
        right.computeHeads();
    }

    /** Moves the entries from this index on, which opens a gap or overwrites the entries before them. */
    private void shift(int from, int distance) {
        ownKeys();
        copy(this, from, this, from + distance, count - from);
        if (distance < 0) {
            Arrays.fill(keys, count + distance, count, null);
            Arrays.fill(items, count + distance, count, null);
        }
        count += distance;
    }

    private static void copy(MapNode source, int from, MapNode target, int to, int length) {
        System.arraycopy(source.keys, from, target.keys, to, length);
        System.arraycopy(source.heads, from, target.heads, to, length);
        System.arraycopy(source.items, from, target.items, to, length);
    }

    private void computeHeads() {
        prefixBytes = count < 2 ? 0 : Arrays.mismatch(keys[0], keys[count - 1]);
        for (int i = 0; i < count; i++) {
            heads[i] = headOf(keys[i]);
        }
    }
}
