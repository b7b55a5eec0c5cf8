// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import static io.paxos.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.FailedCommand;
import io.paxos.PaxosNode;
import io.paxos.StateMachine;
import io.paxos.internal.base.LibraryVersion;
import io.paxos.internal.facade.NodeCounts;
import io.paxos.internal.facade.NodeTimings;
import io.paxos.internal.facade.RunningServers;
import io.paxos.model.NodeId;
import io.paxos.testing.TestCluster;
import io.paxos.transport.InProcessNetwork;
import io.paxos.transport.netty.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the admin port with unusual clients, and with a node whose progress the test controls. */
class AdminServerTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    Path home;

    private final int port = Ports.free();
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final List<Socket> sockets = new ArrayList<>();
    private volatile PaxosNode node;
    private volatile boolean closing;
    private volatile Runnable onInfo = () -> {};
    private volatile Supplier<List<String>> warnings = List::of;
    private volatile Map<String, ?> fields = Map.of();
    private AdminServer server;

    @BeforeEach
    void open() throws IOException {
        server = AdminServer.on("127.0.0.1", port)
                .readiness(() -> closing ? List.of("this server is stopping") : List.of())
                .warnings(() -> warnings.get())
                .application("<i>shop</i>")
                .figure("orders.open", "Open <orders>", () -> 1_200)
                .figure("orders.rate", "Rate", () -> {
                    throw new IllegalStateException("no rate yet");
                })
                .fields(() -> {
                    onInfo.run();
                    return fields;
                })
                .fields(() -> Map.of("second_supplier", 2))
                .start();
    }

    @AfterEach
    void close() throws IOException {
        released.complete(null);
        for (Socket socket : sockets) {
            socket.close();
        }
        if (node != null) {
            node.close();
        }
        server.close();
    }

    private void startNode(StateMachine machine) {
        node = PaxosNode.builder()
                .cluster("probes")
                .node("n1")
                .voters("n1")
                .directory(home)
                .formatIfEmpty(true)
                .heartbeat(Duration.ofMillis(10))
                .electionTimeout(Duration.ofMillis(30), Duration.ofMillis(60))
                .transport(new InProcessNetwork().transport(new NodeId(1)))
                .stateMachine(machine)
                .start();
    }

    private void await(String path, int code, String text) {
        eventually(
                path + " answers " + code + " " + text,
                () -> HttpAnswer.get(port, path).is(code, text));
    }

    private Socket send(String request) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        sockets.add(socket);
        socket.setSoTimeout(30_000);
        socket.getOutputStream().write(request.getBytes(UTF_8));
        return socket;
    }

    private static void assertReply(Socket socket, int code, String end) throws IOException {
        String reply = new String(socket.getInputStream().readAllBytes(), UTF_8);
        assertTrue(reply.startsWith("HTTP/1.1 " + code) && reply.endsWith(end), reply);
    }

    @Test
    void allSuppliersOfFieldsAppear() {
        fields = Map.of("first_supplier", 1);
        await("/info", 200, "first_supplier:1");
        await("/info", 200, "second_supplier:2");
    }

    @Test
    void aSecondSupplierOfMetricsReplacesTheFirst() throws IOException {
        int other = Ports.free();
        AdminServer overridden = AdminServer.on("127.0.0.1", other)
                .metrics(() -> "first 1\n")
                .metrics(() -> "second 2\n")
                .start();
        try (overridden) {
            assertEquals("second 2\n", HttpAnswer.get(other, "/metrics").body());
        }
    }

    @Test
    void theProbesFollowStartupReplayAndClosing() {
        await("/live", 200, "");
        await("/ready", 503, "reading its snapshot and log");
        await("/metrics", 200, "paxos_ready 0");
        startNode(entry -> entry.command());
        node.submitAndWait(new byte[1], TIMEOUT);
        node.close();

        startNode(entry -> released.thenApply(ignored -> entry.command()).join());
        server.attach(node);
        await("/ready", 503, "the state machine");
        await("/live", 200, "");
        released.complete(null);
        await("/ready", 200, "ready");
        await("/metrics", 200, "paxos_ready{cluster=\"probes\",node=\"n1\"} 1");

        closing = true;
        await("/ready", 503, "stopping");
        await("/live", 200, "");
        node.close();
        await("/live", 503, "closed");
    }

    @Test
    void probesAndMetricsAnswerWhileTheCoreHangs() {
        startNode(entry -> entry.command());
        server.attach(node);
        await("/ready", 200, "");
        RunningServers.of(node).observe(new NodeTimings() {
            @Override
            public void sampled(NodeCounts counts) {
                released.join();
            }
        });

        await("/ready", 503, "this node has not");
        await("/live", 200, "");
        await("/metrics", 200, "paxos_ready{cluster=\"probes\",node=\"n1\"} 0");
    }

    @Test
    void aVoterThatWaitsAtAFailedCommandPreventsTheRestartOfAnother() {
        try (var cluster = TestCluster.<StateMachine>builder(() -> entry -> new byte[0])
                .directory(home)
                .configure(each -> each.onFailedCommand(FailedCommand.Policy.WAIT))
                .start()) {
            server.attach(cluster.node(1));
            await("/restartable", 200, "restartable");
            for (int number : List.of(2, 3)) {
                cluster.restart(cluster.node(number), () -> entry -> {
                    throw new IllegalStateException("planted");
                });
            }
            var _ = cluster.node(1).execute(new byte[1], TIMEOUT);
            cluster.await("n3 waits", () -> cluster.node(3).failedCommand().isPresent());

            await("/restartable", 503, "the voter n3 is connected, but could not take over");
            await("/admitted", 200, "");

            warnings = () -> List.of("the cache is cold");
            server.attach(cluster.node(3));
            await("/live", 200, "");
            await("/admitted", 503, "the state machine threw");
            await("/status", 200, "\"reason_codes\":[\"command_failed\",\"other\"]");
        }
    }

    @Test
    void neitherSlowClientsNorASlowPageBlockAProbe() throws IOException {
        for (int i = 0; i < HttpListener.CONNECTIONS_MAX + 10; i++) {
            send("GET /live HT");
        }
        onInfo = released::join;
        Socket page = send("GET / HTTP/1.1\r\n\r\n");
        page.shutdownOutput();
        await("/restartable", 503, "not ready");
        assertEquals(HttpAnswer.get(port, "/restartable").body().lines().toList(), server.restartObstacles());
        Socket slow = send("GET /live?verbose HTTP/1.1\r\n\r");

        assertEquals(200, HttpAnswer.get(port, "/live").code());

        slow.getOutputStream().write('\n');
        assertReply(slow, 200, "log\n");
        released.complete(null);
        assertReply(page, 200, "</html>\n");
    }

    @Test
    void invalidRequestsGetAnExplanation() throws IOException {
        assertReply(
                send("POST /live HTTP/1.1\r\n\r\n" + "x".repeat(100_000)), 405, "only GET and HEAD are supported\n");
        assertReply(send("GET /lively HTTP/1.0\r\n\r\n"), 404, "/metrics and /status\n");
        assertReply(send("*1\r\n$4\r\nPING\r\n"), 400, "speaks HTTP/1.1\n");
        assertReply(send("GET /" + "x".repeat(40_000)), 431, "32 KiB\n");
    }

    @Test
    void headGetsTheStatusAndTheHeadersOfGet() throws IOException {
        String date = "Date: \\w{3}, \\d\\d \\w{3} \\d{4} \\d\\d:\\d\\d:\\d\\d GMT\r\n";
        for (String path : List.of("/", "/live", "/ready", "/restartable", "/metrics", "/status", "/x", "x")) {
            String get = exchange("GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n");
            String head = exchange("HEAD " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n");

            assertTrue(head.matches("(?s).*\r\n" + date + ".*"), head);
            assertEquals(get.substring(0, get.indexOf("\r\n\r\n") + 4).replaceAll(date, ""), head.replaceAll(date, ""));
        }
    }

    private String exchange(String request) throws IOException {
        return new String(send(request).getInputStream().readAllBytes(), UTF_8);
    }

    @Test
    void emptyLinesBeforeARequestAreIgnored() throws IOException {
        assertReply(send("\r\n\n\r\nGET /live HTTP/1.1\r\nHost: localhost\r\n\r\n"), 200, "log\n");
    }

    @Test
    void specialCharactersStayText() {
        startNode(entry -> entry.command());
        server.attach(node);
        warnings = () -> List.of("<b>\"é\\\nready:no");
        fields = Map.of("x\nready", "no");

        await("/", 200, "<b>Ready, with warnings</b> <span>&lt;b&gt;&quot;é\\ ready:no");
        await("/", 200, "<footer>&lt;i&gt;shop&lt;/i&gt; · running");
        await("/", 200, "library " + LibraryVersion.TEXT + "</footer>");
        await("/info", 200, "library_version:" + LibraryVersion.TEXT);
        await("/status", 200, "\"ready\":true,\"reasons\":\"<b>\\\"\\u00e9\\\\\\nready:no\"");
        await("/info", 200, "\r\nx_ready:no\r\n");
    }

    @Test
    void figuresAppearEverywhereAndOneThatThrowsIsUnknown() {
        startNode(entry -> entry.command());
        server.attach(node);

        await("/", 200, "<dt>Open &lt;orders&gt;<dd>1,200<dt>Rate<dd>-</dl>");
        await("/status", 200, "\"figure_orders_open\":1200.0,\"figure_orders_rate\":null");
        await("/metrics", 200, "orders_open{cluster=\"probes\",node=\"n1\"} 1200.0\n");
    }

    @Test
    void aCheckThatThrowsIsAReasonAndOneThatBlocksSparesLiveness() throws IOException {
        warnings = () -> {
            throw new IllegalStateException("no database");
        };
        await("/ready", 503, "a check of the application failed: java.lang.IllegalStateException\n");

        warnings = () -> released.thenApply(ignored -> List.of("late")).join();
        Socket ready = send("GET /ready HTTP/1.1\r\n\r\n");
        await("/live", 200, "");
        released.complete(null);
        assertReply(ready, 503, "late\n");
    }

    @Test
    void theStatusPageCountsOnlyVotersThatCanVote() {
        fields = Map.of(
                "node",
                "n1",
                "peer_n1",
                "reachable",
                "member_n1",
                "role=voter",
                "peer_n2",
                "reachable",
                "member_n2",
                "role=voter,vote=lost",
                "peer_n3",
                "unreachable",
                "member_n3",
                "role=voter",
                "peer_n4",
                "reachable",
                "member_n4",
                "role=learner");

        await("/", 200, "<h2>Voters</h2><b>1 of 3</b>");
    }

    @Test
    void changesAreOffByDefault() throws IOException {
        assertReply(
                send("POST /members HTTP/1.1\r\nAuthorization: Bearer \r\nContent-Length: 9\r\n\r\nremove n1"),
                403,
                "changes are off; give the server's admin port a secret\n");
    }

    @Test
    void aPortInUseIsNamed() {
        IOException failure = assertThrows(
                IOException.class, () -> AdminServer.on("127.0.0.1", port).start());

        assertTrue(failure.getMessage().startsWith("cannot bind the admin port 127.0.0.1:" + port), failure::toString);
    }

    @Test
    void portIsFreeAfterACloseThatFollowsARequest() throws IOException {
        int port = 0;
        for (int round = 0; round < 100; round++) {
            try (AdminServer server = AdminServer.on("127.0.0.1", port).start();
                    Socket socket = new Socket(
                            server.localAddress().getAddress(),
                            server.localAddress().getPort())) {
                port = server.localAddress().getPort();
                socket.getOutputStream()
                        .write("GET /live HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"
                                .getBytes(StandardCharsets.US_ASCII));
                assertTrue(new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII)
                        .startsWith("HTTP/1.1 "));
            }
        }
    }
}
