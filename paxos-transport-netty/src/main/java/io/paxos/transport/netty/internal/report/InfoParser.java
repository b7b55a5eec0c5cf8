// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.report;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Splits an {@code INFO} reply into its fields. Ignores text that is not a field. */
public final class InfoParser {

    private static final Pattern NUMBER = Pattern.compile("0|[1-9][0-9]{0,17}");

    private InfoParser() {}

    /** Returns the fields of a reply, which are lines of the form {@code name:value}, in their order. */
    public static Map<String, String> fields(String reply) {
        return split(reply.lines(), ":");
    }

    /** Returns the value of one field, or an empty string. */
    public static String field(String reply, String name) {
        return fields(reply).getOrDefault(name, "");
    }

    /** Returns the parts of a value of the form {@code a=1,b=2}, in their order. */
    public static Map<String, String> parts(String value) {
        return split(Stream.of(value.split(",")), "=");
    }

    /** Returns the value of up to 18 decimal digits without a leading zero, or empty for any other text. */
    public static OptionalLong number(String text) {
        return NUMBER.matcher(text).matches() ? OptionalLong.of(Long.parseLong(text)) : OptionalLong.empty();
    }

    private static Map<String, String> split(Stream<String> entries, String separator) {
        Map<String, String> values = new LinkedHashMap<>();
        entries.map(entry -> entry.split(separator, 2))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> values.put(pair[0], pair[1]));
        return values;
    }
}
