// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.socket.SocketChannel;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.connect.ListeningPort;
import io.paxos.transport.netty.internal.guard.TlsDetector;
import java.io.IOException;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** Opens the port on which a transport accepts the connections of other members. */
public final class MemberPort {
    private static final int SERVER_BACKLOG = 128;

    private MemberPort() {}

    /** Returns the listening channel, which accepts nothing until the caller turns on its reading. */
    public static Channel bind(
            Address address,
            TransportContext local,
            EventLoopGroup group,
            ChannelGroup accepted,
            PeerLinks links,
            TlsFailures tlsFailures)
            throws IOException {
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(group)
                .channelFactory(local.sockets().listening())
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.SO_BACKLOG, SERVER_BACKLOG)
                .option(ChannelOption.AUTO_READ, false) // accept nothing yet: the answer to a hello needs the port
                .childOption(ChannelOption.ALLOCATOR, local.allocator())
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        accepted.add(channel);
                        local.limits().keepAlive().applyTo(channel);
                        channel.pipeline().addLast(newDetector(local.tls(), tlsFailures));
                        channel.pipeline().addLast(new InboundConnection(local, links));
                    }
                });
        return ListeningPort.bind(bootstrap, address);
    }

    /** Admits every connection. {@link InboundConnection} closes those that do not fit the TLS mode. */
    private static TlsDetector newDetector(@Nullable MemberTls tls, TlsFailures failures) {
        if (tls != null) {
            return new TlsDetector(
                    channel -> tls.newHandler(tls.newAcceptingEngine(), channel), (any, usesTls) -> true);
        }
        return new TlsDetector(null, (channel, usesTls) -> {
            if (usesTls && channel.remoteAddress() instanceof InetSocketAddress remote) {
                failures.onUnexpectedTls(remote.getHostString());
            }
            return true;
        });
    }
}
