// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * An HTTP response.
 *
 * @param status the code and its phrase, such as {@code 200 OK}
 * @param type the media type, without the character set
 */
record HttpReply(String status, String type, String body) {
    static HttpReply ok(String type, String body) {
        return new HttpReply("200 OK", type, body);
    }

    static HttpReply text(String status, String text) {
        return new HttpReply(status, "text/plain", text + "\n");
    }

    /** Encodes the response. The answer to a {@code HEAD} request must not have a body. */
    byte[] encode(boolean withBody) {
        return String.join(
                        "\r\n",
                        "HTTP/1.1 " + status,
                        "Content-Type: " + type + "; charset=utf-8",
                        "Content-Length: " + body.getBytes(UTF_8).length,
                        "Allow: GET",
                        "Cache-Control: no-store",
                        "Content-Security-Policy: default-src 'none'; style-src 'unsafe-inline'; img-src data:",
                        "X-Content-Type-Options: nosniff",
                        "Connection: close",
                        "",
                        withBody ? body : "")
                .getBytes(UTF_8);
    }
}
