// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.ssl.SslHandler;
import io.paxos.examples.kv.resp.FixedErrors;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.examples.login.UsersFile;
import io.paxos.internal.base.log.Loggers;
import io.paxos.transport.netty.TlsMode;
import io.paxos.transport.netty.internal.guard.RateLimitedLog;
import io.paxos.transport.netty.internal.wire.HandshakeExecutor;
import io.paxos.transport.netty.internal.wire.TlsFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Admits the connections of the Redis port: it adds TLS, and limits the time for the handshake and the login. */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel
public final class RedisGate implements AutoCloseable {

    /** The time for the TLS handshake, and the time for the login. */
    static final int DEADLINE_SECONDS = 10;

    private static final Logger LOG = Loggers.of(RedisGate.class);
    private static final RateLimitedLog WARNINGS = new RateLimitedLog(LOG, System::nanoTime);
    private static final byte[] NEEDS_TLS = RespReply.error(FixedErrors.NEEDS_TLS);

    private final @Nullable UsersFile users;
    private final @Nullable TlsFactory tls;
    private final TlsMode mode;
    private final HandshakeExecutor handshakes = new HandshakeExecutor("kv-clients");

    /** @param tls null if the mode is off */
    public RedisGate(@Nullable UsersFile users, @Nullable TlsFactory tls, TlsMode mode) {
        this.users = users;
        this.tls = tls;
        this.mode = mode;
    }

    /** Prepares the empty pipeline of a new connection, and returns the state of its login. */
    RedisLogin admit(Channel channel) {
        channel.pipeline().addLast(handshakes.newDetector(tls, this::checkTransport));
        RedisLogin login = new RedisLogin(users, () -> String.valueOf(channel.remoteAddress()));
        if (!login.isLoggedIn()) {
            requireInTime(channel, login::isLoggedIn, "login");
        }
        return login;
    }

    private boolean checkTransport(Channel channel, boolean usesTls) {
        if (usesTls && mode == TlsMode.OFF) {
            warn(channel, "it uses TLS, but --client-tls is off");
            channel.close();
            return false;
        }
        if (!usesTls && mode == TlsMode.REQUIRED) {
            warn(channel, "it uses plain TCP, but --client-tls is required");
            channel.writeAndFlush(Unpooled.wrappedBuffer(NEEDS_TLS)).addListener(ChannelFutureListener.CLOSE);
            return false;
        }
        if (usesTls) {
            BooleanSupplier isSecured = () ->
                    channel.pipeline().get(SslHandler.class).handshakeFuture().isSuccess();
            requireInTime(channel, isSecured, "TLS handshake");
        }
        return true;
    }

    private static void requireInTime(Channel channel, BooleanSupplier isDone, String step) {
        Runnable check = () -> {
            if (channel.isOpen() && !isDone.getAsBoolean()) {
                warn(channel, "no " + step + " in " + DEADLINE_SECONDS + " s");
                channel.close();
            }
        };
        var deadline = channel.eventLoop().schedule(check, DEADLINE_SECONDS, TimeUnit.SECONDS);
        channel.closeFuture().addListener(closed -> deadline.cancel(false));
    }

    /** Logs why the server closes a connection. */
    static void warn(Channel channel, String reason) {
        WARNINGS.warn(
                RateLimitedLog.Kind.UNIDENTIFIED, "closed the Redis client " + channel.remoteAddress() + ": " + reason);
    }

    /** Ends the threads. Call it after the connections are closed. */
    @Override
    public void close() {
        handshakes.shutDown();
    }
}
