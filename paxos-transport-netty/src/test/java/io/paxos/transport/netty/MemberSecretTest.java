// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import static io.paxos.transport.netty.internal.member.Fixtures.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Backup;
import io.paxos.MembershipChange;
import io.paxos.PaxosNode;
import io.paxos.internal.base.InvalidSettingException;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.transport.Introduction;
import io.paxos.transport.netty.internal.member.Announcement;
import io.paxos.transport.netty.internal.member.ControlCodec;
import io.paxos.transport.netty.internal.member.Fixtures;
import io.paxos.transport.netty.internal.member.HandshakeInfo;
import io.paxos.transport.netty.internal.member.NettyExtensions;
import io.paxos.transport.netty.internal.tls.ClusterSecret;
import io.paxos.transport.netty.internal.tls.DevelopmentCa;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The member port with the cluster's secret, on real sockets. */
class MemberSecretTest {
    private static final UnaryOperator<NettyTransportBuilder> PLAIN = UnaryOperator.identity();

    private final String secret = ClusterSecret.generate();
    private final String otherSecret = ClusterSecret.generate();
    private final UnaryOperator<NettyTransportBuilder> closed = this::withSecret;

    @TempDir
    private Path home;

    private SocketNodes cluster;

    MemberSecretTest() throws IOException {}

    private NettyTransportBuilder withSecret(NettyTransportBuilder builder) {
        return builder.secret(secret);
    }

