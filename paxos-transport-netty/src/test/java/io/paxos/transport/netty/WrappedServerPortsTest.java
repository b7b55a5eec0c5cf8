// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.ClientGateway;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.StateMachine;
import io.paxos.Wrappers;
import io.paxos.model.Entry;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import io.paxos.transport.netty.admin.AdminServer;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/** Passes wrappers and fakes of a node or host to the admin server and the client endpoint. */
class WrappedServerPortsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Set<String> calls = ConcurrentHashMap.newKeySet();

    private static TestCluster<StateMachine> echoingNode() {
        return TestCluster.<StateMachine>builder(() -> Entry::command).voters(1).start();
    }

    private static String get(AdminServer admin, String path) throws IOException {
        try (InputStream body = URI.create(
                        "http://127.0.0.1:" + admin.localAddress().getPort() + path)
                .toURL()
                .openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void aTypedViewCallsAWrappedClient() throws IOException {
        try (var cluster = echoingNode();
                var endpoint = NettyClientEndpoint.on("127.0.0.1", 0)
                        .gateway(cluster.leader().clients())
                        .start();
                var client = PaxosClient.builder()
                        .address("127.0.0.1", endpoint.localAddress().getPort())
                        .connect()) {
            PaxosClient wrapper = Wrappers.recording(PaxosClient.class, client, calls);

            assertEquals("a", Codecs.of(Codec.STRING, Codec.STRING).on(wrapper).submitAndWait("a", TIMEOUT));
            assertTrue(calls.stream().anyMatch(name -> name.startsWith("submit")), calls::toString);
        }
    }

    @Test
    void theAdminServerShowsAWrappedNode() throws IOException {
        try (var cluster = echoingNode();
                var admin = AdminServer.on("127.0.0.1", 0)
                        .server(Wrappers.recording(PaxosNode.class, cluster.leader(), calls))
                        .start()) {
            assertTrue(get(admin, "/status").contains("\"leading\""));
            assertTrue(get(admin, "/metrics").contains("paxos_live"));
            assertTrue(calls.contains("health"), calls::toString);
        }
    }

    @Test
    void theAdminServerAndTheEndpointServeAWrappedHost() throws IOException {
        try (var cluster = TestHostCluster.<StateMachine>builder(group -> Entry::command)
                .groups(1)
                .start()) {
            PaxosHost<?> wrapper =
                    Wrappers.recording(PaxosHost.class, cluster.hosts().get(0), calls);
            try (var admin = AdminServer.on("127.0.0.1", 0).server(wrapper).start();
                    var endpoint = NettyClientEndpoint.on("127.0.0.1", 0)
                            .gateways(wrapper.clients())
                            .start()) {
                assertTrue(get(admin, "/status").contains("library_version"));
                assertTrue(get(admin, "/metrics").contains("paxos_live"));
                assertTrue(endpoint.localAddress().getPort() > 0);
            }
        }
    }

    @Test
    void theEndpointServesAWrappedNode() throws IOException {
        try (var cluster = echoingNode();
                var endpoint = NettyClientEndpoint.on("127.0.0.1", 0)
                        .gateway(Wrappers.recording(PaxosNode.class, cluster.leader(), calls)
                                .clients())
                        .start();
                var client = PaxosClient.builder()
                        .address("127.0.0.1", endpoint.localAddress().getPort())
                        .connect()) {
            assertArrayEquals(new byte[] {7}, client.submitAndWait(new byte[] {7}, TIMEOUT));
        }
    }

    @Test
    void theAdminServerRefusesAFake() throws IOException {
        try (var admin = AdminServer.on("127.0.0.1", 0).start()) {
            PaxosNode fake = Wrappers.fake(PaxosNode.class, Map.of());

            String message = assertThrows(IllegalArgumentException.class, () -> admin.attach(fake))
                    .getMessage();
            assertTrue(message.endsWith("or a wrapper of one that forwards clients()"), message);
        }
    }

    @Test
    void theEndpointRefusesAGatewayOfTheApplication() {
        var builder = NettyClientEndpoint.on("127.0.0.1", 0);

        String message = assertThrows(IllegalArgumentException.class, () -> builder.gateway(new ClientGateway() {}))
                .getMessage();
        assertTrue(message.contains("Pass the result of clients() from a real node or host"), message);
    }
}
