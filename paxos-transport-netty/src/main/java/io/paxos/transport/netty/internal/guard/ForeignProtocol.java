// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.guard;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Guesses the protocol of an unexpected connection from its first bytes, for the log. */
public final class ForeignProtocol {

    /** Maximum number of received bytes in a log line. */
    public static final int SHOWN_BYTES_MAX = 16;

    private static final List<Map.Entry<String, String>> PROTOCOL_BY_PREFIX = List.of(
            Map.entry("SSH-", "SSH"),
            Map.entry("GET ", "HTTP"),
            Map.entry("POST", "HTTP"),
            Map.entry("PUT ", "HTTP"),
            Map.entry("HEAD", "HTTP"),
            Map.entry("DELE", "HTTP"),
            Map.entry("OPTI", "HTTP"),
            Map.entry("PATC", "HTTP"),
            Map.entry("CONN", "HTTP"),
            Map.entry("HTTP", "HTTP"),
            Map.entry("PRI ", "HTTP/2"),
            Map.entry("PROX", "the PROXY protocol"),
            Map.entry("\r\n\r\n", "the PROXY protocol"),
            Map.entry("PING", "a Redis client"),
            Map.entry("INFO", "a Redis client"),
            Map.entry("AUTH", "a Redis client"),
            Map.entry("QUIT", "a Redis client"));

    private static final int TLS_HANDSHAKE = 0x16;
    private static final int TLS_MAJOR = 0x03;

    private ForeignProtocol() {}

    /** Names the likely protocol and shows the first received bytes, but no password after {@code AUTH}. */
    public static String describe(byte[] received) {
        String text = new String(received, StandardCharsets.ISO_8859_1);
        Matcher login = Pattern.compile("(?i)AUTH").matcher(text);
        byte[] firstBytes = login.find() ? Arrays.copyOf(received, login.end()) : received;
        for (Map.Entry<String, String> prefix : PROTOCOL_BY_PREFIX) {
            if (text.startsWith(prefix.getKey())) {
                return "it looks like " + prefix.getValue() + ": " + formatBytes(firstBytes);
            }
        }
        if (firstBytes.length >= 2 && firstBytes[0] == TLS_HANDSHAKE && firstBytes[1] == TLS_MAJOR) {
            return "it looks like TLS: " + formatBytes(firstBytes);
        }
        if (firstBytes.length >= 2 && firstBytes[0] == '*' && firstBytes[1] >= '0' && firstBytes[1] <= '9') {
            return "it looks like a Redis client: " + formatBytes(firstBytes);
        }
        return "it uses an unknown protocol: " + formatBytes(firstBytes);
    }

    /** Formats printable bytes as text, and others in hexadecimal. */
    private static String formatBytes(byte[] firstBytes) {
        StringBuilder text = new StringBuilder("'");
        StringBuilder digits = new StringBuilder("bytes");
        boolean printable = true;
        for (int i = 0; i < firstBytes.length && i < SHOWN_BYTES_MAX; i++) {
            byte b = firstBytes[i];
            digits.append(String.format(" %02x", b));
            if (b == '\r' || b == '\n') {
                text.append(b == '\r' ? "\\r" : "\\n");
            } else {
                printable &= b >= ' ' && b <= '~';
                text.append((char) b);
            }
        }
        return printable ? text.append('\'').toString() : digits.toString();
    }
}
