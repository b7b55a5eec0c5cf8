// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.StateMachine;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.testing.TestCluster;
import io.paxos.transport.netty.internal.tls.ClusterSecret;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the guards of the paths that change a cluster. {@code AdminCommandsTest} tests the changes themselves. */
class AdminChangesTest {

    private static final String SECRET = "0123456789abcdef";
    private static final String AUTHORIZED = "Authorization: Bearer " + SECRET + "\r\n";

    private TestCluster<StateMachine> cluster;
    private AdminServer server;

    @BeforeEach
    void start() throws IOException {
        cluster = TestCluster.of(1, () -> entry -> entry.command());
        server = AdminServer.on("127.0.0.1", 0)
                .server(cluster.node(1))
                .secret("\ufeff" + SECRET + "\r\n")
                .start();
    }

    @AfterEach
    void stop() {
        cluster.close();
        server.close();
    }

    /** Returns the status code and the body. */
    private String exchange(String method, String path, String headers, String body) throws IOException {
        try (Socket socket = new Socket(
                InetAddress.getLoopbackAddress(), server.localAddress().getPort())) {
            socket.setSoTimeout(30_000);
            String request = method + " " + path + " HTTP/1.1\r\n" + headers + "Content-Length: " + body.length();
            socket.getOutputStream().write((request + "\r\n\r\n" + body).getBytes(UTF_8));
            String reply = new String(socket.getInputStream().readAllBytes(), UTF_8);
            assertFalse(reply.contains("Access-Control"), reply);
            return reply.substring(9, 13)
                    + reply.substring(reply.indexOf("\r\n\r\n")).strip();
        }
    }

    @Test
    void everyChangeNeedsPostAndTheSecretAndNoOrigin() throws IOException {
        String wrong = "401 NOPERM the secret is missing or wrong";
        for (String path : List.of("/members", "/leader", "/snapshot", "/failed-command", "/skip")) {
            assertEquals(wrong, exchange("POST", path, "", ""));
            assertEquals(wrong, exchange("POST", path, "Authorization: Bearer " + SECRET + "0\r\n", ""));
            assertEquals(wrong, exchange("POST", path, "Authorization: Basic " + SECRET + "\r\n", ""));
            assertEquals(wrong, exchange("POST", path + "?secret=" + SECRET, "Cookie: " + SECRET + "\r\n", SECRET));
            assertEquals(
                    "403 NOPERM a web page cannot request a change",
                    exchange("POST", path, AUTHORIZED + "Origin: null\r\n", ""));
            assertEquals("405 a change needs POST", exchange("OPTIONS", path, AUTHORIZED, ""));
        }
        assertEquals("405 a change needs POST", exchange("GET", "/snapshot", AUTHORIZED, ""));
        assertEquals(0, DetailedStatus.of(cluster.node(1).status()).snapshotSlot());
    }

    @Test
    void theSecretOpensTheChanges() throws IOException {
        assertEquals("200 n1 leads", exchange("POST", "/leader", "authorization:  bearer " + SECRET + "\r\n", "n1\n"));
        assertEquals("202 the snapshot has started", exchange("POST", "/snapshot", AUTHORIZED, ""));
        assertTrue(exchange("POST", "/members", AUTHORIZED, "remove n1").startsWith("409 ERR INVALID "));
        assertTrue(exchange("GET", "/members", "", "").startsWith("200 version=1 complete=yes"));
    }

