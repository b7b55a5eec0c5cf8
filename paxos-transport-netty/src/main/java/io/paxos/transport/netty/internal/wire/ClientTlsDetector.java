// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Adds TLS to a client's connection if its first byte begins a TLS handshake. Then it leaves the pipeline. */
public final class ClientTlsDetector extends ChannelInboundHandlerAdapter {

    private static final byte HANDSHAKE_RECORD = 0x16;

    /** Decides whether a port serves a client. */
    @FunctionalInterface
    public interface Policy {

        /** Returns whether to serve the client. Otherwise it closes the channel, whose input is dropped meanwhile. */
        boolean admit(Channel channel, boolean usesTls);
    }

    private final @Nullable TlsFactory tls;
    private final HandshakeExecutor handshakes;
    private final Policy policy;
    private boolean isRefused;

    /** @param tls null if the policy admits no client with TLS */
    public ClientTlsDetector(@Nullable TlsFactory tls, HandshakeExecutor handshakes, Policy policy) {
        this.tls = tls;
        this.handshakes = handshakes;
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
            if (usesTls) {
                handshakes.addTlsAfter(ctx, Objects.requireNonNull(tls).newEngine("", 0));
            }
            ctx.pipeline().remove(this);
            ctx.fireChannelRead(bytes.retain());
        } finally {
            bytes.release();
        }
    }
}
