// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import static io.paxos.transport.netty.internal.member.Fixtures.CLUSTER;
import static io.paxos.transport.netty.internal.member.Fixtures.N1;
import static io.paxos.transport.netty.internal.member.Fixtures.N2;
import static io.paxos.transport.netty.internal.member.Fixtures.N3;
import static io.paxos.transport.netty.internal.member.Fixtures.greeting;
import static io.paxos.transport.netty.internal.member.Fixtures.hello;
import static io.paxos.transport.netty.internal.member.Fixtures.introduction;
import static io.paxos.transport.netty.internal.member.Fixtures.lines;
import static io.paxos.transport.netty.internal.member.Fixtures.listenTo;
import static io.paxos.transport.netty.internal.member.Fixtures.member;
import static io.paxos.transport.netty.internal.member.Fixtures.stopListening;
import static io.paxos.transport.netty.internal.member.Fixtures.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.ChannelFactory;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.paxos.internal.message.FrameFormat;
import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.transport.TransportExtensions;
import io.paxos.message.Frame;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.transport.CopyRefusal;
import io.paxos.transport.Introduction;
import io.paxos.transport.Peer;
import io.paxos.transport.Transport;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.member.Announcement;
import io.paxos.transport.netty.internal.member.Announcement.SenderStatus;
import io.paxos.transport.netty.internal.member.ConnectionSecurity;
import io.paxos.transport.netty.internal.member.ControlCodec;
import io.paxos.transport.netty.internal.member.ControlFrame;
import io.paxos.transport.netty.internal.member.FakePeer;
import io.paxos.transport.netty.internal.member.Fixtures;
import io.paxos.transport.netty.internal.member.NettyExtensions;
import io.paxos.transport.netty.internal.member.PeerRegistry;
import io.paxos.transport.netty.internal.tls.DevelopmentCa;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Transports on loopback whose members are added, removed and moved. */
class ChangingPeersTest {
    private static final String HOST = "127.0.0.1";

    private final List<NettyTransport> transports = new ArrayList<>();

    @TempDir
    private Path directory;

    private record Started(Introduction self, NettyTransport transport, Set<MemberId> senders) {
        NodeId id() {
            return self.self().node();
        }

        int port() {
            return transport.localAddress().getPort();
        }

        Peer asVoter() {
            return new Peer(
                    id(),
                    self.self().incarnation(),
                    TransportExtensions.of(transport).advertisedAddress().orElseThrow(),
                    false);
        }

        void list(Peer... peers) {
            transport.members(List.of(peers));
        }
    }

    @AfterEach
    void closeTransports() {
        transports.forEach(NettyTransport::close);
    }

    @Test
    void nodeThatMissedAChangeAnswersALeaderThatItDoesNotKnow() throws IOException {
        DevelopmentCa ca = DevelopmentCa.create();
        Started stale = start(1, builder().tls(ca.issue(directory, CLUSTER, N1)));
        Started leader = start(2, builder().tls(ca.issue(directory, CLUSTER, N2)));
        stale.list(stale.asVoter());
        leader.list(stale.asVoter(), leader.asVoter());
        exchange(stale, leader);
        assertEquals(FrameFormat.VERSION_MAX, stale.transport.frameVersion(N2));
        assertEquals(ConnectionSecurity.TLS, NettyExtensions.of(stale.transport).security(N2));

        leader.transport.close();
        until("the unknown node is forgotten", () -> stale.transport.frameVersion(N2) == FrameFormat.PEER_VERSION_MIN);
    }

    @Test
    void joinerIsRefusedWithoutWarningsAndConnectsAsSoonAsItIsAdded() throws IOException {
        var warnings = listenTo(NettyTransport.class);
        try {
            Duration never = Duration.ofHours(1);
            Started contact = start(1, builder().reconnect(never, never));
            Started other = start(2, builder().reconnect(never, never));
            NettyTransport transport = builder()
                    .reconnect(never, never)
                    .peer(N1, HOST, contact.port())
                    .build();
            TransportExtensions.of(transport).joining();
            Started joiner = start(introduction(3, 1), transport);
            until("the refusal", () -> NettyExtensions.of(transport).counters().hellosRefused() == 1);
            assertFalse(contact.transport.isReachable(N3));

            contact.list(contact.asVoter(), joiner.asVoter());
            other.list(other.asVoter(), joiner.asVoter());
            exchange(joiner, contact);
            exchange(joiner, other);
            assertEquals(List.of(), lines(warnings));
        } finally {
            stopListening(NettyTransport.class, warnings);
        }
    }

