// SPDX-License-Identifier: Apache-2.0
package io.paxos.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares a module's API with its list in {@code src/test/resources/api.txt}, so that a review sees each change.
 *
 * <p>The API consists of the public and protected signatures of the exported packages.
 * Each signature is one line of the form {@code TYPE: DECLARATION}.
 */
public final class ExportedApi {

    private static final Path SOURCES = Path.of("src", "main", "java");
    private static final Path LIST = Path.of("src", "test", "resources", "api.txt");
    private static final Pattern EXPORT = Pattern.compile("(?m)^\\s*exports\\s+([\\w.]+)\\s*;");
    private static final Pattern INTERNAL_TYPE = Pattern.compile("io\\.paxos(\\.\\w+)*\\.internal\\.");

    private ExportedApi() {}

    /** Fails if a signature names a type that users cannot reach. */
    public static void assertNoInternalType() throws IOException, ClassNotFoundException {
        assertEquals(List.of(), withInternalType(signaturesOfModule()), "these signatures name an internal type");
    }

    static List<String> withInternalType(Set<String> signatures) {
        return signatures.stream()
                .filter(line -> INTERNAL_TYPE.matcher(line).find())
                .toList();
    }

    /** Checks the module in the working directory. With {@code -Dapi.rewrite}, it first rewrites the list. */
    public static void assertListed() throws IOException, ClassNotFoundException {
        Set<String> current = signaturesOfModule();
        if (System.getProperty("api.rewrite") != null) {
            Files.writeString(LIST, String.join("\n", current) + "\n");
        }
        List<String> differences = differences(Files.readAllLines(LIST), current);
        assertTrue(
                differences.isEmpty(),
                () -> "The API differs from " + LIST + ". If you intend that, run this test with -Dapi.rewrite:\n"
                        + String.join("\n", differences));
    }

    /** Returns the public types of an exported package. */
    static Set<Class<?>> publicTypesOf(String exported) throws IOException, ClassNotFoundException {
        return typesOf(exported).stream()
                .filter(type -> isVisible(type.getModifiers()))
                .collect(Collectors.toSet());
    }

    private static List<Class<?>> typesOf(String exported) throws IOException, ClassNotFoundException {
        List<Class<?>> types = new ArrayList<>();
        try (var files = Files.newDirectoryStream(SOURCES.resolve(exported.replace('.', '/')), "[A-Z]*.java")) {
            for (Path file : files) {
                String name = exported + "." + file.getFileName().toString().replace(".java", "");
                types.add(Class.forName(name, false, ExportedApi.class.getClassLoader()));
            }
        }
        return types;
    }

    /** Returns the removed lines with a minus, and then the added lines with a plus. */
    static List<String> differences(Collection<String> listed, Set<String> current) {
        Set<String> known = Set.copyOf(listed);
        return Stream.concat(
                        listed.stream().filter(line -> !current.contains(line)).map(line -> "- " + line),
                        current.stream().filter(line -> !known.contains(line)).map(line -> "+ " + line))
                .toList();
    }

    private static Set<String> signaturesOfModule() throws IOException, ClassNotFoundException {
        List<String> packages = EXPORT.matcher(Files.readString(SOURCES.resolve("module-info.java")))
                .results()
                .map(export -> export.group(1))
                .toList();
        Set<String> lines = new TreeSet<>();
        for (String exported : packages) {
            typesOf(exported).forEach(type -> lines.addAll(signatures(type)));
        }
        return lines;
    }

    /** Returns the lines of a type and its nested types, or none if the type is not API. */
    static Set<String> signatures(Class<?> type) {
        Set<String> lines = new TreeSet<>();
        if (isVisible(type.getModifiers())) {
            declarations(type).forEach(each -> lines.add(type.getName() + ": " + each.replace("java.lang.", "")));
            Stream.of(type.getDeclaredClasses()).forEach(nested -> lines.addAll(signatures(nested)));
        }
        return lines;
    }

