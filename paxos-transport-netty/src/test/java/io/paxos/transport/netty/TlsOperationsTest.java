// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import static io.paxos.transport.netty.internal.member.Fixtures.CLUSTER;
import static io.paxos.transport.netty.internal.member.Fixtures.N1;
import static io.paxos.transport.netty.internal.member.Fixtures.N2;
import static io.paxos.transport.netty.internal.member.Fixtures.N3;
import static io.paxos.transport.netty.internal.member.Fixtures.greeting;
import static io.paxos.transport.netty.internal.member.Fixtures.hello;
import static io.paxos.transport.netty.internal.member.Fixtures.lines;
import static io.paxos.transport.netty.internal.member.Fixtures.listenTo;
import static io.paxos.transport.netty.internal.member.Fixtures.stopListening;
import static io.paxos.transport.netty.internal.member.Fixtures.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.paxos.build.Effort;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.transport.TransportExtensions;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.member.ConnectionSecurity;
import io.paxos.transport.netty.internal.member.ControlFrame;
import io.paxos.transport.netty.internal.member.NettyExtensions;
import io.paxos.transport.netty.internal.tls.CertificateNames;
import io.paxos.transport.netty.internal.tls.CertificateReloader;
import io.paxos.transport.netty.internal.tls.DevelopmentCa;
import io.paxos.transport.netty.internal.tls.TlsCredentials;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A cluster keeps serving commands while its TLS configuration changes, and while handshakes fail. */
@Tag("slow")
class TlsOperationsTest {
    private final ListAppender<ILoggingEvent> log = listenTo(CertificateReloader.class);

    @TempDir
    private Path directory;

    private TlsCluster cluster;

    @BeforeEach
    void createCluster() throws IOException {
        cluster = new TlsCluster(directory);
    }

    @AfterEach
    void close() {
        cluster.close();
        stopListening(CertificateReloader.class, log);
    }