    @Test
    void movedNodeIsFoundByItsHello() throws IOException {
        Started first = start(1, builder().peer(N2, HOST, Ports.free()));
        for (int boot = 1; boot <= 3; boot++) {
            // The previous process stays up, as its connections do after a power failure.
            exchange(
                    first,
                    start(
                            introduction(2, boot),
                            builder().peer(N1, HOST, first.port()).build()));
        }
    }

    @Test
    void helloFromANewAddressEndsTheAttemptAtTheSilentOldOne() throws IOException {
        InetSocketAddress silent = new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.free());
        AtomicBoolean isWaiting = new AtomicBoolean();
        ChannelFactory<NioSocketChannel> channels = () -> new NioSocketChannel() {
            @Override
            protected boolean doConnect(SocketAddress remote, SocketAddress local) throws Exception {
                if (remote.equals(silent)) {
                    isWaiting.set(true);
                    return false;
                }
                return super.doConnect(remote, local);
            }
        };
        Started first = start(
                1,
                builder()
                        .sockets(new Sockets(Sockets.NIO.ioHandlers(), channels, Sockets.NIO.listening()))
                        .connectTimeout(Duration.ofHours(1))
                        .peer(N2, HOST, Ports.free()));
        Started old = start(2, builder().advertise(HOST, silent.getPort()).peer(N1, HOST, first.port()));
        until("the attempt at the old address", isWaiting::get);
        old.transport.close();

