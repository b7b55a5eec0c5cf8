// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The parts that make up the value of an object.
 *
 * @param parts a record's components in their order, or a class's fields by name
 * @param isComplete false if the class has further state, which only its {@code equals} or its text can show
 * @param hasEquals whether the class overrides {@code equals}
 */
record ValueShape(List<Part> parts, boolean isComplete, boolean hasEquals) {
    private static final Pattern GETTER = Pattern.compile("(get|is)\\p{Lu}.*");

    private static final ClassValue<ValueShape> SHAPES = new ClassValue<>() {
        @Override
        protected ValueShape computeValue(Class<?> type) {
            return inspect(type);
        }
    };

    /** @param member a field, or a method without parameters */
    record Part(String name, Member member) {
        @Nullable
        Object in(Object owner) {
            try {
                return member instanceof Field field ? field.get(owner) : ((Method) member).invoke(owner);
            } catch (ReflectiveOperationException failed) {
                throw new IllegalArgumentException("cannot read " + member, failed);
            }
        }
    }

    static ValueShape of(Class<?> type) {
        return SHAPES.get(type);
    }

    /** Returns whether the class belongs to the JDK or to Jackson. Their fields hold caches, and are not the value. */
    static boolean isPlatform(Class<?> type) {
        ClassLoader loader = type.getClassLoader();
        return loader == null
                || loader.equals(ClassLoader.getPlatformClassLoader())
                || type.getName().startsWith("tools.jackson.")
                || type.getName().startsWith("com.fasterxml.jackson.");
    }

    /** Returns the fields of a class and of its superclasses, except those of the platform. */
    static List<Field> fieldsOf(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        for (Class<?> level = type; level != null && !isPlatform(level); level = level.getSuperclass()) {
            Arrays.stream(level.getDeclaredFields())
                    .filter(ValueShape::isOfInstance)
                    .forEach(fields::add);
        }
        return fields;
    }

    /** A transient field with a getter and a setter is stored, as Jackson does by default, unless it is hidden too. */
    static boolean isStored(Field field) {
        if (!Modifier.isTransient(field.getModifiers())) {
            return true;
        }
        List<Method> accessors = Arrays.stream(field.getDeclaringClass().getDeclaredMethods())
                .filter(method -> Stream.of("get", "is", "set")
                        .anyMatch(prefix -> method.getName().equalsIgnoreCase(prefix + field.getName())))
                .toList();
        return accessors.stream().map(Method::getParameterCount).toList().containsAll(List.of(0, 1))
                && !hasAnnotationNamed(field, "JsonIgnore")
                && accessors.stream().noneMatch(method -> hasAnnotationNamed(method, "JsonIgnore"));
    }

    /** Works without Jackson, and with the annotations of both of its versions. */
    static boolean hasAnnotationNamed(AnnotatedElement element, String simpleName) {
        return Arrays.stream(element.getAnnotations())
                .anyMatch(annotation ->
                        annotation.annotationType().getSimpleName().equals(simpleName));
    }

    static List<String> componentNamesOf(Class<?> type) {
        return type.isRecord()
                ? Arrays.stream(type.getRecordComponents())
                        .map(RecordComponent::getName)
                        .toList()
                : List.of();
    }

    private static boolean isOfInstance(Field field) {
        return !Modifier.isStatic(field.getModifiers()) && !field.isSynthetic();
    }

    private static ValueShape inspect(Class<?> type) {
        boolean hasEquals = Arrays.stream(type.getMethods())
                .anyMatch(method -> method.getName().equals("equals") && method.getDeclaringClass() != Object.class);
        if (isPlatform(type)) {
            return new ValueShape(List.of(), false, hasEquals);
        }
        List<Field> fields = fieldsOf(type);
        boolean hasTransient = fields.removeIf(field -> !isStored(field));
        List<String> components = componentNamesOf(type);
        List<? extends Member> members = fields.stream().allMatch(ValueShape::open) ? fields : accessorsOf(type);
        List<Part> parts = members.stream()
                .map(member -> new Part(member.getName(), member))
                .sorted(Comparator.<Part>comparingInt(part -> components.indexOf(part.name))
                        .thenComparing(Part::name))
                .toList();
        boolean hasUnseenFields = hasTransient || parts.size() < fields.size();
        return new ValueShape(parts, !(hasUnseenFields && hasEquals) && !inheritsPlatformState(type), hasEquals);
    }

    private static boolean inheritsPlatformState(Class<?> type) {
        for (Class<?> level = type; level != null; level = level.getSuperclass()) {
            if (isPlatform(level) && Arrays.stream(level.getDeclaredFields()).anyMatch(ValueShape::isOfInstance)) {
                return true;
            }
        }
        return false;
    }

    /** A module may export its types without opening them. */
    private static List<Method> accessorsOf(Class<?> type) {
        List<String> components = componentNamesOf(type);
        return Arrays.stream(type.getMethods())
                .filter(method -> method.getParameterCount() == 0 && !Modifier.isStatic(method.getModifiers()))
                .filter(method -> type.isRecord()
                        ? components.contains(method.getName())
                        : GETTER.matcher(method.getName()).matches() && !isPlatform(method.getDeclaringClass()))
                .filter(ValueShape::open)
                .toList();
    }

    /** A module usually opens its types only to Jackson. */
    private static <M extends AccessibleObject & Member> boolean open(M member) {
        return member.trySetAccessible() || Jackson.present().stream().anyMatch(jackson -> jackson.tryOpen(member));
    }
}
