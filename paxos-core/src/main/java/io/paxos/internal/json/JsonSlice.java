// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import static io.paxos.internal.base.Checks.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One value of a JSON text. It parses only the parts that the caller asks for, and needs no Jackson. A method that
 * meets a malformed part throws an {@link IllegalArgumentException}. Immutable.
 */
public final class JsonSlice {
    private final byte[] json;
    private final int start;
    private final int end;

    private JsonSlice(byte[] json, int start) {
        this.json = json;
        this.start = start;
        this.end = endOfValue(start);
    }

    /** Returns the value of a whole text, and keeps the array. */
    public static JsonSlice of(byte[] json) {
        var value = new JsonSlice(json, skipSpace(json, 0));
        require(skipSpace(json, value.end) == json.length);
        return value;
    }

    public boolean isNull() {
        return json[start] == 'n' && content().equals("null");
    }

    public boolean isText() {
        return json[start] == '"';
    }

    public boolean isObject() {
        return json[start] == '{';
    }

    public boolean isArray() {
        return json[start] == '[';
    }

    /** Returns the fields of an object, in their order. */
    public Map<String, JsonSlice> members() {
        return members(false);
    }

    /** Like {@link #members}, but refuses an object that has a name twice. */
    public Map<String, JsonSlice> distinctMembers() {
        return members(true);
    }

    private Map<String, JsonSlice> members(boolean mustBeDistinct) {
        require(isObject());
        Map<String, JsonSlice> members = new LinkedHashMap<>();
        for (int at = skipSpace(json, start + 1); byteAt(at) != '}'; ) {
            var name = new JsonSlice(json, members.isEmpty() ? at : after(',', at));
            require(name.isText());
            var value = new JsonSlice(json, after(':', skipSpace(json, name.end)));
            if (members.put(name.content(), value) != null && mustBeDistinct) {
                throw new IllegalArgumentException("the field " + name.content() + " occurs twice");
            }
            at = skipSpace(json, value.end);
        }
        return members;
    }

    public List<JsonSlice> elements() {
        require(isArray());
        List<JsonSlice> elements = new ArrayList<>();
        for (int at = skipSpace(json, start + 1); byteAt(at) != ']'; ) {
            elements.add(new JsonSlice(json, elements.isEmpty() ? at : after(',', at)));
            at = skipSpace(json, elements.getLast().end);
        }
        return elements;
    }

    /** Returns a text without its quotation marks and escapes, and any other value as it is written. */
    public String content() {
        if (!isText()) {
            return new String(json, start, end - start, UTF_8);
        }
        String written = new String(json, start + 1, end - start - 2, UTF_8);
        return written.indexOf('\\') < 0 ? written : unescape(written);
    }

    private static String unescape(String written) {
        var text = new StringBuilder();
        int at = 0;
        while (at < written.length()) {
            char next = written.charAt(at++);
            if (next != '\\') {
                text.append(next);
            } else if (written.charAt(at) == 'u') {
                require(at + 5 <= written.length());
                text.append((char) HexFormat.fromHexDigits(written, at + 1, at + 5));
                at += 5;
            } else {
                int index = "\"\\/bfnrt".indexOf(written.charAt(at++));
                require(index >= 0);
                text.append("\"\\/\b\f\n\r\t".charAt(index));
            }
        }
        return text.toString();
    }

    /** Returns an object with these fields, in the format of this value. */
    public JsonSlice withMembers(Map<String, JsonSlice> members) {
        var out = new ByteArrayOutputStream(json.length + 16);
        out.write('{');
        members.forEach((name, value) -> {
            separate(out);
            out.writeBytes(quote(name).getBytes(UTF_8));
            out.write(':');
            value.writeTo(out);
        });
        out.write('}');
        return of(finish(out));
    }

    /** Returns an array with these elements, in the format of this value. */
    public JsonSlice withElements(List<JsonSlice> elements) {
        var out = new ByteArrayOutputStream();
        out.write('[');
        for (JsonSlice element : elements) {
            separate(out);
            element.writeTo(out);
        }
        out.write(']');
        return of(finish(out));
    }

    /** Returns this value as a whole text. It keeps the final line feed, which marks format 2 of {@link TableJson}. */
    public byte[] toBytes() {
        var out = new ByteArrayOutputStream(end - start + 1);
        writeTo(out);
        return finish(out);
    }

    private void writeTo(ByteArrayOutputStream out) {
        out.write(json, start, end - start);
    }

    private byte[] finish(ByteArrayOutputStream out) {
        if (json[json.length - 1] == '\n') {
            out.write('\n');
        }
        return out.toByteArray();
    }

    private static void separate(ByteArrayOutputStream out) {
        if (out.size() > 1) {
            out.write(',');
        }
    }

    private static String quote(String name) {
        var text = new StringBuilder("\"");
        for (int i = 0; i < name.length(); i++) {
            char next = name.charAt(i);
            if (next < ' ' || Character.isSurrogate(next)) {
                text.append("\\u").append(HexFormat.of().withUpperCase().toHexDigits(next));
            } else {
                text.append(next == '"' || next == '\\' ? "\\" : "").append(next);
            }
        }
        return text.append('"').toString();
    }

    private int endOfValue(int first) {
        int at = first;
        if (byteAt(at) != '"' && json[at] != '{' && json[at] != '[') {
            while (at < json.length && json[at] > ' ' && ",:]}[{\"".indexOf(json[at]) < 0) {
                at++;
            }
            require(at > first);
            return at;
        }
        int depth = 0;
        do {
            switch (byteAt(at++)) {
                case '"' -> at = endOfText(at);
                case '{', '[' -> depth++;
                case '}', ']' -> depth--;
                default -> {}
            }
        } while (depth > 0);
        return at;
    }

    private int endOfText(int first) {
        int at = first;
        while (byteAt(at) != '"') {
            at += json[at] == '\\' ? 2 : 1;
        }
        return at + 1;
    }

    private int after(char expected, int at) {
        require(byteAt(at) == expected);
        return skipSpace(json, at + 1);
    }

    private byte byteAt(int at) {
        require(at < json.length);
        return json[at];
    }

    private static int skipSpace(byte[] json, int first) {
        int at = first;
        while (at < json.length && (json[at] == ' ' || json[at] == '\n' || json[at] == '\r' || json[at] == '\t')) {
            at++;
        }
        return at;
    }

    private static void require(boolean isWellFormed) {
        checkArgument(isWellFormed, "the value is not JSON of the expected form");
    }
}
