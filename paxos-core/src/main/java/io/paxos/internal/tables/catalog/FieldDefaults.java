// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.catalog;

import static io.paxos.internal.base.Checks.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.internal.json.JsonSlice;
import io.paxos.internal.json.TableJson;
import io.paxos.internal.json.TypeOutline;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The values that a build reads in a field that has none. An index stores them, so that each writer computes the same
 * entries. Each is a text of JSON.
 *
 * @param ifMissing empty if the value is not constant. The index then cannot hold a row without the field
 * @param ifNull the same for a field that is null
 */
public record FieldDefaults(String ifMissing, String ifNull) {
    private static final String NULL = "null";

    public static final FieldDefaults NONE = new FieldDefaults(NULL, NULL);

    /** Decodes some made-up rows. If the record refuses them all, it seems to have no default. */
    public static FieldDefaults of(TableJson<?> json, String path, IndexKind kind) {
        boolean isPrimitive = json.outline().find(path).orElseThrow().isPrimitive();
        Set<String> missing = probe(json, path, null);
        Set<String> nulls = isPrimitive ? Set.of() : probe(json, path, NULL);
        String zero = kind == IndexKind.BOOLEAN ? "false" : "0";
        return new FieldDefaults(defaultOf(missing, kind, isPrimitive ? zero : NULL), defaultOf(nulls, kind, NULL));
    }

    private static String defaultOf(Set<String> probed, IndexKind kind, String ifNone) {
        return probed.isEmpty() || probed.contains(NULL)
                ? ifNone
                : constantOf(probed, kind).orElse("");
    }

    /** Returns these defaults without those on which another process disagrees. They are not constant. */
    FieldDefaults agreedWith(FieldDefaults other) {
        return new FieldDefaults(
                ifMissing.equals(other.ifMissing) ? ifMissing : "", ifNull.equals(other.ifNull) ? ifNull : "");
    }

    /** A time may come from the clock, although two probes agree. */
    private static Optional<String> constantOf(Set<String> values, IndexKind kind) {
        boolean isTime = kind == IndexKind.INSTANT || kind == IndexKind.DATE || kind == IndexKind.DATE_TIME;
        return values.size() == 1 && !isTime ? values.stream().findFirst() : Optional.empty();
    }

    /** Returns the JSON that the record reads in a field that has the given JSON. Null omits the field. */
    static <V> Set<String> probe(TableJson<V> json, String path, @Nullable String given) {
        Set<String> values = new TreeSet<>();
        for (int variant : List.of(0, 0, 1, 1, 2, 2)) {
            try {
                byte[] row = (objectOf(json.outline(), path, given, variant) + "\n").getBytes(UTF_8);
                JsonSlice read = JsonSlice.of(json.encode(json.decode(row), () -> true));
                values.add(valueAt(read, path));
            } catch (RuntimeException | AssertionError _) {
                // The constructor refuses this row. The building still compares the real ones.
            }
        }
        return values;
    }

    /** The variant 0 has only the objects on the path. The others also have values in their other fields. */
    private static String objectOf(TypeOutline type, String path, @Nullable String given, int variant) {
        Map<String, JsonSlice> members = new LinkedHashMap<>();
        for (TypeOutline.NamedField field : type.fields()) {
            String value;
            if (path.equals(field.name())) {
                value = given;
            } else if (path.startsWith(field.name() + ".")) {
                value = objectOf(field.outline(), path.substring(field.name().length() + 1), given, variant);
            } else {
                value = variant == 0 ? null : sampleOf(field.outline(), variant);
            }
            if (value != null) {
                members.put(field.name(), parse(value));
            }
        }
        return textOf(parse("{}").withMembers(members));
    }

    private static @Nullable String sampleOf(TypeOutline type, int variant) {
        List<String> constants = type.constants();
        return switch (type.type()) {
            case TypeOutline.OBJECT -> objectOf(type, "", null, variant);
            case TypeOutline.TEXT -> variant == 1 ? "\"a@a.example\"" : "\"bb@b.example\"";
            case TypeOutline.ENUM ->
                constants.isEmpty() ? null : '"' + (variant == 1 ? constants.getFirst() : constants.getLast()) + '"';
            case "boolean" -> Boolean.toString(variant == 1);
            case "UUID" -> "\"" + new UUID(0, variant) + "\"";
            case "Instant" -> "\"200" + variant + "-01-01T00:00:00Z\"";
            case "LocalDate" -> "\"200" + variant + "-01-01\"";
            case String other when other.startsWith(TypeOutline.LIST) -> "[]";
            case String other when other.startsWith(TypeOutline.MAP) -> "{}";
            case String other -> TypeOutline.isNumber(other) ? Integer.toString(variant) : null;
        };
    }

    private static String valueAt(JsonSlice object, String path) {
        for (Map.Entry<String, JsonSlice> member : object.members().entrySet()) {
            if (path.equals(member.getKey())) {
                return textOf(member.getValue());
            }
            if (path.startsWith(member.getKey() + ".") && member.getValue().isObject()) {
                return valueAt(member.getValue(), path.substring(member.getKey().length() + 1));
            }
        }
        return NULL;
    }

    private static String textOf(JsonSlice value) {
        return new String(value.toBytes(), UTF_8).strip();
    }

    private static JsonSlice parse(String json) {
        return JsonSlice.of(json.getBytes(UTF_8));
    }

    /** @throws IllegalArgumentException if the field has no value, and its default is not constant */
    JsonSlice applyTo(@Nullable JsonSlice stored) {
        if (stored != null && !stored.isNull()) {
            return stored;
        }
        String value = stored == null ? ifMissing : ifNull;
        checkArgument(!value.isEmpty(), "it lacks a field whose default only newer code can compute");
        return parse(value);
    }
}
