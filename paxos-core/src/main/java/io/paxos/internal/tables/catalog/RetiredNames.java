// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.catalog;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The fields and constants that builds have declared as dropped. The catalog has their whole paths in the rows, so that
 * dropping {@code name} does not excuse a later rename of {@code author.name}. A declaration that has matched nothing
 * is stored after {@code *.}, because older code may still add that field.
 */
final class RetiredNames {
    private static final String UNMATCHED = "*.";

    private final List<String> stored;
    private final Set<String> declared;
    private final Set<String> matched = new TreeSet<>();
    private final Set<String> paths = new TreeSet<>();

    RetiredNames(List<String> stored, Set<String> declared) {
        this.stored = stored;
        this.declared = declared;
    }

    /**
     * Returns whether the build may lack a stored field or constant, and remembers that.
     *
     * @param path of its parent in the code, with a final dot unless that is the row
     * @param steps of its parent in the rows
     */
    boolean retire(String path, List<FieldStep> steps, List<String> names) {
        String whole = steps.stream().map(step -> step.key() + ".").collect(Collectors.joining()) + names.getFirst();
        for (String end : declared) {
            if (names.stream()
                    .anyMatch(name -> end.equals(path + name) || (!isStored(end) && endsWith(path + name, end)))) {
                matched.add(end);
                paths.add(whole);
            }
        }
        return paths.contains(whole) || stored.contains(whole);
    }

    /** Returns whether a build has dropped this field or constant before the catalog knew it. */
    boolean wasUnmatched(String path, List<String> names) {
        return stored.stream()
                .filter(entry -> entry.startsWith(UNMATCHED))
                .map(entry -> entry.substring(UNMATCHED.length()))
                .anyMatch(end -> names.stream().anyMatch(name -> endsWith(path + name, end)));
    }

    /** Returns the list for the catalog. */
    List<String> all() {
        List<String> unmatched = declared.stream()
                .filter(end -> !matched.contains(end) && !isStored(end))
                .map(end -> UNMATCHED + end)
                .toList();
        return Catalog.union(Catalog.union(stored, paths), unmatched);
    }

    private boolean isStored(String end) {
        return stored.stream().anyMatch(entry -> endsWith(entry, end));
    }

    private static boolean endsWith(String path, String end) {
        return ("." + path).endsWith("." + end);
    }
}
