// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import static io.paxos.transport.netty.internal.member.Fixtures.CLUSTER;
import static io.paxos.transport.netty.internal.member.Fixtures.N1;
import static io.paxos.transport.netty.internal.member.Fixtures.N2;
import static io.paxos.transport.netty.internal.member.Fixtures.introduction;
import static io.paxos.transport.netty.internal.member.Fixtures.lines;
import static io.paxos.transport.netty.internal.member.Fixtures.listenTo;
import static io.paxos.transport.netty.internal.member.Fixtures.stopListening;
import static io.paxos.transport.netty.internal.member.Fixtures.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.paxos.PaxosNode;
import io.paxos.internal.transport.RestartHazard;
import io.paxos.internal.transport.TransportExtensions;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.member.NettyExtensions;
import io.paxos.transport.netty.internal.member.TlsFailures;
import io.paxos.transport.netty.internal.member.TransportLimits;
import io.paxos.transport.netty.internal.tls.CertificateReloader;
import io.paxos.transport.netty.internal.tls.SampleCa;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two transports report what keeps them apart, or would do so after a restart. */
class TlsProblemsTest {
    private static final String REFUSES_PEER = "will fail after the next restart or reconnect: this node refuses its";
    private static final String IS_REFUSED = "will fail after the next restart or reconnect: it refuses the";

    private final SampleCa oldCa = SampleCa.root("old", 900);
    private final SampleCa newCa = SampleCa.root("new", 900);
    private final String peers = "n1=127.0.0.1:" + Ports.free() + ",n2=127.0.0.1:" + Ports.free();
    private final ListAppender<ILoggingEvent> log = listenTo(CertificateReloader.class);
    private final List<AutoCloseable> opened = new ArrayList<>();
    private volatile Instant now = Instant.now();

    @TempDir
    private Path directory;

    private NettyTransport n1;
    private NettyTransport n2;

