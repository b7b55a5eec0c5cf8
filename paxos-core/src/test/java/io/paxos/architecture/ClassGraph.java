// SPDX-License-Identifier: Apache-2.0
package io.paxos.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Which top-level class uses which. It joins the bytecode with the imports of the source, because the bytecode shows
 * neither an inlined constant nor an import for Javadoc.
 */
final class ClassGraph {
    /** Captures the top-level class, also in an import of a nested class or a static member. */
    private static final Pattern IMPORT = Pattern.compile("(?m)^import (?:static )?((?:[a-z]\\w*\\.)+[A-Z]\\w*)");

    private final Map<String, Set<String>> uses = new HashMap<>();

    ClassGraph(JavaClasses classes, Path sources) throws IOException {
        for (JavaClass type : classes) {
            Set<String> used = uses.computeIfAbsent(topLevelNameOf(type), name -> new TreeSet<>());
            type.getDirectDependenciesFromSelf()
                    .forEach(dependency -> used.add(topLevelNameOf(dependency.getTargetClass())));
            Path source = sources.resolve(type.getName().replace('.', '/') + ".java");
            if (Files.exists(source)) {
                IMPORT.matcher(Files.readString(source)).results().forEach(found -> used.add(found.group(1)));
            }
        }
    }

    private static String topLevelNameOf(JavaClass type) {
        return type.getBaseComponentType().getName().replaceFirst("\\$.*", "");
    }

    /** Removes the use of one class by another. */
    void ignore(Class<?> user, Class<?> used) {
        uses.get(user.getName()).remove(used.getName());
    }

    /** Returns the class, and all classes that share a circle with it. */
    Set<String> tiedTo(String start) {
        return pathsFrom(start).keySet().stream()
                .filter(other -> pathsFrom(other).containsKey(start))
                .collect(Collectors.toSet());
    }

    /** Returns the shortest circle from a class through one that matches, or an empty list if there is none. */
    List<String> circleOf(String start, Predicate<String> through) {
        Map<String, List<String>> paths = pathsFrom(start);
        return paths.keySet().stream()
                .filter(through)
                .sorted()
                .<List<String>>mapMulti((middle, circles) -> {
                    List<String> back = pathsFrom(middle).get(start);
                    if (back != null) {
                        circles.accept(join(paths.get(middle), back.subList(1, back.size())));
                    }
                })
                .min(Comparator.comparingInt(List::size))
                .orElse(List.of());
    }

    /** Returns a shortest path to each class that the start reaches. */
    private Map<String, List<String>> pathsFrom(String start) {
        Map<String, List<String>> paths = new HashMap<>(Map.of(start, List.of(start)));
        Deque<String> open = new ArrayDeque<>(List.of(start));
        while (!open.isEmpty()) {
            String from = open.remove();
            for (String to : uses.getOrDefault(from, Set.of())) {
                if (!paths.containsKey(to)) {
                    paths.put(to, join(paths.get(from), List.of(to)));
                    open.add(to);
                }
            }
        }
        return paths;
    }

    private static List<String> join(List<String> first, List<String> second) {
        List<String> both = new ArrayList<>(first);
        both.addAll(second);
        return both;
    }
}
