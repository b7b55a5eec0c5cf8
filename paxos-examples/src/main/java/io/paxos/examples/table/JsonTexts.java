// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import static io.paxos.internal.base.Checks.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.internal.json.JsonSlice;
import java.util.HexFormat;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Writes JSON on one line. Each digit of a number stays, and no character can control a terminal. */
final class JsonTexts {
    static final int DEPTH_MAX = 200;

    private static final Pattern LITERAL =
            Pattern.compile("true|false|null|-?+(0|[1-9][0-9]*+)(\\.[0-9]++)?+([eE][+-]?+[0-9]++)?+");

    private JsonTexts() {}

    /** @throws IllegalArgumentException if the text is not JSON. Only a use of a part finds the faults inside it */
    static JsonSlice parse(String text) {
        return JsonSlice.of(text.getBytes(UTF_8));
    }

    /** @throws IllegalArgumentException if any part is not JSON */
    static void append(StringBuilder out, JsonSlice value, int depth) {
        checkArgument(depth < DEPTH_MAX, "the value is nested too deeply");
        if (value.isObject()) {
            appendMembers(out, value, (name, member) -> {
                appendName(out, name);
                append(out, member, depth + 1);
            });
        } else if (value.isArray()) {
            appendElements(out, value, element -> append(out, element, depth + 1));
        } else if (value.isText()) {
            appendText(out, value.content());
        } else {
            String literal = value.content();
            checkArgument(LITERAL.matcher(literal).matches(), "the value is not JSON; a text needs quotation marks");
            out.append(literal);
        }
    }

    static void appendMembers(StringBuilder out, JsonSlice object, BiConsumer<String, JsonSlice> each) {
        int first = out.append('{').length();
        object.distinctMembers().forEach((name, member) -> {
            out.append(out.length() > first ? "," : "");
            each.accept(name, member);
        });
        out.append('}');
    }

    static void appendElements(StringBuilder out, JsonSlice array, Consumer<JsonSlice> each) {
        int first = out.append('[').length();
        for (JsonSlice element : array.elements()) {
            out.append(out.length() > first ? "," : "");
            each.accept(element);
        }
        out.append(']');
    }

    static void appendName(StringBuilder out, String name) {
        appendText(out, name);
        out.append(':');
    }

    static void appendText(StringBuilder out, String text) {
        out.append('"');
        for (int i = 0; i < text.length(); ) {
            int point = text.codePointAt(i);
            i += Character.charCount(point);
            int escape = "\"\\\n\r\t".indexOf(point);
            if (escape >= 0) {
                out.append('\\').append("\"\\nrt".charAt(escape));
            } else if (isVisible(point)) {
                out.appendCodePoint(point);
            } else {
                for (char unit : Character.toChars(point)) {
                    out.append("\\u").append(HexFormat.of().toHexDigits(unit));
                }
            }
        }
        out.append('"');
    }

    private static boolean isVisible(int point) {
        return switch (Character.getType(point)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR -> false;
            default -> true;
        };
    }
}
