// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import static io.paxos.internal.base.Checks.checkArgument;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The decisions of a read that concern no scalar. */
final class ReadRules {
    private ReadRules() {}

    /** Refuses a set or map in which stored elements have become one, as when a list has become a set. */
    static void requireSize(@Nullable Object container, int storedCount) {
        int size = container instanceof Collection<?> collection
                ? collection.size()
                : container instanceof Map<?, ?> map ? map.size() : storedCount;
        checkArgument(size >= storedCount, "it holds duplicates, which this type would drop");
    }

    /** Jackson 3 writes an enum's {@code toString} by default. Returns the one constant with this text, if any. */
    static @Nullable Object constantWithLabel(Class<?> type, String label) {
        List<?> matches = !type.isEnum()
                ? List.of()
                : Arrays.stream(type.getEnumConstants())
                        .filter(constant -> label.equals(constant.toString()))
                        .toList();
        return matches.size() == 1 ? matches.get(0) : null;
    }

    /**
     * Notes a field that the type lacks.
     *
     * @param owner the object that is being read, or its class
     * @param text the field's value if that is a text
     */
    static void onUnknownField(Object owner, String name, @Nullable String text, @Nullable Object attribute) {
        Class<?> type = owner instanceof Class<?> itself ? itself : owner.getClass();
        if (name.equals(AnnotationRules.KIND_FIELD) && AnnotationRules.isKindOfSealedType(type)) {
            // A field was declared as the sealed type, and is now declared as one of its kinds.
            checkArgument(
                    AnnotationRules.kindNameOf(type).equals(text),
                    "it holds another kind than " + AnnotationRules.kindNameOf(type));
        } else if (attribute instanceof ReadOptions options) {
            options.unknownNames().add(name);
        }
    }
}