    @Test
    void aMalformedChangeIsExplained() throws IOException {
        assertEquals("400 ERR INVALID a node id is missing", exchange("POST", "/members", AUTHORIZED, "remove"));
        assertEquals(
                "400 ERR INVALID target: n7 is not one of the other voters of [n1]",
                exchange("POST", "/leader", AUTHORIZED, "n7"));
        for (String body : List.of("", "5:0", "5:0 0ba972b8 GROUP", "5:0 0ba972b8 GROUP 0", "5:0 0ba972b8 NOW")) {
            assertTrue(exchange("POST", "/skip", AUTHORIZED, body).startsWith("400 ERR INVALID expected POSITION"));
        }
        assertTrue(
                exchange("POST", "/skip", AUTHORIZED, "5:99999999999 0ba972b8").endsWith("is too large"));
        assertTrue(
                exchange("POST", "/failed-command", AUTHORIZED, "7").startsWith("400 ERR INVALID expected [GROUP N]"));
        assertEquals("413 the body exceeds 16 KiB", exchange("POST", "/members", AUTHORIZED, "x".repeat(20_000)));
        assertTrue(exchange("POST", "/members", "Transfer-Encoding: chunked\r\n", "")
                .startsWith("400 "));
    }

    @Test
    void aMissingVariableIsNoSecret() {
        for (String text :
                Arrays.asList(null, "${PAXOS_ADMIN_SECRET}", "$(PAXOS_ADMIN_SECRET)", "$PAXOS_ADMIN_SECRET")) {
            var refusal = assertThrows(
                    IllegalArgumentException.class,
                    () -> AdminServer.on("::1", 0).secret(text));
            assertTrue(refusal.getMessage().endsWith("set its variable"), refusal::toString);
        }
    }

    @Test
    void aWeakSecretIsRefusedAndNotQuoted() {
        for (String weak : List.of("", "hunter2", "two words are no secret")) {
            var refusal = assertThrows(
                    IllegalArgumentException.class,
                    () -> AdminServer.on("::1", 0).secret(weak));
            assertTrue(refusal.getMessage().startsWith("secret: must be 16 to 1,024"), refusal::toString);
            assertTrue(weak.isEmpty() || !refusal.getMessage().contains(weak));
        }
    }

    @Test
    void neitherPartOfTheClusterSecretCanBeTheAdminSecret() throws IOException {
        String secret = ClusterSecret.generate();
        for (String part : List.of(secret, ClusterSecret.parse("test", secret).publicPart())) {
            var refusal = assertThrows(
                    IllegalArgumentException.class,
                    () -> AdminServer.on("::1", 0).secret(part));
            assertTrue(refusal.getMessage().startsWith("secret: this is the cluster's secret"), refusal::toString);
        }
    }

    @Test
    void aChunkedBodyHasTheSameLimit() throws IOException {
        try (Socket socket = new Socket(
                InetAddress.getLoopbackAddress(), server.localAddress().getPort())) {
            socket.setSoTimeout(30_000);
            String head = "POST /members HTTP/1.1\r\n" + AUTHORIZED + "Transfer-Encoding: chunked\r\n\r\n";
            String chunks = ("1000\r\n" + "x".repeat(0x1000) + "\r\n").repeat(5) + "0\r\n\r\n";
            socket.getOutputStream().write((head + chunks).getBytes(UTF_8));

            String reply = new String(socket.getInputStream().readAllBytes(), UTF_8);

            assertTrue(reply.startsWith("HTTP/1.1 413 "), reply);
        }
    }

    @Test
    void aRepeatedHeaderIsNeitherASecretNorALength() throws IOException {
        assertEquals(
                "401 NOPERM the secret is missing or wrong",
                exchange("POST", "/leader", AUTHORIZED + "Authorization: Bearer other\r\n", "n1"));
        assertEquals(
                "401 NOPERM the secret is missing or wrong",
                exchange("POST", "/leader", "Authorization: Bearer other\r\n" + AUTHORIZED, "n1"));
        assertEquals(
                "400 the request is malformed; this port speaks HTTP/1.1",
                exchange("POST", "/leader", AUTHORIZED + "Content-Length: 0\r\n", "n1"));
    }

    @Test
    void aNullInsideAFieldOfTheApplicationSparesTheStatus() throws IOException {
        try (var other = AdminServer.on("127.0.0.1", 0)
                .server(cluster.node(1))
                .fields(() -> Map.of("job", Collections.singletonMap("last_error", null)))
                .start()) {
            int port = other.localAddress().getPort();

            assertEquals(200, HttpAnswer.get(port, "/status").code());
        }
    }
}
