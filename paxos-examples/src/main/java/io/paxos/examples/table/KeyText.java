// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.base.PlainText;
import io.paxos.internal.json.JsonSlice;
import io.paxos.internal.json.ScalarTexts;
import io.paxos.internal.tables.catalog.Catalog;
import io.paxos.internal.tables.codec.KeyShape;
import io.paxos.internal.tables.codec.OrderedText;
import io.paxos.internal.tables.state.RowKeys;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Translates the keys of one table between their bytes and JSON. A record is an object with all its components.
 *
 * @param type as {@link KeyShape#name} gives it, such as {@code uuid} or {@code (text tenant, long id)}
 * @param parts the components of a record by their names, and otherwise empty
 */
record KeyText(String type, SequencedMap<String, KeyText> parts) {
    private static final int DEPTH_MAX = 9;

    private static final Map<String, KeyShape> SHAPES = Map.of(
            "text", KeyShape.of(String.class),
            "enum", KeyShape.of(String.class),
            "long", KeyShape.of(Long.class),
            "int", KeyShape.of(Integer.class),
            "boolean", KeyShape.of(Boolean.class),
            "uuid", KeyShape.of(UUID.class),
            "instant", KeyShape.of(Instant.class),
            "date", KeyShape.of(LocalDate.class));

    /** @throws IllegalArgumentException if no key has this type */
    static KeyText of(String type) {
        return of(type, 0);
    }

    private static KeyText of(String type, int depth) {
        SequencedMap<String, KeyText> parts = new LinkedHashMap<>();
        if (SHAPES.containsKey(type)) {
            return new KeyText(type, parts);
        }
        checkArgument(type.startsWith("(") && type.endsWith(")") && depth < DEPTH_MAX, "no key has the type " + type);
        for (String part : split(type.substring(1, type.length() - 1))) {
            int space = part.lastIndexOf(' ');
            checkArgument(space > 0, "no key has the type " + type);
            parts.put(part.substring(space + 1), of(part.substring(0, space), depth + 1));
        }
        return new KeyText(type, parts);
    }

    /** Splits a list at the commas outside any parentheses. */
    private static List<String> split(String list) {
        List<String> items = new ArrayList<>();
        int start = 0;
        int depth = 0;
        for (int i = 0; i < list.length(); i++) {
            depth += list.charAt(i) == '(' ? 1 : list.charAt(i) == ')' ? -1 : 0;
            if (depth == 0 && list.charAt(i) == ',') {
                items.add(list.substring(start, i).strip());
                start = i + 1;
            }
        }
        if (!list.isEmpty()) {
            items.add(list.substring(start).strip());
        }
        return items;
    }

    private @Nullable KeyShape shape() {
        return SHAPES.get(type);
    }

    /** @throws IllegalArgumentException if the bytes after the table's prefix are no key of this type */
    String format(byte[] rowKey) {
        var out = new StringBuilder();
        ByteBuffer in = ByteBuffer.wrap(rowKey).position(RowKeys.PREFIX_BYTES);
        try {
            append(out, in);
        } catch (BufferUnderflowException | DateTimeException | ArithmeticException malformed) {
            throw new IllegalArgumentException("a stored key is no " + type, malformed);
        }
        checkArgument(!in.hasRemaining(), "a stored key has bytes after its end");
        return out.toString();
    }

    private void append(StringBuilder out, ByteBuffer in) {
        KeyShape shape = shape();
        if (shape == null) {
            int first = out.append('{').length();
            parts.forEach((name, part) -> {
                JsonTexts.appendName(out.append(out.length() > first ? "," : ""), name);
                part.append(out, in);
            });
            out.append('}');
            return;
        }
        Object value = shape.decodePart(in);
        if (value instanceof Number || value instanceof Boolean) {
            out.append(value);
        } else {
            JsonTexts.appendText(out, value.toString());
        }
    }

    /**
     * Encodes a key from the command line. A record is JSON, and any other key is written without quotation marks.
     *
     * @param constants those of {@link Catalog#keyConstants}
     */
    byte[] parse(String argument, List<String> constants) {
        requireDecoded(argument);
        return shape() == null ? parse(parseRecord(argument), constants) : encode(argument, "", constants);
    }

    /** Like {@link #parse(String, List)}, for the beginning of a text, or the first components of a record. */
    byte[] parsePrefix(String argument, List<String> constants) {
        requireDecoded(argument);
        if (type.equals("text")) {
            return OrderedText.encode(argument);
        }
        if (shape() != null) {
            return parse(argument, constants);
        }
        JsonSlice given = parseRecord(argument);
        return encodeParts(given, given.members().size(), "", constants);
    }

    /** Without a locale of UTF-8, as in many containers, the JVM replaces each other character of an argument. */
    static void requireDecoded(String argument) {
        checkArgument(
                PlainText.isDecoded(argument),
                "the locale has damaged the characters of an argument; set LC_ALL=C.UTF-8");
    }

    private JsonSlice parseRecord(String argument) {
        checkArgument(
                argument.matches("(?s)\\s*+\\{\\s*+[\"}].*"),
                "the key " + type
                        + " must be a JSON object; put it into single quotes, so that the shell keeps the double ones");
        return JsonTexts.parse(argument);
    }

    byte[] parse(JsonSlice key, List<String> constants) {
        return encode(key, "", constants);
    }

    private byte[] encode(JsonSlice key, String path, List<String> constants) {
        if (shape() == null) {
            return encodeParts(key, parts.size(), path, constants);
        }
        boolean isText = type.equals("text");
        checkArgument(
                !key.isNull() && !key.isObject() && !key.isArray() && (key.isText() || !isText),
                "expected a key of the type " + type + (isText ? ", in quotation marks" : ""));
        return encode(key.content(), path, constants);
    }

    private byte[] encodeParts(JsonSlice key, int count, String path, List<String> constants) {
        List<String> names = parts.keySet().stream().limit(count).toList();
        Map<String, JsonSlice> given = key.isObject() ? key.distinctMembers() : Map.of();
        checkArgument(
                key.isObject() && given.keySet().equals(Set.copyOf(names)),
                "the key " + type + " must be an object with exactly the fields " + names);
        var bytes = new ByteArrayOutputStream();
        for (String name : names) {
            KeyText part = Objects.requireNonNull(parts.get(name));
            bytes.writeBytes(part.encode(Objects.requireNonNull(given.get(name)), path + name + ".", constants));
        }
        return bytes.toByteArray();
    }

    private byte[] encode(String text, String path, List<String> constants) {
        if (type.equals("enum")) {
            List<String> known = constants.stream()
                    .filter(constant -> constant.startsWith(path))
                    .map(constant -> constant.substring(path.length()))
                    .toList();
            checkArgument(known.isEmpty() || known.contains(text), "the key '" + text + "' is none of " + known);
        }
        try {
            return Objects.requireNonNull(shape()).encode(valueOf(text));
        } catch (IllegalArgumentException | DateTimeException malformed) {
            throw new IllegalArgumentException("the key '" + text + "' is not of the type " + type, malformed);
        }
    }

    private Object valueOf(String text) {
        return switch (type) {
            case "long" -> Long.valueOf(text);
            case "int" -> Integer.valueOf(text);
            case "boolean" -> {
                checkArgument(text.equals("true") || text.equals("false"), "no boolean");
                yield Boolean.valueOf(text);
            }
            case "uuid" -> ScalarTexts.parseUuid(text);
            case "instant" -> Instant.parse(text);
            case "date" -> LocalDate.parse(text);
            default -> text;
        };
    }
}
