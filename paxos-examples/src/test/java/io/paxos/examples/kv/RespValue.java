// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.examples.kv.redis.OptionParser;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A decoded reply in RESP2 or RESP3, with one character per byte.
 *
 * @param line the first line, such as {@code +OK} or {@code *2}
 * @param body the content of a string with its line end, or else empty
 * @param elements the content of an array or a map
 */
public record RespValue(String line, String body, List<RespValue> elements) {

    static RespValue of(String line) {
        return new RespValue(line, "", List.of());
    }

    static RespValue read(InputStream in) throws IOException {
        StringBuilder text = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the server closed the connection");
            }
            text.append((char) next);
        }
        String line = text.substring(0, text.length() - 1);
        char type = line.charAt(0);
        int length = "$=*%".indexOf(type) < 0 ? -1 : Integer.parseInt(line.substring(1));
        if (length >= 0 && (type == '$' || type == '=')) {
            return new RespValue(line, OptionParser.text(in.readNBytes(length + 2)), List.of());
        }
        List<RespValue> elements = new ArrayList<>();
        for (int i = 0; i < (type == '%' ? 2 * length : length); i++) {
            elements.add(read(in));
        }
        return new RespValue(line, "", elements);
    }

    char type() {
        return line.charAt(0);
    }

    /** Returns the content of a string. */
    public String text() {
        return body.substring(0, body.length() - 2);
    }

    /** Returns the reply as it was sent. */
    @Override
    public String toString() {
        return line + "\r\n" + body + elements.stream().map(RespValue::toString).collect(Collectors.joining());
    }
}
