// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.resp;

import static java.util.HexFormat.isHexDigit;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Splits a typed line into words, as Redis does. Double quotes allow escapes, and single quotes allow only {@code \'}.
 */
final class InlineCommand {

    private static final byte[] HTTP_1 = "HTTP/1.".getBytes(StandardCharsets.US_ASCII);

    private final byte[] line;
    private int position;

    private InlineCommand(byte[] line) {
        this.line = line;
    }

    /**
     * Returns the words of the line. A blank line has none.
     *
     * @throws ParseException if a quote is not closed, or text follows a closing quote without a space
     */
    static List<byte[]> split(byte[] line) throws ParseException {
        InlineCommand command = new InlineCommand(line);
        List<byte[]> words = new ArrayList<>();
        while (command.skipBlanks()) {
            words.add(command.readWord());
        }
        return words;
    }

    /**
     * Returns whether the line begins an HTTP request, which a web page can make a browser send. Otherwise {@code DEL
     * /config HTTP/1.1} would delete a key.
     */
    static boolean isHttpRequest(byte[] line) {
        int end = line.length;
        while (end > 0 && isBlank(line[end - 1])) {
            end--;
        }
        int start = end - HTTP_1.length - 1;
        return start >= 0
                && Arrays.equals(line, start, end - 1, HTTP_1, 0, HTTP_1.length)
                && (line[end - 1] == '0' || line[end - 1] == '1');
    }

    private boolean skipBlanks() {
        while (position < line.length && isBlank(line[position])) {
            position++;
        }
        return position < line.length;
    }

    private byte[] readWord() throws ParseException {
        ByteArrayOutputStream word = new ByteArrayOutputStream();
        while (position < line.length && !isBlank(line[position])) {
            byte b = line[position++];
            if (b == '"' || b == '\'') {
                readQuoted(b, word);
                if (position < line.length && !isBlank(line[position])) {
                    throw new ParseException("unbalanced quotes", position);
                }
            } else {
                word.write(b);
            }
        }
        return word.toByteArray();
    }

    private void readQuoted(byte quote, ByteArrayOutputStream word) throws ParseException {
        while (position < line.length) {
            byte b = line[position++];
            if (b == quote) {
                return;
            }
            boolean escapes = b == '\\' && position < line.length && (quote == '"' || line[position] == '\'');
            word.write(escapes ? readEscape() : b);
        }
        throw new ParseException("unbalanced quotes", position);
    }

    private int readEscape() {
        byte b = line[position++];
        if (b == 'x' && position + 1 < line.length && isHexDigit(line[position]) && isHexDigit(line[position + 1])) {
            int value = Character.digit(line[position], 16) * 16 + Character.digit(line[position + 1], 16);
            position += 2;
            return value;
        }
        return switch (b) {
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'b' -> '\b';
            case 'a' -> 7;
            default -> b;
        };
    }

    private static boolean isBlank(byte b) {
        return b == ' ' || (b >= '\t' && b <= '\r') || b == 0;
    }
}
