// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.paxos.transport.netty.internal.guard.TlsHandshakeLimit;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Adds TLS to an accepted connection if its first byte begins a TLS handshake. No TLS engine is created for a
 * connection that sends nothing. {@link InboundConnection} decides whether plain TCP is allowed, and closes a TLS
 * connection if TLS is off.
 */
final class TlsDetector extends ChannelInboundHandlerAdapter {
    private static final byte HANDSHAKE_RECORD = 0x16;

    private final @Nullable MemberTls tls;
    private final TlsFailures failures;

    /** @param tls null if TLS is off. A handshake is then only reported to {@code failures} */
    TlsDetector(@Nullable MemberTls tls, TlsFailures failures) {
        this.tls = tls;
        this.failures = failures;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        try {
            if (!bytes.isReadable()) {
                return;
            }
            if (bytes.getByte(bytes.readerIndex()) == HANDSHAKE_RECORD) {
                onHandshake(ctx);
            }
            ctx.pipeline().remove(this);
            ctx.fireChannelRead(bytes.retain());
        } finally {
            bytes.release();
        }
    }

    private void onHandshake(ChannelHandlerContext ctx) {
        if (tls != null) {
            SslHandler handler = tls.newHandler(tls.newAcceptingEngine(), ctx.channel());
            ctx.pipeline().addAfter(ctx.name(), null, handler);
            ctx.pipeline().addAfter(ctx.name(), null, new TlsHandshakeLimit(handler));
        } else if (ctx.channel().remoteAddress() instanceof InetSocketAddress remote) {
            failures.onUnexpectedTls(remote.getHostString());
        }
    }
}
