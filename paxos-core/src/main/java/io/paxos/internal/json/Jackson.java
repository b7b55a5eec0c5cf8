// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import static io.paxos.internal.base.Checks.checkState;

import com.fasterxml.jackson.annotation.JsonAlias;
import io.paxos.internal.base.jvm.OldestVersions;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One major version of Jackson. This class loads without any, so that a message can name what is missing. */
abstract class Jackson {
    /** Jackson's own modules for the types of other languages and libraries. They leave all other types alone. */
    private static final Pattern USED_MODULES = Pattern.compile("(com\\.fasterxml|tools)\\.jackson\\.(module|datatype)"
            + "\\.(kotlin|scala|guava|joda|jodamoney|moneta|javax\\.money|eclipsecollections|pcollections)\\..*");

    /**
     * Maximum nesting of the specified format. Each node must read a value in any state of its JIT compiler, and a
     * default stack can overflow at 600 levels.
     */
    static final int READ_DEPTH_MAX = 200;

    /** Converts the values of one type. Thread-safe. */
    interface Binding {
        /** Returns the JSON, or throws a {@link BindingException}. */
        byte[] write(Object value);

        /** Returns the value, or throws a {@link BindingException}. */
        @Nullable
        Object read(byte[] json, @Nullable ReadOptions options);
    }

    /**
     * A field that Jackson writes.
     *
     * @param member the field or the accessor that has its value
     */
    record Property(
            String name, List<String> aliases, @Nullable AnnotatedElement member) {
        static Property of(String name, @Nullable JsonAlias alias, @Nullable AnnotatedElement member) {
            return new Property(name, alias == null ? List.of() : List.of(alias.value()), member);
        }
    }

    private static final class Present {
        private static final List<Jackson> ALL = find();
    }

    /** Returns the usable versions, with the newer one first. */
    static List<Jackson> present() {
        return Present.ALL;
    }

    /** @throws IllegalStateException if the application has no suitable Jackson */
    static List<Jackson> required() {
        if (present().isEmpty()) {
            checkState(
                    findClass("com.fasterxml.jackson.databind.ObjectMapper").isPresent(),
                    "JSON needs Jackson. Add tools.jackson.core:jackson-databind to the application's build and to"
                            + " its module, or pass a Codec");
            throw new IllegalStateException(OldestVersions.refusal(
                    "com.fasterxml.jackson.core:jackson-databind", OldestVersions.JACKSON, "an older one"));
        }
        return present();
    }

    private static List<Jackson> find() {
        List<Jackson> found = new ArrayList<>();
        if (findClass("tools.jackson.databind.ObjectMapper").isPresent()) {
            found.add(Jackson3Mappers.create());
        }
        if (findClass("com.fasterxml.jackson.databind.ObjectMapper").isPresent()
                && findClass("com.fasterxml.jackson.core.StreamReadConstraints").isPresent()) {
            found.add(Jackson2Mappers.create());
        }
        return List.copyOf(found);
    }

    /** Returns a class of an optional dependency. */
    static Optional<Class<?>> findClass(String name) {
        try {
            Class<?> type = Class.forName(name, false, Jackson.class.getClassLoader());
            return Jackson.class.getModule().canRead(type.getModule()) ? Optional.of(type) : Optional.empty();
        } catch (ClassNotFoundException absent) {
            return Optional.empty();
        }
    }

    /** Any other module could change the bytes, merely because a dependency has brought it. */
    static boolean isUsed(Object module) {
        return USED_MODULES.matcher(module.getClass().getName()).matches();
    }

    abstract int majorVersion();

    /** Returns the binding for the specified format, which converts no stored value. */
    abstract Binding bind(Class<?> type);

    /** Returns the fields of a class in the specified format, or null if Jackson does not write it as an object. */
    abstract @Nullable List<Property> propertiesOf(Class<?> type);

    /** Returns the binding with which library 0.6.0 writes and reads the rows of tables. */
    abstract Binding bindFirstFormat(Class<?> type);

    /** Returns the binding that writes rows for members of 0.6.0, which may have the other version of Jackson. */
    Binding bindForOldMembers(Class<?> type) {
        return bindFirstFormat(type);
    }

    /** Returns the binding of the first format, and any that imitate the other version. */
    List<Binding> bindFirstFormats(Class<?> type) {
        return List.of(bindFirstFormat(type));
    }

    /** Makes a member accessible with Jackson's rights, and returns whether that has worked. */
    abstract boolean tryOpen(Member member);
}
