// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.report;

import io.paxos.internal.base.PlainText;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Collects the fields of {@code INFO} with their types, and writes them in the format of Redis or as JSON. */
public final class InfoWriter {
    private static final Pattern NOT_IN_NAME = Pattern.compile("[^\\w.-]");

    private final StringBuilder text = new StringBuilder();
    private final Map<String, Object> fields = new LinkedHashMap<>();

    /** Begins a section. The JSON form has no sections. */
    public void section(String title) {
        text.append(text.isEmpty() ? "" : "\r\n").append("# ").append(title).append("\r\n");
    }

    /** Adds a field. In the text, a boolean is {@code yes} or {@code no}, and an empty optional is {@code none}. */
    public void field(String name, Object value) {
        add(name, value, format(value));
    }

    /** Adds a field with named parts. The text has the form {@code a=1,b=2}. */
    public void parts(String name, Map<?, ?> parts) {
        String joined = parts.entrySet().stream()
                .map(part -> part.getKey() + "=" + format(part.getValue()))
                .collect(Collectors.joining(","));
        add(name, parts, joined);
    }

    /** Returns the reply to {@code INFO}. */
    public String text() {
        return text.toString();
    }

    /** Returns the values by name, in their order. */
    public Map<String, Object> values() {
        return Collections.unmodifiableMap(fields);
    }

    /** Returns the fields with further ones, which replace those of the same name. The copy has no sections. */
    public InfoWriter with(Map<String, ?> more) {
        Map<String, Object> all = new LinkedHashMap<>(fields);
        more.forEach((name, value) -> all.put(name, Objects.requireNonNullElse(value, Optional.empty())));
        InfoWriter merged = new InfoWriter();
        all.forEach((name, value) -> {
            if (value instanceof Map<?, ?> parts) {
                merged.parts(name, parts);
            } else {
                merged.field(name, value);
            }
        });
        return merged;
    }

    /** Returns one JSON object. */
    public String json() {
        return JsonText.of(fields);
    }

    private void add(String name, Object value, String formatted) {
        fields.put(name, value);
        text.append(NOT_IN_NAME.matcher(name).replaceAll("_"))
                .append(':')
                .append(withNamedParts(PlainText.oneLine(formatted)))
                .append("\r\n");
    }

    /**
     * Replaces a comma with a semicolon where it would leave a part without a name. Clients split a value that contains
     * {@code ,} and {@code =} into {@code name=value} parts, and some fail on any other part.
     */
    private static String withNamedParts(String value) {
        if (!value.contains("=")) {
            return value;
        }
        String[] parts = value.split(",", -1);
        StringBuilder joined = new StringBuilder(parts[0]);
        for (int i = 1; i < parts.length; i++) {
            boolean separatesNamedParts = parts[i].contains("=") && joined.indexOf("=") >= 0;
            joined.append(separatesNamedParts ? ',' : ';').append(parts[i]);
        }
        return joined.toString();
    }

    private static String format(@Nullable Object value) {
        if (value == null) {
            return "none";
        }
        if (value instanceof Boolean flag) {
            return flag ? "yes" : "no";
        }
        return value instanceof Optional<?> optional
                ? optional.map(InfoWriter::format).orElse("none")
                : value.toString();
    }
}
