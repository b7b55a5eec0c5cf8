// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.net.URL;
import java.time.Instant;
import java.util.Calendar;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.UUID;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Compares a value with its decoded copy, field by field. {@code equals} would not do: it ignores the order of a set,
 * fails on arrays, and is missing or incomplete in many classes.
 */
final class ValueComparison {

    /**
     * The first place where the copy differs. The text names classes, and never a value, which may be secret.
     *
     * @param steps the way to the place, as {@link FieldPath#step} writes it
     * @param change the predicate of a sentence on that place
     */
    record Difference(String steps, String change) {
        private Difference below(String step) {
            return new Difference(step + steps, change);
        }
    }

    private static final Difference OTHER_VALUE = new Difference("", "would be read back with another value");

    /** The copies of the mutable objects that have been seen, because those can form a cycle. */
    private @Nullable IdentityHashMap<Object, Object> seen;

    private ValueComparison() {}

    /** Returns null if the copy is equal. */
    static @Nullable Difference differenceOf(Object value, @Nullable Object copy) {
        return new ValueComparison().compare(value, copy);
    }

    @SuppressWarnings("ReferenceEquality") // An object equals itself.
    private @Nullable Difference compare(@Nullable Object value, @Nullable Object copy) {
        if (value == copy) {
            return null;
        }
        if (value == null || copy == null) {
            return otherClass(value, copy);
        }
        Class<?> type = value.getClass();
        if (isAtom(value)) {
            if (type != copy.getClass()) {
                return otherClass(value, copy);
            }
            return value.equals(copy) ? null : OTHER_VALUE;
        }
        if (value instanceof Collection<?> elements && copy instanceof Collection<?> copies) {
            return compareCollections(elements, copies);
        }
        if (value instanceof Map<?, ?> map && copy instanceof Map<?, ?> copies) {
            return compareMaps(map, copies);
        }
        if (type != copy.getClass() && !(value instanceof Map.Entry && ValueShape.isPlatform(type))) {
            return otherClass(value, copy);
        }
        if (value instanceof Enum || (type.isArray() && type.getComponentType().isPrimitive())) {
            return Objects.deepEquals(value, copy) ? null : OTHER_VALUE;
        }
        List<?> contents = ValueOrder.contentsOf(value);
        if (contents != null) {
            List<?> copies = ValueOrder.contentsOf(copy);
            return copies == null ? otherClass(value, copy) : compareElements(contents, copies);
        }
        ValueShape shape = ValueShape.of(type);
        Difference difference = compareParts(shape, value, copy);
        if (difference != null || shape.isComplete()) {
            return difference;
        }
        return looksEqual(shape, value, copy) ? null : OTHER_VALUE;
    }

    /** Returns true for the frequent types whose {@code equals} is exact. */
    private static boolean isAtom(@Nullable Object value) {
        return value instanceof String
                || value instanceof Long
                || value instanceof Integer
                || value instanceof Double
                || value instanceof BigDecimal
                || value instanceof UUID
                || value instanceof Instant;
    }

    @SuppressWarnings("ReferenceEquality") // The same pair is being compared, or has been.
    private @Nullable Difference compareParts(ValueShape shape, Object value, Object copy) {
        if (!(value instanceof Record) && !shape.parts().isEmpty()) {
            if (seen == null) {
                seen = new IdentityHashMap<>();
            }
            if (seen.put(value, copy) == copy) {
                return null;
            }
        }
        for (ValueShape.Part part : shape.parts()) {
            Difference difference = compare(part.in(value), part.in(copy));
            if (difference != null) {
                return difference.below("." + part.name());
            }
        }
        return null;
    }

    private static boolean looksEqual(ValueShape shape, Object value, Object copy) {
        if (value instanceof Pattern pattern && pattern.flags() != ((Pattern) copy).flags()) {
            return false;
        }
        if (value instanceof Calendar calendar) {
            return calendar.compareTo((Calendar) copy) == 0
                    && calendar.getTimeZone().equals(((Calendar) copy).getTimeZone());
        }
        // URL.equals asks the DNS.
        return (shape.hasEquals() && !(value instanceof URL))
                ? value.equals(copy)
                : value.toString().equals(copy.toString());
    }

    private @Nullable Difference compareCollections(Collection<?> value, Collection<?> copy) {
        if ((value instanceof Set && !(copy instanceof Set)) || (value instanceof List && !(copy instanceof List))) {
            return otherClass(value, copy);
        }
        boolean sorts = !ValueOrder.isOrdered(value);
        List<?> elements = ValueOrder.elementsOf(value, sorts);
        Difference difference = compareContainers(value, copy, elements);
        return difference != null ? difference : compareElements(elements, ValueOrder.elementsOf(copy, sorts));
    }

