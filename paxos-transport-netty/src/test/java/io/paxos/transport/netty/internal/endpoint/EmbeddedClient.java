// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.transport.netty.internal.guard.RateLimitedLog;
import io.paxos.transport.netty.internal.wire.ClientCodec;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/** A client that has completed its handshake. It uses no socket or thread, and runs in virtual time. */
final class EmbeddedClient implements AutoCloseable {

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final ClientMessage.Welcome welcome;
    private final EndpointContext context;

    EmbeddedClient(SessionGateway node, EndpointLimits limits) {
        this(node, limits, ClientCodec.VERSION_MAX);
    }

    EmbeddedClient(SessionGateway node, EndpointLimits limits, int versionMax) {
        this(newEndpoint(node, limits), versionMax, 1 << 16);
    }

    EmbeddedClient(EndpointContext endpoint, int versionMax, int frameBytesMax) {
        channel.freezeTime();
        context = endpoint;
        channel.pipeline().addLast(new EndpointConnection(context));
        channel.pipeline().fireChannelActive();
        send(new ClientMessage.Hello(1, versionMax, frameBytesMax, "", "test"));
        List<ClientMessage> said = received();
        boolean getsFounding = !endpoint.gateway.founding().isNone();
        assertEquals(1 + (getsFounding ? 1 : 0) + (endpoint.hasGroups() ? 1 : 0), said.size(), said::toString);
        welcome = assertInstanceOf(ClientMessage.Welcome.class, said.get(said.size() - 1));
    }

    static EndpointContext newEndpoint(SessionGateway node, EndpointLimits limits) {
        RateLimitedLog warnings = new RateLimitedLog(LoggerFactory.getLogger(EmbeddedClient.class), System::nanoTime);
        return new EndpointContext(node, null, limits, Map.of(), warnings, true, null);
    }

    boolean isOpen() {
        return channel.isOpen();
    }

    /** Sends a packet from the bytes, unless the endpoint has stopped reading. */
    void offer(ByteBuffer bytes) {
        if (bytes.hasRemaining() && channel.isOpen() && channel.config().isAutoRead()) {
            int length = Math.min(bytes.remaining(), 8 << 10);
            channel.writeInbound(Unpooled.buffer(length).writeBytes(bytes.slice(bytes.position(), length)));
            bytes.position(bytes.position() + length);
        }
    }

    ClientMessage.Welcome welcome() {
        return welcome;
    }

    void send(ClientMessage message) {
        channel.writeInbound(Unpooled.wrappedBuffer(ClientCodec.encode(message)));
    }

    /** Returns the messages received since the last call. */
    List<ClientMessage> received() {
        channel.runPendingTasks();
        List<ClientMessage> said = new ArrayList<>();
        for (ByteBuf next = channel.readOutbound(); next != null; next = channel.readOutbound()) {
            byte[] bytes = new byte[next.readableBytes()];
            next.readBytes(bytes);
            next.release();
            for (int at = 0; at < bytes.length; ) {
                int length = ClientCodec.lengthOf(ByteBuffer.wrap(bytes, at, bytes.length - at), bytes.length);
                said.add(ClientCodec.decode(ByteBuffer.wrap(bytes, at, length)));
                at += length;
            }
        }
        return said;
    }

    /** Advances time in steps of one millisecond, runs the due tasks, and returns the received messages. */
    List<ClientMessage> receivedWithin(int millis) {
        List<ClientMessage> said = new ArrayList<>();
        for (int i = 0; i < millis; i++) {
            channel.advanceTimeBy(1, TimeUnit.MILLISECONDS);
            channel.runScheduledPendingTasks();
            said.addAll(received());
        }
        return said;
    }

    /** From here on, the endpoint's answers stay in its buffer. */
    void stopReading() {
        channel.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void flush(ChannelHandlerContext ctx) {}
        });
    }

    /** Reads the answers that have piled up after {@link #stopReading}. */
    void readOnce() {
        channel.pipeline().firstContext().flush();
    }

    /** Runs the endpoint's periodic check several times, and returns how many connections are left. */
    int connectionsAfterStallChecks(int checks) {
        for (int i = 0; i < checks; i++) {
            context.closeStalledConnections();
            channel.runPendingTasks();
        }
        return context.connections();
    }

    @Override
    public void close() {
        channel.finishAndReleaseAll();
    }
}
