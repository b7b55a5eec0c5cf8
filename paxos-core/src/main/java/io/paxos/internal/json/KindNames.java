// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Finds how the JSON of a sealed or annotated type names its kind, as {@linkplain TypeOutline#constants constants}. */
final class KindNames {
    private static final int KINDS_MAX = 256;

    /** Bounds the catalog of a table. Further enums list no constants. */
    private static final int CONSTANT_CHARS_MAX = 8_000;

    private final Jackson jackson;
    private int constantChars;

    KindNames(Jackson jackson) {
        this.jackson = jackson;
    }

    /** Returns an empty list for a type without kinds. */
    List<String> constantsOf(Class<?> type) {
        Optional<String> field = fieldOf(type);
        if (field.isEmpty()) {
            // A field that was declared as the sealed type has left the name of its kind in older rows.
            return AnnotationRules.isKindOfSealedType(type)
                    ? List.of(
                            AnnotationRules.KIND_FIELD,
                            TypeOutline.KIND + AnnotationRules.kindNameOf(type),
                            TypeOutline.NO_KIND)
                    : List.of();
        }
        List<String> constants = new ArrayList<>(List.of(field.get()));
        Map<String, Class<?>> kinds = kindsByName(type);
        if (kinds.isEmpty() || kinds.size() > KINDS_MAX) {
            constants.add(TypeOutline.KIND + TypeOutline.ANY_NAME);
            if (hasEnumKind(type)) {
                constants.add(TypeOutline.enumKind(TypeOutline.ANY_NAME, TypeOutline.ANY_NAME));
            }
        } else {
            kinds.forEach((name, kind) ->
                    constants.addAll(kind.isEnum() ? ofEnum(name, kind) : List.of(TypeOutline.KIND + name)));
        }
        if (annotationOf(type)
                .filter(info -> info.defaultImpl() != JsonTypeInfo.class && info.defaultImpl() != Void.class)
                .isPresent()) {
            constants.add(TypeOutline.NO_KIND);
        }
        return List.copyOf(constants);
    }

    private List<String> ofEnum(String name, Class<?> kind) {
        Jackson.Binding binding = jackson.bind(kind);
        List<JsonSlice> values = Arrays.stream(kind.getEnumConstants())
                .map(constant -> JsonSlice.of(binding.write(constant)))
                .map(json -> json.isArray() && json.elements().size() == 2
                        ? json.elements().getLast()
                        : json)
                .toList();
        List<String> constants = values.stream()
                .filter(JsonSlice::isText)
                .map(value -> TypeOutline.enumKind(name, value.content()))
                .toList();
        constantChars += constants.stream().mapToInt(String::length).sum();
        return constants.size() == values.size() && constantChars <= CONSTANT_CHARS_MAX
                ? constants
                : List.of(TypeOutline.enumKind(name, TypeOutline.ANY_NAME));
    }

    private static boolean hasEnumKind(Class<?> type) {
        Stream<Class<?>> listed = Stream.ofNullable(type.getAnnotation(JsonSubTypes.class))
                .flatMap(kinds -> Arrays.stream(kinds.value()))
                .map(JsonSubTypes.Type::value);
        return Stream.concat(AnnotationRules.kindsOf(type).stream(), listed).anyMatch(Class::isEnum);
    }

    /** Returns the name of the field that holds the kind, if the type has one. */
    private static Optional<String> fieldOf(Class<?> type) {
        if (AnnotationRules.getsKindField(type)) {
            return Optional.of(AnnotationRules.KIND_FIELD);
        }
        return annotationOf(type)
                .filter(info -> info.use() != JsonTypeInfo.Id.NONE && info.use() != JsonTypeInfo.Id.DEDUCTION)
                .map(info -> info.property().isEmpty() ? info.use().getDefaultPropertyName() : info.property());
    }

    /** Returns the kinds by their stored names, or an empty map unless all of them are known. */
    private static Map<String, Class<?>> kindsByName(Class<?> type) {
        JsonSubTypes listed = type.getAnnotation(JsonSubTypes.class);
        Map<String, Class<?>> kinds = new LinkedHashMap<>();
        if (listed == null) {
            if (AnnotationRules.getsKindField(type)) {
                AnnotationRules.kindsOf(type).forEach(kind -> kinds.put(AnnotationRules.kindNameOf(kind), kind));
            }
            return Collections.unmodifiableMap(kinds);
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
        return isComplete ? Collections.unmodifiableMap(kinds) : Map.of();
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