    @Test
    void rollingRestartsToTlsAndBackLoseNoCommand() {
        cluster.startAll(TlsMode.OFF);
        cluster.startLoad();
        for (TlsMode mode : List.of(TlsMode.OPTIONAL, TlsMode.REQUIRED, TlsMode.OPTIONAL, TlsMode.OFF)) {
            for (NodeId id : TlsCluster.NODES) {
                cluster.node(id).close();
                cluster.start(id, mode);
                cluster.awaitConnected();
                cluster.awaitProgressWithoutLoss();
                for (NodeId peer : TlsCluster.peersOf(id)) {
                    boolean plain =
                            mode == TlsMode.OFF || cluster.transport(peer).tlsMode() == TlsMode.OFF;
                    assertEquals(
                            plain ? ConnectionSecurity.PLAIN : ConnectionSecurity.TLS,
                            NettyExtensions.of(cluster.transport(id)).security(peer));
                }
            }
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "a symbolic link needs a privilege on Windows")
    void certificatesAndTheCaChangeWithoutAnElection() throws IOException {
        cluster.startAll(TlsMode.REQUIRED);
        cluster.startLoad();
        cluster.awaitProgressWithoutLoss();
        Set<Ballot> promises = cluster.promises();

        TlsFiles live = cluster.files.get(N1);
        TlsFiles renewed = issue(cluster.ca, N1, 30);
        Optional<Instant> before = TransportExtensions.of(cluster.transport(N1)).certificateExpiry();
        link(live.certificate(), renewed.certificate());
        until("half a pair is reported", () -> lines(log).toString().contains("do not belong together"));
        assertEquals(before, TransportExtensions.of(cluster.transport(N1)).certificateExpiry());
        assertTrue(completesHandshake(N1, renewed));
        install(N1, renewed);

        DevelopmentCa nextCa = DevelopmentCa.create();
        TlsFiles next = issue(nextCa, N1, 40);
        Path bothCas = Files.writeString(
                directory.resolve("both.crt"),
                Files.readString(renewed.trustedCas()) + Files.readString(next.trustedCas()));
        trust(bothCas, new TlsFiles(next.certificate(), next.privateKey(), bothCas), true);
        for (NodeId id : TlsCluster.NODES) {
            install(id, issue(nextCa, id, 50));
        }
        trust(next.trustedCas(), new TlsFiles(renewed.certificate(), renewed.privateKey(), bothCas), false);

        cluster.awaitProgressWithoutLoss();
        assertEquals(promises, cluster.promises());
        for (NodeId id : TlsCluster.NODES) {
            assertEquals(2, NettyExtensions.of(cluster.transport(id)).counters().connectionsOpened());
        }
        for (NodeId id : TlsCluster.NODES) {
            until(
                    id + " has no problem",
                    () -> TransportExtensions.of(cluster.transport(id))
                            .problems()
                            .isEmpty());
        }
        cluster.node(N3).close();
        cluster.start(N3, TlsMode.REQUIRED);
        cluster.awaitConnected();
    }

    @Test
    void failedHandshakesCauseNoElection() throws Exception {
        cluster.startAll(TlsMode.REQUIRED);
        cluster.startLoad();
        cluster.awaitProgressWithoutLoss();
        Set<Ballot> promises = cluster.promises();
        NodeId leader = cluster.node(N1).status().leader().orElseThrow();
        SSLContext distrustful = RawConnection.contextOf(issue(DevelopmentCa.create(), N2, 30));
        int handshakes = Effort.of(100, 1_000);
        ScheduledExecutorService clients = Executors.newScheduledThreadPool(4);
        try {
            List<Future<ControlFrame>> answers = new ArrayList<>();
            for (int i = 0; i < handshakes; i++) {
                answers.add(clients.schedule(() -> answerOf(leader, distrustful), 10L * i, TimeUnit.MILLISECONDS));
            }
            for (Future<ControlFrame> answer : answers) {
                assertNull(answer.get());
            }
        } finally {
            clients.shutdownNow();
        }
        cluster.awaitProgressWithoutLoss();
        assertEquals(promises, cluster.promises());
    }

    private TlsFiles issue(DevelopmentCa ca, NodeId id, int days) throws IOException {
        return ca.issue(
                directory.resolve(days + "-days"),
                id.toString(),
                List.of(CertificateNames.uriOf(CLUSTER, id)),
                Instant.EPOCH,
                Instant.now().plus(Duration.ofDays(days)));
    }

    private void install(NodeId id, TlsFiles pair) throws IOException {
        link(cluster.files.get(id).certificate(), pair.certificate());
        link(cluster.files.get(id).privateKey(), pair.privateKey());
        Optional<Instant> expiry = Optional.of(
                TlsCredentials.load(pair.asSource(), InstantSource.system()).expiry());
        until(
                id + " uses the new pair",
                () -> TransportExtensions.of(cluster.transport(id))
                        .certificateExpiry()
                        .equals(expiry));
    }

    private void trust(Path cas, TlsFiles visitor, boolean admitted) throws IOException {
        for (NodeId id : TlsCluster.NODES) {
            link(cluster.files.get(id).trustedCas(), cas);
        }
        TlsCluster.NODES.forEach(id -> until(id + " uses " + cas, () -> completesHandshake(id, visitor) == admitted));
    }

    /** Swaps a symbolic link atomically, as Kubernetes does for a mounted secret. */
    private void link(Path link, Path target) throws IOException {
        Files.move(Files.createSymbolicLink(directory.resolve("link"), target), link, StandardCopyOption.ATOMIC_MOVE);
    }

    private boolean completesHandshake(NodeId id, TlsFiles visitor) {
        try {
            return answerOf(id, RawConnection.contextOf(visitor)) != null;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** The hello names no member, so a completed handshake ends with a refusal and displaces no connection. */
    private ControlFrame answerOf(NodeId id, SSLContext context) throws IOException {
        try (RawConnection connection = RawConnection.to(cluster.port(id), context)) {
            return connection.exchange(hello(greeting(4, 1)));
        }
    }
}
