// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.guard;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Guesses the protocol of an unexpected connection from its first bytes, for the log. */
public final class ForeignProtocol {

    /** Maximum number of received bytes in a log line. */
    public static final int SHOWN_BYTES_MAX = 16;

    /** No two patterns match the same text, so their order has no effect. */
    private static final Map<String, Pattern> PREFIXES_BY_PROTOCOL = Map.of(
            "SSH", Pattern.compile("SSH-"),
            "HTTP", Pattern.compile("GET |POST|PUT |HEAD|DELE|OPTI|PATC|CONN|HTTP"),
            "HTTP/2", Pattern.compile("PRI "),
            "TLS", Pattern.compile("\\x16\\x03"),
            "the PROXY protocol", Pattern.compile("PROX|\r\n\r\n"),
            "a Redis client", Pattern.compile("PING|INFO|AUTH|QUIT|\\*[0-9]"));

    private ForeignProtocol() {}

    /** Names the likely protocol and shows the first received bytes, but no password after {@code AUTH}. */
    public static String describe(byte[] received) {
        String text = new String(received, StandardCharsets.ISO_8859_1);
        Matcher login = Pattern.compile("(?i)AUTH").matcher(text);
        byte[] firstBytes = login.find() ? Arrays.copyOf(received, login.end()) : received;
        for (Map.Entry<String, Pattern> protocol : PREFIXES_BY_PROTOCOL.entrySet()) {
            if (protocol.getValue().matcher(text).lookingAt()) {
                return "it looks like " + protocol.getKey() + ": " + formatBytes(firstBytes);
            }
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
