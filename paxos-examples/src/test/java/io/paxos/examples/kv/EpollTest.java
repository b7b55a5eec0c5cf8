// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.paxos.PaxosNode;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.Ports;
import io.paxos.transport.netty.Sockets;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.transport.netty.client.NettyClientEndpointBuilder;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.internal.connect.FailureText;
import io.paxos.transport.netty.internal.connect.NativeSockets;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** This module bundles epoll, so it tests the selection. The tests of the transport module run without epoll. */
@Timeout(60)
@EnabledOnOs(
        value = OS.LINUX,
        architectures = {"amd64", "aarch64"},
        disabledReason = "the server bundles epoll only for these platforms")
class EpollTest {

    private static final String LOOPBACK = "127.0.0.1";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    private Path directory;

    private volatile String validatingStack = "";
    private volatile Thread validatingThread;

    private PaxosNode start(NettyTransport transport) {
        return PaxosNode.builder()
                .cluster("epoll")
                .node("n1")
                .voters("n1")
                .directory(directory)
                .formatIfEmpty(true)
                .transport(transport)
                .stateMachine(new StateMachine() {
                    @Override
                    public byte[] apply(Entry entry) {
                        return entry.command();
                    }

                    @Override
                    public void validate(byte[] command) {
                        validatingStack = Arrays.toString(new Throwable().getStackTrace());
                        validatingThread = Thread.currentThread();
                    }
                })
                .start();
    }

    /** Sends a command through an endpoint, and checks the event loop that receives it. */
    private void assertServes(PaxosNode node, UnaryOperator<NettyClientEndpointBuilder> settings, String handler)
            throws Exception {
        try (NettyClientEndpoint endpoint = settings.apply(
                                NettyClientEndpoint.on(LOOPBACK, 0).gateway(node.clients()))
                        .start();
                PaxosClient client = PaxosClient.builder()
                        .address(LOOPBACK, endpoint.localAddress().getPort())
                        .connect()) {
            assertArrayEquals(
                    new byte[] {7},
                    client.executeAndWait(new byte[] {7}, TIMEOUT).resultOrThrow());
        }
        assertTrue(validatingStack.contains(handler + ".run"), validatingStack);
    }

    @Test
    void anEndpointSharesTheEpollLoopOfATransportWithoutAnySetting() throws Exception {
        NettyTransport transport = NettyTransport.builder().bind(LOOPBACK, 0).build();
        try (PaxosNode node = start(transport)) {
            assertServes(node, builder -> builder, "EpollIoHandler");
            assertServes(node, builder -> builder.eventLoopGroup(transport.eventLoopGroup()), "EpollIoHandler");
            assertEquals("paxos-n1-io", validatingThread.getName());
        }
    }

    /** Released programs may rely on this, and may have epoll on their class path for another library. */
    @Test
    void theGroupOfATransportStillAcceptsNioChannelsAndEndsWithIt() throws Exception {
        NettyTransport transport = NettyTransport.builder().bind(LOOPBACK, 0).build();
        try (PaxosNode node = start(transport)) {
            assertServes(
                    node,
                    builder -> builder.sockets(Sockets.NIO).eventLoopGroup(transport.eventLoopGroup()),
                    "NioIoHandler");
        }
        assertTrue(transport.eventLoopGroup().isTerminated());
    }

    @Test
    void aTransportReturnsTheGroupThatItWasGiven(@TempDir Path other) throws Exception {
        NettyTransport first = NettyTransport.builder().bind(LOOPBACK, 0).build();
        try (PaxosNode owner = start(first)) {
            NettyTransport second = NettyTransport.builder()
                    .bind(LOOPBACK, 0)
                    .eventLoopGroup(first.eventLoopGroup())
                    .build();
            directory = other;
            try (PaxosNode node = start(second)) {
                assertServes(
                        node,
                        builder -> builder.sockets(Sockets.NIO).eventLoopGroup(second.eventLoopGroup()),
                        "NioIoHandler");
                assertSame(first.eventLoopGroup(), second.eventLoopGroup());
            }
            assertServes(
                    owner,
                    builder -> builder.sockets(Sockets.NIO).eventLoopGroup(first.eventLoopGroup()),
                    "NioIoHandler");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"NioIoHandler", "EpollIoHandler"})
    void channelsMatchTheEventLoopsOfTheApplication(String handler) throws Exception {
        Sockets sockets = handler.equals("NioIoHandler") ? Sockets.NIO : Sockets.preferred();
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, sockets.ioHandlers());
        try (PaxosNode node = start(
                NettyTransport.builder().bind(LOOPBACK, 0).eventLoopGroup(group).build())) {
            assertServes(node, builder -> builder.eventLoopGroup(group), handler);
        } finally {
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
        }
    }

    /** The event loop is busy with the test's task, so only {@code flushNow} can fill the space that the peer frees. */
    @Test
    void flushNowWritesWithoutAnEventOfTheSocket() throws Exception {
        EventLoopGroup group =
                new MultiThreadIoEventLoopGroup(1, Sockets.preferred().ioHandlers());
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Channel channel = new Bootstrap()
                    .group(group)
                    .channelFactory(Sockets.preferred().dialling())
                    .option(ChannelOption.SO_SNDBUF, 64 << 10)
                    .handler(new ChannelInboundHandlerAdapter())
                    .connect(server.getLocalSocketAddress())
                    .sync()
                    .channel();
            try (Socket peer = server.accept()) {
                peer.setSoTimeout(10_000);
                assertTrue(channel.eventLoop()
                        .submit(() -> sendWhileThePeerReads(channel, peer))
                        .get());
            }
        } finally {
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
        }
    }

    private static boolean sendWhileThePeerReads(Channel channel, Socket peer) throws IOException {
        byte[] received = new byte[16 << 10];
        var sent = channel.writeAndFlush(channel.alloc().directBuffer().writeZero(4 << 20));
        assertFalse(sent.isDone());
        while (!sent.isDone() && peer.getInputStream().read(received) > 0) {
            NativeSockets.flushNow(channel);
        }
        return sent.isSuccess();
    }

    @Test
    void aTakenPortCausesABindException() throws Exception {
        NettyTransport transport = NettyTransport.builder().bind(LOOPBACK, 0).build();
        try (PaxosNode node = start(transport)) {
            var endpoint = NettyClientEndpoint.on(
                            LOOPBACK, transport.localAddress().getPort())
                    .gateway(node.clients());

            assertInstanceOf(
                    BindException.class,
                    assertThrows(IOException.class, endpoint::start).getCause());
        }
    }

    @Test
    void aRefusedConnectionHasTheSameReasonAsWithNio() throws Exception {
        int port = Ports.free();
        assertEquals(refusal(Sockets.NIO, port), refusal(Sockets.preferred(), port));
    }

    private static String refusal(Sockets sockets, int port) throws InterruptedException {
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, sockets.ioHandlers());
        try {
            Bootstrap bootstrap = new Bootstrap()
                    .group(group)
                    .channelFactory(sockets.dialling())
                    .handler(new ChannelInboundHandlerAdapter());
            return FailureText.of(bootstrap.connect(LOOPBACK, port).await().cause());
        } finally {
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
        }
    }
}
