// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.property;

import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An array-backed map for small consecutive keys, such as slots and operation numbers. */
final class DenseLongMap<V> {

    private @Nullable Object[] values = new @Nullable Object[256];

    /** Returns the value, or null if there is none. */
    @SuppressWarnings("unchecked") // the array holds only values of type V
    @Nullable
    V get(long number) {
        return number < values.length ? (V) values[Math.toIntExact(number)] : null;
    }

    void put(long number, V value) {
        int place = Math.toIntExact(number);
        if (place >= values.length) {
            values = Arrays.copyOf(values, Math.max(place + 1, 2 * values.length));
        }
        values[place] = value;
    }

    /** Returns the value, and creates it first if it is absent. */
    V getOrCreate(long number, Supplier<V> made) {
        V value = get(number);
        if (value == null) {
            value = made.get();
            put(number, value);
        }
        return value;
    }

    /** Stores the value if the key has none. Returns the previous value, or null. */
    @Nullable
    V putIfAbsent(long number, V value) {
        V before = get(number);
        if (before == null) {
            put(number, value);
        }
        return before;
    }
}
