// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine.jvm;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Describes an object by the values of its fields. If several lambdas create state machines that behave alike,
 * {@link OtherJvmCheck} picks the one whose fields are closest to those of the user's machine.
 */
final class ObjectShape {

    private static final int DEPTH_MAX = 3;

    private final Set<String> facts = new HashSet<>();

    ObjectShape(Object object) {
        describe("", object, DEPTH_MAX);
    }

    /** Returns the number of fields that hold the same simple value, or objects of the same class. */
    long similarity(ObjectShape other) {
        return facts.stream().filter(other.facts::contains).count();
    }

    private void describe(String path, @Nullable Object value, int depth) {
        if (value == null
                || value instanceof Number
                || value instanceof Boolean
                || value instanceof String
                || value instanceof Enum) {
            facts.add(path + "=" + value);
            return;
        }
        facts.add(path + ":" + value.getClass().getName());
        for (Class<?> type = value.getClass(); type != null && depth > 0; type = type.getSuperclass()) {
            try {
                for (Field field : type.getDeclaredFields()) {
                    if (!Modifier.isStatic(field.getModifiers()) && field.trySetAccessible()) {
                        describe(path + "." + field.getName(), field.get(value), depth - 1);
                    }
                }
            } catch (IllegalAccessException | LinkageError unreadable) {
                // The class name alone describes this object.
            }
        }
    }
}
