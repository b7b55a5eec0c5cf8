// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.connect;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Opens connections, and reports every failure on the connection's event loop. Netty itself reports the failure on
 * another thread if it cannot create a socket, for example when file descriptors run out.
 */
public final class Connector {

    private Connector() {}

    /**
     * Starts to connect. The caller must run on the event loop.
     *
     * @param bootstrap a bootstrap without event loop and remote address
     * @param onFailure called once after this method returns, if the attempt fails and the event loop still runs
     * @return the connecting channel, or null if no socket could be created
     */
    public static @Nullable Channel connect(
            Bootstrap bootstrap, EventLoop loop, InetSocketAddress address, Consumer<Throwable> onFailure) {
        ChannelFuture attempt = bootstrap.group(loop).connect(address);
        attempt.addListener((ChannelFutureListener) result -> {
            Throwable cause = result.isSuccess() ? null : result.cause();
            if (cause != null) {
                EventLoops.executeUnlessShutDown(loop, () -> onFailure.accept(cause));
            }
        });
        Channel channel = attempt.channel();
        return channel.isRegistered() ? channel : null;
    }
}