    private @Nullable Difference compareElements(List<?> elements, List<?> copies) {
        if (elements.size() != copies.size()) {
            return OTHER_VALUE;
        }
        for (int i = 0; i < elements.size(); i++) {
            Difference difference = compare(elements.get(i), copies.get(i));
            if (difference != null) {
                return difference.below(FieldPath.step(null, i));
            }
        }
        return null;
    }

    private @Nullable Difference compareMaps(Map<?, ?> value, Map<?, ?> copy) {
        if (value.size() != copy.size()) {
            return OTHER_VALUE;
        }
        boolean sorts = !ValueOrder.isOrdered(value);
        if (sorts && copy instanceof HashMap && hasEqualAtoms(value, copy)) {
            return compareContainers(value, copy, value.keySet());
        }
        List<Map.Entry<?, ?>> entries = ValueOrder.entriesOf(value, sorts);
        List<Map.Entry<?, ?>> copies = ValueOrder.entriesOf(copy, sorts);
        Difference difference = compareContainers(value, copy, value.keySet());
        for (int i = 0; difference == null && i < entries.size(); i++) {
            if (compare(entries.get(i).getKey(), copies.get(i).getKey()) != null) {
                return new Difference("", "would be read back with other keys, or in another order");
            }
            Difference below = compare(entries.get(i).getValue(), copies.get(i).getValue());
            difference = below == null ? null : below.below("." + entries.get(i).getKey());
        }
        return difference;
    }

    /** Saves the sorting of both maps. The sorted comparison finds a difference, so that all nodes name one key. */
    private boolean hasEqualAtoms(Map<?, ?> value, Map<?, ?> copy) {
        for (Map.Entry<?, ?> entry : value.entrySet()) {
            Object element = entry.getValue();
            if (!isAtom(entry.getKey()) || !isAtom(element) || compare(element, copy.get(entry.getKey())) != null) {
                return false;
            }
        }
        return true;
    }

    /** Compares what a collection has besides its elements: a comparator, or the fields of a subclass. */
    private @Nullable Difference compareContainers(Object value, Object copy, Collection<?> keys) {
        Comparator<?> order = comparatorOf(value);
        Comparator<?> orderOfCopy = comparatorOf(copy);
        boolean keepsComparator = order == null
                || (orderOfCopy == null ? !decidesEquality(order, keys) : order.getClass() == orderOfCopy.getClass());
        if (!keepsComparator) {
            return new Difference(
                    "", "would lose its comparator; store a List, or sort it in the record's constructor");
        }
        Class<?> parent = value.getClass().getSuperclass();
        boolean extendsCollection = parent != null
                && ValueShape.isPlatform(parent)
                && !ValueShape.isPlatform(value.getClass())
                && !Modifier.isAbstract(parent.getModifiers())
                && (Collection.class.isAssignableFrom(parent) || Map.class.isAssignableFrom(parent));
        if (!extendsCollection || ValueShape.of(value.getClass()).parts().isEmpty()) {
            return null;
        }
        return value.getClass() == copy.getClass()
                ? compareParts(ValueShape.of(value.getClass()), value, copy)
                : otherClass(value, copy);
    }

    /** A comparator of texts may ignore case. A copy with only the same order would then miss a key. */
    private static boolean decidesEquality(Comparator<?> order, Collection<?> keys) {
        return !order.equals(Comparator.naturalOrder())
                && !order.equals(Comparator.reverseOrder())
                && keys.stream().allMatch(String.class::isInstance);
    }

    private static @Nullable Comparator<?> comparatorOf(Object container) {
        Comparator<?> comparator;
        switch (container) {
            case SortedSet<?> set -> comparator = set.comparator();
            case SortedMap<?, ?> map -> comparator = map.comparator();
            case PriorityQueue<?> queue -> comparator = queue.comparator();
            case PriorityBlockingQueue<?> queue -> comparator = queue.comparator();
            default -> {
                return null;
            }
        }
        return comparator == null ? Comparator.naturalOrder() : comparator;
    }

    private static Difference otherClass(@Nullable Object value, @Nullable Object copy) {
        String change = "is " + nameOf(value) + ", but would be read back as " + nameOf(copy);
        if (value == null || copy == null) {
            return new Difference("", change);
        }
        List<String> lost = ValueShape.fieldsOf(value.getClass()).stream()
                .filter(field -> copy.getClass().isInstance(value)
                        && !field.getDeclaringClass().isInstance(copy))
                .map(Field::getName)
                .toList();
        return new Difference(
                "",
                change
                        + (lost.isEmpty()
                                ? "; declare its exact type in a record, or use a sealed interface whose"
                                        + " kinds have different names"
                                : ", so it would lose " + lost));
    }

    private static String nameOf(@Nullable Object value) {
        return value == null ? "null" : "a " + value.getClass().getTypeName();
    }
}
