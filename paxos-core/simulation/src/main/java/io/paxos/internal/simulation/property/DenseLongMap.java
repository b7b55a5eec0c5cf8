// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An array-backed map for small consecutive keys, such as slots and operation numbers. */
final class DenseLongMap<V> {

    /** Holds the high slots of a restored log. */
    private final Map<Long, V> highKeys = new HashMap<>();

    private @Nullable Object[] values = new @Nullable Object[256];

    /** Returns the value, or null if there is none. */
    @SuppressWarnings("unchecked") // the array holds only values of type V
    @Nullable
    V get(long key) {
        return key < values.length ? (V) values[Math.toIntExact(key)] : highKeys.get(key);
    }

    void put(long key, V value) {
        if (key > Integer.MAX_VALUE) {
            highKeys.put(key, value);
            return;
        }
        int index = Math.toIntExact(key);
        if (index >= values.length) {
            values = Arrays.copyOf(values, Math.max(index + 1, 2 * values.length));
        }
        values[index] = value;
    }

    /** Returns the value, and creates it first if it is absent. */
    V getOrCreate(long key, Supplier<V> factory) {
        V value = get(key);
        if (value == null) {
            value = factory.get();
            put(key, value);
        }
        return value;
    }

    /** Stores the value if the key has none. Returns the previous value, or null. */
    @Nullable
    V putIfAbsent(long key, V value) {
        V before = get(key);
        if (before == null) {
            put(key, value);
        }
        return before;
    }
}
