// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.paxos.internal.facade.GroupGateways;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.transport.netty.Sockets;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.connect.EventLoops;
import io.paxos.transport.netty.internal.connect.KeepAlive;
import io.paxos.transport.netty.internal.connect.ListeningPort;
import io.paxos.transport.netty.internal.connect.NettyVersion;
import io.paxos.transport.netty.internal.endpoint.EndpointAccess;
import io.paxos.transport.netty.internal.endpoint.EndpointConnection;
import io.paxos.transport.netty.internal.endpoint.EndpointContext;
import io.paxos.transport.netty.internal.endpoint.EndpointGuard;
import io.paxos.transport.netty.internal.endpoint.EndpointLimits;
import io.paxos.transport.netty.internal.endpoint.EndpointTls;
import io.paxos.transport.netty.internal.wire.HandshakeExecutor;
import io.paxos.transport.netty.internal.wire.TlsFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Serves the remote clients of one node or host, on a port of its own.
 * <pre>{@code
 * NettyClientEndpoint endpoint = NettyClientEndpoint.on("0.0.0.0", 7400)
 *         .gateway(node.clients())
 *         .guard(login -> accounts.rightOf(login.user(), login.password()))
 *         .start();
 * }</pre>
 *
 * <p>A port that other machines can reach needs TLS and logins. It encrypts with the secret of the node's cluster,
 * unless it has a certificate of its own. A port on loopback needs neither.
 *
 * <p>A client is a {@link PaxosClient}, or any program that implements {@code docs/reference/client-protocol.md}. Close
 * the endpoint before the node, so that clients move to another node at once. Thread-safe.
 */
public final class NettyClientEndpoint implements AutoCloseable {
    private static final int CLOSE_SECONDS_MAX = 5;
    private static final int SERVER_BACKLOG = 1_024;

    /** The endpoint stops reading from a connection above 4 MiB of unsent answers, and resumes below 1 MiB. */
    private static final WriteBufferWaterMark WATER_MARKS = new WriteBufferWaterMark(1 << 20, 4 << 20);

    private final EndpointContext context;
    private final @Nullable EventLoopGroup ownGroup;
    private final ChannelGroup acceptedChannels = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
    private final HandshakeExecutor handshakes;
    private final EndpointAccess access;
    private final Channel server;
    private final @Nullable EndpointTls fileTls;

    /** End the registrations with the node, and the periodic tasks. */
    private final List<Runnable> stops = new ArrayList<>();

    NettyClientEndpoint(
            Address address,
            InetSocketAddress resolved,
            EndpointContext context,
            @Nullable GroupGateways host,
            @Nullable TlsFactory tls,
            EndpointAccess access,
            Sockets sockets,
            @Nullable EventLoopGroup sharedGroup)
            throws IOException {
        this.context = context;
        SessionGateway gateway = context.gateway;
        EndpointGuard guard = context.guard;
        String threadName = "paxos-" + gateway.node() + "-clients";
        this.access = access;
        context.enforce(access);
        handshakes = new HandshakeExecutor(threadName);
        EventLoopGroup group = sharedGroup != null
                ? sharedGroup
                : EventLoops.newGroup(context.limits.ioThreads(), threadName, sockets.ioHandlers());
        ownGroup = sharedGroup == null ? group : null;
        try {
            server = ListeningPort.bind(newBootstrap(sockets, group, tls), address, resolved);
        } catch (IOException | RuntimeException | Error failed) {
            if (sharedGroup == null) {
                EventLoops.shutDown(group, CLOSE_SECONDS_MAX);
            }
            throw failed;
        }
        Address boundAddress = new Address(
                address.isWildcard() ? "0.0.0.0" : address.host(),
                localAddress().getPort());
        String advertised = context.ownAddressOr(boundAddress).toString();
        if (host == null) {
            gateway.advertiseClientAddress(advertised);
        } else {
            host.advertiseClientAddress(advertised);
        }
        stops.add(gateway.watchLeader(leader -> context.announceLeader(leader.orElse(null))));
        int seconds = EndpointLimits.STALL_CHECK_SECONDS;
        Future<?> stallChecks = server.eventLoop()
                .scheduleWithFixedDelay(context::closeStalledConnections, seconds, seconds, TimeUnit.SECONDS);
        Future<?> epochPolls =
                server.eventLoop().scheduleWithFixedDelay(this::pollEpochs, seconds, seconds, TimeUnit.SECONDS);
        Future<?> memoryChecks = context.memory.startChecks(server.eventLoop());
        stops.add(() -> stallChecks.cancel(false));
        stops.add(() -> epochPolls.cancel(false));
        stops.add(() -> memoryChecks.cancel(false));
        fileTls = tls instanceof EndpointTls fromFiles ? fromFiles : null;
        if (fileTls != null) {
            fileTls.start();
            stops.add(gateway.register(fileTls));
            stops.add(fileTls::close);
        }
        stops.add(gateway.register(access));
        if (guard != null) {
            stops.add(gateway.register(guard));
        }
    }

