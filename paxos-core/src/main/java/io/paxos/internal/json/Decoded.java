// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import io.paxos.internal.json.JsonOutline.Field;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The value of a JSON text.
 *
 * @param lost the fields of the text that the value lacks. A parent precedes its children
 */
record Decoded<T>(T value, List<Field> lost) {
    private static final int PATHS_MAX = 20;

    /** Returns whether the text names a kind of a sealed type, which the value may not have. */
    boolean hasLostKind() {
        return lost.stream().anyMatch(field -> field.name().equals(AnnotationRules.KIND_FIELD));
    }

    /**
     * Returns the first outermost paths of the lost fields.
     *
     * @param dropped names or ends of paths that do not count. The keys of a map are part of a path
     */
    SortedSet<String> lostPaths(Set<String> dropped) {
        SortedSet<String> paths = new TreeSet<>();
        Set<Field> all = new HashSet<>(lost);
        for (Field field : lost) {
            if (paths.size() < PATHS_MAX && isReported(field, all, dropped)) {
                paths.add(field.path());
            }
        }
        return paths;
    }

    private static boolean isReported(Field field, Set<Field> lost, Set<String> dropped) {
        for (Field level = field; level != null; level = level.parent()) {
            if (lost.contains(level.parent()) || dropped.stream().anyMatch(level::endsWith)) {
                return false;
            }
        }
        return true;
    }
}
