// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/** A loopback connection that sends inline commands and returns exact replies, with a space for each line end. */
final class RespSocket implements AutoCloseable {

    private final Socket socket;
    private final InputStream in;

    RespSocket(int port) throws IOException {
        this(InetAddress.getLoopbackAddress(), port);
    }

    RespSocket(InetAddress host, int port) throws IOException {
        socket = new Socket(host, port);
        socket.setSoTimeout(60_000);
        socket.setTcpNoDelay(true);
        in = new BufferedInputStream(socket.getInputStream());
    }

    /** Sends the commands in one packet, and returns their replies separated by {@code |}. */
    String ask(String... commands) {
        return String.join(" | ", pipeline(List.of(commands)));
    }

    List<String> pipeline(List<String> commands) {
        send(String.join("\r\n", commands));
        return Stream.generate(this::reply).limit(commands.size()).toList();
    }

    void send(String lines) {
        try {
            socket.getOutputStream().write((lines + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String reply() {
        try {
            return read().replace("\r\n", " ").strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String read() throws IOException {
        StringBuilder reply = new StringBuilder();
        int next;
        do {
            next = in.read();
            if (next < 0) {
                throw new EOFException("the server closed the connection");
            }
            reply.append((char) next);
        } while (next != '\n');
        char type = reply.charAt(0);
        int length = "$=*%".indexOf(type) < 0
                ? -1
                : Integer.parseInt(reply.substring(1).strip());
        if (length >= 0 && (type == '$' || type == '=')) {
            return reply + OptionParser.text(in.readNBytes(length + 2));
        }
        for (int i = 0; i < (type == '%' ? 2 * length : length); i++) {
            reply.append(read());
        }
        return reply.toString();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