    TlsProblemsTest() throws IOException {}

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
        stopListening(CertificateReloader.class, log);
    }

    @Test
    void newCertificateBeforeThePeerTrustsItsCa() throws IOException {
        connect();
        trust(N1, oldCa, newCa);
        issue(N1, newCa, 50);
        awaitProblem(n1, "TLS with n2 " + IS_REFUSED);
        assertEquals(
                Set.of(RestartHazard.TLS_REFUSED), TransportExtensions.of(n1).restartHazards());
        trust(N2, oldCa, newCa);
        awaitNoProblem();
    }

    @Test
    void oldCaRemovedBeforeThePeerHasItsNewCertificate() throws IOException {
        connect();
        trust(N2, oldCa, newCa);
        trust(N1, newCa);
        issue(N1, newCa, 50);
        awaitProblem(n1, "TLS with n2 " + REFUSES_PEER + " certificate: the certificate is not signed by a trusted CA");
        assertTrue(lines(log).stream().anyMatch(line -> line.contains("n1: TLS with n2 " + REFUSES_PEER)));
        // The open connections still have the old certificate.
        issue(N2, newCa, 50);
        awaitNoProblem();
    }

    @Test
    void certificateOfAConnectedMemberExpires() throws IOException {
        connect();
        now = now.plus(Duration.ofDays(31));
        awaitProblem(n1, "TLS with n2 " + REFUSES_PEER + " certificate: certificate expired at");
        awaitProblem(n2, "TLS: peers may refuse this node");
        issue(N2, oldCa, 90);
        awaitNoProblem();
    }

    @Test
    void healthNamesTlsOnBothSidesOfAWrongCertificate() throws IOException {
        issue(N1, oldCa, 50);
        trust(N1, oldCa);
        issue(N2, newCa, 50);
        trust(N2, oldCa, newCa);
        PaxosNode first = startNode(N1);
        PaxosNode second = startNode(N2);
        until(
                "n1 names TLS",
                () -> first.health().toString().contains("TLS with n2 fails: the certificate is not signed"));
        until("n2 names TLS", () -> second.health().toString().contains("TLS with n1 fails: "));
        trust(N1, oldCa, newCa);
        until("no reason", () -> !("" + first.health() + second.health()).contains("TLS"));
    }

    @Test
    void bothSidesNameTlsIfOnlyOneUsesIt() throws IOException {
        issue(N1, oldCa, 50);
        trust(N1, oldCa);
        n1 = start(1, withTls(N1));
        n2 = start(2, NettyTransport.builder().peers(peers).build());
        awaitProblem(n1, "TLS with n2 fails: ");
        awaitProblem(n2, "TLS is off on this node, but 127.0.0.1 connects with TLS");
        assertTrue(TransportExtensions.of(n1).failsTlsWith(N2));
    }

    @Test
    void failureThatDoesNotRecurIsForgotten() {
        AtomicLong nanos = new AtomicLong();
        TlsFailures failures = new TlsFailures(TransportLimits.DEFAULT, nanos::get);
        failures.onFailure(N2, "refused");
        failures.onUnexpectedTls("10.0.0.2");
        assertEquals(2, failures.problems(List.of(N2)).size());
        assertEquals(List.of(), failures.problems(List.of()));
        nanos.addAndGet(Duration.ofSeconds(15).toNanos());
        assertEquals(List.of(), failures.problems(List.of(N2)));
        assertFalse(failures.failsWith(N2));
    }

    private void connect() throws IOException {
        issue(N1, oldCa, 60);
        issue(N2, oldCa, 30);
        trust(N1, oldCa);
        trust(N2, oldCa);
        n1 = start(1, withTls(N1));
        n2 = start(2, withTls(N2));
        until("connected", () -> n1.isReachable(N2) && n2.isReachable(N1));
        awaitNoProblem();
    }

    private static void awaitProblem(NettyTransport transport, String start) {
        until(
                start,
                () -> TransportExtensions.of(transport).problems().stream()
                        .anyMatch(problem -> problem.startsWith(start)));
    }

    private void awaitNoProblem() {
        until(
                "no problem",
                () -> TransportExtensions.of(n1).problems().isEmpty()
                        && TransportExtensions.of(n2).problems().isEmpty());
        assertEquals(Set.of(), TransportExtensions.of(n1).restartHazards());
        assertEquals(1, NettyExtensions.of(n1).counters().connectionsOpened());
        assertEquals(1, NettyExtensions.of(n2).counters().connectionsOpened());
    }

    private void issue(NodeId node, SampleCa ca, int days) throws IOException {
        ca.issue(days, "paxos://fixtures/" + node).write(file(node, ".crt"), file(node, ".key"));
    }

    private void trust(NodeId node, SampleCa... cas) throws IOException {
        SampleCa.replace(file(node, ".ca"), SampleCa.bundle(cas));
    }

    private Path file(NodeId node, String suffix) {
        return directory.resolve(node + suffix);
    }

    private NettyTransport withTls(NodeId node) {
        return NettyTransport.builder()
                .peers(peers)
                .tls(file(node, ".crt"), file(node, ".key"), file(node, ".ca"))
                .tlsReloadInterval(Duration.ofMillis(30))
                .helloTimeout(Duration.ofMinutes(1))
                .deadPeerTimeout(Duration.ofMinutes(1))
                .reconnect(Duration.ofMillis(20), Duration.ofMillis(100))
                .clock(() -> now)
                .build();
    }

    private NettyTransport start(int number, NettyTransport transport) throws IOException {
        opened.add(transport);
        transport.start(introduction(number, 1), frame -> {});
        return transport;
    }

    private PaxosNode startNode(NodeId id) {
        PaxosNode node = PaxosNode.builder()
                .cluster(CLUSTER)
                .node(id)
                .voters(List.of(N1, N2))
                .directory(file(id, ".data"))
                .formatIfEmpty(true)
                .transport(withTls(id))
                .stateMachine(entry -> new byte[0])
                .start();
        opened.add(node);
        return node;
    }
}
