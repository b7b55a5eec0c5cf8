// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.util.ByteProcessor;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads one HTTP/1.1 request from pieces of any size. It also accepts a request without {@code Host}, because the
 * health checks of some load balancers omit that header. Netty's parser would add {@code netty-codec-http} to the
 * dependencies of every application. Not thread-safe.
 */
final class HttpRequestParser {

    private static final int HEAD_BYTES_MAX = 32 << 10;
    private static final int BODY_BYTES_MAX = 16 << 10;
    private static final Pattern REQUEST_LINE =
            Pattern.compile("(?<method>[A-Z]++) (?:http://[^/ ]++)?(?<path>/[^? ]*+)[^ ]*+ HTTP/1\\.[01]\r?\n");
    private static final Pattern END_OF_HEAD = Pattern.compile("\n\r?\n");

    /** A request that cannot be served. */
    static final class BadRequestException extends Exception {
        private static final long serialVersionUID = 1L;

        private final String status;

        BadRequestException(String status, String explanation) {
            super(explanation);
            this.status = status;
        }

        HttpReply reply() {
            return HttpReply.text(status, String.valueOf(getMessage()));
        }
    }

    /** Holds one byte per character. */
    private final StringBuilder received = new StringBuilder();

    private @Nullable HttpRequest head;
    private int bodyStart;
    private int bodyBytes;

    /**
     * Adds bytes. Do not call it again after it has returned a request, or has thrown.
     *
     * @return null if the request is not complete yet
     */
    @Nullable
    HttpRequest add(ByteBuf bytes) throws BadRequestException {
        if (received.isEmpty()) {
            int start = bytes.forEachByte(ByteProcessor.FIND_NON_CRLF);
            bytes.readerIndex(start < 0 ? bytes.writerIndex() : start);
        }
        int searchFrom = Math.max(0, received.length() - 2);
        received.append(bytes.toString(ISO_8859_1));
        if (head == null) {
            head = findHead(searchFrom);
        }
        if (head == null || received.length() < bodyStart + bodyBytes) {
            return null;
        }
        String body =
                new String(received.substring(bodyStart, bodyStart + bodyBytes).getBytes(ISO_8859_1), UTF_8);
        return new HttpRequest(head.method(), head.path(), head.authorization(), head.hasOrigin(), body);
    }

    /** Returns whether the reply may have a body, even if the request is malformed. */
    boolean wantsBody() {
        return received.lastIndexOf("HEAD ", 0) < 0;
    }

    private @Nullable HttpRequest findHead(int searchFrom) throws BadRequestException {
        if (!received.isEmpty() && !Character.isUpperCase(received.charAt(0))) {
            throw notHttp();
        }
        Matcher end = END_OF_HEAD.matcher(received);
        boolean isComplete = end.find(searchFrom);
        if ((isComplete ? end.end() : received.length()) > HEAD_BYTES_MAX) {
            throw new BadRequestException("431 Request Header Fields Too Large", "the request exceeds 32 KiB");
        }
        if (!isComplete) {
            return null;
        }
        bodyStart = end.end();
        Matcher line = REQUEST_LINE.matcher(received).region(0, bodyStart);
        if (!line.lookingAt()) {
            throw notHttp();
        }
        int headersStart = line.end();
        Map<String, String> headers = headersOf(received.substring(headersStart, end.end()));
        HttpRequest request = new HttpRequest(
                line.group("method"),
                line.group("path"),
                headers.getOrDefault("authorization", ""),
                headers.containsKey("origin"),
                "");
        bodyBytes = request.isPost() ? bodyLength(headers) : 0;
        return request;
    }

    /** Replaces the value of a repeated header, so that it is neither a valid length nor a valid secret. */
    private static Map<String, String> headersOf(String lines) {
        Map<String, String> headers = new HashMap<>();
        lines.lines()
                .map(line -> line.split(":", 2))
                .filter(parts -> parts.length == 2)
                .forEach(parts -> headers.merge(
                        parts[0].strip().toLowerCase(Locale.ROOT), parts[1].strip(), (first, second) -> "(repeated)"));
        return headers;
    }

    private static int bodyLength(Map<String, String> headers) throws BadRequestException {
        String length = headers.getOrDefault("content-length", "0");
        if (headers.containsKey("transfer-encoding") || !length.matches("[0-9]{1,18}")) {
            throw new BadRequestException("411 Length Required", "send the body with one Content-Length header");
        }
        if (Long.parseLong(length) > BODY_BYTES_MAX) {
            throw new BadRequestException("413 Content Too Large", "the body exceeds 16 KiB");
        }
        return Integer.parseInt(length);
    }

    private static BadRequestException notHttp() {
        return new BadRequestException("400 Bad Request", "this port speaks HTTP/1.1 without TLS");
    }
}
