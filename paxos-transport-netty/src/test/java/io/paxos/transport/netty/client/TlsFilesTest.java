// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static io.paxos.transport.netty.internal.member.Fixtures.until;
import static io.paxos.transport.netty.internal.tls.SampleCa.sample;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Outcome;
import io.paxos.PaxosNode;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.testing.TestCluster;
import io.paxos.transport.netty.internal.client.CaFileTls;
import io.paxos.transport.netty.internal.tls.SampleCa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The endpoint and the client read, check and reload their files as the member port does. */
@Tag("slow")
class TlsFilesTest {
    private static final Duration LONG = Duration.ofSeconds(20);

    private final FakeCluster cluster = new FakeCluster(1);
    private final SampleCa ca = SampleCa.root("root", 900);

    @TempDir
    private Path directory;

    private Path certificate;
    private Path key;
    private Path cas;

    TlsFilesTest() throws IOException {}

    @BeforeEach
    void writeCaFile() throws IOException {
        certificate = directory.resolve("tls.crt");
        key = directory.resolve("tls.key");
        cas = Files.writeString(directory.resolve("ca.crt"), ca.pem());
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"rsa-pkcs1", "rsa-pkcs8", "rsa-pss", "p256-sec1", "p384-pkcs8", "p521-sec1", "ed25519", "ed448"})
    void everyKindOfKeyServesAClient(String name) throws Exception {
        try (NettyClientEndpoint endpoint =
                builder(cluster.node(1)).tls(sample(name), sample(name)).start()) {
            assertServes(endpoint, sample(name));
        }
    }

    @Test
    void keyOfAnotherCertificateIsRefusedAtOnce() {
        NettyClientEndpointBuilder builder = builder(cluster.node(1));
        String message = assertThrows(
                        IllegalArgumentException.class, () -> builder.tls(sample("rsa-pkcs1"), sample("rsa-pkcs8")))
                .getMessage();
        assertTrue(message.endsWith("do not belong together"), message);
    }

    @Test
    void clientFollowsAReplacedCaFile() throws Exception {
        SampleCa next = SampleCa.root("next", 900);
        next.issue(30, "127.0.0.1").write(certificate, key);
        try (NettyClientEndpoint endpoint = start(cluster.node(1));
                PaxosClient client = connect(endpoint, cas)) {
            ConnectingTest.awaitRefusal(client, "not signed by a trusted CA");
            SampleCa.replace(cas, next.pem());
            assertInstanceOf(Outcome.Done.class, client.executeAndWait(new byte[1], LONG));
        }
    }

    @Test
    void clientKeepsItsCasIfTheFileBreaksAndAlwaysChecksTheHost() throws IOException {
        CaFileTls tls = new CaFileTls(cas);
        Files.writeString(cas, "");
        tls.refresh();
        SSLParameters parameters = tls.newEngine("localhost", 1).getSSLParameters();
        assertEquals("HTTPS", parameters.getEndpointIdentificationAlgorithm());
        assertEquals(List.of("TLSv1.3", "TLSv1.2"), List.of(parameters.getProtocols()));
    }

    @Test
    void endpointReloadsItsFilesAndReportsToItsNode() throws Exception {
        ca.issue(-1, "127.0.0.1").write(certificate, key);
        try (var real = TestCluster.of(1, () -> entry -> new byte[0])) {
            PaxosNode node = real.node(1);
            try (NettyClientEndpoint endpoint = start(SessionGateway.of(node.clients()))) {
                awaitReason(node, "TLS of the client port: peers may refuse this node: .*certificate expired at");

                SampleCa middle = ca.intermediate("middle", 20);
                SampleCa.Issued renewed = middle.issue(90, "127.0.0.1");
                SampleCa.replace(key, renewed.key());
                awaitReason(node, "kept the old certificate: .*do not belong together");
                SampleCa.replace(certificate, SampleCa.bundle(ca, middle) + renewed.pem());
                until("no reason", () -> !node.health().toString().contains("TLS"));
                assertEquals(Optional.of(middle.expiry()), endpoint.certificateExpiry());
                assertEquals(
                        19, (long) (expiryMetricOf(node) / Duration.ofDays(1).toSeconds()));

                ca.issue(-1, "127.0.0.1").write(certificate, key);
                awaitReason(node, "kept the old certificate: .*certificate expired at");
                ca.issue(90, "other.example").write(certificate, key);
                awaitReason(node, "kept the old certificate: .*does not name 127.0.0.1");
                ca.own().write(certificate, key);
                awaitReason(node, "kept the old certificate: .*lacks the key usage");
                assertServes(endpoint, cas);
            }
            assertFalse(node.health().toString().contains("TLS"));
        }
    }

    private static double expiryMetricOf(PaxosNode node) {
        return node.metrics().all().stream()
                .filter(metric -> metric.name().equals("paxos.certificate.expiry"))
                .findFirst()
                .orElseThrow()
                .value();
    }

    private static void awaitReason(PaxosNode node, String regex) {
        Pattern pattern = Pattern.compile(regex);
        until(regex, () -> pattern.matcher(node.health().toString()).find());
    }

    private NettyClientEndpoint start(SessionGateway gateway) throws IOException {
        return builder(gateway)
                .tls(certificate, key)
                .tlsReloadInterval(Duration.ofMillis(20))
                .start();
    }

    private static NettyClientEndpointBuilder builder(SessionGateway gateway) {
        return NettyClientEndpoint.on("127.0.0.1", 0).gateway(gateway).helloTimeout(LONG);
    }

    private static PaxosClient connect(NettyClientEndpoint endpoint, Path trusted) {
        return PaxosClient.builder()
                .address("127.0.0.1", endpoint.localAddress().getPort())
                .connectTimeout(LONG)
                .tls(trusted)
                .connect();
    }

    private static void assertServes(NettyClientEndpoint endpoint, Path trusted) throws InterruptedException {
        try (PaxosClient client = connect(endpoint, trusted)) {
            Outcome outcome = client.executeAndWait(new byte[1], LONG);
            assertInstanceOf(Outcome.Done.class, outcome, outcome::toString);
        }
    }
}
