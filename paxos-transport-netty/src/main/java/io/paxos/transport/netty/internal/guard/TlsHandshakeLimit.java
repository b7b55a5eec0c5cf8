// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.guard;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import javax.net.ssl.SSLException;

/**
 * Limits the bytes that a connection may send before its TLS handshake is complete. Netty buffers all input without a
 * limit while a handshake task waits for its thread.
 */
public final class TlsHandshakeLimit extends ChannelInboundHandlerAdapter {
    public static final int BYTES_MAX = 128 << 10;

    private final SslHandler handler;
    private long bytesRead;

    public TlsHandshakeLimit(SslHandler handler) {
        this.handler = handler;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws SSLException {
        ByteBuf bytes = (ByteBuf) message;
        bytesRead += bytes.readableBytes();
        if (handler.handshakeFuture().isSuccess()) {
            ctx.pipeline().remove(this);
        } else if (bytesRead > BYTES_MAX) {
            bytes.release();
            throw new SSLException("the handshake is longer than " + BYTES_MAX + " bytes");
        }
        ctx.fireChannelRead(bytes);
    }
}
