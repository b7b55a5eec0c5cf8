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
import static io.paxos.transport.netty.internal.member.Fixtures.stopListening;
import static io.paxos.transport.netty.internal.member.Fixtures.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import io.paxos.model.ClusterId;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.guard.RateLimitedLog;
import io.paxos.transport.netty.internal.guard.TlsHandshakeLimit;
import io.paxos.transport.netty.internal.member.ConnectionSecurity;
import io.paxos.transport.netty.internal.member.ControlFrame;
import io.paxos.transport.netty.internal.member.Fixtures;
import io.paxos.transport.netty.internal.member.HandshakeInfo;
import io.paxos.transport.netty.internal.member.NettyExtensions;
import io.paxos.transport.netty.internal.member.OutboundConnection;
import io.paxos.transport.netty.internal.member.PeerConnector;
import io.paxos.transport.netty.internal.member.TransportContext;
import io.paxos.transport.netty.internal.member.TransportLimits;
import io.paxos.transport.netty.internal.tls.CertificateNames;
import io.paxos.transport.netty.internal.tls.DevelopmentCa;
import io.paxos.transport.netty.internal.tls.PemFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Node n1 checks the certificate of n2, on accepted connections and on its own. */
class MemberTlsTest {
    private static final String LOOPBACK = "127.0.0.1";
    private static final String N2_URI = "paxos://fixtures/n2";

    private final ListAppender<ILoggingEvent> log = listenTo(NettyTransport.class);
    private final ListAppender<ILoggingEvent> connectorLog = listenTo(PeerConnector.class);
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final DevelopmentCa ca = DevelopmentCa.create();
    private final int n1Port = Ports.free();
    private final int n2Port = Ports.free();
    private volatile Instant now = Instant.now();

    @TempDir
    private Path directory;

