// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.resp;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** Sends one command to a node, over a new connection. */
public final class RespProbe {

    private static final int TIMEOUT_MILLIS = 2_000;
    private static final int REPLY_BYTES_MAX = 1 << 20;

    private RespProbe() {}

    /** Returns a local node's reply to an inline command, or an empty string if none arrives within two seconds. */
    public static String ask(int port, String command) {
        try {
            return exchange(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), command, TIMEOUT_MILLIS);
        } catch (IOException e) {
            return "";
        }
    }

    /** Returns the reply to an inline command. The timeout applies to connecting and to each read. */
    public static String exchange(InetSocketAddress server, String command, int timeoutMillis) throws IOException {
        try (Socket socket = send(server, command, timeoutMillis)) {
            socket.shutdownOutput(); // the server answers, then closes
            return new String(socket.getInputStream().readNBytes(REPLY_BYTES_MAX), StandardCharsets.UTF_8);
        }
    }

    /** Sends an inline command. The caller reads the reply from the returned socket, and closes it. */
    public static Socket send(InetSocketAddress server, String command, int timeoutMillis) throws IOException {
        Socket socket = new Socket();
        try {
            socket.connect(server, timeoutMillis);
            socket.setSoTimeout(timeoutMillis);
            socket.getOutputStream().write((command + "\r\n").getBytes(StandardCharsets.UTF_8));
            return socket;
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }
}
