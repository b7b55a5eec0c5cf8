// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import java.io.Serializable;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Collection;
import java.util.Currency;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** What all the types that a value can contain have in common. A codec finds this out once. */
final class TypeSurvey {
    private static final String JACKSON_2 = "com.fasterxml.jackson.databind.";
    private static final String JACKSON_3 = "tools.jackson.databind.";

    private static final Set<Class<?>> PLAIN_KEYS = Set.of(
            String.class, Long.class, Integer.class, UUID.class, LocalDate.class, Instant.class, DayOfWeek.class);

    private static final Set<Class<?>> PLAIN_VALUES = Set.of(
            Boolean.class,
            Character.class,
            Byte.class,
            Short.class,
            Float.class,
            Double.class,
            BigInteger.class,
            BigDecimal.class,
            URI.class,
            Currency.class,
            LocalTime.class,
            LocalDateTime.class,
            OffsetTime.class,
            OffsetDateTime.class,
            ZonedDateTime.class,
            YearMonth.class,
            MonthDay.class,
            Duration.class,
            Period.class,
            ZoneId.class,
            ZoneOffset.class);

    private static final Set<String> PLAIN_ANNOTATIONS = Set.of(
            "JsonAlias",
            "JsonTypeInfo",
            "JsonSubTypes",
            "JsonTypeName",
            "JsonPropertyDescription",
            "JsonClassDescription");

    private static final Set<Class<?>> OPEN_TYPES =
            Set.of(Object.class, Number.class, Serializable.class, Comparable.class, Collection.class, Iterable.class);

    /** These give the fields to code that may drop some without a report. */
    private static final Set<String> OPAQUE_ANNOTATIONS = Set.of("JsonDeserialize", "JsonUnwrapped", "JsonAnySetter");

    private final Set<Type> seen = new HashSet<>();
    private final Set<String> aliases = new HashSet<>();
    private boolean hasNaming;
    private boolean isPlain = true;
    private boolean isOpaque;
    private boolean isOpen;
    private boolean needsJackson2;
    private boolean needsJackson3;

    TypeSurvey(Class<?> root) {
        visit(root);
    }

    /** Returns whether library 0.6.0 writes and reads the specified format for this type, with either Jackson. */
    boolean isPlain() {
        return isPlain;
    }

    /** Returns whether a read can drop an unknown field without reporting it. */
    boolean isOpaque() {
        return isOpaque;
    }

    /** Returns whether a field's type leaves the class of its value open. Any value may then be refused. */
    boolean isOpen() {
        return isOpen;
    }

    /** Returns whether some field is read under more than one name. */
    boolean hasOtherNames() {
        return hasNaming || !aliases.isEmpty();
    }

    Set<String> aliases() {
        return aliases;
    }

    /** Returns the version that sees the type's annotations. A few annotations belong to only one version. */
    Jackson choose(List<Jackson> present) {
        int wanted = needsJackson2 && !needsJackson3 ? 2 : 3;
        return present.stream()
                .filter(jackson -> jackson.majorVersion() == wanted)
                .findFirst()
                .orElse(present.get(0));
    }

    private void visit(Type type) {
        if (!seen.add(type)) {
            return;
        }
        if (type instanceof Class<?> raw) {
            isPlain &= raw.getTypeParameters().length == 0;
            isOpen |= raw.getTypeParameters().length > 0;
            visitClass(raw);
        } else if (type instanceof ParameterizedType generic) {
            Class<?> raw = (Class<?>) generic.getRawType();
            Type first = generic.getActualTypeArguments()[0];
            isPlain &= !Map.class.isAssignableFrom(raw)
                    || (first instanceof Class<?> key && (key.isEnum() || PLAIN_KEYS.contains(key)));
            visitClass(raw);
            Arrays.stream(generic.getActualTypeArguments()).forEach(this::visit);
        } else if (type instanceof GenericArrayType array) {
            visit(array.getGenericComponentType());
        } else if (type instanceof WildcardType wildcard) {
            Arrays.stream(wildcard.getUpperBounds()).forEach(this::visit);
        } else if (type instanceof TypeVariable<?> variable) {
            Arrays.stream(variable.getBounds())
                    .filter(bound -> bound != Object.class)
                    .forEach(this::visit);
        }
    }