    MemberTlsTest() throws IOException {}

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
        stopListening(NettyTransport.class, log);
        stopListening(PeerConnector.class, connectorLog);
    }

    @ParameterizedTest
    @CsvSource({
        "paxos://fixtures/n2, 127.0.0.1, true",
        "paxos://other/n2 paxos://fixtures/n2, 127.0.0.1, true",
        "paxos://other/n2, 127.0.0.1, false",
        "paxos://fixtures/n22 paxos://fixtures/n2/ paxos://Fixtures/n2, 127.0.0.1, false",
        "paxos://fixtures/n3 127.0.0.1, 127.0.0.1, false",
        "spiffe://fixtures/n3 127.0.0.1, 127.0.0.1, true",
        "LocalHost, localhost, true",
        "localhost 127.0.0.2, 127.0.0.1, false",
        "127.0.0.1 other.example, localhost, false"
    })
    void bothDirectionsApplyTheSameNameRule(String names, String host, boolean valid) throws IOException {
        assertVerdict(valid, issue(names, -1, 30), host);
    }

    @Test
    void uriWorksForClusterNamesThatAreNotHostNames() throws Exception {
        for (String name :
                List.of("my_cluster", "2024", "v1.2", "-A-", "10.0.0.1", "orders.", "eu.orders.", ".", "a..b")) {
            ClusterId cluster = new ClusterId(name);
            Path file = ca.issue(directory, cluster, N2).certificate();
            assertTrue(
                    CertificateNames.of(PemFile.read(file).certificates().get(0))
                            .matches(cluster, N2, null),
                    name);
        }
    }

    @Test
    void hostsAreComparedWithoutWildcardsAndAddressesByValue() throws Exception {
        TlsFiles files = issue("*.example.com kv.example.org fd00::2", -1, 30);
        CertificateNames names = CertificateNames.of(
                PemFile.read(files.certificate()).certificates().get(0));
        assertFalse(names.matches(CLUSTER, N2, new Address("kv.example.com", 1)));
        assertTrue(names.matches(CLUSTER, N2, new Address("kv.example.org.", 1)));
        assertTrue(names.matches(CLUSTER, N2, new Address("FD00:0::02", 1)));
        assertFalse(names.matches(CLUSTER, N2, null));
    }

    @ParameterizedTest
    @CsvSource({"-9, -1, certificate expired at", "1, 9, certificate not valid before"})
    void certificateOutsideItsDatesIsRefused(int fromDay, int untilDay, String reason) throws IOException {
        assertVerdict(false, issue(N2_URI, fromDay, untilDay), LOOPBACK);
        awaitLine(log, "the TLS handshake failed: " + reason);
        awaitLine(connectorLog, "n1: TLS with n2 at 127.0.0.1:" + n2Port + " failed: " + reason);
    }

    @Test
    void certificateOfAnotherCaIsRefused() throws IOException {
        TlsFiles foreign = DevelopmentCa.create().issue(directory.resolve("foreign"), CLUSTER, N2);
        assertVerdict(
                false,
                new TlsFiles(foreign.certificate(), foreign.privateKey(), directory.resolve("ca.crt")),
                LOOPBACK);
        awaitLine(log, "the certificate is not signed by a trusted CA");
    }

    @Test
    void logNamesTheClaimAndTheCertificate() throws IOException {
        assertVerdict(false, ca.issue(directory, CLUSTER, N3), LOOPBACK);
        awaitLine(log, ": it claims to be n2, but its certificate names n3");
    }

    @ParameterizedTest
    @ValueSource(ints = {-2, 31})
    void resumedSessionDoesNotBypassTheDates(int days) throws IOException {
        start(1, n1());
        SSLContext context = RawConnection.contextOf(issue(N2_URI, -1, 30));
        assertInstanceOf(ControlFrame.Welcome.class, answerOfN1(context));
        now = now.plus(Duration.ofDays(days));
        // A full handshake would end with a TLS alert. Only a resumed session reaches the hello.
        assertEquals(new ControlFrame.Refusal(ControlFrame.Reason.NOT_AUTHENTICATED, "refused"), answerOfN1(context));
    }

    @Test
    void tls12IsRefused() throws IOException {
        start(1, n1());
        try (RawConnection connection = RawConnection.to(n1Port, RawConnection.contextOf(issue(N2_URI, -1, 30)))) {
            ((SSLSocket) connection.socket).setEnabledProtocols(new String[] {"TLSv1.2"});
            assertNull(connection.exchange(hello(greeting(2, 1))));
        }
    }

    @Test
    void silentConnectionsDoNotKeepAMemberOut() throws IOException {
        NettyTransport n1 = start(1, n1());
        for (int i = 0; i < TransportLimits.DEFAULT.unidentifiedConnectionsMax(); i++) {
            opened.add(RawConnection.to(n1Port, null));
        }
        NettyTransport n2 = start(2, builder().tls(issue(N2_URI, -1, 30)));
        until("n2 is connected", () -> n2.isReachable(N1));
        assertEquals(ConnectionSecurity.TLS, NettyExtensions.of(n1).security(N2));
    }

    @Test
    void unfinishedHandshakeEndsAtTheHelloTimeout() throws IOException {
        start(1, n1().helloTimeout(Duration.ofMillis(100)));
        try (RawConnection connection = RawConnection.to(n1Port, null)) {
            connection.socket.getOutputStream().write(new byte[] {0x16, 3, 3});
            assertTrue(connection.socket.getInputStream().readAllBytes().length < 32, "at most TLS alerts");
        }
        awaitLine(log, "no hello in 100 ms");
    }

    @Test
    void inputBeforeTheEndOfTheHandshakeIsLimited() throws IOException {
        SslHandler waiting =
                new SslHandler(RawConnection.contextOf(issue(N2_URI, -1, 30)).createSSLEngine());
        EmbeddedChannel channel = new EmbeddedChannel(new TlsHandshakeLimit(waiting));
        assertTrue(channel.writeInbound(Unpooled.wrappedBuffer(new byte[TlsHandshakeLimit.BYTES_MAX])));
        assertThrows(SSLException.class, () -> channel.writeInbound(Unpooled.wrappedBuffer(new byte[1])));
        channel.finishAndReleaseAll();
    }

    @Test
    void handshakesRunOnTheirOwnThreadWhichEndsWithTheTransport() throws IOException {
        Set<Thread> checkers = ConcurrentHashMap.newKeySet();
        NettyTransport n1 = start(1, n1().clock(() -> {
            checkers.add(Thread.currentThread());
            return now;
        }));
        checkers.clear();
        assertNull(answerOfN1(RawConnection.contextOf(issue(N2_URI, -9, -1))));
        assertEquals(
                List.of("paxos-n1-tls"), checkers.stream().map(Thread::getName).toList());
        n1.close();
        until("the thread ends", () -> checkers.stream().noneMatch(Thread::isAlive));
    }

    @Test
    void optionalModeFallsBackAndLogsTheReason() throws IOException {
        NettyTransport n1 = start(1, n1().tlsMode(TlsMode.OPTIONAL));
        NettyTransport n2 = start(2, builder().tls(issue(N2_URI, -9, -1)).tlsMode(TlsMode.OPTIONAL));
        until("both directions", () -> n1.isReachable(N2) && n2.isReachable(N1));
        assertEquals(ConnectionSecurity.PLAIN, NettyExtensions.of(n1).security(N2));
        awaitLine(connectorLog, "n1: n2 did not accept TLS (certificate expired at ");
    }

    @ParameterizedTest
    @CsvSource({"2999, true", "3000, false"})
    void closeCountsAsARejectionOfTlsOnlyBeforeTheHelloTimeout(int millis, boolean rejected) throws Exception {
        List<Boolean> rejections = new ArrayList<>();
        OutboundConnection.Owner owner = new OutboundConnection.Owner() {
            @Override
            public void onWelcome(Channel channel, HandshakeInfo answer, long roundTripNanos) {}

            @Override
            public void onReceipt() {}

            @Override
            public void onPong(ControlFrame.Pong pong) {}

            @Override
            public void onClosed(String reason, boolean tlsRejected) {
                rejections.add(tlsRejected);
            }
        };
        TransportContext local =
                Fixtures.local(frame -> {}, new RateLimitedLog(LoggerFactory.getLogger(getClass()), () -> 0));
        SSLEngine engine = RawConnection.contextOf(issue(N2_URI, -1, 30)).createSSLEngine();
        engine.setUseClientMode(true);
        SslHandler tls = new SslHandler(engine);
        EmbeddedChannel channel = new EmbeddedChannel(tls);
        channel.freezeTime();
        channel.pipeline().addLast(new OutboundConnection(local, N2, owner)).fireChannelActive();
        channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
        channel.pipeline().fireChannelInactive();
        assertEquals(List.of(rejected), rejections);
        channel.finishAndReleaseAll();
    }

    @Test
    void requiredModeNeverFallsBack() throws IOException {
        NettyTransport n1 = start(1, n1());
        NettyTransport n2 = start(2, builder());
        until(
                "three attempts each",
                () -> NettyExtensions.of(n1).counters().strangersClosed() >= 3
                        && NettyExtensions.of(n2).counters().strangersClosed() >= 3);
        assertEquals(
                0,
                NettyExtensions.of(n1).counters().connectionsAccepted()
                        + NettyExtensions.of(n2).counters().connectionsAccepted());
        awaitLine(log, "it uses plain TCP, but this node requires TLS");
    }

    private void assertVerdict(boolean valid, TlsFiles files, String host) throws IOException {
        NettyTransportBuilder n1 = n1().peer(N2, host, n2Port).reconnect(Duration.ofMinutes(1), Duration.ofMinutes(1));
        SSLContext context = RawConnection.contextOf(files);
        try (ServerSocket n2 =
                context.getServerSocketFactory().createServerSocket(n2Port, 5, InetAddress.getLoopbackAddress())) {
            n2.setSoTimeout(20_000);
            start(1, n1);
            try (RawConnection fromN1 = new RawConnection(n2.accept())) {
                assertEquals(valid, fromN1.exchange(new byte[0]) != null, "n1 sends its hello");
            }
        }
        assertEquals(valid, answerOfN1(context) instanceof ControlFrame.Welcome, "n1 sends its welcome");
    }

    private ControlFrame answerOfN1(SSLContext context) throws IOException {
        try (RawConnection connection = RawConnection.to(n1Port, context)) {
            return connection.exchange(hello(greeting(2, 1)));
        }
    }

    /** The common name is a host name, which must not count. */
    private TlsFiles issue(String names, int fromDay, int untilDay) throws IOException {
        return ca.issue(
                directory,
                "localhost",
                List.of(names.split(" ")),
                now.plus(Duration.ofDays(fromDay)),
                now.plus(Duration.ofDays(untilDay)));
    }

    private NettyTransportBuilder n1() throws IOException {
        return builder().tls(ca.issue(directory, CLUSTER, N1)).clock(() -> now);
    }

    private NettyTransportBuilder builder() {
        return NettyTransport.builder()
                .peers("n1=127.0.0.1:" + n1Port + ",n2=127.0.0.1:" + n2Port)
                .helloTimeout(Duration.ofMinutes(1));
    }

    private NettyTransport start(int number, NettyTransportBuilder builder) throws IOException {
        NettyTransport transport = builder.build();
        opened.add(transport);
        transport.start(introduction(number, 1), frame -> {});
        return transport;
    }

    private static void awaitLine(ListAppender<ILoggingEvent> appender, String part) {
        until(part, () -> lines(appender).stream().anyMatch(line -> line.contains(part)));
    }
}
