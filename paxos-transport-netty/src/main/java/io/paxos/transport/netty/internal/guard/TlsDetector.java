// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.guard;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Adds TLS to an accepted connection if its first byte begins a TLS handshake. Then it leaves the pipeline. No TLS
 * engine is created for a connection that sends nothing.
 */
public final class TlsDetector extends ChannelInboundHandlerAdapter {

    private static final byte HANDSHAKE_RECORD = 0x16;

    /** Decides whether a port serves a client. */
    @FunctionalInterface
    public interface Policy {

        /** Returns whether to serve the client. Otherwise it closes the channel, whose input is dropped meanwhile. */
        boolean admit(Channel channel, boolean usesTls);
    }

    private final @Nullable Function<Channel, SslHandler> handlers;
    private final Policy policy;
    private boolean isRefused;

    /** @param handlers null if TLS is off. An admitted handshake then reaches the next handler as plain bytes */
    public TlsDetector(@Nullable Function<Channel, SslHandler> handlers, Policy policy) {
        this.handlers = handlers;
        this.policy = policy;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (!(message instanceof ByteBuf bytes)) {
            ctx.fireChannelRead(message);
            return;
        }
        try {
            if (isRefused || !bytes.isReadable()) {
                return;
            }
            boolean usesTls = bytes.getByte(bytes.readerIndex()) == HANDSHAKE_RECORD;
            isRefused = !policy.admit(ctx.channel(), usesTls);
            if (isRefused) {
                return;
            }
            if (usesTls && handlers != null) {
                SslHandler handler = handlers.apply(ctx.channel());
                ctx.pipeline().addAfter(ctx.name(), null, handler);
                ctx.pipeline().addAfter(ctx.name(), null, new TlsHandshakeLimit(handler));
            }
            ctx.pipeline().remove(this);
            ctx.fireChannelRead(bytes.retain());
        } finally {
            bytes.release();
        }
    }
}
