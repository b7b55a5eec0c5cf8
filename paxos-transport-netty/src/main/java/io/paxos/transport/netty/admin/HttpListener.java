// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.paxos.internal.base.jvm.PrivilegedPortException;
import io.paxos.transport.netty.internal.connect.EventLoops;
import io.paxos.transport.netty.internal.guard.OpenFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

/**
 * Accepts HTTP connections on one non-blocking thread, so that a slow client delays no health check. The JDK's server
 * would block a thread for each such client. At the connection limit, a new connection replaces the oldest.
 */
final class HttpListener implements AutoCloseable {
    /** Maximum number of connections. The actual limit is lower if the process may open only few files. */
    static final int CONNECTIONS_MAX = 256;

    private static final int CONNECTIONS_MIN = 20;
    private static final long CLOSE_SECONDS_MAX = 2;

    private final EventLoopGroup eventLoop = new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("paxos-admin", true), NioIoHandler.newFactory());
    /** Ordered by age. Only the event loop uses it. */
    private final Set<SocketChannel> connections = new LinkedHashSet<>();

    private final long connectionsMax = connectionLimit();
    private final List<Channel> listening = new CopyOnWriteArrayList<>();

    /**
     * Binds the port, and returns its address.
     *
     * @param hosts accepts the hosts that a request may name
     */
    InetSocketAddress bind(
            InetSocketAddress address, AdminTls tls, Predicate<String> hosts, HttpConnection.Routes routes)
            throws IOException {
        var bindResult = new ServerBootstrap()
                .group(eventLoop)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        admit(channel);
                        tls.addTo(channel.pipeline());
                        AdminRequestDecoder decoder =
                                AdminRequestDecoder.addTo(channel.pipeline(), hosts, routes::acceptsLargeBody);
                        channel.pipeline().addLast(new HttpConnection(channel, decoder, routes));
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bindResult.isSuccess()) {
            throw new IOException(
                    bindResult.cause().getMessage(),
                    PrivilegedPortException.classify(address.getPort(), bindResult.cause()));
        }
        listening.add(bindResult.channel());
        return (InetSocketAddress) bindResult.channel().localAddress();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a failure to close needs no reaction
    private void admit(SocketChannel channel) {
        if (connections.size() >= connectionsMax) {
            // The first handler skips TLS, whose close may wait for the client.
            connections.iterator().next().pipeline().firstContext().close();
        }
        connections.add(channel);
        channel.closeFuture().addListener(closed -> connections.remove(channel));
    }

    /** Uses only a small share of the file descriptors, because the log needs them too. */
    private static long connectionLimit() {
        return Math.max(CONNECTIONS_MIN, Math.min(CONNECTIONS_MAX, OpenFiles.limit() / 64));
    }

    /** Closes the port first, so that no connection arrives while the event loop closes the others. */
    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the shutdown waits for the event loop
    public void close() {
        listening.stream().filter(Channel::isOpen).forEach(Channel::close);
        EventLoops.shutDown(eventLoop, CLOSE_SECONDS_MAX);
    }
}
