// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import io.paxos.internal.json.TypeOutline.NamedField;
import java.lang.invoke.MethodType;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collection;
import java.util.Currency;
import java.util.Date;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the {@link TypeOutline} of one class. Jackson names the fields, so that each of its annotations counts. */
final class TypeOutliner {
    private static final int DEPTH_MAX = 12;
    private static final int CONSTANTS_MAX = 256;

    /** Bounds the catalog of a table. Further objects count as {@link TypeOutline#ANY}. */
    private static final int NAME_CHARS_MAX = 16_000;

    private static final Map<Class<?>, String> SCALARS = Map.ofEntries(
            Map.entry(String.class, TypeOutline.TEXT),
            Map.entry(char.class, TypeOutline.TEXT),
            Map.entry(char[].class, TypeOutline.TEXT),
            Map.entry(byte[].class, "bytes"),
            Map.entry(OptionalInt.class, "int"),
            Map.entry(OptionalLong.class, "long"),
            Map.entry(OptionalDouble.class, "double"),
            Map.entry(BigInteger.class, "BigInteger"),
            Map.entry(BigDecimal.class, "BigDecimal"),
            Map.entry(UUID.class, "UUID"),
            Map.entry(URI.class, "URI"),
            Map.entry(Locale.class, "Locale"),
            Map.entry(Currency.class, "Currency"));

    private final Jackson jackson;
    private final KindNames kindNames;

    /** The classes around the current one. */
    private final List<Class<?>> enclosing = new ArrayList<>();

    private final Set<Class<?>> repeated = new HashSet<>();

    private int nameChars;

    TypeOutliner(Jackson jackson) {
        this.jackson = jackson;
        this.kindNames = new KindNames(jackson);
    }

    TypeOutline outlineOf(Type type) {
        return switch (type) {
            case Class<?> raw -> ofClass(raw, List.of());
            case ParameterizedType generic ->
                ofClass((Class<?>) generic.getRawType(), List.of(generic.getActualTypeArguments()));
            case GenericArrayType array ->
                outlineOf(array.getGenericComponentType()).inside(TypeOutline.LIST);
            case WildcardType wildcard -> outlineOf(wildcard.getUpperBounds()[0]);
            default -> any();
        };
    }

    private static TypeOutline any() {
        return TypeOutline.of(TypeOutline.ANY);
    }

    private TypeOutline ofClass(Class<?> type, List<Type> arguments) {
        String scalar = scalarNameOf(type);
        if (scalar != null) {
            return new TypeOutline(scalar, type.isPrimitive() && type != char.class, false, List.of(), List.of());
        }
        if (type.isArray()) {
            return outlineOf(type.getComponentType()).inside(TypeOutline.LIST);
        }
        if (type == Optional.class) {
            return arguments.isEmpty() ? any() : outlineOf(arguments.getFirst());
        }
        if (Collection.class.isAssignableFrom(type)) {
            return (arguments.size() == 1 ? outlineOf(arguments.getFirst()) : any()).inside(TypeOutline.LIST);
        }
        if (Map.class.isAssignableFrom(type)) {
            return (arguments.size() == 2 ? outlineOf(arguments.getLast()) : any()).inside(TypeOutline.MAP);
        }
        if (enclosing.contains(type) || enclosing.size() == DEPTH_MAX) {
            repeated.add(type);
            return any();
        }
        enclosing.add(type);
        try {
            return type.isEnum() ? ofEnum(type) : ValueShape.isPlatform(type) ? any() : ofOwnClass(type);
        } catch (RuntimeException unsupported) {
            return any(); // The codec refuses each such value, and names the cause.
        } finally {
            enclosing.removeLast();
        }
    }

    private static @Nullable String scalarNameOf(Class<?> boxed) {
        Class<?> type = MethodType.methodType(boxed).unwrap().returnType();
        if (SCALARS.containsKey(type)) {
            return SCALARS.get(type);
        }
        if (Date.class.isAssignableFrom(type) || Calendar.class.isAssignableFrom(type)) {
            return "Instant";
        }
        boolean isTime = type.getName().startsWith("java.time.") && !type.isEnum() && !type.isInterface();
        return type.isPrimitive() || isTime ? type.getSimpleName() : null;
    }

