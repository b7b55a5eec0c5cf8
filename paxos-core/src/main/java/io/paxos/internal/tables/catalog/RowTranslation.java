// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.catalog;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.json.JsonSlice;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Translates the JSON of one object between the names and forms of a build, and those of the stored rows. */
public final class RowTranslation {
    static final RowTranslation NONE = new RowTranslation(0, Map.of(), Map.of());

    /** @param value returns the translated value, or null to omit the field */
    record Rule(String name, Function<JsonSlice, @Nullable JsonSlice> value) {}

    private final int mapDepth;
    private final Map<String, Rule> byStoredName;
    private final Map<String, Rule> byCodeName;

    /** A field without a rule stays as it is. */
    RowTranslation(int mapDepth, Map<String, Rule> byStoredName, Map<String, Rule> byCodeName) {
        this.mapDepth = mapDepth;
        this.byStoredName = byStoredName;
        this.byCodeName = byCodeName;
    }

    boolean isNone() {
        return byStoredName.isEmpty() && byCodeName.isEmpty();
    }

    /** Throws an {@link IllegalArgumentException} if the row has a form of a field that the build cannot read. */
    public byte[] toCode(byte[] stored) {
        return byStoredName.isEmpty() ? stored : toCode(JsonSlice.of(stored)).toBytes();
    }

    public byte[] toStored(byte[] json) {
        return byCodeName.isEmpty() ? json : toStored(JsonSlice.of(json)).toBytes();
    }

    JsonSlice toCode(JsonSlice stored) {
        return translate(stored, byStoredName, mapDepth, 0);
    }

    JsonSlice toStored(JsonSlice json) {
        return translate(json, byCodeName, mapDepth, 0);
    }

    private static JsonSlice translate(JsonSlice value, Map<String, Rule> rules, int mapsLeft, int depth) {
        checkArgument(depth < 200, "the lists of a row are nested too deeply");
        if (rules.isEmpty() || !(value.isArray() || value.isObject())) {
            return value;
        }
        if (value.isArray()) {
            return value.withElements(value.elements().stream()
                    .map(element -> translate(element, rules, mapsLeft, depth + 1))
                    .toList());
        }
        Map<String, JsonSlice> members = new LinkedHashMap<>();
        value.members().forEach((name, member) -> {
            Rule rule = rules.get(name);
            if (mapsLeft > 0 || rule == null) {
                members.put(name, mapsLeft > 0 ? translate(member, rules, mapsLeft - 1, depth + 1) : member);
                return;
            }
            JsonSlice translated = rule.value.apply(member);
            JsonSlice twin = members.get(rule.name);
            if (translated != null && (twin == null || twin.isNull())) {
                members.put(rule.name, translated);
            } else if (translated != null && !translated.isNull()) {
                throw new IllegalArgumentException("the field " + rule.name + " has a value under two names");
            }
        });
        return value.withMembers(members);
    }
}
