// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.UUID;

/** Recognizes values that no step can modify: numbers, texts, enums, times, and records that hold only those. */
final class ImmutableTypes {
    private static final Set<Class<?>> SCALARS = Set.of(
            Boolean.class,
            Character.class,
            Byte.class,
            Short.class,
            Integer.class,
            Long.class,
            Float.class,
            Double.class,
            String.class,
            BigInteger.class,
            BigDecimal.class,
            UUID.class);

    private static final ClassValue<Boolean> IS_IMMUTABLE = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return isImmutable(type, new HashSet<>());
        }
    };

    private ImmutableTypes() {}

    /** Decides by the class alone. A collection counts as mutable, because its elements may be. */
    static boolean include(Object value) {
        return IS_IMMUTABLE.get(value.getClass());
    }

    private static boolean isImmutable(Class<?> type, Set<Class<?>> visited) {
        if (type.isRecord()) {
            return !visited.add(type)
                    || Arrays.stream(type.getRecordComponents())
                            .map(RecordComponent::getType)
                            .allMatch(component -> isImmutable(component, visited));
        }
        return type.isPrimitive()
                || Enum.class.isAssignableFrom(type)
                || SCALARS.contains(type)
                || (!type.isArray() && type.getPackageName().equals("java.time"));
    }
}
