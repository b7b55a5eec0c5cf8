// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.resp;

import java.util.OptionalLong;

/** Parses decimal numbers as Redis does. It rejects {@code +1}, {@code 01}, {@code -0} and spaces. */
public final class Decimal {

    private static final int CHARACTERS_MAX = 20;

    private Decimal() {}

    /** Returns the number, or empty if the text is not the canonical form of a {@code long}. */
    public static OptionalLong parse(String text) {
        int length = text.length();
        int start = text.startsWith("-") ? 1 : 0;
        if (length == start || length > CHARACTERS_MAX) {
            return OptionalLong.empty();
        }
        for (int i = start; i < length; i++) {
            if (text.charAt(i) < '0' || text.charAt(i) > '9') {
                return OptionalLong.empty();
            }
        }
        boolean startsWithZero = text.charAt(start) == '0';
        if (startsWithZero && length > 1) {
            return OptionalLong.empty();
        }
        try {
            return OptionalLong.of(Long.parseLong(text));
        } catch (NumberFormatException e) {
            return OptionalLong.empty(); // outside the range of a long
        }
    }
}