    private void visitClass(Class<?> type) {
        if (type.isArray()) {
            visit(type.getComponentType());
        } else if (ValueShape.isPlatform(type)) {
            isOpen |= OPEN_TYPES.contains(type);
            isPlain &= type.isPrimitive()
                    || PLAIN_KEYS.contains(type)
                    || PLAIN_VALUES.contains(type)
                    || type == Optional.class
                    || Collection.class.isAssignableFrom(type)
                    || Map.class.isAssignableFrom(type);
        } else {
            isPlain &= type.isRecord() || (type.isEnum() ? !hasLabels(type) : isAnnotatedInterface(type));
            hasNaming |= FieldNaming.isDeclaredFor(type);
            isPlain &= !hasNaming;
            isOpen |= Modifier.isAbstract(type.getModifiers()) && !type.isSealed() && !type.isEnum();
            AnnotationRules.withSupertypes(type).forEach(this::visitAnnotationsIn);
            if (!type.isEnum()) {
                visitContents(type);
            }
        }
    }

    private void visitContents(Class<?> type) {
        ValueShape.fieldsOf(type).stream()
                .filter(ValueShape::isStored)
                .map(Field::getGenericType)
                .forEach(this::visit);
        AnnotationRules.kindsOf(type).forEach(this::visit);
        if (type.getGenericSuperclass() instanceof ParameterizedType parent) {
            visit(parent);
        }
    }

    private static boolean hasLabels(Class<?> type) {
        return Arrays.stream(type.getEnumConstants())
                .flatMap(constant -> Arrays.stream(constant.getClass().getMethods()))
                .anyMatch(method -> method.getName().equals("toString") && method.getDeclaringClass() != Enum.class);
    }

    private static boolean isAnnotatedInterface(Class<?> type) {
        return type.isInterface()
                && type.isAnnotationPresent(JsonSubTypes.class)
                && !AnnotationRules.getsKindField(type);
    }

    private void visitAnnotationsIn(Class<?> type) {
        visitAnnotations(type);
        Arrays.stream(type.getDeclaredFields()).forEach(this::visitAnnotations);
        Stream.<Executable>concat(
                        Arrays.stream(type.getDeclaredMethods()), Arrays.stream(type.getDeclaredConstructors()))
                .forEach(executable -> {
                    visitAnnotations(executable);
                    Arrays.stream(executable.getParameters()).forEach(this::visitAnnotations);
                });
        List<String> components = ValueShape.componentNamesOf(type);
        // Jackson writes an annotated method as a field, unless these rules apply.
        isPlain &= Arrays.stream(type.getDeclaredMethods())
                .noneMatch(method ->
                        method.isAnnotationPresent(JsonProperty.class) && !components.contains(method.getName()));
    }

    private void visitAnnotations(AnnotatedElement element) {
        boolean hasVersion2 = false;
        boolean hasVersion3 = false;
        for (Annotation annotation : element.getAnnotations()) {
            Class<?> kind = annotation.annotationType();
            hasVersion2 |= kind.getName().startsWith(JACKSON_2);
            hasVersion3 |= kind.getName().startsWith(JACKSON_3);
            if (kind.isAnnotationPresent(JacksonAnnotationsInside.class) && seen.add(kind)) {
                isPlain = false;
                visitAnnotations(kind);
            } else if (kind.getName().contains(".jackson.")) {
                isPlain &= isPlainAnnotation(annotation);
                isOpaque |= OPAQUE_ANNOTATIONS.contains(kind.getSimpleName());
            }
            if (annotation instanceof JsonAlias alias) {
                aliases.addAll(List.of(alias.value()));
            } else if (annotation instanceof JsonSubTypes kinds) {
                Arrays.stream(kinds.value()).map(JsonSubTypes.Type::value).forEach(this::visit);
            }
        }
        needsJackson2 |= hasVersion2 && !hasVersion3;
        needsJackson3 |= hasVersion3 && !hasVersion2;
    }

    private static boolean isPlainAnnotation(Annotation annotation) {
        if (annotation instanceof JsonProperty property) {
            return property.access() == JsonProperty.Access.AUTO;
        }
        if (annotation instanceof JsonInclude include) {
            return include.value() == JsonInclude.Include.NON_NULL;
        }
        return annotation instanceof JsonIgnoreProperties ignored
                ? ignored.value().length == 0
                : PLAIN_ANNOTATIONS.contains(annotation.annotationType().getSimpleName());
    }
}