    @BeforeEach
    void create() {
        cluster = new SocketNodes(home);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aReachablePortWithoutACredentialFailsTheStartAndCreatesNoDirectory() {
        NettyTransport transport = cluster.transportBuilder().bind("0.0.0.0", 0).build();

        var refusal = assertThrows(
                InvalidSettingException.class,
                () -> cluster.nodeBuilder(1, transport).start());

        assertEquals(
                "secret: missing, and other machines can reach the member port on 0.0.0.0. Create one secret with"
                        + " `paxos-kv secret --out cluster.secret`, and give that file to every node, with secretFile"
                        + " or the variable PAXOS_SECRET_FILE. If a service mesh protects the port, set tlsMode to OFF",
                refusal.getMessage());
        assertFalse(Files.exists(cluster.directory(1)));
    }

    @Test
    void aWrapperThatHidesTheExtensionsCannotOpenThePort() {
        try (NettyTransport transport =
                cluster.transportBuilder().bind("0.0.0.0", 0).build()) {
            assertThrows(
                    InvalidSettingException.class, () -> transport.start(Fixtures.introduction(1, 1), frame -> {}));
        }
    }

    @Test
    void theHealthShowsAPortThatASettingOpens() {
        for (TlsMode mode : TlsMode.values()) {
            cluster.start(
                    1,
                    builder -> builder.bind("0.0.0.0", cluster.ports.get(1))
                            .secret(secret)
                            .tlsMode(mode));
            assertEquals(
                    mode != TlsMode.REQUIRED, cluster.node(1).health().codes().contains("open_port"));
        }
        cluster.start(1, builder -> builder.tlsMode(TlsMode.OFF));
        assertFalse(cluster.node(1).health().codes().contains("open_port"));
    }

    @Test
    void theSecretAndOwnCertificatesExcludeEachOther() throws IOException {
        TlsFiles files = DevelopmentCa.create().issue(home, new ClusterId("shop"), new NodeId(1));

        var refusal = assertThrows(
                InvalidSettingException.class,
                cluster.transportBuilder().secret(secret).tls(files)::build);
        NettyTransport withVariable = cluster.transportBuilder()
                .environment(Map.of("PAXOS_SECRET", secret))
                .tls(files)
                .build();

        assertEquals(List.of("secret", "tls"), refusal.settings());
        assertTrue(NettyExtensions.secretOf(withVariable.extensions()).isEmpty());
    }

    @Test
    void aNewClusterIsClosedFromItsStartWithTheVariableAlone() throws IOException {
        UnaryOperator<NettyTransportBuilder> byVariable =
                builder -> builder.environment(Map.of("PAXOS_SECRET", secret));
        cluster.start(1, byVariable);
        assertFalse(welcomesPlain(1));
        assertFalse(cluster.transport(1).toString().contains("paxos-secret-"));

        cluster.startAll(byVariable);

        until("n1 is healthy", () -> cluster.reasons(1).isEmpty());
    }

    @Test
    @Tag("slow")
    void aPlainClusterClosesWithItsLastMemberAndStaysClosed() throws IOException {
        cluster.startAll(PLAIN);
        for (int number : List.of(1, 2)) {
            cluster.start(number, closed);
            cluster.awaitConnected(SocketNodes.ALL);
        }
        cluster.awaitReason(1, "the member port still serves any process, until [n3] connect with the secret");
        try (Socket earlyStranger = plainHello(1)) {
            assertEquals(2, earlyStranger.getInputStream().readNBytes(ControlCodec.HEADER_BYTES)[7]);

            cluster.start(3, closed);

            until("all have stored the mark", () -> SocketNodes.ALL.stream().allMatch(this::isMarked));
            var _ = earlyStranger.getInputStream().readAllBytes(); // times out unless the node closes the socket
        }
        cluster.awaitConnected(SocketNodes.ALL);
        cluster.close();
        cluster.start(1, closed);
        assertFalse(welcomesPlain(1));
    }

    @Test
    @Tag("slow")
    void aMemberThatWasRolledBackKeepsThePortsOpen() {
        cluster.startAll(PLAIN);
        cluster.start(1, closed);
        cluster.start(2, closed);
        cluster.awaitReason(1, "until [n3] connect");
        cluster.start(2, PLAIN);

        cluster.start(3, closed);

        cluster.awaitReason(1, "until [n2] connect");
        cluster.awaitConnected(SocketNodes.ALL);
        assertFalse(SocketNodes.ALL.stream().anyMatch(this::isMarked));
    }

    @Test
    @Tag("slow")
    void aMistakenModeDuringTheUpgradeCanBeTakenBack() {
        cluster.startAll(PLAIN);
        cluster.start(1, this::requiring);
        cluster.awaitReason(1, "only its TLS mode closes the member port, until [n2, n3] connect");

        cluster.start(1, closed);

        cluster.awaitConnected(SocketNodes.ALL);
        assertFalse(isMarked(1));
    }

    private NettyTransportBuilder requiring(NettyTransportBuilder builder) {
        return withSecret(builder).tlsMode(TlsMode.REQUIRED);
    }

    @Test
    @Tag("slow")
    void aPortThatASettingHasClosedGetsItsMarkFromTheMembers() {
        cluster.startAll(PLAIN);

        cluster.startAll(this::requiring);

        until("the marks", () -> SocketNodes.ALL.stream().allMatch(this::isMarked));
    }

    @Test
    @Tag("slow")
    void aClosedNodeDoesNotStartWithoutItsSecretEvenOnLoopback() {
        cluster.startAll(closed);

        var refusal = assertThrows(IllegalArgumentException.class, () -> cluster.start(1, PLAIN));

        assertTrue(refusal.getMessage().startsWith("secret: missing, but the members"), refusal::toString);
        cluster.start(1, closed);
        cluster.awaitConnected(SocketNodes.ALL);
    }

    @Test
    @Tag("slow")
    void removingTheLastPlainMemberClosesThePorts() {
        cluster.startAll(PLAIN);
        cluster.start(1, closed);
        cluster.start(2, closed);
        cluster.awaitConnected(SocketNodes.ALL);
        cluster.stop(3);
        var removal = MembershipChange.from(cluster.node(1).status().membership())
                .remove(new NodeId(3))
                .force();

        var _ = cluster.node(1).changeMembership(removal, SocketNodes.TIMEOUT).join();

        until("the marks", () -> isMarked(1) && isMarked(2));
    }

    @Test
    @Tag("slow")
    void aRestoredDirectoryIsClosedFromItsStart() throws IOException {
        cluster.startAll(PLAIN);
        cluster.close();
        Path old = Files.move(cluster.directory(1), home.resolve("old"));
        Backup.restore(old, cluster.directory(1), new ClusterId("shop2"), new NodeId(1));
        NettyTransport transport = withSecret(cluster.transportBuilder()).build();

        try (PaxosNode restored =
                cluster.nodeBuilder(1, transport).cluster("shop2").start()) {
            assertTrue(isMarked(restored.node().number()));
        }
    }

    @Test
    @Tag("slow")
    void anotherSecretIsNotAdmittedEvenWhileThePortsAreOpen() {
        cluster.startAll(PLAIN);
        cluster.start(1, closed);
        cluster.start(2, closed);

        cluster.start(3, builder -> builder.secret(otherSecret));

        cluster.awaitReason(1, "the process at 127.0.0.1:" + cluster.ports.get(3) + " has another secret, or none");
        cluster.awaitReason(3, "the process at 127.0.0.1:" + cluster.ports.get(1) + " has another secret, or none");
        cluster.awaitConnected(List.of(1, 2));
        assertFalse(cluster.reaches(1, 3) || cluster.reaches(3, 1) || isMarked(1));
    }

    @Test
    @Tag("slow")
    void anExplicitlyOpenClusterReturnsToTheSecretWithoutDowntime() {
        cluster.startAll(closed);
        for (UnaryOperator<NettyTransportBuilder> round : List.<UnaryOperator<NettyTransportBuilder>>of(
                builder -> builder.secret(secret).tlsMode(TlsMode.OPTIONAL),
                builder -> builder.tlsMode(TlsMode.OFF),
                closed)) {
            for (int number : SocketNodes.ALL) {
                cluster.start(number, round);
                cluster.awaitConnected(SocketNodes.ALL);
            }
        }
        until("all have stored the mark", () -> SocketNodes.ALL.stream().allMatch(this::isMarked));
    }

    @Test
    @Tag("slow")
    void aNodeFollowsTheFileOfItsSecret() throws IOException {
        Path file = Files.writeString(home.resolve("cluster.secret"), secret);
        cluster.startAll(builder -> builder.secretFile(file));
        cluster.stop(3);

        Files.move(Files.writeString(home.resolve("next"), otherSecret), file, StandardCopyOption.ATOMIC_MOVE);
        cluster.start(3, builder -> builder.secret(otherSecret));
        cluster.awaitConnected(SocketNodes.ALL);

        cluster.start(3, closed);
        cluster.awaitReason(1, "has another secret");
        Files.writeString(file, "a password");
        cluster.awaitReason(1, "holds text that does not begin with paxos-secret-");
        cluster.awaitConnected(List.of(1, 2));
    }

    private boolean isMarked(int number) {
        return Files.exists(cluster.directory(number).resolve("tls-only"));
    }

    private boolean welcomesPlain(int number) throws IOException {
        try (Socket stranger = plainHello(number)) {
            return stranger.getInputStream().read() >= 0;
        }
    }

    /** Connects as n9, which claims to be a member. */
    private Socket plainHello(int number) throws IOException {
        var self = new Introduction(new ClusterId("shop"), Fixtures.member(9), 1);
        HandshakeInfo hello = HandshakeInfo.of(self, 1, NodeId.NONE, 1 << 20)
                .addressedTo(new NodeId(number), new Announcement(Announcement.SenderStatus.LISTED, null));
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), cluster.ports.get(number));
        socket.setSoTimeout((int) SocketNodes.TIMEOUT.toMillis());
        socket.getOutputStream().write(Fixtures.hello(hello));
        return socket;
    }
}
