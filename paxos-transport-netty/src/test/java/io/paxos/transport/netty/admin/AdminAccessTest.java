// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.PaxosNode;
import io.paxos.StateMachine;
import io.paxos.testing.TestCluster;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.Ports;
import io.paxos.transport.netty.internal.tls.CaTrust;
import io.paxos.transport.netty.internal.tls.ClusterSecret;
import io.paxos.transport.netty.internal.tls.PemFile;
import io.paxos.transport.netty.internal.tls.SampleCa;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests under which names the admin port answers, and its TLS. */
class AdminAccessTest {
    private static final String LIVE = "GET /live HTTP/1.1\r\n\r\n";
    private static final String SECRET = "0123456789abcdef";

    @TempDir
    Path directory;

    private static String exchange(Socket socket, String request) throws IOException {
        try (socket) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    private static Socket plain(AdminServer server) throws IOException {
        return new Socket(
                InetAddress.getLoopbackAddress(), server.localAddress().getPort());
    }

    /** Checks the name in the certificate, as curl does. */
    private static SSLSocket secure(AdminServer server, List<X509Certificate> cas) throws Exception {
        SSLSocket socket = (SSLSocket) trusting(cas)
                .getSocketFactory()
                .createSocket("127.0.0.1", server.localAddress().getPort());
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        return socket;
    }

    private static SSLContext trusting(List<X509Certificate> cas) throws GeneralSecurityException, IOException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {CaTrust.newPkixTrust(cas)}, null);
        return context;
    }

    private static int statusOf(Socket socket, String request) throws IOException {
        return Integer.parseInt(exchange(socket, request).substring(9, 12));
    }

    private static int statusFor(AdminServer server, String target, String... hosts) throws IOException {
        StringBuilder request = new StringBuilder("GET " + target + " HTTP/1.1\r\n");
        List.of(hosts).forEach(host -> request.append("Host: ").append(host).append("\r\n"));
        return statusOf(plain(server), request + "\r\n");
    }

    @Test
    void portOnLoopbackAnswersOnlyUnderItsOwnNames() throws IOException {
        try (AdminServer server = AdminServer.on("127.0.0.1", 0).start()) {
            assertEquals(200, statusFor(server, "/status"));
            for (String host : List.of(
                    "",
                    "localhost",
                    "LocalHost:8001",
                    "localhost.:1",
                    "127.0.0.1",
                    "10.0.0.7:80",
                    "[::1]",
                    "[::1]:8")) {
                assertEquals(200, statusFor(server, "/status", host), host);
            }
            for (String host : List.of(
                    "news.example",
                    "news.example:8001",
                    "shop.localhost",
                    "localhost.news.example",
                    "127.0.0.1.news.example",
                    "localhost..",
                    "localhost@news.example",
                    "localhost:80@news.example",
                    "localhost, news.example",
                    "[news.example]")) {
                assertEquals(403, statusFor(server, "/status", host), host);
                assertEquals(403, statusFor(server, "/live", host), host);
            }
            assertEquals(200, statusFor(server, "http://localhost:8001/status", "localhost"));
            assertEquals(403, statusFor(server, "http://news.example/status", "localhost"));
            assertEquals(403, statusFor(server, "HTTPS://news.example/status"));
            assertEquals(403, statusFor(server, "http://localhost/status", "news.example"));
            assertTrue(statusFor(server, "/status", "localhost", "news.example") >= 400);
        }
    }

    @Test
    void configuredHostIsAnOwnName() {
        LocalNames names = new LocalNames("db1.example");

        assertTrue(names.contains("DB1.example.:8001"));
        assertFalse(names.contains("www.db1.example"));
    }

    @Test
    void reachablePortAnswersUnderAnyName() throws IOException {
        try (AdminServer server = AdminServer.on("0.0.0.0", 0).start()) {
            assertEquals(200, statusFor(server, "/live", "paxos-0.paxos.svc:8001"));
        }
    }

    private PaxosNode startNode(Path secretFile) throws IOException {
        return PaxosNode.builder()
                .cluster("orders")
                .node("n1")
                .voters("n1")
                .directory(directory.resolve("n1"))
                .autoJoin(true)
                .transport(NettyTransport.builder()
                        .peers("n1=127.0.0.1:" + Ports.free())
                        .secretFile(secretFile)
                        .build())
                .stateMachine(entry -> entry.command())
                .start();
    }

    @Test
    void secretOfTheNodeGivesThePortTlsNextToPlainHttp() throws Exception {
        String secret = ClusterSecret.generate();
        List<X509Certificate> cas = ClusterSecret.parse("secret", secret).cas();
        List<X509Certificate> others =
                ClusterSecret.parse("other", ClusterSecret.generate()).cas();
        try (AdminServer server = AdminServer.on("0.0.0.0", 0).secret(SECRET).start();
                PaxosNode node = startNode(Files.writeString(directory.resolve("secret"), secret))) {
            assertThrows(IOException.class, () -> exchange(secure(server, cas), LIVE));

            server.attach(node);

            assertEquals(200, statusOf(plain(server), LIVE));
            assertTrue(exchange(secure(server, cas), "GET / HTTP/1.1\r\n\r\n").contains("</html>"));
            assertEquals(401, statusOf(secure(server, cas), "POST /failed-command HTTP/1.1\r\n\r\n"));
            String authorized = "POST /failed-command HTTP/1.1\r\nAuthorization: Bearer " + SECRET + "\r\n\r\n";
            assertEquals(409, statusOf(secure(server, cas), authorized));
            assertThrows(SSLException.class, () -> exchange(secure(server, others), LIVE));
        }
    }

    private AdminServerBuilder withOwnCertificate(SampleCa ca, String host) throws IOException {
        ca.issue(30, host).write(directory.resolve("admin.pem"), directory.resolve("admin.key"));
        return AdminServer.on("127.0.0.1", 0).tls(directory.resolve("admin.pem"), directory.resolve("admin.key"));
    }

    private List<X509Certificate> certificatesOf(SampleCa ca) throws IOException {
        return PemFile.read(Files.writeString(directory.resolve("ca.pem"), SampleCa.bundle(ca)))
                .certificates();
    }

    @Test
    void ownCertificateServesBeforeTheNodeStartsAndItsExpiryIsAMetric() throws Exception {
        SampleCa ca = SampleCa.root("admin", 100);
        try (AdminServer server = withOwnCertificate(ca, "127.0.0.1").start();
                TestCluster<StateMachine> cluster = TestCluster.of(1, () -> entry -> entry.command())) {
            assertEquals(200, statusOf(secure(server, certificatesOf(ca)), LIVE));

            server.attach(cluster.node(1));

            String metrics = exchange(secure(server, certificatesOf(ca)), "GET /metrics HTTP/1.1\r\n\r\n");
            assertTrue(
                    metrics.lines().anyMatch(line -> line.matches("paxos\\w*certificate\\w*\\{.*} [0-9.E]+")), metrics);
            assertEquals(403, statusOf(secure(server, certificatesOf(ca)), "GET / HTTP/1.1\r\nHost: a\r\n\r\n"));
        }
    }

    @Test
    void missingCertificateIsRefusedAtOnce() {
        Path missing = directory.resolve("missing.pem");

        var refused = assertThrows(
                IllegalArgumentException.class,
                () -> AdminServer.on("127.0.0.1", 0).tls(missing, missing));

        assertTrue(refused.getMessage().startsWith("tls: " + missing), refused.getMessage());
    }

    @Test
    void handshakesRunOnTheirOwnThreadAndStalledOnesDelayNoProbe() throws Exception {
        SampleCa ca = SampleCa.root("admin", 100);
        try (AdminServer server = withOwnCertificate(ca, "127.0.0.1").start()) {
            List<Socket> stalled = new ArrayList<>();
            try {
                for (int i = 0; i < HttpListener.CONNECTIONS_MAX + 10; i++) {
                    stalled.add(plain(server));
                    stalled.get(i).getOutputStream().write(new byte[] {0x16, 3, 1, 1, 0});
                }
                assertEquals(200, statusOf(plain(server), LIVE));
                assertEquals(200, statusOf(secure(server, certificatesOf(ca)), LIVE));
                assertTrue(Thread.getAllStackTraces().keySet().stream()
                        .anyMatch(thread -> thread.getName().startsWith("paxos-admin-tls")
                                && !thread.getName().contains("reload")));
            } finally {
                for (Socket socket : stalled) {
                    socket.close();
                }
            }
        }
    }
}
