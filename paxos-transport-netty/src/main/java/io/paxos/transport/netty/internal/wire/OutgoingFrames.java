// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Collects the outgoing messages of a connection, encodes them into few buffers, and flushes them together. Runs on the
 * event loop.
 */
public final class OutgoingFrames {
    /** Frames share buffers of up to this size. A larger frame gets its own buffer. */
    private static final int SHARED_BUFFER_BYTES_MAX = 256 << 10;

    private final List<ClientMessage> messages = new ArrayList<>();
    private long bytesWritten;
    private long bytesSent;
    private boolean writing;
    private int currentGroup;
    private LongSupplier timeMicros = () -> 0;
    private long sentMicros;

    /** Lets a {@link ClientMessage.Time} precede the later messages, whenever this time has advanced. */
    public void sendTimeOf(LongSupplier source) {
        timeMicros = source;
        sentMicros = 0;
    }

    /** Adds a message about the whole connection. */
    public void add(ClientMessage message) {
        messages.add(message);
    }

    /** Adds a message about the log of a group. The only log of a cluster has the number 0. */
    public void add(int group, ClientMessage message) {
        if (group != currentGroup) {
            currentGroup = group;
            messages.add(new ClientMessage.Group(group));
        }
        messages.add(message);
    }

    /** Drops the collected messages, after the connection has ended. */
    public void clear() {
        currentGroup = 0;
        sendTimeOf(() -> 0);
        messages.clear();
    }

    /** Returns how many written bytes the operating system has not accepted yet. */
    public long unsentBytes() {
        return bytesWritten - bytesSent;
    }

    /** Returns how many bytes the operating system has accepted so far. */
    public long bytesSent() {
        return bytesSent;
    }

    /** Writes and flushes the collected messages. A write can call handlers, which may add messages and flush again. */
    public void flush(Channel channel) {
        if (messages.isEmpty() || writing) {
            return;
        }
        writing = true;
        try {
            writeAll(channel);
        } finally {
            writing = false;
        }
        channel.flush();
    }

    private void writeAll(Channel channel) {
        int from = 0;
        int end = 0;
        while (from < messages.size()) {
            // The time always advances. If each buffer began with it, a large frame would never get its turn.
            if (from == end) {
                insertTime(from);
                end = messages.size();
            }
            int to = from;
            long bytes = 0;
            long nextFrameBytes = ClientCodec.encodedLength(messages.get(from));
            while (to == from || (to < end && bytes + nextFrameBytes <= SHARED_BUFFER_BYTES_MAX)) {
                bytes += nextFrameBytes;
                to++;
                nextFrameBytes = to < end ? ClientCodec.encodedLength(messages.get(to)) : 0;
            }
            write(channel, from, to, Math.toIntExact(bytes));
            from = to;
        }
        messages.clear();
    }

    private void insertTime(int index) {
        long micros = timeMicros.getAsLong();
        if (micros > sentMicros) {
            sentMicros = micros;
            messages.add(index, new ClientMessage.Time(micros));
        }
    }

    private void write(Channel channel, int from, int to, int bytes) {
        ByteBuf buffer = channel.alloc().directBuffer(bytes, bytes);
        try {
            ByteBuffer out = buffer.internalNioBuffer(0, bytes);
            for (int i = from; i < to; i++) {
                ClientCodec.encode(messages.get(i), out);
            }
            buffer.writerIndex(bytes - out.remaining());
        } catch (RuntimeException failed) {
            buffer.release();
            throw failed;
        }
        bytesWritten += bytes;
        ChannelFuture writeFuture = channel.write(buffer);
        ChannelFuture _ = writeFuture.addListener(done -> bytesSent += bytes);
    }
}
