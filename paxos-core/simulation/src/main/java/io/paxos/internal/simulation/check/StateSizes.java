// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.check;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the memory that one more state of a model takes. Objects that a state shares with its predecessor do not
 * count. Only samples are measured, so the cost per state is constant on average.
 */
final class StateSizes {

    private static final int OBJECT_BYTES = 16;
    private static final int FIELD_BYTES = 8;
    private static final int ENTRY_BYTES = 40;

    private long bytesMax;
    private long statesUntilSample;

    /** Returns the largest size among the samples so far. */
    long estimateBytes(Object previous, Object state) {
        if (--statesUntilSample <= 0 && !state.equals(previous)) {
            ObjectWalk walk = new ObjectWalk();
            walk.bytesOfUnseen(previous);
            long bytes = walk.bytesOfUnseen(state);
            // While states grow, the pause stays short. An early small sample could otherwise hide large states.
            statesUntilSample = bytes > 2 * bytesMax ? 1 : Math.max(walk.seen.size(), 64);
            bytesMax = Math.max(bytesMax, bytes);
        }
        return bytesMax;
    }

    private static final class ObjectWalk {
        private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        private final Deque<Object> pending = new ArrayDeque<>();

        long bytesOfUnseen(Object root) {
            long bytes = 0;
            enqueue(root);
            while (!pending.isEmpty()) {
                bytes += OBJECT_BYTES + contentBytes(pending.remove());
            }
            return bytes;
        }

        private void enqueue(@Nullable Object object) {
            if (object != null && seen.add(object)) {
                pending.add(object);
            }
        }

        /** The fields of the JDK's classes are inaccessible, so their public methods supply the content. */
        private long contentBytes(Object object) {
            if (object instanceof Object[] array) {
                Arrays.stream(array).forEach(this::enqueue);
                return (long) FIELD_BYTES * array.length;
            } else if (object.getClass().isArray()) {
                return (long) (object instanceof byte[] ? 1 : FIELD_BYTES) * Array.getLength(object);
            } else if (object instanceof Map<?, ?> map) {
                map.keySet().forEach(this::enqueue);
                map.values().forEach(this::enqueue);
                return (long) ENTRY_BYTES * map.size();
            } else if (object instanceof Collection<?> collection) {
                collection.forEach(this::enqueue);
                return (long) (object instanceof Set ? ENTRY_BYTES : FIELD_BYTES) * collection.size();
            } else if (object instanceof Optional<?> optional) {
                enqueue(optional.orElse(null));
                return FIELD_BYTES;
            } else if (object instanceof CharSequence text) {
                return OBJECT_BYTES + (long) text.length();
            } else if (object instanceof BigInteger number) {
                return ENTRY_BYTES + (long) number.bitLength() / Byte.SIZE;
            } else if (object instanceof BitSet bits) {
                return OBJECT_BYTES + (long) bits.size() / Byte.SIZE;
            }
            return fieldBytes(object);
        }

        private long fieldBytes(Object object) {
            long bytes = 0;
            for (Class<?> type = object.getClass(); type != null; type = type.getSuperclass()) {
                for (Field field : type.getDeclaredFields()) {
                    if (!Modifier.isStatic(field.getModifiers())) {
                        bytes += FIELD_BYTES;
                        enqueue(referenceIn(field, object));
                    }
                }
            }
            return bytes;
        }

        private static @Nullable Object referenceIn(Field field, Object owner) {
            try {
                return !field.getType().isPrimitive() && field.trySetAccessible() ? field.get(owner) : null;
            } catch (IllegalAccessException unreadable) {
                return null;
            }
        }
    }
}
