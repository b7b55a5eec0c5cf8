// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import java.lang.reflect.Modifier;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Finds how the JSON of a sealed or annotated type names its kind. */
final class KindNames {
    private KindNames() {}

    /** Returns the name of the field that holds the kind, if the type has one. */
    static Optional<String> fieldOf(Class<?> type) {
        if (AnnotationRules.getsKindField(type)) {
            return Optional.of(AnnotationRules.KIND_FIELD);
        }
        return annotationOf(type)
                .filter(info -> info.use() != JsonTypeInfo.Id.NONE && info.use() != JsonTypeInfo.Id.DEDUCTION)
                .map(info -> info.property().isEmpty() ? info.use().getDefaultPropertyName() : info.property());
    }

    /** Returns the kinds by their stored names, or an empty map unless all of them are known. */
    static Map<String, Class<?>> of(Class<?> type) {
        JsonSubTypes listed = type.getAnnotation(JsonSubTypes.class);
        Map<String, Class<?>> kinds = new LinkedHashMap<>();
        if (listed == null) {
            if (AnnotationRules.getsKindField(type)) {
                AnnotationRules.kindsOf(type).forEach(kind -> kinds.put(AnnotationRules.kindNameOf(kind), kind));
            }
            return kinds;
        }
        for (JsonSubTypes.Type kind : listed.value()) {
            List<String> names = declaredNamesOf(kind);
            if (names.isEmpty()
                    || !(kind.value().isEnum() || Modifier.isFinal(kind.value().getModifiers()))) {
                return Map.of();
            }
            names.forEach(name -> kinds.put(name, kind.value()));
        }
        boolean isComplete = Modifier.isAbstract(type.getModifiers())
                && kinds.values().containsAll(AnnotationRules.kindsOf(type))
                && annotationOf(type).filter(KindNames::storesDeclaredNames).isPresent();
        return isComplete ? kinds : Map.of();
    }

    /** With an existing property, the application's code writes the name. */
    private static boolean storesDeclaredNames(JsonTypeInfo info) {
        return info.use() == JsonTypeInfo.Id.NAME && info.include() == JsonTypeInfo.As.PROPERTY;
    }

    private static List<String> declaredNamesOf(JsonSubTypes.Type kind) {
        return Stream.of(
                        Stream.of(kind.name()),
                        Stream.of(kind.names()),
                        Stream.ofNullable(kind.value().getAnnotation(JsonTypeName.class))
                                .map(JsonTypeName::value))
                .flatMap(Function.identity())
                .filter(name -> !name.isEmpty())
                .toList();
    }

    private static Optional<JsonTypeInfo> annotationOf(Class<?> type) {
        return AnnotationRules.withSupertypes(type)
                .map(level -> level.getAnnotation(JsonTypeInfo.class))
                .filter(Objects::nonNull)
                .findFirst();
    }
}
