// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.paxos.transport.netty.internal.connect.EventLoops;
import io.paxos.transport.netty.internal.guard.ForeignProtocol;
import io.paxos.transport.netty.internal.guard.RateLimitedLog;
import io.paxos.transport.netty.internal.wire.ClientCodec;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ClientMessage.Reason;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Limits the wait for a client's first message, the {@link ClientMessage.Hello}, and checks that message. Runs on the
 * event loop.
 */
final class EndpointHandshake {

    /** Four bytes distinguish this protocol from all others. */
    private static final int MAGIC_BYTES = 4;

    private final EndpointContext endpoint;
    private final Consumer<String> onFailure;
    private @Nullable Future<?> timeout;

    /** @param onFailure closes the connection for the given reason */
    EndpointHandshake(EndpointContext endpoint, Consumer<String> onFailure) {
        this.endpoint = endpoint;
        this.onFailure = onFailure;
    }

    /** Starts the wait for the hello. If too many connections wait, closes the oldest. */
    void begin(Channel channel) {
        Channel evicted = endpoint.unidentified.add(channel);
        if (evicted != null) {
            endpoint.warnings.warn(
                    RateLimitedLog.Kind.UNIDENTIFIED,
                    endpoint.name() + ": closed a connection from " + evicted.remoteAddress()
                            + ": too many connections have sent no hello, and this was the oldest");
            var _ = evicted.close();
        }
        int millis = endpoint.limits.helloTimeoutMillis();
        timeout = channel.eventLoop()
                .schedule(() -> onFailure.accept("no hello in " + millis + " ms"), millis, TimeUnit.MILLISECONDS);
    }

    /** Ends the wait, because the hello has arrived or the connection is closed. */
    void end(Channel channel) {
        endpoint.unidentified.remove(channel);
        EventLoops.cancel(timeout);
    }

    /** Returns whether the magic number has arrived. Closes the connection if it begins with other bytes. */
    boolean checkMagic(ByteBuf in) {
        if (in.readableBytes() < MAGIC_BYTES) {
            return false;
        }
        if (in.getInt(in.readerIndex()) != ClientCodec.MAGIC) {
            int shownBytes = Math.min(in.readableBytes(), ForeignProtocol.SHOWN_BYTES_MAX);
            onFailure.accept(ForeignProtocol.describe(ByteBufUtil.getBytes(in, in.readerIndex(), shownBytes)));
            return false;
        }
        return true;
    }

    /** Returns the refusal for a client that lacks TLS, or has another cluster or protocol version. Otherwise null. */
    ClientMessage.@Nullable Refusal refusalIfIncompatible(Channel channel, ClientMessage.Hello hello, int version) {
        String plainRefusal = endpoint.plainRefusal();
        if (plainRefusal != null && channel.pipeline().get(SslHandler.class) == null) {
            // With this reason, a client fails its calls at once, and shows the text.
            return new ClientMessage.Refusal(Reason.LOGIN, plainRefusal);
        }
        String cluster = endpoint.gateway.cluster().name();
        if (!hello.cluster().isEmpty() && !hello.cluster().equals(cluster)) {
            return new ClientMessage.Refusal(
                    Reason.OTHER_CLUSTER, "this is cluster " + cluster + ", not " + hello.cluster());
        }
        if (version < ClientCodec.VERSION_MIN) {
            return new ClientMessage.Refusal(
                    Reason.VERSION,
                    "the client has protocol version " + version + ", but this node needs " + ClientCodec.VERSION_MIN
                            + "; upgrade the client to 0.6.0 or later");
        }
        if (version < hello.versionMin()) {
            return new ClientMessage.Refusal(
                    Reason.VERSION,
                    "this node supports protocol versions " + ClientCodec.VERSION_MIN + " to "
                            + ClientCodec.VERSION_MAX);
        }
        return null;
    }
}
