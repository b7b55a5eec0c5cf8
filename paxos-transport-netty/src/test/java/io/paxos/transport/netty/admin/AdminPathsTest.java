// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.FailedCommand.Policy;
import io.paxos.PaxosServer;
import io.paxos.StateMachine;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Lists each path of the admin port with what a client without the secret may do there. */
class AdminPathsTest {
    private static final String SECRET = "0123456789abcdef";
    private static final String CARD = "4111-1111";
    private static final String ESCAPE = "\u001b[2J";

    private enum Verdict {
        /** Changes nothing, and shows no user data. */
        OPEN,
        /** The listing is open, and has only ids, addresses, names of holds and figures. Changes need the secret. */
        OPEN_LISTING,
        /** Changes something, or shows user data. */
        NEEDS_SECRET
    }

    private static final Map<String, Verdict> PATHS = Map.ofEntries(
            Map.entry("/", Verdict.OPEN),
            Map.entry("/groups-1-2", Verdict.OPEN),
            Map.entry("/live", Verdict.OPEN),
            Map.entry("/ready", Verdict.OPEN),
            Map.entry("/admitted", Verdict.OPEN),
            Map.entry("/restartable", Verdict.OPEN),
            Map.entry("/metrics", Verdict.OPEN),
            Map.entry("/status", Verdict.OPEN),
            Map.entry("/info", Verdict.OPEN),
            Map.entry("/members", Verdict.OPEN_LISTING),
            Map.entry("/hosts", Verdict.OPEN_LISTING),
            Map.entry("/groups", Verdict.OPEN_LISTING),
            Map.entry("/transactions", Verdict.OPEN_LISTING),
            Map.entry("/leader", Verdict.NEEDS_SECRET),
            Map.entry("/release", Verdict.NEEDS_SECRET),
            Map.entry("/snapshot", Verdict.NEEDS_SECRET),
            Map.entry("/failed-command", Verdict.NEEDS_SECRET),
            Map.entry("/skip", Verdict.NEEDS_SECRET),
            Map.entry("/tables", Verdict.NEEDS_SECRET));

    private static StateMachine quotingMachine() {
        return entry -> {
            throw new NumberFormatException(new String(entry.command(), UTF_8));
        };
    }

    @Test
    void eachPathHasAVerdict() {
        assertEquals(
                EnumSet.allOf(AdminPath.class),
                PATHS.keySet().stream()
                        .map(path -> AdminPath.of(path).orElseThrow())
                        .collect(Collectors.toSet()));
    }

    @ParameterizedTest
    @EnumSource(names = {"STOP", "WAIT"})
    void nodeShowsNoDataAndChangesNothingWithoutTheSecret(Policy policy) throws IOException {
        try (var cluster = TestCluster.builder(AdminPathsTest::quotingMachine)
                .voters(1)
                .configure(node -> node.onFailedCommand(policy))
                .start()) {
            var _ = cluster.node(1).submit((CARD + ESCAPE).getBytes(UTF_8));
            cluster.await("the command fails", () -> showsFailure(cluster.node(1)));

            checkPaths(cluster.node(1), policy);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"STOP", "WAIT"})
    void hostShowsNoDataAndChangesNothingWithoutTheSecret(Policy policy) throws IOException {
        try (var cluster = TestHostCluster.builder(group -> quotingMachine())
                .hosts(1)
                .groups(2)
                .configure(host -> host.replicas(1).eachReplica(replica -> replica.onFailedCommand(policy)))
                .start()) {
            var _ = cluster.host(1).log(1).submit((CARD + ESCAPE).getBytes(UTF_8));
            cluster.await("the command fails", () -> showsFailure(cluster.host(1)));

            checkPaths(cluster.host(1), policy);
        }
    }

    private static boolean showsFailure(PaxosServer server) {
        return server.health().reasons().toString().contains("NumberFormatException");
    }

    private static void checkPaths(PaxosServer subject, Policy policy) throws IOException {
        try (AdminServer server = AdminServer.on("0.0.0.0", 0)
                .server(subject)
                .secret(SECRET)
                .readiness(() -> {
                    throw new IllegalStateException(CARD);
                })
                .warnings(() -> List.of("late" + ESCAPE))
                .figure("orders", "open" + ESCAPE, () -> 1)
                .start()) {
            for (Map.Entry<String, Verdict> path : PATHS.entrySet()) {
                String read = exchange(server, "GET " + path.getKey(), "");
                String change = exchange(server, "POST " + path.getKey(), "");

                assertEquals(path.getValue() == Verdict.NEEDS_SECRET, read.startsWith("HTTP/1.1 405"), read);
                assertFalse(read.startsWith("HTTP/1.1 500"), read);
                assertTrue(change.startsWith("HTTP/1.1 " + (path.getValue() == Verdict.OPEN ? 405 : 401)), change);
                assertEquals(
                        List.of(),
                        (read + change)
                                .lines()
                                .filter(line -> line.contains(CARD) || line.contains(ESCAPE))
                                .toList());
            }
            if (policy == Policy.WAIT) {
                String shown = exchange(server, "POST /failed-command", "Authorization: Bearer " + SECRET + "\r\n");
                assertTrue(shown.contains(CARD), shown);
            }
        }
    }

    private static String exchange(AdminServer server, String request, String headers) throws IOException {
        try (Socket socket = new Socket(
                InetAddress.getLoopbackAddress(), server.localAddress().getPort())) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write((request + " HTTP/1.1\r\n" + headers + "\r\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }
}
