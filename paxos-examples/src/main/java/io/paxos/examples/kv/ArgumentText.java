// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.examples.login.SecretText;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Splits the content of an argument file into words. {@code docs/server/operations.md} has the syntax. It follows
 * the shell, but expands nothing.
 */
final class ArgumentText {
    private static final char BYTE_ORDER_MARK = 0xfeff;
    private static final char REPLACEMENT_CHARACTER = 0xfffd;
    private static final char NO_BREAK_SPACE = 0xa0;

    private final String text;
    private int position;
    private int line = 1;

    private ArgumentText(String text) {
        this.text = text.replace("\r\n", "\n").replace('\r', '\n');
    }

    /**
     * Returns the words.
     *
     * @throws IllegalArgumentException with a message that begins with the line's number
     */
    static List<String> wordsOf(byte[] content) {
        return new ArgumentText(decode(content)).readWords();
    }

    private static String decode(byte[] content) {
        if (!SecretText.charsetOf(content).equals(StandardCharsets.UTF_8)) {
            return new String(content, StandardCharsets.UTF_16);
        }
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(content))
                    .toString();
        } catch (CharacterCodingException otherEncoding) {
            return new String(content, Charset.defaultCharset());
        }
    }

    private List<String> readWords() {
        if (text.indexOf(0) >= 0) {
            throw notText();
        }
        List<String> words = new ArrayList<>();
        while (hasNext()) {
            if (isSeparator(text.charAt(position))) {
                line += text.charAt(position++) == '\n' ? 1 : 0;
            } else if (text.charAt(position) == '#') {
                int end = text.indexOf('\n', position);
                position = end < 0 ? text.length() : end;
            } else {
                words.add(readWord());
            }
        }
        return words;
    }

    private String readWord() {
        StringBuilder word = new StringBuilder();
        while (hasNext() && !isSeparator(text.charAt(position))) {
            char next = text.charAt(position++);
            if (next == '"' || next == '\'') {
                readQuoted(next, word);
            } else {
                word.append(next);
            }
        }
        if (word.indexOf(String.valueOf(REPLACEMENT_CHARACTER)) >= 0) {
            throw notText();
        }
        return word.toString();
    }

    private void readQuoted(char quote, StringBuilder word) {
        while (hasNext() && text.charAt(position) != '\n') {
            char next = text.charAt(position++);
            if (next == quote) {
                return;
            }
            boolean isEscape = next == '\\' && position < text.length() && "\\\"'".indexOf(text.charAt(position)) >= 0;
            word.append(isEscape ? text.charAt(position++) : next);
        }
        throw new IllegalArgumentException("line " + line + ": the quote " + quote + " is not closed");
    }

    /** Skips each backslash that ends a line, with its line break, and returns whether a character follows. */
    private boolean hasNext() {
        while (position < text.length() && text.charAt(position) == '\\') {
            int end = position + 1;
            while (end < text.length() && (text.charAt(end) == ' ' || text.charAt(end) == '\t')) {
                end++;
            }
            if (end < text.length() && text.charAt(end) != '\n') {
                return true;
            }
            position = end + 1;
            line++;
        }
        return position < text.length();
    }

    private static boolean isSeparator(char character) {
        return character <= ' ' || character == NO_BREAK_SPACE || character == BYTE_ORDER_MARK;
    }

    private IllegalArgumentException notText() {
        return new IllegalArgumentException("line " + line + ": the text is not UTF-8; save the file as UTF-8");
    }
}