    private TypeOutline ofEnum(Class<?> type) {
        Jackson.Binding binding = jackson.bind(type);
        List<JsonSlice> constants = Arrays.stream(type.getEnumConstants())
                .map(constant -> JsonSlice.of(binding.write(constant)))
                .toList();
        if (!constants.stream().allMatch(JsonSlice::isText)) {
            return any();
        }
        boolean isListed = constants.size() <= CONSTANTS_MAX && nameChars < NAME_CHARS_MAX;
        List<String> names =
                isListed ? constants.stream().map(JsonSlice::content).toList() : List.of();
        names.forEach(name -> nameChars += name.length());
        return new TypeOutline(TypeOutline.ENUM, false, false, names, List.of());
    }

    private TypeOutline ofOwnClass(Class<?> type) {
        Optional<? extends AnnotatedElement> wrapped = Stream.<AnnotatedElement>concat(
                        Arrays.stream(type.getDeclaredMethods()), ValueShape.fieldsOf(type).stream())
                .filter(member -> member.isAnnotationPresent(JsonValue.class))
                .findFirst();
        if (wrapped.isPresent()) {
            TypeOutline inner = ofMember(wrapped.get());
            return new TypeOutline(inner.type(), false, inner.containsItself(), inner.constants(), inner.fields());
        }
        List<Class<?>> kinds = kindsOf(type);
        if (kinds.isEmpty() || wrapsItsKinds(type) || nameChars >= NAME_CHARS_MAX) {
            return any();
        }
        Map<String, NamedField> fields = new LinkedHashMap<>();
        for (Class<?> kind : kinds) {
            List<Jackson.Property> properties = jackson.propertiesOf(kind);
            if (properties == null) {
                return any();
            }
            for (Jackson.Property property : properties) {
                nameChars += property.name().length();
                var field = new NamedField(property.name(), property.aliases(), ofMember(property.member()));
                fields.merge(field.name(), field, TypeOutliner::ofTwoKinds);
            }
        }
        return new TypeOutline(
                TypeOutline.OBJECT,
                false,
                kinds.stream().anyMatch(repeated::contains) || repeated.contains(type),
                kindNames.constantsOf(type),
                List.copyOf(fields.values()));
    }

    private static NamedField ofTwoKinds(NamedField one, NamedField other) {
        return new NamedField(
                one.name(),
                one.aliases(),
                one.outline().joinKinds(other.outline()).orElseGet(TypeOutliner::any));
    }

    private static List<Class<?>> kindsOf(Class<?> type) {
        Stream<Class<?>> listed = Stream.ofNullable(type.getAnnotation(JsonSubTypes.class))
                .flatMap(kinds -> Arrays.stream(kinds.value()))
                .map(JsonSubTypes.Type::value);
        return Stream.concat(Stream.concat(Stream.of(type), AnnotationRules.kindsOf(type).stream()), listed)
                .filter(kind -> !Modifier.isAbstract(kind.getModifiers()) && !kind.isEnum())
                .distinct()
                .toList();
    }

    private static boolean wrapsItsKinds(Class<?> type) {
        return AnnotationRules.withSupertypes(type)
                .map(level -> level.getAnnotation(JsonTypeInfo.class))
                .anyMatch(info -> info != null
                        && info.include() != JsonTypeInfo.As.PROPERTY
                        && info.include() != JsonTypeInfo.As.EXISTING_PROPERTY);
    }

    private TypeOutline ofMember(@Nullable AnnotatedElement member) {
        if (member == null
                || member.isAnnotationPresent(JsonTypeInfo.class)
                || ValueShape.hasAnnotationNamed(member, "JsonDeserialize")) {
            return any();
        }
        return switch (member) {
            case Field field -> outlineOf(field.getGenericType());
            case Method method -> outlineOf(method.getGenericReturnType());
            default -> any();
        };
    }
}
