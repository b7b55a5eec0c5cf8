// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.internal.base.PlainText;
import java.util.ArrayList;
import java.util.List;

/**
 * Splits the content of an argument file into words. {@code docs/server/operations.md} has the syntax. It follows
 * the shell, but expands nothing.
 */
final class ArgumentText {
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
     * @throws IllegalArgumentException with a message that names the cause
     */
    static List<String> wordsOf(byte[] content) {
        return new ArgumentText(PlainText.decode(content)).readWords();
    }

    private List<String> readWords() {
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
        if (!PlainText.isDecoded(word.toString())) {
            throw new IllegalArgumentException("line " + line + ": " + PlainText.NOT_UTF_8);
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
        return character <= ' ' || character == NO_BREAK_SPACE;
    }
}
