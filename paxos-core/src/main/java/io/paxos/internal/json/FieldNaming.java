// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Member;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Makes the {@code @JsonNaming} of each version of Jackson count in the other. The JVM hides an annotation whose
 * library is absent, so this class looks for it in the class file.
 */
final class FieldNaming {
    private static final String ANNOTATION = "/jackson/databind/annotation/JsonNaming;";
    private static final Pattern STRATEGY =
            Pattern.compile("/jackson/databind/PropertyNamingStrateg(?:ies|y)\\$(\\w+Strategy);");

    /** The simple name of the standard strategy that a class or its supertypes declare. */
    private static final ClassValue<Optional<String>> STRATEGIES = new ClassValue<>() {
        @Override
        protected Optional<String> computeValue(Class<?> type) {
            return AnnotationRules.withSupertypes(type)
                    .map(FieldNaming::classFileOf)
                    .filter(file -> file.contains(ANNOTATION))
                    .flatMap(file -> STRATEGY.matcher(file).results())
                    .map(match -> match.group(1))
                    .findFirst();
        }
    };

    private FieldNaming() {}

    static boolean isDeclaredFor(Class<?> type) {
        return STRATEGIES.get(type).isPresent()
                || AnnotationRules.withSupertypes(type)
                        .anyMatch(level -> ValueShape.hasAnnotationNamed(level, "JsonNaming"));
    }

    /** Returns the declared strategy among the nested classes of one version's {@code PropertyNamingStrategies}. */
    static @Nullable Class<?> strategyOf(Class<?> type, Class<?> strategies) {
        return STRATEGIES
                .get(type)
                .flatMap(name -> Jackson.findClass(strategies.getName() + "$" + name))
                .orElse(null);
    }

    /** Returns the Java name of a renamed field. Library 0.6.0 has stored it if it ignored the annotation. */
    static Optional<String> unchangedName(@Nullable Member member, int parameterIndex) {
        if (member == null || !isDeclaredFor(member.getDeclaringClass())) {
            return Optional.empty();
        }
        return Optional.ofNullable(
                member instanceof Constructor
                        ? AnnotationRules.parameterName(member, parameterIndex)
                        : member.getName());
    }

    private static String classFileOf(Class<?> type) {
        try (InputStream file = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            return file == null ? "" : new String(file.readAllBytes(), ISO_8859_1);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
