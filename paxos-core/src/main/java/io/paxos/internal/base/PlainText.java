// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

import static io.paxos.internal.base.Checks.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Handles the text that people type and save, and the text that they get to read. */
public final class PlainText {
    /** The message for a file in another encoding. */
    public static final String NOT_UTF_8 =
            "the text is not UTF-8, but probably UTF-16 or a code page of Windows; save the file as UTF-8";

    private static final char BYTE_ORDER_MARK = 0xfeff;
    private static final char REPLACEMENT_CHARACTER = 0xfffd;

    private static final Pattern LEADING_MARK = Pattern.compile("(?m)^\\x{feff}+");
    private static final Pattern BREAK = Pattern.compile("[\\t\\v]");
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}]");

    private PlainText() {}

    /**
     * Returns a text that cannot begin another line, or control a terminal. Line breaks and tabs become spaces, and
     * other invisible characters become question marks.
     */
    public static String oneLine(String text) {
        return INVISIBLE.matcher(BREAK.matcher(text).replaceAll(" ")).replaceAll("?");
    }

    /** Applies {@link #oneLine} to each line, and joins the lines with line feeds. */
    public static String printableLines(String text) {
        return text.lines().map(PlainText::oneLine).collect(Collectors.joining("\n"));
    }

    /** Removes what editors and shells put around a value: line ends, spaces of any width, and byte order marks. */
    public static String trim(String value) {
        int start = 0;
        int end = value.length();
        while (start < end && isPadding(value.charAt(start))) {
            start++;
        }
        while (start < end && isPadding(value.charAt(end - 1))) {
            end--;
        }
        return value.substring(start, end);
    }

    private static boolean isPadding(char character) {
        return Character.isWhitespace(character) || Character.isSpaceChar(character) || character == BYTE_ORDER_MARK;
    }

    /**
     * Decodes a file as UTF-8, without its byte order mark. A further mark shows where two files were joined, and
     * separates them. A malformed byte passes, because it does no harm in a comment. So pass each value to
     * {@link #isDecoded}.
     *
     * @throws IllegalArgumentException if the file has a zero byte, as UTF-16 does
     */
    public static String decode(byte[] file) {
        String text = new String(file, UTF_8);
        checkArgument(text.indexOf(0) < 0, NOT_UTF_8);
        return LEADING_MARK.matcher(text).replaceAll("").replace(BYTE_ORDER_MARK, '\n');
    }

    /** Returns whether this part of a {@linkplain #decode decoded} file had no malformed byte. */
    public static boolean isDecoded(String value) {
        return value.indexOf(REPLACEMENT_CHARACTER) < 0;
    }
}
