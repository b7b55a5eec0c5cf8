// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.codec;

import java.lang.reflect.Constructor;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Takes the records of one class apart, and creates them. The class need not be public. */
final class RecordAccess {
    private final List<Method> accessors = new ArrayList<>();
    private final Constructor<?> constructor;

    /** @throws IllegalArgumentException if the record's module does not allow the access */
    RecordAccess(Class<?> type) {
        try {
            for (RecordComponent component : type.getRecordComponents()) {
                accessors.add(component.getAccessor());
                component.getAccessor().setAccessible(true);
            }
            constructor = type.getDeclaredConstructor(
                    accessors.stream().map(Method::getReturnType).toArray(Class<?>[]::new));
            constructor.setAccessible(true);
        } catch (NoSuchMethodException | InaccessibleObjectException hidden) {
            throw new IllegalArgumentException(
                    "the key " + type.getName() + " is not accessible; open its package to the module io.paxos",
                    hidden);
        }
    }

    List<@Nullable Object> componentsOf(Object value) {
        List<@Nullable Object> components = new ArrayList<>(accessors.size());
        try {
            for (Method accessor : accessors) {
                components.add(accessor.invoke(value));
            }
        } catch (ReflectiveOperationException failed) {
            throw refusal(failed);
        }
        return components;
    }

    Object create(Object[] components) {
        try {
            return constructor.newInstance(components);
        } catch (ReflectiveOperationException failed) {
            throw refusal(failed);
        }
    }

    private IllegalArgumentException refusal(ReflectiveOperationException failed) {
        Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
        return new IllegalArgumentException("the key " + constructor.getName() + " has thrown " + cause, cause);
    }
}
