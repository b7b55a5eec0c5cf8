// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A fake peer that reads one hello from each connection and sends a configured answer. It then keeps the connection
 * open, but stops reading.
 */
public final class FakePeer implements AutoCloseable {
    private static final int RECEIVE_BUFFER_BYTES = 64 << 10;

    private final ServerSocket server;
    private final Function<HandshakeInfo, byte @Nullable []> answer;
    private final AtomicInteger hellos = new AtomicInteger();
    private final List<Socket> connections = new CopyOnWriteArrayList<>();
    private final Thread thread = new Thread(this::run, "fake-peer");

    /**
     * Binds a free loopback port.
     *
     * @param answer returns the answer to a hello, or null to send none
     */
    public FakePeer(Function<HandshakeInfo, byte @Nullable []> answer) throws IOException {
        this.server = new ServerSocket();
        this.answer = answer;
        server.setReceiveBufferSize(RECEIVE_BUFFER_BYTES); // a small buffer simulates a slow link
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 50);
    }

    /** Returns the input of the first connection, positioned after the hello. */
    public InputStream connection() throws IOException {
        return connections.get(0).getInputStream();
    }

    public FakePeer listening() {
        thread.start();
        return this;
    }

    public int port() {
        return server.getLocalPort();
    }

    /** Returns the number of hellos received. */
    public int hellos() {
        return hellos.get();
    }

    private void run() {
        try {
            while (true) {
                Socket connection = server.accept();
                connections.add(connection);
                byte[] header = new byte[ControlCodec.HEADER_BYTES];
                DataInputStream in = new DataInputStream(connection.getInputStream());
                in.readFully(header);
                byte[] whole = new byte[ControlCodec.lengthOf(ByteBuffer.wrap(header))];
                System.arraycopy(header, 0, whole, 0, header.length);
                in.readFully(whole, header.length, whole.length - header.length);
                ControlFrame.Hello hello = (ControlFrame.Hello) ControlCodec.decode(ByteBuffer.wrap(whole));
                hellos.incrementAndGet();
                byte[] said = answer.apply(hello.greeting());
                if (said != null) {
                    connection.getOutputStream().write(said);
                }
            }
        } catch (IOException closed) {
            // The test has ended, or a connection closed before its hello.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (Socket connection : connections) {
            connection.close();
        }
    }
}
