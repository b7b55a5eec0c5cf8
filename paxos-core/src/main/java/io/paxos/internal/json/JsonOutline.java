// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The paths of a JSON text, each with the places where it occurs. The elements of an array share its path, because a
 * set can change its order. This class needs no Jackson, because an application may use another library.
 */
final class JsonOutline {
    /** Maximum nesting of arrays and objects. */
    static final int DEPTH_MAX = 1_000;

    private static final Pattern LITERAL =
            Pattern.compile("true|false|null|-?(0|[1-9][0-9]*+)(\\.[0-9]++)?([eE][-+]?[0-9]++)?");

    /** The bytes of one value. The end is exclusive. */
    record Span(int start, int end) {}

    /** One path, such as {@code address.zip}. */
    static final class Field {
        private final @Nullable Field parent;
        private final String name;
        private final Map<String, Field> children = new LinkedHashMap<>(4);
        private final List<Span> values = new ArrayList<>(1);
        private final List<String> scalars = new ArrayList<>(1);

        /** The offset of the last object that had this field. */
        private int lastObject = -1;

        private Field(@Nullable Field parent, String name) {
            this.parent = parent;
            this.name = name;
        }

        String name() {
            return name;
        }

        String path() {
            return parent == null || parent.parent == null ? name : parent.path() + "." + name;
        }

        @Nullable
        Field parent() {
            return parent;
        }

        /** Returns whether the path ends with these whole names. */
        boolean endsWith(String names) {
            return names.equals(name)
                    || name.endsWith("." + names)
                    || (parent != null
                            && names.endsWith("." + name)
                            && parent.endsWith(names.substring(0, names.length() - name.length() - 1)));
        }

        Map<String, Field> children() {
            return children;
        }

        /** Returns the values other than null, in the order of the text. */
        List<Span> values() {
            return values;
        }

        /** Returns the literals, and the texts after a quotation mark. Includes those in arrays. */
        List<String> scalars() {
            return scalars;
        }
    }

    private final byte[] json;
    private int at;
    private @Nullable Field repeated;

    private JsonOutline(byte[] json) {
        this.json = json;
    }

    /** Returns the root, or empty if the bytes are no JSON in UTF-8. */
    static Optional<Field> of(byte[] json) {
        return new JsonOutline(json).parse();
    }

    /** Returns a field that one object has twice. */
    static Optional<Field> findRepeated(byte[] json) {
        var parser = new JsonOutline(json);
        return parser.parse().map(root -> parser.repeated);
    }

    private Optional<Field> parse() {
        var root = new Field(null, "");
        try {
            parseOccurrence(root, 0);
            skipSpace();
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
        return at == json.length ? Optional.of(root) : Optional.empty();
    }

    /** Returns whether the bytes begin like an object or an array. */
    static boolean mayHaveFields(byte[] bytes) {
        var parser = new JsonOutline(bytes);
        return parser.skip('{') || parser.skip('[');
    }

    private void parseOccurrence(Field field, int depth) {
        skipSpace();
        int start = at;
        parseValue(field, depth);
        if (json[start] != 'n') {
            field.values.add(new Span(start, at));
        }
    }

    private void parseValue(Field field, int depth) {
        require(depth <= DEPTH_MAX);
        if (skip('{')) {
            int object = at;
            for (boolean isFirst = true; !skip('}'); isFirst = false) {
                require((isFirst || skip(',')) && skip('"'));
                Field child = field.children.computeIfAbsent(parseText(), name -> new Field(field, name));
                if (child.lastObject == object) {
                    repeated = child;
                }
                child.lastObject = object;
                require(skip(':'));
                parseOccurrence(child, depth + 1);
            }
        } else if (skip('[')) {
            for (boolean isFirst = true; !skip(']'); isFirst = false) {
                require(isFirst || skip(','));
                parseValue(field, depth + 1);
            }
        } else {
            field.scalars.add(skip('"') ? '"' + parseText() : parseLiteral());
        }
    }

    private String parseLiteral() {
        int start = at;
        while (at < json.length && json[at] > ' ' && json[at] != ',' && json[at] != ']' && json[at] != '}') {
            at++;
        }
        String literal = new String(json, start, at - start, UTF_8);
        require(LITERAL.matcher(literal).matches());
        return literal;
    }

    /** Begins after the opening quotation mark. */
    private String parseText() {
        var text = new StringBuilder();
        int start = at;
        while (true) {
            byte next = take();
            if (next == '"' || next == '\\') {
                text.append(new String(json, start, at - 1 - start, UTF_8));
                if (next == '"') {
                    return text.toString();
                }
                text.append(parseEscape());
                start = at;
            }
        }
    }

    private char parseEscape() {
        byte letter = take();
        if (letter != 'u') {
            int index = "\"\\/bfnrt".indexOf(letter);
            require(index >= 0);
            return "\"\\/\b\f\n\r\t".charAt(index);
        }
        int unit = 0;
        for (int i = 0; i < 4; i++) {
            unit = (unit << 4) | HexFormat.fromHexDigit(take());
        }
        return (char) unit;
    }

    private byte take() {
        require(at < json.length);
        return json[at++];
    }

    private boolean skip(char expected) {
        skipSpace();
        boolean isNext = at < json.length && json[at] == expected;
        if (isNext) {
            at++;
        }
        return isNext;
    }

    private void skipSpace() {
        while (at < json.length && (json[at] == ' ' || json[at] == '\n' || json[at] == '\r' || json[at] == '\t')) {
            at++;
        }
    }

    private static void require(boolean isWellFormed) {
        if (!isWellFormed) {
            throw new IllegalArgumentException("not JSON");
        }
    }
}