    /**
     * Returns a builder for an endpoint.
     *
     * @param host the name or IP address to listen on
     * @param port the port, or 0 for any free one
     * @throws IllegalArgumentException if the host is blank, or the port is out of range
     * @throws IllegalStateException if the class path lacks Netty 4.2
     */
    public static NettyClientEndpointBuilder on(String host, int port) {
        NettyVersion.requireWithTicker();
        return new NettyClientEndpointBuilder(Address.checked("bind", host, port, 0));
    }

    private ServerBootstrap newBootstrap(Sockets sockets, EventLoopGroup group, @Nullable TlsFactory tls) {
        return new ServerBootstrap()
                .group(group)
                .channelFactory(sockets.listening())
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.SO_BACKLOG, SERVER_BACKLOG)
                .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARKS)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        acceptedChannels.add(channel);
                        if (context.isClosed() || channel.eventLoop().isShuttingDown()) {
                            // The endpoint was closed between accepting this connection and registering it.
                            var _ = channel.close();
                            return;
                        }
                        KeepAlive.CLIENTS.applyTo(channel);
                        if (tls != null) {
                            // If the port needs TLS, the connection answers a plain hello with the reason.
                            channel.pipeline().addLast(handshakes.newDetector(tls, (any, usesTls) -> true));
                        }
                        channel.pipeline().addLast(new EndpointConnection(context));
                    }
                });
    }

    /** Returns the address that the endpoint listens on, with the actual port. */
    public InetSocketAddress localAddress() {
        return (InetSocketAddress) server.localAddress();
    }

    /**
     * Returns when the certificate for new connections, or a CA in its file, expires. Empty unless the endpoint was
     * given {@linkplain NettyClientEndpointBuilder#tls(java.nio.file.Path, java.nio.file.Path) PEM files}, or uses the
     * secret of the cluster. The certificate from a secret is valid until the year 9999.
     */
    public Optional<Instant> certificateExpiry() {
        return fileTls == null ? Optional.empty() : fileTls.certificateExpiry();
    }

    /**
     * Lets the {@linkplain NettyClientEndpointBuilder#guard guard} check every connected client again, in the
     * background. Call it after users have changed. The endpoint closes each connection whose result differs.
     */
    public void recheckLogins() {
        access.onUsersChanged();
        context.recheckLogins();
    }

    /** Returns the number of connected clients. */
    public int connections() {
        return context.connections();
    }

    /** Returns the bytes that the endpoint holds or has reserved for all clients. */
    public long bufferBytes() {
        return context.memory.bytes();
    }

    /** Returns the effective {@link NettyClientEndpointBuilder#bufferBytesMax}. */
    public long bufferBytesMax() {
        return context.memory.bytesMax();
    }

    /** Returns how many clients the endpoint has closed because memory was short. */
    public long clientsClosedForMemory() {
        return context.memory.closedClients();
    }

    /**
     * Notifies the clients, closes their connections and releases the port. Waits up to five seconds for each step of
     * the shutdown. Idempotent.
     */
    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the method waits for the channels instead
    public void close() {
        if (!context.close()) {
            return;
        }
        stops.forEach(Runnable::run);
        server.close();
        acceptedChannels.forEach(NettyClientEndpoint::sendClosing);
        EventLoops.awaitClosed(List.of(server), CLOSE_SECONDS_MAX);
        if (!EventLoops.awaitClosed(acceptedChannels, CLOSE_SECONDS_MAX)) {
            acceptedChannels.close();
            EventLoops.awaitClosed(acceptedChannels, CLOSE_SECONDS_MAX);
        }
        handshakes.shutDown();
        Optional.ofNullable(context.guard).ifPresent(EndpointGuard::shutDown);
        EventLoopGroup loops = ownGroup;
        if (loops != null) {
            EventLoops.shutDown(loops, CLOSE_SECONDS_MAX);
        } else {
            EventLoops.awaitSelect(server, CLOSE_SECONDS_MAX);
        }
    }

    /** Reports new epochs to idle clients. A timer calls it, and so do tests that cannot wait for the timer. */
    void pollEpochs() {
        context.pollEpochs();
    }

    /** Runs on the channel's event loop, because another thread could see the pipeline before it is initialized. */
    private static void sendClosing(Channel channel) {
        EventLoops.executeUnlessShutDown(channel.eventLoop(), () -> {
            EndpointConnection connection = channel.pipeline().get(EndpointConnection.class);
            if (connection == null) {
                var _ = channel.close();
            } else {
                connection.sendClosing();
            }
        });
    }

    @Override
    public String toString() {
        return "endpoint for clients of " + context.gateway.node() + " on " + localAddress() + ", " + context.limits;
    }
}
