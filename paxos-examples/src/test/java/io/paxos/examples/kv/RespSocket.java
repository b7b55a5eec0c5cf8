// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A loopback connection that sends inline commands and returns exact replies, with a space for each line end. */
public final class RespSocket implements AutoCloseable {

    private final Socket socket;
    private final InputStream in;

    public RespSocket(int port) throws IOException {
        this(InetAddress.getLoopbackAddress(), port);
    }

    public RespSocket(InetAddress host, int port) throws IOException {
        socket = new Socket(host, port);
        socket.setSoTimeout(60_000);
        socket.setTcpNoDelay(true);
        in = new BufferedInputStream(socket.getInputStream());
    }

    /** Sends the commands in one packet, and returns their replies separated by {@code |}. */
    public String ask(String... commands) {
        return String.join(" | ", pipeline(List.of(commands)));
    }

    public List<String> pipeline(List<String> commands) {
        send(String.join("\r\n", commands));
        return Stream.generate(this::reply).limit(commands.size()).toList();
    }

    public void send(String lines) {
        try {
            socket.getOutputStream().write((lines + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends commands in one packet, as arrays of strings. A word may contain any byte. */
    void sendWords(List<List<String>> commands) {
        List<String> lines = new ArrayList<>();
        for (List<String> words : commands) {
            lines.add("*" + words.size());
            words.forEach(word -> lines.add("$" + word.length() + "\r\n" + word));
        }
        send(String.join("\r\n", lines));
    }

    public String reply() {
        return value().toString().replace("\r\n", " ").strip();
    }

    public RespValue value() {
        try {
            return RespValue.read(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits for the next byte. Returns whether the server closed the connection instead. */
    boolean awaitEnd() throws IOException {
        return in.read() < 0;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
