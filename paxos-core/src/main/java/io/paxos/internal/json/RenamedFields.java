// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import static io.paxos.internal.base.Checks.checkArgument;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Finds an object that has an unknown field, and lacks a declared one. A rename would be read as null there. */
final class RenamedFields {
    private RenamedFields() {}

    /**
     * @param lost the paths of the fields that a decoder has skipped
     * @throws IllegalArgumentException with the fields of such an object
     */
    static void requireNone(TypeOutline type, JsonSlice value, Set<String> lost) {
        Deque<JsonSlice> level = new ArrayDeque<>(List.of(value));
        for (int mapsLeft = type.mapDepth(); mapsLeft >= 0 && !type.fields().isEmpty(); mapsLeft--) {
            Deque<JsonSlice> inner = new ArrayDeque<>();
            while (!level.isEmpty()) {
                JsonSlice next = level.remove();
                if (next.isArray()) {
                    level.addAll(next.elements());
                } else if (next.isObject() && mapsLeft > 0) {
                    inner.addAll(next.members().values());
                } else if (next.isObject()) {
                    checkObject(type, next.members(), lost);
                }
            }
            level = inner;
        }
    }

    private static void checkObject(TypeOutline type, Map<String, JsonSlice> members, Set<String> lost) {
        List<String> absent = new ArrayList<>();
        for (TypeOutline.NamedField field : type.fields()) {
            Stream.concat(Stream.of(field.name()), field.aliases().stream())
                    .map(members::remove)
                    .filter(Objects::nonNull)
                    .findFirst()
                    .ifPresentOrElse(
                            value -> requireNone(field.outline(), value, lost), () -> absent.add(field.name()));
        }
        List<String> unknown = members.keySet().stream()
                .filter(name -> lost.stream().anyMatch(path -> path.endsWith(name)))
                .toList();
        checkArgument(
                unknown.isEmpty() || absent.isEmpty(),
                "it has the unknown fields " + unknown + ", and lacks the fields " + absent
                        + ". For a rename, declare @JsonAlias."
                        + " Otherwise keep the former field while stored values have it");
    }
}
