// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Collection;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Describes a value with all its classes and digits. It is independent of {@link ValueComparison}. */
final class ValueText {
    private final boolean keepsOrder;

    private ValueText(boolean keepsOrder) {
        this.keepsOrder = keepsOrder;
    }

    /** Ignores the order of all sets and maps. */
    static String of(Object value) {
        return new ValueText(false).describe(value);
    }

    /** Keeps the order of linked and sorted collections. So it suits a value that has no other sets or maps. */
    static String inOrder(Object value) {
        return new ValueText(true).describe(value);
    }

    private String describe(Object value) {
        if (value == null) {
            return "null";
        }
        if (value instanceof Set<?> set) {
            boolean hasOrder = value instanceof LinkedHashSet || value instanceof SortedSet;
            return "set" + listOf(set.stream().map(this::describe), hasOrder);
        }
        if (value instanceof Map<?, ?> map) {
            Stream<String> entries =
                    map.entrySet().stream().map(entry -> describe(entry.getKey()) + "=" + describe(entry.getValue()));
            return "map" + listOf(entries, value instanceof LinkedHashMap || value instanceof SortedMap);
        }
        if (value instanceof Collection<?> list) {
            return list.stream().map(this::describe).toList().toString();
        }
        if (value instanceof Optional<?> optional) {
            return optional.map(this::describe).toString();
        }
        if (value instanceof Enum<?> constant) {
            return constant.getDeclaringClass().getName() + "." + constant.name();
        }
        Class<?> type = value.getClass();
        if (type.isArray()) {
            return type.getTypeName()
                    + IntStream.range(0, Array.getLength(value))
                            .mapToObj(index -> describe(Array.get(value, index)))
                            .toList();
        }
        if (value instanceof Calendar calendar) {
            return calendar.toInstant() + " " + calendar.getTimeZone().getID();
        }
        if (value instanceof Date date) {
            return type.getName() + " " + date.toInstant();
        }
        return type.getName() + " " + (type.getModule().isNamed() ? value : fieldsOf(value));
    }

    private List<String> listOf(Stream<String> elements, boolean hasOrder) {
        return (hasOrder && keepsOrder ? elements : elements.sorted()).toList();
    }

    private List<String> fieldsOf(Object value) {
        List<String> fields = new ArrayList<>();
        for (Field field : value.getClass().getDeclaredFields()) {
            if (!Modifier.isStatic(field.getModifiers())) {
                field.setAccessible(true);
                try {
                    fields.add(field.getName() + "=" + describe(field.get(value)));
                } catch (IllegalAccessException impossible) {
                    throw new LinkageError(field.toString(), impossible);
                }
            }
        }
        return fields;
    }
}
