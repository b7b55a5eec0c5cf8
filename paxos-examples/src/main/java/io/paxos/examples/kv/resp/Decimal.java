// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.resp;

import java.util.OptionalLong;
import java.util.regex.Pattern;

/** Parses decimal numbers as Redis does. It rejects {@code +1}, {@code 01}, {@code -0} and spaces. */
public final class Decimal {

    private static final Pattern CANONICAL = Pattern.compile("0|-?[1-9][0-9]{0,18}");

    private Decimal() {}

    /** Returns the number, or empty if the text is not the canonical form of a {@code long}. */
    public static OptionalLong parse(String text) {
        try {
            return CANONICAL.matcher(text).matches() ? OptionalLong.of(Long.parseLong(text)) : OptionalLong.empty();
        } catch (NumberFormatException e) {
            return OptionalLong.empty(); // outside the range of a long
        }
    }
}
