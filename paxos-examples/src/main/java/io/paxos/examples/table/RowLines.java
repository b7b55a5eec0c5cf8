// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import static io.paxos.internal.base.Checks.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.internal.json.JsonSlice;
import io.paxos.internal.tables.catalog.CatalogCodec;
import io.paxos.internal.tables.catalog.FieldForm;
import io.paxos.internal.tables.state.StoredRow;
import io.paxos.internal.tables.state.UpdateRecord.Write;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Translates between the rows of one table and JSON lines. Equal rows have equal lines.
 *
 * <pre>
 *   {"key":7,"value":{"item":"tea"}}          with "format":2 if the stored JSON has that mark
 *   {"key":7,"value":null}                    a deletion
 *   {"key":7,"text":"tea"}                    a value of a codec, in UTF-8
 *   {"key":7,"bytes":"AAE="}                  any other value
 *   {"key":7,"value":1,"if":{"value":2}}      applies only to a row with this present value
 *   {"keyType":"long","catalog":"AQ..."}      the schema
 * </pre>
 */
record RowLines(KnownTable table) {
    static final String ABSENT = "\"value\":null";

    private static final String MARK = "\n";
    private static final Set<String> FIELDS = Set.of("value", "format", "text", "bytes");
    private static final String EXPECTED_FIELDS = "expected one object with \"key\" and \"value\" on each line";

    String format(StoredRow row) {
        return "{\"key\":" + table.keys().format(row.key()) + "," + contentOf(row.value()) + "}";
    }

    /** Returns the fields of a line that hold the value. */
    static String formatContent(byte[] value, FieldForm form) {
        String json = findJson(value, form);
        if (json != null) {
            return "\"value\":" + json + (isMarked(value) ? ",\"format\":2" : "");
        }
        String text = new String(value, UTF_8);
        if (text.indexOf(0) >= 0 || !Arrays.equals(text.getBytes(UTF_8), value)) {
            return "\"bytes\":\"" + Base64.getEncoder().encodeToString(value) + "\"";
        }
        var out = new StringBuilder("\"text\":");
        JsonTexts.appendText(out, text);
        return out.toString();
    }

    /** Returns the JSON of a value, or else its text or bytes as an object. */
    String formatValue(byte[] value) {
        FieldForm form = table.catalog().row();
        return Objects.requireNonNullElseGet(findJson(value, form), () -> "{" + formatContent(value, form) + "}");
    }

    /** Without a schema, a codec may have written the bytes. They count as JSON only if an import would keep each. */
    private static @Nullable String findJson(byte[] value, FieldForm form) {
        try {
            JsonSlice stored = JsonSlice.of(value);
            String json = RowText.show(stored, form);
            boolean isExact = !form.types().isEmpty() || Arrays.equals(withMark(json, isMarked(value)), value);
            return isExact && !stored.isNull() ? json : null;
        } catch (IllegalArgumentException noJson) {
            return null;
        }
    }

    private static boolean isMarked(byte[] value) {
        return value.length > 0 && value[value.length - 1] == MARK.charAt(0);
    }

    private static byte[] withMark(String json, boolean isMarked) {
        return (isMarked ? json + MARK : json).getBytes(UTF_8);
    }

    /** @throws IllegalArgumentException if the line is no row of this table */
    Write parse(JsonSlice line, boolean checksSchema) {
        Map<String, JsonSlice> fields = new HashMap<>(line.isObject() ? line.distinctMembers() : Map.of());
        fields.remove("if");
        JsonSlice key = fields.remove("key");
        if (key == null) {
            throw new IllegalArgumentException(EXPECTED_FIELDS);
        }
        List<String> constants = checksSchema ? table.catalog().keyConstants() : List.of();
        byte[] rowKey = table.keyWith(table.keys().parse(key, constants));
        byte[] value = parseContent(fields, checksSchema);
        if (value != null) {
            table.requireStorable(rowKey, value);
        }
        return new Write(rowKey, value);
    }

    /** Returns the {@link #contentOf content} that the line expects in its row, or an empty text for any. */
    String parseCondition(JsonSlice line) {
        JsonSlice condition = line.members().get("if");
        if (condition == null) {
            return "";
        }
        checkArgument(condition.isObject(), "\"if\" must be an object with a \"value\"");
        return contentOf(parseContent(condition.distinctMembers(), false));
    }

    /** Returns the fields of a line that hold this value, or the absence of a row. */
    String contentOf(byte @Nullable [] value) {
        return value == null ? ABSENT : formatContent(value, table.catalog().row());
    }

    private byte @Nullable [] parseContent(Map<String, JsonSlice> fields, boolean checksSchema) {
        JsonSlice format = fields.get("format");
        checkArgument(
                FIELDS.containsAll(fields.keySet()) && fields.size() == (format == null ? 1 : 2), EXPECTED_FIELDS);
        checkArgument(format == null || format.content().equals("2"), "\"format\" can only be 2");
        JsonSlice json = fields.get("value");
        if (json != null) {
            return json.isNull()
                    ? null
                    : withMark(RowText.store(json, table.catalog().row(), checksSchema), format != null);
        }
        checkArgument(!checksSchema || !table.hasSchema(), "the table holds JSON, so the line needs a \"value\"");
        JsonSlice content = fields.getOrDefault("text", fields.get("bytes"));
        if (content == null || !content.isText()) {
            throw new IllegalArgumentException("\"text\" and \"bytes\" need quotation marks");
        }
        try {
            byte[] text = content.content().getBytes(UTF_8);
            return fields.containsKey("text") ? text : Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException malformed) {
            throw new IllegalArgumentException("\"bytes\" must be in Base64", malformed);
        }
    }

    /** @throws IllegalArgumentException if the value does not fit the table */
    Write rowOf(byte[] key, JsonSlice json, byte @Nullable [] present) {
        checkArgument(!json.isNull(), "a row cannot be null");
        FieldForm form = table.catalog().row();
        byte[] value = withMark(RowText.store(json, form, true), present == null || isMarked(present));
        if (present == null) {
            WholeRow.requireFieldsOfSchema(JsonSlice.of(value), table.catalog());
        } else if (findJson(present, form) != null) {
            WholeRow.requireFieldsOfPresent(JsonSlice.of(value), JsonSlice.of(present), table.catalog());
        }
        table.requireStorable(key, value);
        return new Write(key, value);
    }

    String formatSchema() {
        var out = new StringBuilder("{\"keyType\":");
        JsonTexts.appendText(out, table.keys().type());
        String catalog = Base64.getEncoder().encodeToString(CatalogCodec.encode(table.catalog()));
        return out + ",\"catalog\":\"" + catalog + "\"}";
    }

    /** Returns an empty table with this name, if the line is a schema. */
    static Optional<KnownTable> parseSchema(JsonSlice line, String name) {
        Map<String, JsonSlice> fields = line.isObject() ? line.members() : Map.of();
        JsonSlice keyType = fields.get("keyType");
        JsonSlice catalog = fields.get("catalog");
        return keyType == null || catalog == null
                ? Optional.empty()
                : Optional.of(KnownTable.like(
                        name,
                        KeyText.of(keyType.content()),
                        CatalogCodec.decode(Base64.getDecoder().decode(catalog.content()))));
    }
}
