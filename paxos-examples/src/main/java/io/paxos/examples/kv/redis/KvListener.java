// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.paxos.examples.kv.resp.FixedErrors;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.internal.base.jvm.PrivilegedPortException;
import io.paxos.transport.netty.Sockets;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.connect.EventLoops;
import io.paxos.transport.netty.internal.connect.KeepAlive;
import io.paxos.transport.netty.internal.guard.MemoryBudget;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Listens for Redis clients. Closing the listener closes their connections. */
public final class KvListener implements AutoCloseable {

    /** Maximum number of clients, as in Redis. {@link ClientLimit} may lower it. */
    static final int CLIENTS_MAX = 10_000;

    /** The listener stops accepting while this many refused connections are still open. */
    private static final int REFUSED_MAX = 8;

    private static final AttributeKey<Boolean> REFUSED = AttributeKey.valueOf(KvListener.class, "refused");

    /** With few processors, a single event loop forms larger batches, and the node gets more processor time. */
    private static final int THREADS = Runtime.getRuntime().availableProcessors() < 4 ? 1 : 2;

    private static final int ACCEPT_BACKLOG = 511;
    private static final long CLOSE_TIMEOUT_SECONDS = 2;
    private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(256 << 10, 1 << 20);
    private static final byte[] TOO_MANY_CLIENTS = RespReply.error(FixedErrors.TOO_MANY_CLIENTS);

    /**
     * The port uses NIO, even where epoll is available. If a client closes its output, Netty's epoll transport reads
     * all of its input at once. That would bypass the limits on requests and memory.
     */
    private final EventLoopGroup eventLoops =
            new MultiThreadIoEventLoopGroup(THREADS, new DefaultThreadFactory("kv-clients"), Sockets.NIO.ioHandlers());

    private final ChannelGroup clients = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private final KvConnection.Port port;
    private final int clientsMax;
    private final AtomicInteger admittedCount = new AtomicInteger();
    private final ChannelGroup serverChannels = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);

    private InetSocketAddress address = new InetSocketAddress(0);

    private KvListener(KvConnection.Port port, int clientsMax) {
        this.clientsMax = clientsMax;
        this.port = port;
        var _ = port.memory().startChecks(eventLoops);
    }

    /**
     * Binds the port and starts to serve clients.
     *
     * @param address the host and the port; port 0 selects a free one
     * @throws IOException if binding fails; the message names the address and the reason
     */
    public static KvListener open(InetSocketAddress address, int clientsMax, KvConnection.Port parts)
            throws IOException {
        List<InetAddress> hosts;
        try {
            hosts = List.of(InetAddress.getAllByName(address.getHostString()));
        } catch (UnknownHostException e) {
            throw new IOException("cannot listen for clients on " + address.getHostString() + ": unknown host", e);
        }
        return open(hosts, address.getPort(), clientsMax, parts);
    }

    /**
     * Listens on each of the given addresses that belongs to this machine. A host name can have several addresses, and
     * a client may connect to any of them.
     */
    static KvListener open(List<InetAddress> hosts, int port, int clientsMax, KvConnection.Port parts)
            throws IOException {
        List<InetAddress> local =
                hosts.stream().distinct().filter(Address::isLocal).toList();
        KvListener listener = new KvListener(parts, clientsMax);
        try {
            listener.address = listener.bind(new InetSocketAddress((local.isEmpty() ? hosts : local).get(0), port));
            for (int i = 1; i < local.size(); i++) {
                listener.bind(new InetSocketAddress(local.get(i), listener.address.getPort()));
            }
            return listener;
        } catch (IOException e) {
            listener.close();
            throw e;
        }
    }

    private InetSocketAddress bind(InetSocketAddress address) throws IOException {
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(eventLoops)
                .channelFactory(Sockets.NIO.listening())
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.SO_BACKLOG, ACCEPT_BACKLOG)
                .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                .handler(new Admission())
                .childHandler(new ClientInitializer());
        var bindResult = bootstrap.bind(address).awaitUninterruptibly();
        if (!bindResult.isSuccess()) {
            throw new IOException(
                    "cannot listen for clients on " + address.getHostString() + ":" + address.getPort() + ": "
                            + describe(bindResult.cause(), address.getAddress()),
                    PrivilegedPortException.classify(address.getPort(), bindResult.cause()));
        }
        serverChannels.add(bindResult.channel());
        return (InetSocketAddress) bindResult.channel().localAddress();
    }

    private static String describe(Throwable failure, InetAddress host) {
        if (!(failure instanceof BindException)) {
            return failure.toString();
        }
        return Address.isLocal(host)
                ? "the port is taken or needs privileges (" + failure.getMessage() + ")"
                : host.getHostAddress() + " is not an address of this machine";
    }

    /**
     * Counts accepted connections, and marks those above the limit as refused. A refused connection holds a file
     * descriptor until its error reply is sent. The listener therefore pauses while too many of them are open.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // addListener returns its own future
    private final class Admission extends ChannelInboundHandlerAdapter {
        private int openRefusedCount;

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object accepted) {
            Channel client = (Channel) accepted;
            boolean full = admittedCount.getAndUpdate(count -> Math.min(count + 1, clientsMax)) == clientsMax;
            client.attr(REFUSED).set(full);
            ctx.fireChannelRead(client);
            if (full) {
                port.refusals().onRefused(Refusals.Limit.CONNECTIONS);
                countRefused(ctx, 1);
                client.closeFuture().addListener(closed -> ctx.executor().execute(() -> countRefused(ctx, -1)));
            } else {
                client.closeFuture().addListener(closed -> admittedCount.decrementAndGet());
            }
        }

        private void countRefused(ChannelHandlerContext ctx, int delta) {
            openRefusedCount += delta;
            ctx.channel().config().setAutoRead(openRefusedCount < REFUSED_MAX);
        }
    }

    private final class ClientInitializer extends ChannelInitializer<Channel> {
        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // the refused client may have disconnected
        protected void initChannel(Channel channel) {
            if (channel.attr(REFUSED).get()) {
                channel.writeAndFlush(channel.alloc().buffer().writeBytes(TOO_MANY_CLIENTS))
                        .addListener(ChannelFutureListener.CLOSE);
                return;
            }
            clients.add(channel);
            KeepAlive.CLIENTS.applyTo(channel);
            KvConnection.serve(channel, port);
        }
    }

    /** Closes the connections that have lost a right. Call it after the users have changed. */
    public void recheckLogins() {
        clients.forEach(client -> EventLoops.executeUnlessShutDown(
                client.eventLoop(), () -> client.pipeline().fireUserEventTriggered(KvConnection.USERS_CHANGED)));
    }

    public int connections() {
        return admittedCount.get();
    }

    public int connectionsMax() {
        return clientsMax;
    }

    public Refusals refusals() {
        return port.refusals();
    }

    public MemoryBudget memory() {
        return port.memory();
    }

    /** Returns the first bound address. */
    public InetSocketAddress address() {
        return address;
    }

    /** Closes the port. Connected clients stay. */
    public void stopAccepting() {
        serverChannels.close().awaitUninterruptibly(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    /** Closes the port and all connections, within a few seconds. Ready replies are written first. */
    @Override
    public void close() {
        stopAccepting();
        clients.close().awaitUninterruptibly(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        EventLoops.shutDown(eventLoops, CLOSE_TIMEOUT_SECONDS);
    }
}
