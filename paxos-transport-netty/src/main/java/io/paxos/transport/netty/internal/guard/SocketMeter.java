// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.guard;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.nio.AbstractNioChannel;
import io.paxos.transport.netty.internal.connect.EventLoops;
import io.paxos.transport.netty.internal.connect.NativeSockets;

/** Measures the traffic of a socket for a {@link MemoryAccount}. It is the first handler of the pipeline. */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel
final class SocketMeter extends ChannelDuplexHandler {

    /** Less traffic is no progress. Otherwise a client could keep its memory with an occasional byte. */
    private static final int PROGRESS_BYTES_MIN = 4 << 10;

    private final Channel channel;
    private final Runnable onSent;
    private long receivedBytes;
    private long writtenBytes;
    private long bytesAtLastProgress;
    private boolean awaitsSending;

    /** @param onSent runs after {@link #notifyWhenSent} */
    SocketMeter(Channel channel, Runnable onSent) {
        this.channel = channel;
        this.onSent = onSent;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        receivedBytes += message instanceof ByteBuf bytes ? bytes.readableBytes() : 0;
        ctx.fireChannelRead(message);
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        writtenBytes += message instanceof ByteBuf bytes ? bytes.readableBytes() : 0;
        ctx.write(message, promise);
    }

    /** Netty's decoders ask for the rest of an incomplete message even while reading is paused. This drops the call. */
    @Override
    public void read(ChannelHandlerContext ctx) {
        if (channel.config().isAutoRead()) {
            ctx.read();
        }
    }

    /** Returns the size of the buffers that the operating system has not accepted completely. */
    long unsentBytes() {
        ChannelOutboundBuffer output = channel.unsafe().outboundBuffer();
        return output == null ? 0 : output.totalPendingWriteBytes();
    }

    /** Runs the callback once the operating system has accepted all output that was written so far. */
    void notifyWhenSent() {
        if (!awaitsSending) {
            awaitsSending = true;
            // A flush can call handlers, and the caller may be in the middle of a write.
            EventLoops.executeUnlessShutDown(channel.eventLoop(), this::writeMarker);
        }
    }

    private void writeMarker() {
        if (channel.isActive()) {
            channel.pipeline()
                    .context(this)
                    .writeAndFlush(Unpooled.EMPTY_BUFFER)
                    .addListener(sent -> {
                        awaitsSending = false;
                        EventLoops.executeUnlessShutDown(channel.eventLoop(), onSent);
                    });
        }
    }

    /** Returns whether the client has sent or read enough since this method last returned true. */
    boolean checkProgress() {
        long bytes = sentBytes() + receivedBytes;
        if (bytes - bytesAtLastProgress < PROGRESS_BYTES_MIN) {
            return false;
        }
        bytesAtLastProgress = bytes;
        return true;
    }

    /** Estimates how many bytes the operating system has accepted so far. */
    long sentBytes() {
        if (unsentBytes() > 0) {
            flushNow();
        }
        ChannelOutboundBuffer output = channel.unsafe().outboundBuffer();
        return writtenBytes - unsentBytes() + (output == null ? 0 : output.currentProgress());
    }

    /** Linux reports a socket as writable only when a third of its buffer is free. That would hide a slow reader. */
    private void flushNow() {
        if (channel.unsafe() instanceof AbstractNioChannel.NioUnsafe nio) {
            nio.forceFlush();
        } else {
            NativeSockets.flushNow(channel);
        }
    }

    /** Closes the socket without the closing handshake of TLS, which would wait for the client. */
    void closeAtOnce() {
        channel.pipeline().context(this).close();
    }
}
