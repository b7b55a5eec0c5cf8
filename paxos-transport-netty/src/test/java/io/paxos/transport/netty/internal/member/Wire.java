// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.transport.AgeLedger;
import io.paxos.transport.Transport;
import io.paxos.transport.netty.internal.guard.RateLimitedLog;
import io.paxos.transport.netty.internal.guard.RecordingAllocator;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** The accepting end of a connection to n1, without sockets: bytes in, bytes and frames out. */
final class Wire {
    final List<MessageFrame> received = new ArrayList<>();
    final RecordingAllocator allocator = new RecordingAllocator();
    final TransportContext local;
    final EmbeddedChannel channel;

    Wire() {
        this(null);
    }

    /** Passes frames to {@code receiver}, or collects them in {@link #received} if it is null. */
    Wire(Transport.Receiver receiver) {
        this(receiver, null);
    }

    Wire(Transport.@Nullable Receiver receiver, @Nullable AgeLedger ages) {
        RateLimitedLog warnings = new RateLimitedLog(LoggerFactory.getLogger(Wire.class), System::nanoTime);
        local = Fixtures.local(
                receiver == null ? arriving -> received.add((MessageFrame) arriving) : receiver,
                warnings,
                Fixtures.directory(),
                ages);
        channel = connect();
    }

    /** One more connection to the same node. */
    EmbeddedChannel connect() {
        EmbeddedChannel another = new EmbeddedChannel(new InboundConnection(local, (hello, address) -> {}));
        another.config().setAllocator(allocator);
        return another;
    }

    /** Passes bytes to the connection, or discards them if it is closed. */
    void feed(byte[] bytes) {
        if (channel.isActive()) {
            channel.writeInbound(Unpooled.wrappedBuffer(bytes));
        }
    }

    void feedByteByByte(byte[] bytes) {
        for (byte b : bytes) {
            feed(new byte[] {b});
        }
    }

    void pass(long millis) {
        channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
        channel.runScheduledPendingTasks();
    }

    /** Returns the control frames that n1 has sent since the last call. */
    List<ControlFrame> answers() {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (ByteBuf next = channel.readOutbound(); next != null; next = channel.readOutbound()) {
            byte[] bytes = new byte[next.readableBytes()];
            next.readBytes(bytes).release();
            all.writeBytes(bytes);
        }
        ByteBuffer in = ByteBuffer.wrap(all.toByteArray());
        List<ControlFrame> answers = new ArrayList<>();
        while (in.hasRemaining()) {
            int length = ControlCodec.lengthOf(in);
            answers.add(ControlCodec.decode(in.slice(in.position(), length)));
            in.position(in.position() + length);
        }
        return answers;
    }

    /** Closes the connection, after which every buffer must have been released. */
    void finish() {
        channel.finishAndReleaseAll();
        assertEquals(0, allocator.live(), "unreleased buffers");
    }
}
