// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFilter;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIgnoreType;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonKey;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.annotation.JsonRawValue;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.JsonView;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which annotations Jackson sees. Applications annotate their types for HTTP, and store the same types. So an
 * annotation that names a field counts, and one that hides or formats a field does not.
 */
final class AnnotationRules {
    /** The field that names the kind of a sealed type without {@code @JsonTypeInfo}. */
    static final String KIND_FIELD = "@type";

    private static final Set<Class<? extends Annotation>> IGNORED = Set.of(
            JsonAnyGetter.class,
            JsonAutoDetect.class,
            JsonFilter.class,
            JsonFormat.class,
            JsonIgnore.class,
            JsonIgnoreProperties.class,
            JsonIgnoreType.class,
            JsonIncludeProperties.class,
            JsonPropertyOrder.class,
            JsonRawValue.class,
            JsonView.class);

    /** Holds the annotations that these rules add. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = KIND_FIELD)
    private enum Added {
        @JsonProperty
        PROPERTY;

        static <A extends Annotation> A propertyAs(Class<A> wanted) {
            return Objects.requireNonNull(Added.class.getFields()[0].getAnnotation(wanted));
        }
    }

    private AnnotationRules() {}

    /**
     * Returns the annotation that Jackson sees.
     *
     * @param element null for a parameter of a constructor, in some versions of Jackson
     * @param type the type of the element's values
     */
    static <A extends Annotation> @Nullable A effective(
            @Nullable AnnotatedElement element, Class<?> type, Class<A> wanted, @Nullable A declared) {
        // Jackson cannot sort the entries of an any-getter, so its map is stored as an ordinary field.
        if (IGNORED.contains(wanted) || (wanted == JsonAnySetter.class && !(element instanceof Method))) {
            return null;
        }
        if (declared instanceof JsonInclude include && omitsValues(include, element instanceof Class, type)) {
            return Added.class.getAnnotation(wanted);
        }
        if (declared == null && wanted == JsonProperty.class && element instanceof Field field) {
            return Modifier.isTransient(field.getModifiers()) && ValueShape.isStored(field)
                    ? Added.propertyAs(wanted)
                    : null;
        }
        if (declared == null && wanted == JsonTypeInfo.class && element instanceof Class<?> owner) {
            return getsKindField(owner) ? Added.class.getAnnotation(wanted) : null;
        }
        return declared;
    }

    /** An omitted empty list would be read as null. */
    private static boolean omitsValues(JsonInclude include, boolean isOnClass, Class<?> type) {
        return switch (include.value()) {
            case ALWAYS, USE_DEFAULTS -> false;
            case NON_DEFAULT -> isOnClass || !type.isPrimitive();
            case NON_ABSENT -> include.content() != JsonInclude.Include.ALWAYS;
            default -> true;
        };
    }

    /** Returns whether the class is a sealed type whose kinds no annotation tells apart. */
    static boolean getsKindField(Class<?> type) {
        return type.isSealed()
                && Modifier.isAbstract(type.getModifiers())
                && !type.isEnum()
                && !ValueShape.isPlatform(type)
                && withSupertypes(type).noneMatch(level -> level.isAnnotationPresent(JsonTypeInfo.class))
                && !ValueShape.hasAnnotationNamed(type, "JsonDeserialize")
                && Arrays.stream(type.getDeclaredMethods())
                        .noneMatch(method -> method.isAnnotationPresent(JsonCreator.class));
    }

    static boolean isKindOfSealedType(Class<?> type) {
        return withSupertypes(type).anyMatch(AnnotationRules::getsKindField);
    }

    /** Returns the classes that a value of a sealed type can have. */
    static List<Class<?>> kindsOf(Class<?> type) {
        if (!type.isSealed() || type.isEnum() || ValueShape.isPlatform(type)) {
            return List.of();
        }
        return Arrays.stream(type.getPermittedSubclasses())
                .flatMap(kind -> Stream.concat(Stream.of(kind), kindsOf(kind).stream()))
                .filter(kind -> kind.isEnum() || !Modifier.isAbstract(kind.getModifiers()))
                .toList();
    }

    static String kindNameOf(Class<?> kind) {
        JsonTypeName declared = kind.getAnnotation(JsonTypeName.class);
        return declared == null || declared.value().isEmpty() ? kind.getSimpleName() : declared.value();
    }

    /** Returns whether a map's key of this type is the text of its JSON. */
    static boolean isKeyAsJson(Class<?> type) {
        return type.isRecord()
                && Arrays.stream(type.getDeclaredMethods())
                        .noneMatch(method -> method.isAnnotationPresent(JsonValue.class)
                                || method.isAnnotationPresent(JsonKey.class));
    }

    /** Returns whether Jackson reads and sets the fields of a class directly. Its accessors may change a value. */
    static boolean usesFields(Class<?> type, Module jackson) {
        return !type.isRecord()
                && !ValueShape.isPlatform(type)
                && !isBuilder(type)
                && type.getModule().isOpen(type.getPackageName(), jackson);
    }

    /** A builder's methods do more than set its fields. They also note that a default no longer applies. */
    private static boolean isBuilder(Class<?> type) {
        return ValueShape.hasAnnotationNamed(type, "JsonPOJOBuilder")
                || Arrays.stream(type.getDeclaredMethods())
                        .anyMatch(method -> method.getName().equals("build") && method.getParameterCount() == 0);
    }

    /** Returns whether a field is written although nothing reads it. It then names the kind of its object. */
    static boolean keepsComputedFields(Class<?> type) {
        return withSupertypes(type)
                .map(level -> level.getAnnotation(JsonTypeInfo.class))
                .anyMatch(info -> info != null && info.include() == JsonTypeInfo.As.EXISTING_PROPERTY);
    }

    /**
     * A field as Jackson writes it.
     *
     * @param javaName the name in the class
     */
    record FieldNames(String javaName, String storedName) {}

    /** Orders a record's components as declared. Reflection promises no order for other fields, so they go by name. */
    static Comparator<FieldNames> fieldOrderOf(Class<?> type) {
        List<String> components = ValueShape.componentNamesOf(type);
        return Comparator.<FieldNames>comparingInt(field -> components.indexOf(field.javaName))
                .thenComparing(FieldNames::storedName);
    }

    /** Returns the name of a constructor's parameter, if the compiler has kept it. */
    static @Nullable String parameterName(Member owner, int index) {
        if (!(owner instanceof Executable executable) || index >= executable.getParameterCount()) {
            return null;
        }
        Parameter parameter = executable.getParameters()[index];
        return parameter.isNamePresent() ? parameter.getName() : null;
    }

    /** Returns the class and its supertypes, except those of the platform. */
    static Stream<Class<?>> withSupertypes(Class<?> type) {
        if (ValueShape.isPlatform(type)) {
            return Stream.empty();
        }
        Stream<Class<?>> parents = Stream.<Class<?>>concat(
                        Stream.ofNullable(type.getSuperclass()), Arrays.stream(type.getInterfaces()))
                .flatMap(AnnotationRules::withSupertypes);
        return Stream.concat(Stream.of(type), parents);
    }
}