    private static List<String> declarations(Class<?> type) {
        List<String> lines = new ArrayList<>();
        lines.add((kind(type) + " " + typeParameters(type.getTypeParameters())).strip());
        if (!type.isInterface() && !type.isEnum() && !type.isRecord()) {
            for (Class<?> each = type; each.getSuperclass() != Object.class; each = each.getSuperclass()) {
                lines.add("extends " + each.getGenericSuperclass().getTypeName());
            }
        }
        if (type.isRecord()) {
            // One line for all components, because a further one breaks record patterns and changes a JSON form.
            lines.add(Stream.of(type.getRecordComponents())
                    .map(component -> component.getGenericType().getTypeName() + " " + component.getName())
                    .collect(Collectors.joining(", ", "components (", ")")));
        }
        for (Type implemented : type.getGenericInterfaces()) {
            lines.add("implements " + implemented.getTypeName());
        }
        for (Field field : visible(type.getDeclaredFields(), type.getFields())) {
            lines.add(modifiers(field, Modifier.FINAL) + field.getGenericType().getTypeName() + " " + field.getName());
        }
        for (Constructor<?> constructor : visible(type.getDeclaredConstructors(), type.getConstructors())) {
            lines.add(modifiers(constructor, 0) + signature(constructor, "new"));
        }
        for (Method method : visible(type.getDeclaredMethods(), type.getMethods())) {
            // "abstract" and "final" matter only where users can write a subtype.
            boolean mustImplement = isExtensible(type) && Modifier.isAbstract(method.getModifiers());
            if (mustImplement || !isProvidedByJdk(method)) {
                lines.add((mustImplement ? "abstract " : "")
                        + modifiers(method, isExtensible(type) ? Modifier.FINAL : 0)
                        + signature(method, method.getGenericReturnType().getTypeName() + " " + method.getName()));
            }
        }
        return lines;
    }

    private static String kind(Class<?> type) {
        if (type.isEnum() || type.isRecord()) {
            return type.isEnum() ? "enum" : "record";
        }
        String sealed = type.isSealed() ? "sealed " : "";
        return type.isInterface() ? sealed + "interface" : sealed + Modifier.toString(type.getModifiers()) + " class";
    }

    private static boolean isExtensible(Class<?> type) {
        return !type.isEnum() && !type.isSealed() && !Modifier.isFinal(type.getModifiers());
    }

    private static boolean isProvidedByJdk(Method method) {
        return method.getDeclaringClass().getName().startsWith("java.")
                || Set.of("toString()", "hashCode()", "equals(java.lang.Object)")
                        .contains(signature(method, method.getName()));
    }

    private static <M extends Member & AnnotatedElement> List<M> visible(M[] declared, M[] inherited) {
        return Stream.concat(Stream.of(declared), Stream.of(inherited))
                .filter(member -> isVisible(member.getModifiers()) && !member.isSynthetic())
                .toList();
    }

    private static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    private static String modifiers(Member member, int alsoShown) {
        int shown = member.getModifiers() & (Modifier.PROTECTED | Modifier.STATIC | alsoShown);
        return shown == 0 ? "" : Modifier.toString(shown) + " ";
    }

    private static String signature(Executable executable, String name) {
        String parameters = names(executable.getGenericParameterTypes(), ", ");
        String thrown = names(executable.getGenericExceptionTypes(), ", ");
        return typeParameters(executable.getTypeParameters()) + name + "("
                + (executable.isVarArgs() ? parameters.replaceFirst("\\[]$", "...") : parameters) + ")"
                + (thrown.isEmpty() ? "" : " throws " + thrown);
    }

    private static String typeParameters(TypeVariable<?>[] variables) {
        if (variables.length == 0) {
            return "";
        }
        return Stream.of(variables)
                .map(variable -> variable.getName() + " extends " + names(variable.getBounds(), " & "))
                .collect(Collectors.joining(", ", "<", "> "))
                .replace(" extends java.lang.Object", "");
    }

    private static String names(Type[] types, String separator) {
        return Stream.of(types).map(Type::getTypeName).collect(Collectors.joining(separator));
    }
}
