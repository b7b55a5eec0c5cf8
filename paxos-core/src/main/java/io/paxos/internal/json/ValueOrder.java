// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Spliterator;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Sorts the collections that define no order, so that equal values have equal bytes in every JVM. */
final class ValueOrder {
    private ValueOrder() {}

    /** Returns whether all collections of this class are in a defined order. */
    static boolean needsNoSorting(Class<?> type) {
        return List.class.isAssignableFrom(type) || EnumSet.class.isAssignableFrom(type);
    }

    /** Returns whether the order of a collection or a map is part of its value. */
    static boolean isOrdered(Object container) {
        if (container instanceof List
                || container instanceof LinkedHashSet
                || container instanceof LinkedHashMap
                || container instanceof CopyOnWriteArraySet) {
            return true;
        }
        if (container instanceof HashSet || container instanceof HashMap) {
            return false;
        }
        // Many libraries have ordered collections that do not report their order.
        Collection<?> elements = container instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) container;
        return !ValueShape.isPlatform(container.getClass())
                || elements.spliterator().hasCharacteristics(Spliterator.ORDERED);
    }

    /** Returns the collection or map itself, or a sorted copy if it defines no order. */
    static Object toWrite(Object container) {
        if (isOrdered(container)) {
            return container;
        }
        if (container instanceof Map<?, ?> map) {
            Map<@Nullable Object, @Nullable Object> sorted = new LinkedHashMap<>();
            entriesOf(map, true).forEach(entry -> sorted.put(entry.getKey(), entry.getValue()));
            return sorted;
        }
        return elementsOf((Collection<?>) container, true);
    }

    static List<@Nullable Object> elementsOf(Collection<?> collection, boolean sorts) {
        @Nullable Object[] elements = collection.toArray();
        if (sorts) {
            Arrays.sort(elements, ValueOrder::compare);
        }
        return Arrays.<@Nullable Object>asList(elements);
    }

    static List<Map.Entry<?, ?>> entriesOf(Map<?, ?> map, boolean sorts) {
        List<Map.Entry<?, ?>> entries = new ArrayList<>(map.entrySet());
        if (sorts) {
            entries.sort((left, right) -> compare(left.getKey(), right.getKey()));
        }
        return entries;
    }

    /** Returns the contents of an array or of a holder such as {@code Optional}, or null for any other object. */
    static @Nullable List<?> contentsOf(Object value) {
        if (value.getClass().isArray()) {
            return IntStream.range(0, Array.getLength(value))
                    .mapToObj(index -> Array.get(value, index))
                    .toList();
        }
        if (value instanceof Optional<?> optional) {
            return optional.stream().toList();
        }
        if (value instanceof AtomicReference<?> reference) {
            return Optional.ofNullable(reference.get()).stream().toList();
        }
        return value instanceof Map.Entry<?, ?> entry && ValueShape.isPlatform(value.getClass())
                ? Arrays.asList(entry.getKey(), entry.getValue())
                : null;
    }

    @SuppressWarnings({"unchecked", "ReferenceEquality"}) // Both values have one class. Identity ends a cycle.
    private static int compare(@Nullable Object left, @Nullable Object right) {
        if (left == right) {
            return 0;
        }
        if (left == null || right == null) {
            return left == null ? -1 : 1;
        }
        if (left instanceof String first && right instanceof String second) {
            return first.compareTo(second);
        }
        int byKind = kindOf(left).getName().compareTo(kindOf(right).getName());
        if (byKind != 0) {
            return byKind;
        }
        if (left instanceof Enum || (left instanceof Comparable && ValueShape.isPlatform(left.getClass()))) {
            int natural = ((Comparable<Object>) left).compareTo(right);
            return natural != 0 || left.equals(right)
                    ? natural
                    : left.toString().compareTo(right.toString());
        }
        List<?> leftParts = partsOf(left);
        List<?> rightParts = partsOf(right);
        for (int i = 0; i < Math.min(leftParts.size(), rightParts.size()); i++) {
            int order = compare(leftParts.get(i), rightParts.get(i));
            if (order != 0) {
                return order;
            }
        }
        return Integer.compare(leftParts.size(), rightParts.size());
    }

    /** Collections and constants have classes that differ between equal values. */
    private static Class<?> kindOf(Object value) {
        if (value instanceof Collection) {
            return Collection.class;
        }
        if (value instanceof Map) {
            return Map.class;
        }
        return value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
    }

    private static List<?> partsOf(Object value) {
        if (value instanceof Collection<?> collection) {
            return elementsOf(collection, !isOrdered(collection));
        }
        if (value instanceof Map<?, ?> map) {
            return entriesOf(map, !isOrdered(map)).stream()
                    .map(entry -> Arrays.asList(entry.getKey(), entry.getValue()))
                    .toList();
        }
        List<?> contents = contentsOf(value);
        if (contents != null) {
            return contents;
        }
        ValueShape shape = ValueShape.of(value.getClass());
        List<@Nullable Object> parts = new ArrayList<>();
        shape.parts().forEach(part -> parts.add(part.in(value)));
        if (parts.isEmpty() && !shape.isComplete()) {
            parts.add(value.toString());
        }
        return Collections.unmodifiableList(parts);
    }
}
