// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * A client that classifies each command as acknowledged, refused or unknown.
 * Only {@link #callUntilAnswered} repeats a command.
 */
final class KvClient implements AutoCloseable {

    /** The outcome of a command. */
    enum Outcome {
        /** The command was applied, and its reply arrived. */
        ACKNOWLEDGED,
        /** The command was not applied and never will be. */
        REFUSED,
        /** The command may have been applied. */
        UNKNOWN
    }

    /**
     * The outcome of a command and its reply.
     *
     * @param reply the reply, or a description of the connection failure
     */
    record Answer(Outcome outcome, String reply) {}

    private static final int TIMEOUT_MILLIS = 15_000;

    private @Nullable Socket socket;
    private int connectedTo;
    private final InetAddress host;

    KvClient() {
        this(InetAddress.getLoopbackAddress());
    }

    KvClient(InetAddress host) {
        this.host = host;
    }

    /** Sends an inline command to that port and waits for its reply. */
    Answer call(int port, String command) {
        return send(port, (command + "\r\n").getBytes(StandardCharsets.US_ASCII));
    }

    /** Repeats an idempotent command until it is acknowledged, and returns the reply. */
    String callUntilAnswered(int port, String command) {
        Answer[] last = new Answer[1];
        try {
            KvCluster.await("answer to " + command, () -> {
                last[0] = call(port, command);
                return last[0].outcome() == Outcome.ACKNOWLEDGED;
            });
        } catch (AssertionError timeout) {
            throw new AssertionError(command + " ended with " + last[0], timeout);
        }
        return last[0].reply();
    }

    /** Sends a SET whose value may be too long for an inline command. */
    Answer set(int port, String key, String value) {
        String command = "*3\r\n$3\r\nSET\r\n$" + key.length() + "\r\n" + key + "\r\n$" + value.length() + "\r\n"
                + value + "\r\n";
        return send(port, command.getBytes(StandardCharsets.US_ASCII));
    }

    private Answer send(int port, byte[] command) {
        try {
            connect(port);
        } catch (IOException e) {
            close();
            return new Answer(Outcome.REFUSED, "no connection: " + e); // nothing was sent
        }
        try {
            socket.getOutputStream().write(command);
            String reply = readReply(new BufferedInputStream(socket.getInputStream()));
            boolean error = reply.startsWith("-");
            boolean unknown = reply.startsWith("-UNKNOWN") || reply.startsWith("-APPLIED");
            return new Answer(unknown ? Outcome.UNKNOWN : error ? Outcome.REFUSED : Outcome.ACKNOWLEDGED, reply);
        } catch (IOException e) {
            close();
            return new Answer(Outcome.UNKNOWN, "connection lost: " + e);
        }
    }

    private void connect(int port) throws IOException {
        if (socket != null && connectedTo == port) {
            return;
        }
        close();
        socket = new Socket();
        connectedTo = port;
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.connect(new InetSocketAddress(host, port), TIMEOUT_MILLIS);
    }

    /** Reads one reply. The elements of an array are joined with spaces. */
    private static String readReply(InputStream in) throws IOException {
        String line = readLine(in);
        if (line.startsWith("*")) {
            StringJoiner elements = new StringJoiner(" ");
            for (int left = Integer.parseInt(line.substring(1)); left > 0; left--) {
                elements.add(readReply(in));
            }
            return elements.toString();
        }
        if (!line.startsWith("$") || line.equals("$-1")) {
            return line;
        }
        byte[] bulk = in.readNBytes(Integer.parseInt(line.substring(1)));
        readLine(in);
        return new String(bulk, StandardCharsets.UTF_8);
    }

    private static String readLine(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int b = in.read(); b != '\n'; b = in.read()) {
            if (b < 0) {
                throw new EOFException("closed by the server");
            }
            line.append((char) b);
        }
        return line.substring(0, line.length() - 1);
    }

    @Override
    public void close() {
        try {
            if (socket != null) {
                socket.close();
            }
        } catch (IOException e) {
            // the socket is unusable anyway
        }
        socket = null;
    }
}