        exchange(
                first,
                start(introduction(2, 2), builder().peer(N1, HOST, first.port()).build()));
    }

    @Test
    void newConfigurationIsEnoughAfterAllNodesMoved() throws IOException {
        Started first = start(1, builder());
        Started second = start(2, builder().peer(N1, HOST, first.port()));
        Peer[] outdated = {
            new Peer(N1, member(1).incarnation(), HOST + ":" + Ports.free(), false),
            new Peer(N2, member(2).incarnation(), HOST + ":" + Ports.free(), false)
        };
        first.list(outdated);
        second.list(outdated);
        exchange(first, second);
    }

    @Test
    void removedNodeIsNotContactedAlthoughItIsConfigured() throws IOException {
        try (FakePeer peer =
                new FakePeer(hello -> Fixtures.welcomeOf(2, 1, FrameFormat.PEER_VERSION_MIN, 4_096)).listening()) {
            Started node = start(1, builder().peer(N2, HOST, peer.port()));
            until("the connection", () -> node.transport.isReachable(N2));
            node.list(new Peer(N2, Incarnation.NONE, "", true));
            assertFalse(node.transport.isReachable(N2));
            assertEquals(-1, peer.connection().read());

            node.list(new Peer(N2, Incarnation.NONE, "", false));
            until("the node is added again", () -> node.transport.isReachable(N2));
            assertEquals(2, peer.hellos());
        }
    }

    @Test
    void replacedDirectoryCannotKeepOutTheVoter() throws IOException {
        Started replaced = start(
                new Introduction(CLUSTER, new MemberId(N2, new Incarnation(5)), 9),
                builder().build());
        Started node = start(1, builder().peer(N2, HOST, replaced.port()));
        node.list(node.asVoter(), new Peer(N2, member(2).incarnation(), "", false));
        exchange(node, replaced);
        exchange(node, start(2, builder().peer(N1, HOST, node.port())));
    }

    @Test
    void hostCertificateMatchesTheLogButNeverAnAnnouncedAddress() throws IOException {
        DevelopmentCa ca = DevelopmentCa.create();
        Instant now = Instant.now();
        TlsFiles byHost =
                ca.issue(directory, "host", List.of(HOST), now.minusSeconds(60), now.plus(Duration.ofDays(99)));
        Started node = start(1, builder().tls(ca.issue(directory, CLUSTER, N1)));
        Started claimant = start(2, builder().tls(byHost));
        claimant.list(node.asVoter(), claimant.asVoter());
        until(
                "two refusals",
                () -> NettyExtensions.of(node.transport).counters().hellosRefused() >= 2);
        assertEquals(0, NettyExtensions.of(node.transport).counters().connectionsAccepted());

        node.list(node.asVoter(), claimant.asVoter());
        exchange(node, claimant);
    }

    @Test
    void unknownNodesAreLimitedAndLeaveSpaceForMembers() throws IOException {
        Started node = start(1, builder().peer(N2, HOST, Ports.free()));
        List<RawConnection> open = new ArrayList<>();
        try {
            assertFalse(isWelcomed(node, 1, open), "the node's own id");
            for (int i = 0; i < PeerRegistry.UNKNOWN_NODES_MAX; i++) {
                assertTrue(isWelcomed(node, 100 + i, open));
            }
            assertFalse(isWelcomed(node, 99, open));
            assertTrue(isWelcomed(node, 2, open));
            open.get(1).close();
            until(
                    "the node is forgotten",
                    () -> node.transport.frameVersion(new NodeId(100)) == FrameFormat.PEER_VERSION_MIN);
            assertTrue(isWelcomed(node, 99, open));
        } finally {
            for (RawConnection connection : open) {
                connection.close();
            }
        }
    }

    @Test
    void unknownNodeCannotStopAMemberByCallingItACopy() throws IOException {
        List<CopyRefusal> refusals = new CopyOnWriteArrayList<>();
        NettyTransport node = builder().build();
        transports.add(node);
        node.start(introduction(1, 1), new Transport.Receiver() {
            @Override
            public void receive(Frame frame) {}

            @Override
            public void refusedAsCopy(CopyRefusal refusal) {
                refusals.add(refusal);
            }
        });
        byte[] refusal = ControlCodec.encode(new ControlFrame.Refusal(ControlFrame.Reason.OLD_BOOT, "untrue"));
        try (FakePeer peer = new FakePeer(hello -> refusal).listening();
                RawConnection inbound = RawConnection.to(node.localAddress().getPort(), null)) {
            inbound.exchange(hello(greeting(2, 1)
                    .addressedTo(N1, new Announcement(SenderStatus.LISTED, new Address(HOST, peer.port())))));
            until("two refusals", () -> NettyExtensions.of(node).counters().hellosRefused() >= 2);
            assertEquals(List.of(), refusals);
            node.members(List.of(new Peer(N2, Incarnation.NONE, "", false)));
            until("the refusal of a member counts", () -> !refusals.isEmpty());
        }
    }

    private static boolean isWelcomed(Started node, int sender, List<RawConnection> open) throws IOException {
        RawConnection connection = RawConnection.to(node.port(), null);
        open.add(connection);
        return connection.exchange(
                        hello(greeting(sender, 1).addressedTo(N1, new Announcement(SenderStatus.LISTED, null))))
                instanceof ControlFrame.Welcome;
    }

    @Test
    void advertisedAddressIsTheSettingOrElseTheOwnEntry() throws IOException {
        assertEquals(
                "[::1]:9",
                start(1, builder().peer(N1, HOST, 8).advertise("::1", 9))
                        .asVoter()
                        .address());
        assertEquals(
                HOST + ":8", start(1, builder().peer(N1, HOST, 8)).asVoter().address());
        for (String host : List.of("0.0.0.0", "::", "a b", "a\n", "x".repeat(300))) {
            assertThrows(IllegalArgumentException.class, () -> builder().advertise(host, 9), host);
        }
    }

    private static NettyTransportBuilder builder() {
        return NettyTransport.builder()
                .bind(HOST, 0)
                .reconnect(Duration.ofMillis(10), Duration.ofMillis(100))
                .helloTimeout(Duration.ofMinutes(1))
                .deadPeerTimeout(Duration.ofMinutes(1));
    }

    private Started start(int number, NettyTransportBuilder builder) throws IOException {
        return start(introduction(number, 1), builder.build());
    }

    private Started start(Introduction self, NettyTransport transport) throws IOException {
        transports.add(transport);
        Set<MemberId> senders = ConcurrentHashMap.newKeySet();
        transport.start(self, frame -> senders.add(((MessageFrame) frame).sender()));
        return new Started(self, transport, senders);
    }

    private static void exchange(Started a, Started b) {
        deliver(a, b);
        deliver(b, a);
    }

    private static void deliver(Started from, Started to) {
        MessageFrame frame = new MessageFrame(
                new FoundingId(7, 8),
                0,
                from.self.self(),
                from.self.boot(),
                new Message.Heartbeat(new Ballot(1, from.self.self()), 1, true, 0));
        to.senders.clear();
        until("a frame from " + from.self + " to " + to.self, () -> {
            from.transport.send(to.id(), frame);
            from.transport.flush();
            return to.senders.contains(frame.sender());
        });
    }
}
