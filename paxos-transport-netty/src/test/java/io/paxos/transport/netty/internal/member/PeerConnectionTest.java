// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import static io.paxos.transport.netty.internal.member.Fixtures.FRAME_BYTES_MAX;
import static io.paxos.transport.netty.internal.member.Fixtures.N2;
import static io.paxos.transport.netty.internal.member.Fixtures.concat;
import static io.paxos.transport.netty.internal.member.Fixtures.encoded;
import static io.paxos.transport.netty.internal.member.Fixtures.introduction;
import static io.paxos.transport.netty.internal.member.Fixtures.member;
import static io.paxos.transport.netty.internal.member.Fixtures.until;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.paxos.internal.message.FrameFormat;
import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.message.SampleMessages;
import io.paxos.model.ClusterId;
import io.paxos.model.FoundingId;
import io.paxos.transport.Introduction;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.NettyTransportBuilder;
import io.paxos.transport.netty.Ports;
import io.paxos.transport.netty.Sockets;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.connect.EventLoops;
import io.paxos.transport.netty.internal.connect.KnownHosts;
import io.paxos.transport.netty.internal.guard.RateLimitedLog;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import jdk.net.ExtendedSocketOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** Frame versions, probes, keepalive and hosts with several addresses, over loopback. */
@Timeout(60)
class PeerConnectionTest {

    /** A higher version would let the log switch its formats while a member of 0.6.0 is down. */
    @Test
    void aPeerThatHasNeverAnsweredCountsAsTheOldestVersion() throws IOException {
        try (NettyTransport node = NettyTransport.builder()
                .bind("127.0.0.1", 0)
                .peer(N2, "127.0.0.1", Ports.free())
                .build()) {
            node.start(new Introduction(new ClusterId("test"), member(1), 1), frame -> {});

            assertEquals(7, node.frameVersion(N2));
        }
    }

    @ParameterizedTest
    @CsvSource({"7, 7", "8, 8", "9, 8"})
    void peerOfEachSupportedVersionReceivesTheMessagesOfItsVersion(int peerVersionMax, int common) throws IOException {
        try (FakePeer peer = peer(() -> peerVersionMax);
                NettyTransport node = builder(peer).build()) {
            assertEquals(7, node.frameVersion(N2));
            connect(node);
            assertEquals(common, node.frameVersion(N2));
            for (Message message : SampleMessages.all()) {
                MessageFrame frame = new MessageFrame(FoundingId.NONE, 0, member(1), 1, message);
                node.send(N2, frame);
                node.flush();
                if (FrameFormat.versionOf(message) <= common) {
                    assertArrayEquals(encoded(frame), readAfterProbes(peer.connection(), encoded(frame).length));
                }
            }
            // Only a WithheldAnswer needs version 8.
            assertEquals(
                    common == 8 ? 0 : 1, NettyExtensions.of(node).counters().framesDropped());
        }
    }

    @Test
    void welcomeOfAPeerBeforeTheLastReleaseOpensNoConnection() throws IOException {
        try (FakePeer peer = peer(() -> 6);
                NettyTransport node = builder(peer).build()) {
            node.start(introduction(1, 1), frame -> {});

            until("a second attempt", () -> peer.hellos() >= 2);
            assertEquals(0, NettyExtensions.of(node).counters().connectionsOpened());
        }
    }

    @Test
    void idleConnectionToASilentPeerIsReplacedAndNegotiatedAgain() throws IOException {
        AtomicInteger version = new AtomicInteger(8);
        try (FakePeer peer = peer(() -> version.getAndSet(7));
                NettyTransport node =
                        builder(peer).deadPeerTimeout(Duration.ofSeconds(1)).build()) {
            connect(node);
            assertArrayEquals(probe(), peer.connection().readNBytes(probe().length));
            until("a second connection of version 7", () -> peer.hellos() == 2 && node.frameVersion(N2) == 7);
        }
    }

