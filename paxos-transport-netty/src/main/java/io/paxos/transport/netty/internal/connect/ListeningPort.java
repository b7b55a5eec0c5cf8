// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.connect;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;

/** Binds the port of a transport or an endpoint. */
public final class ListeningPort {
    private static final long BIND_SECONDS_MAX = 10;

    private ListeningPort() {}

    /** Returns the listening channel. The message of a failure names the address. */
    public static Channel bind(ServerBootstrap bootstrap, Address address) throws IOException {
        return bind(bootstrap, address, address.resolveForBind());
    }

    /** Binds the result of an earlier lookup, because a second one could return another address. */
    public static Channel bind(ServerBootstrap bootstrap, Address address, InetSocketAddress resolved)
            throws IOException {
        ChannelFuture binding = bootstrap.bind(resolved);
        if (!binding.awaitUninterruptibly(BIND_SECONDS_MAX, TimeUnit.SECONDS)) {
            var _ = binding.channel().close();
            throw new IOException("cannot bind " + address + " in " + BIND_SECONDS_MAX + " s");
        }
        if (!binding.isSuccess()) {
            throw FailureText.bindFailure(address, binding.cause());
        }
        return binding.channel();
    }
}
