// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/**
 * A range of keys, which compare as unsigned bytes. It is empty unless {@code from} precedes {@code to}.
 *
 * @param from the first key
 * @param to the first key after the range
 */
@SuppressWarnings("ArrayRecordComponent") // Spans are not compared.
public record KeySpan(byte[] from, byte[] to) {
    public static final Comparator<byte[]> ORDER = Arrays::compareUnsigned;

    /** Returns the span of exactly this key. */
    public static KeySpan of(byte[] key) {
        return new KeySpan(key, successorOf(key));
    }

    /** Returns the span of all keys that begin with the prefix. Its first byte must be below 255. */
    public static KeySpan startingWith(byte[] prefix) {
        int last = prefix.length - 1;
        while (prefix[last] == -1) {
            last--;
        }
        byte[] to = Arrays.copyOf(prefix, last + 1);
        to[last]++;
        return new KeySpan(prefix, to);
    }

    private static byte[] successorOf(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    public boolean isEmpty() {
        return ORDER.compare(from, to) >= 0;
    }

    public boolean contains(byte[] key) {
        return ORDER.compare(from, key) <= 0 && ORDER.compare(key, to) < 0;
    }

    /** Returns the part that begins with the key. */
    public KeySpan atLeast(byte[] key) {
        return ORDER.compare(key, from) > 0 ? new KeySpan(key, to) : this;
    }

    /** Returns the part after the key. */
    public KeySpan after(byte[] key) {
        return atLeast(successorOf(key));
    }

    /** Returns the part before the key. */
    public KeySpan before(byte[] key) {
        return ORDER.compare(key, to) < 0 ? new KeySpan(from, key) : this;
    }

    /** Returns the part that remains when a scan has passed the key. */
    public KeySpan beyond(byte[] key, boolean isDescending) {
        return isDescending ? before(key) : after(key);
    }

    /** Returns the first entry of the map that a scan of this span meets, or null. */
    public <V> Map.@Nullable Entry<byte[], V> firstIn(NavigableMap<byte[], V> map, boolean isDescending) {
        Map.Entry<byte[], V> entry = isDescending ? map.lowerEntry(to) : map.ceilingEntry(from);
        return entry != null && contains(entry.getKey()) ? entry : null;
    }
}
