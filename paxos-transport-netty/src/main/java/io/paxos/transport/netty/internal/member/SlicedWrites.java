// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.CoalescingBufferQueue;
import io.paxos.transport.netty.internal.connect.EventLoops;
import java.nio.channels.ClosedChannelException;

/**
 * Passes large writes to the TLS handler one slice at a time, each once the socket has taken the previous one.
 *
 * <p>The TLS handler encrypts all it has before it sends a byte. Until the JIT has compiled the cipher, megabytes take
 * longer than an election timeout. The peer would receive nothing meanwhile, and the event loop would read nothing.
 *
 * <p>Belongs to the connection's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the promises of the original writes report a failure
final class SlicedWrites extends ChannelOutboundHandlerAdapter {
    static final int SLICE_BYTES = 64 << 10;

    private final CoalescingBufferQueue queue;
    private boolean awaitsSlice;

    SlicedWrites(Channel channel) {
        this.queue = new CoalescingBufferQueue(channel, 4, true);
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        queue.add((ByteBuf) message, promise);
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        if (awaitsSlice) {
            return;
        }
        if (queue.isEmpty()) {
            ctx.flush();
            return;
        }
        ChannelPromise written = ctx.newPromise();
        ByteBuf slice = queue.remove(SLICE_BYTES, written);
        if (!queue.isEmpty()) {
            awaitsSlice = true;
            // A separate task lets the event loop serve its other connections first.
            written.addListener(
                    done -> EventLoops.executeUnlessShutDown(ctx.channel().eventLoop(), () -> {
                        awaitsSlice = false;
                        flush(ctx);
                    }));
        }
        ctx.writeAndFlush(slice, written);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        queue.releaseAndFailAll(ctx, new ClosedChannelException());
    }
}
