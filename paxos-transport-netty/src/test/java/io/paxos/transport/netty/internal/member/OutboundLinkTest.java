// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import static io.paxos.transport.netty.internal.member.Fixtures.FRAME_BYTES_MAX;
import static io.paxos.transport.netty.internal.member.Fixtures.N1;
import static io.paxos.transport.netty.internal.member.Fixtures.N2;
import static io.paxos.transport.netty.internal.member.Fixtures.encoded;
import static io.paxos.transport.netty.internal.member.Fixtures.heartbeat;
import static io.paxos.transport.netty.internal.member.Fixtures.introduction;
import static io.paxos.transport.netty.internal.member.Fixtures.until;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.ReferenceCountUtil;
import io.paxos.internal.message.FrameFormat;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.transport.TransportExtensions;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.internal.connect.SharedLoops;
import io.paxos.transport.netty.internal.guard.RateLimitedLog;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** Tests a link on which the event loop and other threads send alternately. */
@Timeout(60)
class OutboundLinkTest {
    private final FakePeer peer =
            new FakePeer(hello -> Fixtures.welcomeOf(2, 1, FrameFormat.PEER_VERSION_MIN, FRAME_BYTES_MAX));
    private NettyTransport node;

    OutboundLinkTest() throws IOException {}

    @BeforeEach
    void connect() throws IOException {
        node = NettyTransport.builder()
                .bind("127.0.0.1", 0)
                .ioThreads(1)
                .peer(N2, "127.0.0.1", peer.listening().port())
                .build();
        node.start(introduction(1, 1), frame -> {});
        until("connected", () -> node.isReachable(N2));
    }

    @AfterEach
    void close() throws IOException {
        node.close();
        peer.close();
    }

    /** With epoll, the transport's public group has threads of its own. */
    private EventLoop linkLoop() {
        return SharedLoops.unwrap(node.eventLoopGroup()).next();
    }

    private void print(MessageFrame frame) {
        node.send(N2, frame);
        node.flush();
    }

    /** Hazard P16: if a connection attempt never ends, the node receives from its peer but never sends to it. */
    @Test
    void aResolverThatThrowsAnErrorIsAskedAgain() throws Exception {
        CountDownLatch asked = new CountDownLatch(3);
        EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try {
            RateLimitedLog warnings =
                    new RateLimitedLog(LoggerFactory.getLogger(OutboundLinkTest.class), System::nanoTime);
            TransportContext local = Fixtures.local(frame -> {}, warnings);
            OutboundLink link = new OutboundLink(local, N2, loops.next(), work -> {
                asked.countDown();
                throw new OutOfMemoryError("planted: no thread can be made");
            });
            link.wake();
            assertTrue(asked.await(20, TimeUnit.SECONDS), () -> asked.getCount() + " resolver calls are missing");
            link.close();
        } finally {
            loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }

    @Test
    void trafficOnALongLinkEnlargesTheSendBuffer() throws Exception {
        EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try (ServerSocket listening = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            RateLimitedLog warnings =
                    new RateLimitedLog(LoggerFactory.getLogger(OutboundLinkTest.class), System::nanoTime);
            EventLoop loop = loops.next();
            OutboundLink link = new OutboundLink(Fixtures.local(frame -> {}, warnings), N2, loop, work -> {});
            Channel socket = new NioSocketChannel();
            socket.config().setOption(ChannelOption.SO_SNDBUF, 16 << 10);
            int initialBytes = socket.config().getOption(ChannelOption.SO_SNDBUF);
            socket.pipeline().addLast(new ChannelOutboundHandlerAdapter() {
                @Override
                public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
                    ReferenceCountUtil.release(message);
                    promise.trySuccess();
                }

                @Override
                public void flush(ChannelHandlerContext ctx) {}
            });
            loop.register(socket).sync();
            socket.connect(listening.getLocalSocketAddress()).sync();
            loop.submit(() -> link.onConnected(socket, Fixtures.greeting(2, 1), TimeUnit.MILLISECONDS.toNanos(100)))
                    .sync();
            MessageFrame values = Fixtures.accept(1, 1, 60_000);

            until("the buffer grows", () -> {
                for (int i = 0; i < 64; i++) {
                    link.offer(values);
                    link.flush();
                }
                loop.execute(link::onReceipt);
                return socket.config().getOption(ChannelOption.SO_SNDBUF) > initialBytes;
            });
        } finally {
            loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }

    /** The peer reads nothing, and the budget is 1 MiB. */
    @Test
    void snapshotPiecesLeaveAPartOfTheBudgetToValues() throws Exception {
        EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try (ServerSocket listening = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            RateLimitedLog warnings =
                    new RateLimitedLog(LoggerFactory.getLogger(OutboundLinkTest.class), System::nanoTime);
            TransportContext local = Fixtures.local(frame -> {}, warnings);
            EventLoop loop = loops.next();
            OutboundLink link = new OutboundLink(local, N2, loop, work -> {});
            Channel socket = new NioSocketChannel();
            socket.pipeline().addLast(new ChannelOutboundHandlerAdapter() {
                @Override
                public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
                    ReferenceCountUtil.release(message);
                }
            });
            loop.register(socket).sync();
            socket.connect(listening.getLocalSocketAddress()).sync();

            loop.submit(() -> {
                        link.onConnected(socket, Fixtures.greeting(2, 1), 0);
                        for (int i = 0; i < 30; i++) {
                            link.offer(Fixtures.piece(1, 1, 50_000));
                            link.flush();
                        }
                        assertEquals(13, local.metrics().framesDropped.sum(), "2 are in the channel, and 15 wait");
                        link.offer(Fixtures.accept(1, 1, 60_000));
                        link.offer(Fixtures.accept(1, 1, 60_000));
                        assertEquals(13, local.metrics().framesDropped.sum());
                    })
                    .get(30, TimeUnit.SECONDS);
        } finally {
            loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }

    @Test
    void flushOnTheEventLoopSendsImmediately() throws Exception {
        linkLoop()
                .submit(() -> {
                    print(heartbeat(1, 1, 1));
                    assertEquals(1, NettyExtensions.of(node).counters().framesSent());
                })
                .get(30, TimeUnit.SECONDS);
    }

    /** The event loop flushes while an earlier flush of another thread is still in its task queue. */
    @Test
    void twoFlushesOneOfThemOnTheLoopLeaveInOrder() throws Exception {
        CountDownLatch onLoop = new CountDownLatch(1);
        CountDownLatch flushed = new CountDownLatch(1);
        var said = linkLoop().submit(() -> {
            onLoop.countDown();
            assertTrue(flushed.await(30, TimeUnit.SECONDS));
            print(heartbeat(1, 1, 2));
            return true;
        });
        assertTrue(onLoop.await(30, TimeUnit.SECONDS));
        print(heartbeat(1, 1, 1));
        flushed.countDown();
        assertTrue(said.get(30, TimeUnit.SECONDS));
        DataInputStream in = new DataInputStream(peer.connection());
        for (int sequence = 1; sequence <= 2; sequence++) {
            byte[] expected = encoded(heartbeat(1, 1, sequence));
            assertArrayEquals(expected, in.readNBytes(expected.length));
        }
    }

    @Test
    void transportLendsOnlyItsOwnThreads() {
        assertTrue(TransportExtensions.of(node).lendsThreads());
        EventLoopGroup given = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        NettyTransport guest = NettyTransport.builder()
                .bind("127.0.0.1", 0)
                .peer(N1, "127.0.0.1", 1)
                .eventLoopGroup(given)
                .build();
        assertFalse(TransportExtensions.of(guest).lendsThreads());
        given.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
