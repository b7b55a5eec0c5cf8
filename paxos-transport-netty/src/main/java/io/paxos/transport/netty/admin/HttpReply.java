// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/**
 * An HTTP response.
 *
 * @param status the code and its phrase, such as {@code 200 OK}
 * @param type the media type, without the character set
 * @param allowsPost whether the path accepts {@code POST}
 */
record HttpReply(String status, String type, String body, boolean allowsPost) {
    private static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern(
                    "EEE, dd MMM uuuu HH:mm:ss 'GMT'", Locale.US)
            .withZone(ZoneOffset.UTC);

    static HttpReply ok(String type, String body) {
        return new HttpReply("200 OK", type, body, false);
    }

    static HttpReply text(String status, String text) {
        return new HttpReply(status, "text/plain", text + "\n", false);
    }

    static HttpReply unavailable(String text) {
        return text("503 Service Unavailable", text);
    }

    HttpReply allowingPost() {
        return new HttpReply(status, type, body, true);
    }

    CompletableFuture<HttpReply> now() {
        return CompletableFuture.completedFuture(this);
    }

    /** Encodes the response. The answer to a {@code HEAD} request must not have a body. */
    byte[] encode(boolean withBody, Instant now) {
        return String.join(
                        "\r\n",
                        "HTTP/1.1 " + status,
                        "Date: " + DATE.format(now),
                        "Content-Type: " + type + "; charset=utf-8",
                        "Content-Length: " + body.getBytes(UTF_8).length,
                        "Server: paxos-admin",
                        allowsPost ? "Allow: GET, HEAD, POST\r\nWWW-Authenticate: Bearer" : "Allow: GET, HEAD",
                        "Cache-Control: no-store",
                        "Content-Security-Policy: default-src 'none'; style-src 'unsafe-inline'; img-src data:",
                        "X-Content-Type-Options: nosniff",
                        "Connection: close",
                        "",
                        withBody ? body : "")
                .getBytes(UTF_8);
    }
}
