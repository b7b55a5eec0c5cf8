// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import static io.paxos.transport.netty.internal.member.Fixtures.CLUSTER;
import static io.paxos.transport.netty.internal.member.Fixtures.N1;
import static io.paxos.transport.netty.internal.member.Fixtures.N2;
import static io.paxos.transport.netty.internal.member.Fixtures.N3;
import static io.paxos.transport.netty.internal.member.Fixtures.lines;
import static io.paxos.transport.netty.internal.member.Fixtures.listenTo;
import static io.paxos.transport.netty.internal.member.Fixtures.stopListening;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.member.MemberRules;
import io.paxos.transport.netty.internal.tls.CertificateNames;
import io.paxos.transport.netty.internal.tls.CertificateReloader;
import io.paxos.transport.netty.internal.tls.DevelopmentCa;
import io.paxos.transport.netty.internal.tls.SampleCa;
import io.paxos.transport.netty.internal.tls.TlsCredentials;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateReloaderTest {
    private final ListAppender<ILoggingEvent> log = listenTo(CertificateReloader.class);
    private final DevelopmentCa ca = DevelopmentCa.create();
    private Instant now = Instant.now();

    @TempDir
    private Path directory;

    private TlsFiles files;
    private TlsCredentials initial;
    private CertificateReloader reloader;

    CertificateReloaderTest() throws IOException {}

    @BeforeEach
    void load() throws IOException {
        files = issue(N1, -1, 20);
        initial = TlsCredentials.load(files.asSource(), () -> now);
        reloader = new CertificateReloader("n1", "TLS is on", initial, new MemberRules(CLUSTER, N1, null), () -> now);
    }

    @AfterEach
    void stop() {
        stopListening(CertificateReloader.class, log);
    }

    @Test
    void unusableFilesAreNamedAtTheStartAndAtAReload() throws IOException {
        String key = Files.readString(files.privateKey());
        String cas = Files.readString(files.trustedCas());
        assertUnusable(files.certificate(), cas, "node.crt and node.key do not belong together");
        assertUnusable(files.certificate(), "", "node.crt: contains no certificate in PEM format");
        assertUnusable(
                files.certificate(),
                cas.replace("\nMII", "\n?II"),
                "node.crt: a CERTIFICATE block is not valid Base64");
        assertUnusable(
                files.certificate(), key.replace("PRIVATE KEY", "CERTIFICATE"), "node.crt: contains an unreadable");
        assertUnusable(files.privateKey(), cas, "node.key: contains no private key in PEM format");
        assertUnusable(
                files.privateKey(), key.replace("PRIVATE", "ENCRYPTED PRIVATE"), "node.key: the key is encrypted;");
        assertUnusable(files.trustedCas(), cas + cas.substring(0, 99), "ca.crt: is incomplete");
        Files.delete(files.privateKey());
        assertUnusable("node.key: no such file");
        Files.createDirectory(files.privateKey());
        assertUnusable("node.key: is a directory");
    }

    @Test
    void certificateThatPeersWouldRefuseDoesNotReplaceAValidOne() throws IOException {
        issue(N3, -1, 30);
        assertKept("node.crt names n3, not paxos://fixtures/n1");
        issue(N1, -9, -1);
        assertKept("node.crt: certificate expired at ");
        issue(N1, 1, 30);
        assertKept("node.crt: certificate not valid before ");
        issue(N1, -1, 30);
        DevelopmentCa.create().issue(directory, CLUSTER, N2);
        assertKept("node.crt, checked against ca.crt: the certificate is not signed by a trusted CA");
        issue(N1, -1, 30);
        reloader.reload();
        assertNotSame(initial, reloader.current());
    }

    @Test
    void expiryIsAnnouncedOnceADayFromFourteenDaysBefore() throws IOException {
        now = initial.expiry().minus(Duration.ofDays(15));
        assertEquals(List.of(), warningsOfTwoReloads());
        for (int days : new int[] {14, 13, 6}) {
            now = initial.expiry().minus(Duration.ofDays(days));
            assertEquals(
                    List.of("n1: the certificate expires in " + days + " days; replace node.crt and node.key"),
                    warningsOfTwoReloads());
        }
        now = initial.expiry().plusSeconds(1);
        assertTrue(warningsOfTwoReloads().get(0).startsWith("n1: the certificate expired at "));
        assertSame(initial, reloader.current());
        issue(N1, -30, 30);
        assertEquals(List.of(), warningsOfTwoReloads());
        assertNotSame(initial, reloader.current());
    }

    private void assertUnusable(Path file, String content, String reason) throws IOException {
        String original = Files.readString(file);
        Files.writeString(file, content);
        assertUnusable(reason);
        Files.writeString(file, original);
    }

    private void assertUnusable(String reason) {
        NettyTransportBuilder builder =
                NettyTransport.builder().bind("127.0.0.1", 0).tls(files);
        String message =
                assertThrows(IllegalArgumentException.class, builder::build).getMessage();
        assertTrue(withoutDirectory(message).startsWith("tls: " + reason), message);
        assertKept(reason);
    }

    private void assertKept(String reason) {
        List<String> warnings = warningsOfTwoReloads();
        assertEquals(1, warnings.size(), warnings::toString);
        assertTrue(warnings.get(0).startsWith("n1: kept the old certificate: " + reason), warnings::toString);
        assertSame(initial, reloader.current());
    }

    private List<String> warningsOfTwoReloads() {
        log.list.clear();
        reloader.reload();
        reloader.reload();
        return lines(log).stream().map(this::withoutDirectory).toList();
    }

    private String withoutDirectory(String text) {
        return text.replace(directory + File.separator, "");
    }

    private TlsFiles issue(NodeId node, int fromDay, int untilDay) throws IOException {
        return ca.issue(
                directory,
                "node",
                List.of(CertificateNames.uriOf(CLUSTER, node)),
                now.plus(Duration.ofDays(fromDay)),
                now.plus(Duration.ofDays(untilDay)));
    }

    @Test
    void expiryOfTheIssuingCaIsAnnounced() throws IOException {
        issue(N1, -1, 5_000);
        now = now.plus(Duration.ofDays(3_645));
        reloader.reload();
        assertEquals(
                initial.cas().get(0).getNotAfter().toInstant(),
                reloader.current().expiry());
        assertTrue(lines(log).toString().contains("the certificate of the CA CN=Development CA"), lines(log)::toString);
    }

    @Test
    void expiredCaStaysTrustedAndIsAProblem() throws IOException {
        SampleCa old = SampleCa.root("old", -1);
        old.issue(20, CertificateNames.uriOf(CLUSTER, N1)).write(files.certificate(), files.privateKey());
        Files.writeString(files.trustedCas(), old.pem());
        reloader.reload();
        assertEquals(
                List.of("the certificate of the CA CN=old expired at " + old.expiry()
                        + ", and programs other than Java refuse it; replace node.crt and ca.crt"),
                problems());
    }

    @Test
    void expiredIntermediateIsAProblemThatPeersRefuse() throws IOException {
        SampleCa root = SampleCa.root("root", 90);
        SampleCa middle = root.intermediate("middle", 3);
        middle.issue(20, CertificateNames.uriOf(CLUSTER, N1)).write(files.certificate(), files.privateKey(), middle);
        Files.writeString(files.trustedCas(), root.pem());
        reloader.reload();
        assertEquals(List.of(), problems());
        now = now.plus(Duration.ofDays(4));
        String expired = "the certificate of the CA CN=middle expired at " + middle.expiry();
        assertEquals(
                List.of("n1: " + expired + ", and peers refuse new connections; replace node.crt and node.key"),
                warningsOfTwoReloads());
        assertEquals(List.of("peers may refuse this node: node.crt: " + expired), problems());
    }

    @Test
    void rejectedFilesAreAProblemUntilTheyAreCorrected() throws IOException {
        issue(N3, -1, 30);
        reloader.reload();
        assertEquals(List.of("kept the old certificate: node.crt names n3, not paxos://fixtures/n1"), problems());
        issue(N1, -1, 30);
        reloader.reload();
        assertEquals(List.of(), problems());
    }

    private List<String> problems() {
        return reloader.problems().stream().map(this::withoutDirectory).toList();
    }
}