    @Test
    void connectionHasAKeepaliveProbeEachSecond() throws IOException {
        NioSocketChannel channel = new NioSocketChannel();
        Sockets sockets = new Sockets(Sockets.NIO.ioHandlers(), () -> channel, Sockets.NIO.listening());
        try (FakePeer peer = peer(() -> 7);
                NettyTransport node = builder(peer).sockets(sockets).build()) {
            connect(node);
            assertTrue(channel.config().isKeepAlive());
            try (Socket probe = new Socket()) {
                assumeTrue(
                        probe.supportedOptions().contains(ExtendedSocketOptions.TCP_KEEPIDLE),
                        "this JDK cannot set the times of keepalive on this platform");
            }
            assertEquals(1, channel.config().getOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE)));
            assertEquals(1, channel.config().getOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL)));
        }
    }

    @Test
    void oneRoundTriesEveryAddressOfTheHost() throws Exception {
        InetAddress[] addresses = {unusedAddress(), InetAddress.getLoopbackAddress()};
        assertConnectsToLoopback(host -> addresses, (connector, address) -> connector.wake());
    }

    @Test
    void theSourceOfAHelloIsTriedIfALookupIsOutdated() throws Exception {
        assertConnectsToLoopback(host -> new InetAddress[] {unusedAddress()}, PeerConnectionTest::announceFromLoopback);
    }

    @Test
    void theSourceOfAHelloIsTriedIfALookupFails() throws Exception {
        assertConnectsToLoopback(
                host -> {
                    throw new UnknownHostException(host);
                },
                PeerConnectionTest::announceFromLoopback);
    }

    @Test
    void theLastAnswerIsTriedIfALookupFails() throws Exception {
        AtomicBoolean hasAnswered = new AtomicBoolean();
        assertConnectsToLoopback(
                host -> {
                    if (hasAnswered.getAndSet(true)) {
                        throw new UnknownHostException(host);
                    }
                    return new InetAddress[] {InetAddress.getLoopbackAddress()};
                },
                (connector, address) -> connector.wake(),
                1);
    }

    private static InetAddress unusedAddress() throws UnknownHostException {
        return InetAddress.getByAddress(new byte[] {127, 0, 0, 2});
    }

    private static void announceFromLoopback(PeerConnector connector, Address address) {
        HandshakeInfo hello = new HandshakeInfo(
                        new ClusterId("any"), member(2), 1, 1, Fixtures.N1, 0, 1, 1, 1_024, Announcement.NONE)
                .addressedTo(Fixtures.N1, new Announcement(Announcement.SenderStatus.LISTED, address));
        connector.onPeerConnected(hello, new InetSocketAddress(InetAddress.getLoopbackAddress(), 40_000));
    }

    /** Configures the peer by name, and requires a connection to its port on the loopback address. */
    private void assertConnectsToLoopback(KnownHosts.Resolver lookup, BiConsumer<PeerConnector, Address> start)
            throws Exception {
        assertConnectsToLoopback(lookup, start, 0);
    }

    /** @param breaks the number of connections that break before the one that counts */
    private void assertConnectsToLoopback(
            KnownHosts.Resolver lookup, BiConsumer<PeerConnector, Address> start, int breaks) throws Exception {
        CompletableFuture<Channel> connected = new CompletableFuture<>();
        AtomicInteger connections = new AtomicInteger();
        PeerConnector.Listener listener = new PeerConnector.Listener() {
            @Override
            public void onConnected(Channel channel, HandshakeInfo answer, long roundTripNanos) {
                if (connections.incrementAndGet() <= breaks) {
                    var _ = channel.close();
                } else {
                    connected.complete(channel);
                }
            }

            @Override
            public void onReceipt() {}

            @Override
            public void onPong(ControlFrame.Pong pong) {}

            @Override
            public void onDisconnected() {}
        };
        var loops = EventLoops.newGroup(1, "connector", Sockets.NIO.ioHandlers());
        try (FakePeer peer = peer(() -> 7)) {
            Address address = new Address("peer.test", peer.port());
            TransportContext local = Fixtures.local(
                    frame -> {},
                    new RateLimitedLog(LoggerFactory.getLogger(getClass()), () -> 0),
                    new PeerDirectory(Fixtures.N1, Map.of(N2, address), false));
            start.accept(new PeerConnector(local, N2, loops.next(), Runnable::run, lookup, listener), address);
            assertEquals(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), peer.port()),
                    connected.get().remoteAddress());
        } finally {
            EventLoops.shutDown(loops, 5);
        }
    }

    @Test
    void aWriteIsPrecededByAPingWhenOneIsDue() throws IOException {
        try (FakePeer peer = peer(() -> 7);
                NettyTransport node = builder(peer).build()) {
            connect(node);
            // The first probe leaves later than the first ping is due.
            assertArrayEquals(probe(), peer.connection().readNBytes(probe().length));
            node.send(N2, Fixtures.heartbeat(1, 1, 1));
            node.flush();
            byte[] next;
            do {
                next = peer.connection().readNBytes(probe().length);
            } while (Arrays.equals(next, probe()));
            assertArrayEquals(ControlCodec.encode(new ControlFrame.Ping()), next);
        }
    }

    private static byte[] probe() {
        return ControlCodec.encode(new ControlFrame.Probe());
    }

    private static byte[] readAfterProbes(InputStream in, int length) throws IOException {
        byte[] start;
        do {
            start = in.readNBytes(probe().length);
        } while (Arrays.equals(start, probe()) || Arrays.equals(start, ControlCodec.encode(new ControlFrame.Ping())));
        return concat(start, in.readNBytes(length - start.length));
    }

    private static FakePeer peer(Supplier<Integer> versionMax) throws IOException {
        return new FakePeer(_ -> Fixtures.welcomeOf(2, 1, versionMax.get(), FRAME_BYTES_MAX)).listening();
    }

    private static NettyTransportBuilder builder(FakePeer peer) {
        return NettyTransport.builder()
                .bind("127.0.0.1", 0)
                .peer(N2, "127.0.0.1", peer.port())
                .deadPeerTimeout(Duration.ofMinutes(1));
    }

    private static void connect(NettyTransport node) throws IOException {
        node.start(introduction(1, 1), frame -> {});
        until("connected", () -> node.isReachable(N2));
    }
}
