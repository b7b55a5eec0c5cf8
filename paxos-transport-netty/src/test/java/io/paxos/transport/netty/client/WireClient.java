// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.transport.netty.internal.wire.ClientCodec;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.stream.Stream;

/** A client that sends single messages of the client protocol over a socket. */
public final class WireClient implements AutoCloseable {

    private final Socket socket;
    private int group;
    private boolean knowsEpochs = true;

    public WireClient(InetSocketAddress endpoint, ClientMessage... first) throws IOException {
        this(new Socket(endpoint.getAddress(), endpoint.getPort()));
        send(first);
    }

    /** Uses a connected socket. With an accepted one, a test can act as the node. */
    WireClient(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(30_000);
        socket.setTcpNoDelay(true);
    }

    /** Sends the messages in one write. */
    public void send(ClientMessage... messages) throws IOException {
        if (messages.length > 0 && messages[0] instanceof ClientMessage.Hello hello) {
            knowsEpochs = hello.versionMax() >= ClientCodec.EPOCHS_VERSION;
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Stream.of(messages).map(ClientCodec::encode).forEach(bytes::writeBytes);
        bytes.writeTo(socket.getOutputStream());
    }

    /** Returns the next message, skipping reports about the cluster. It must have the given type. */
    public <M extends ClientMessage> M expect(Class<M> type) throws IOException {
        byte[] header = socket.getInputStream().readNBytes(ClientCodec.HEADER_BYTES);
        assertEquals(ClientCodec.HEADER_BYTES, header.length, "the connection is closed");
        ByteBuffer frame = ByteBuffer.allocate(ClientCodec.lengthOf(ByteBuffer.wrap(header), 1 << 20))
                .put(header);
        ClientMessage message = ClientCodec.decode(
                frame.put(socket.getInputStream().readNBytes(frame.remaining())).flip());
        if (message instanceof ClientMessage.Group next) {
            group = next.number();
            return expect(type);
        }
        assertTrue(knowsEpochs || !(message instanceof ClientMessage.Epochs), "a client of version 5 has got epochs");
        boolean isReport = message instanceof ClientMessage.Founded
                || message instanceof ClientMessage.Leader
                || (message instanceof ClientMessage.Epochs && type != ClientMessage.Epochs.class)
                || (message instanceof ClientMessage.Time && type != ClientMessage.Time.class);
        return isReport ? expect(type) : assertInstanceOf(type, message);
    }

    boolean isClosedByNode() throws IOException {
        return socket.getInputStream().read() < 0;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }

    public <M extends ClientMessage> M expect(int expectedGroup, Class<M> type) throws IOException {
        M message = expect(type);
        assertEquals(expectedGroup, group);
        return message;
    }
}
