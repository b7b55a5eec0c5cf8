// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/**
 * An HTTP response.
 *
 * @param status the code and its phrase, such as {@code 200 OK}
 * @param type the media type, without the character set
 */
record HttpReply(String status, String type, String body) {
    private static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern(
                    "EEE, dd MMM uuuu HH:mm:ss 'GMT'", Locale.US)
            .withZone(ZoneOffset.UTC);

    static HttpReply ok(String type, String body) {
        return new HttpReply("200 OK", type, body);
    }

    static HttpReply text(String status, String text) {
        return new HttpReply(status, "text/plain", text + "\n");
    }

    /** Encodes the response. The answer to a {@code HEAD} request must not have a body. */
    byte[] encode(boolean withBody, Instant now) {
        return String.join(
                        "\r\n",
                        "HTTP/1.1 " + status,
                        "Date: " + DATE.format(now),
                        "Content-Type: " + type + "; charset=utf-8",
                        "Content-Length: " + body.getBytes(UTF_8).length,
                        "Allow: GET, HEAD",
                        "Cache-Control: no-store",
                        "Content-Security-Policy: default-src 'none'; style-src 'unsafe-inline'; img-src data:",
                        "X-Content-Type-Options: nosniff",
                        "Connection: close",
                        "",
                        withBody ? body : "")
                .getBytes(UTF_8);
    }
}
