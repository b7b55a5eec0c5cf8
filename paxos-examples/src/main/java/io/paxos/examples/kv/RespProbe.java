// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** Sends one command to a node, over a new connection. */
final class RespProbe {

    private static final int TIMEOUT_MILLIS = 2_000;
    private static final int REPLY_BYTES_MAX = 1 << 20;

    private RespProbe() {}

    /** Returns a local node's reply to an inline command, or an empty string if none arrives within two seconds. */
    static String ask(int port, String command) {
        try {
            return exchange(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), command, TIMEOUT_MILLIS);
        } catch (IOException e) {
            return "";
        }
    }

    /** Returns the reply to an inline command. The timeout applies to connecting and to each read. */
    static String exchange(InetSocketAddress server, String command, int timeoutMillis) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(server, timeoutMillis);
            socket.setSoTimeout(timeoutMillis);
            socket.getOutputStream().write((command + "\r\n").getBytes(StandardCharsets.UTF_8));
            socket.shutdownOutput(); // the server answers, then closes
            return new String(socket.getInputStream().readNBytes(REPLY_BYTES_MAX), StandardCharsets.UTF_8);
        }
    }

    /** Returns the value of an {@code INFO} field, or an empty string. */
    static String field(String page, String name) {
        return page.lines()
                .filter(line -> line.startsWith(name + ":"))
                .findFirst()
                .map(line -> line.substring(name.length() + 1))
                .orElse("");
    }
}
