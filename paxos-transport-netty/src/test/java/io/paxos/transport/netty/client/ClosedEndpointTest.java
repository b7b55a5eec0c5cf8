// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.StateMachine;
import io.paxos.internal.base.InvalidSettingException;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.ClientLogin;
import io.paxos.transport.netty.ClientRight;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.NettyTransportBuilder;
import io.paxos.transport.netty.internal.tls.ClusterSecret;
import io.paxos.transport.netty.internal.tls.SampleCa;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The rules of a client port that other machines can reach. The clients connect to it through loopback. */
@Tag("slow")
@Timeout(120)
class ClosedEndpointTest {
    private static final String ANY = "0.0.0.0";
    private static final String LOOPBACK = "127.0.0.1";
    private static final String PASSWORD = "sesame";
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final byte[] ONE = {1};

    @TempDir
    Path home;

    private final List<AutoCloseable> opened = new ArrayList<>();
    private final List<String> checkedUsers = new CopyOnWriteArrayList<>();
    private String secret;
    private PaxosNode node;

    private static final class Counter implements StateMachine {
        private byte count;

        @Override
        public byte[] apply(Entry entry) {
            return new byte[] {++count};
        }
    }

    @BeforeEach
    void createSecret() throws IOException {
        secret = ClusterSecret.generate();
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    private void startNode(UnaryOperator<NettyTransportBuilder> settings) throws IOException {
        node = PaxosNode.builder()
                .cluster("closed")
                .node(new NodeId(1))
                .voters(List.of(new NodeId(1)))
                .directory(home.resolve("n1"))
                .formatIfEmpty(true)
                .transport(settings.apply(NettyTransport.builder().bind(LOOPBACK, 0))
                        .build())
                .stateMachine(new Counter())
                .start();
        opened.add(0, node);
    }

    private void startNodeWithSecret() throws IOException {
        startNode(transport -> transport.secret(secret));
    }

    private NettyClientEndpointBuilder on(String host) {
        return NettyClientEndpoint.on(host, 0).gateway(node.clients()).helloTimeout(LONG);
    }

    private NettyClientEndpoint start(NettyClientEndpointBuilder builder) throws IOException {
        NettyClientEndpoint endpoint = builder.start();
        opened.add(0, endpoint);
        return endpoint;
    }

    private Optional<ClientRight> check(ClientLogin login) {
        checkedUsers.add(login.user());
        return Optional.of(ClientRight.WRITE).filter(right -> login.password().equals(PASSWORD));
    }

    private static PaxosClientBuilder plain(NettyClientEndpoint endpoint) {
        return PaxosClient.builder()
                .address(LOOPBACK, endpoint.localAddress().getPort())
                .connectTimeout(LONG)
                .timeout(LONG);
    }

    private PaxosClientBuilder secured(NettyClientEndpoint endpoint) throws IOException {
        return plain(endpoint).trust(publicPartOf(secret)).login("billing", PASSWORD);
    }

    private static String publicPartOf(String text) throws IOException {
        return ClusterSecret.parse("test", text).publicPart();
    }

    private static int write(PaxosClientBuilder builder) throws Exception {
        try (PaxosClient client = builder.connect()) {
            return client.submit(ONE).get()[0];
        }
    }

    /** The exception shows that the client has not waited for its timeout. */
    private static void assertRefused(PaxosClientBuilder builder, String text) {
        try (PaxosClient client = builder.connect()) {
            String message = assertThrows(LoginRefusedException.class, () -> client.awaitReady(LONG))
                    .getMessage();
            assertTrue(message.contains(text), message);
        }
    }

    private static List<String> missingIn(NettyClientEndpointBuilder builder) {
        InvalidSettingException refusal = assertThrows(InvalidSettingException.class, builder::start);
        assertEquals(refusal.settings().contains("secret"), refusal.getMessage().contains(ClusterSecret.COMMAND));
        return refusal.settings();
    }

    @Test
    void reachablePortWithoutTlsOrLoginsDoesNotStart() throws Exception {
        startNode(transport -> transport);
        assertEquals(
                "secret, guard: other machines can reach the client port 0.0.0.0:0, so it needs TLS and logins. Create"
                        + " a secret with `paxos-kv secret --out cluster.secret`, and give it to every node with"
                        + " PAXOS_SECRET_FILE or the transport's secretFile(...). Check the logins with guard(...). If"
                        + " the network protects the port, call openToAll(true) instead",
                assertThrows(IllegalArgumentException.class, on(ANY)::start).getMessage());
        SSLContext context = SSLContext.getDefault();
        assertEquals(List.of("secret"), missingIn(on(ANY).guard(this::check)));
        assertEquals(List.of("guard"), missingIn(on(ANY).tlsOptional(true)));
        assertEquals(List.of("guard"), missingIn(on(ANY).tls(context, false)));
        assertEquals(List.of("guard"), missingIn(on(ANY).tls(context, true).tlsOptional(true)));
        start(on(ANY).tls(context, true));
        assertEquals(1, write(plain(start(on(LOOPBACK)))));
    }

    @Test
    void secretEncryptsWithoutASettingButIsNoLogin() throws Exception {
        startNodeWithSecret();
        assertEquals(List.of("guard"), missingIn(on(ANY)));
        NettyClientEndpoint endpoint = start(on(ANY).guard(this::check));
        assertRefused(plain(endpoint), "this port needs TLS; give the client the public part");
        assertRefused(plain(endpoint).login("billing", PASSWORD), "this port needs TLS");
        assertRefused(plain(endpoint).cluster("other"), "this port needs TLS");
        assertEquals(List.of(), checkedUsers);
        assertRefused(plain(endpoint).trust(publicPartOf(secret)), "this node needs a login");
        assertRefused(secured(endpoint).login("billing", "wrong"), "wrong password");
        assertEquals(1, write(secured(endpoint)));
    }

    @Test
    void hostUsesItsSecretAndOpensAllGroupsOnlyByChoice() throws Exception {
        PaxosHost<Counter> host = PaxosHost.builder(group -> new Counter())
                .cluster("closed")
                .node(new NodeId(1))
                .hosts(List.of(new NodeId(1)))
                .groups(1)
                .replicas(1)
                .directory(home.resolve("n1"))
                .formatIfEmpty(true)
                .transport(NettyTransport.builder()
                        .bind(LOOPBACK, 0)
                        .secret(secret)
                        .build())
                .start();
        opened.add(host);
        host.awaitReady(LONG);
        NettyClientEndpointBuilder builder =
                NettyClientEndpoint.on(ANY, 0).gateways(host.clients()).helloTimeout(LONG);
        assertEquals(List.of("guard"), missingIn(builder));
        builder.guard(this::check, (login, group) -> check(login));
        try (NettyClientEndpoint closed = builder.start();
                PaxosClient client = secured(closed).connect()) {
            assertRefused(plain(closed), "this port needs TLS");
            assertEquals(1, client.log(1).submit(ONE).get()[0]);
        }
        try (PaxosClient client = plain(start(builder.openToAll(true))).connect()) {
            assertEquals(2, client.log(1).submit(ONE).get()[0]);
        }
        eventually("the open port", () -> host.health().toString().contains("the client port serves every caller"));
    }

    @Test
    void nodeOfAnotherSecretGetsNoPassword() throws Exception {
        startNodeWithSecret();
        NettyClientEndpoint endpoint = start(on(ANY).guard(this::check).openToAll(true));
        assertRefused(
                secured(endpoint).trust(publicPartOf(ClusterSecret.generate())),
                "no node has the secret that this client trusts: 127.0.0.1:"
                        + endpoint.localAddress().getPort() + " (the node's certificate is not from the secret");
        assertEquals(List.of(), checkedUsers);
    }

    @Test
    void nodeWithoutASecretGetsNoPassword() throws Exception {
        startNode(transport -> transport);
        try (PaxosClient client =
                secured(start(on(LOOPBACK).guard(this::check))).connect()) {
            ConnectingTest.awaitRefusal(client, "that the node has the secret of the cluster");
        }
        assertEquals(List.of(), checkedUsers);
    }

    @Test
    void loopbackPortWithASecretServesBothKindsOfClient() throws Exception {
        startNodeWithSecret();
        NettyClientEndpoint endpoint = start(on(LOOPBACK));
        assertEquals(1, write(plain(endpoint)));
        assertEquals(2, write(plain(endpoint).trust(publicPartOf(secret))));
    }

    @Test
    void clientChecksNoHostNameAndAcceptsTheSecretAsACaFile() throws Exception {
        startNodeWithSecret();
        NettyClientEndpoint endpoint = start(on(ANY).guard(this::check));
        assertEquals(
                1,
                write(PaxosClient.builder()
                        .address("balancer.invalid", endpoint.localAddress().getPort())
                        .resolver(host -> InetAddress.getAllByName(LOOPBACK))
                        .trust(publicPartOf(secret) + "\r\n")
                        .login("billing", PASSWORD)));
        Path pem = Files.writeString(
                home.resolve("ca.crt"), ClusterSecret.parse("test", secret).publicPem());
        assertEquals(2, write(secured(endpoint).tls(pem)));
    }

    @Test
    void newSecretNeedsNoRestartOfEitherEnd() throws Exception {
        Path secretFile = Files.writeString(home.resolve("cluster.secret"), secret);
        Path publicFile = Files.writeString(home.resolve("cluster.public"), publicPartOf(secret));
        startNode(transport -> transport.secretFile(secretFile));
        NettyClientEndpoint endpoint = start(on(ANY).guard(this::check).tlsReloadInterval(Duration.ofMillis(10)));
        PaxosClientBuilder following = secured(endpoint).trustFile(publicFile);
        assertEquals(1, write(following));
        String next = ClusterSecret.generate();
        Files.writeString(secretFile, next);
        eventually("the new secret", () -> isReady(plain(endpoint), next));
        assertRefused(following, "no node has the secret");
        Files.writeString(publicFile, publicPartOf(secret + "," + next));
        assertEquals(2, write(following));
        Files.writeString(publicFile, "");
        assertEquals(3, write(following));
    }

    private static boolean isReady(PaxosClientBuilder builder, String trusted) {
        try (PaxosClient client =
                builder.trust(publicPartOf(trusted)).login("billing", PASSWORD).connect()) {
            client.awaitReady(LONG);
            return true;
        } catch (LoginRefusedException | IOException notYet) {
            return false;
        }
    }

    @Test
    void ownCertificateReplacesTheSecret() throws Exception {
        startNodeWithSecret();
        SampleCa ca = SampleCa.root("clients", 30);
        ca.issue(30, LOOPBACK).write(home.resolve("node.crt"), home.resolve("node.key"));
        NettyClientEndpoint endpoint =
                start(on(ANY).guard(this::check).tls(home.resolve("node.crt"), home.resolve("node.key")));
        assertRefused(secured(endpoint), "A port with a certificate of its own needs that CA");
        assertEquals(1, write(secured(endpoint).tls(Files.writeString(home.resolve("ca.crt"), ca.pem()))));
    }

    @Test
    void clientRefusesTheSecretItselfWithoutShowingIt() throws IOException {
        Path file = Files.writeString(home.resolve("cluster.secret"), secret);
        PaxosClientBuilder builder = PaxosClient.builder();
        for (IllegalArgumentException refusal : List.of(
                assertThrows(IllegalArgumentException.class, () -> builder.trust(secret)),
                assertThrows(IllegalArgumentException.class, () -> builder.trustFile(file)))) {
            assertTrue(refusal.getMessage().contains("holds the secret itself"), refusal::getMessage);
            assertFalse(refusal.getMessage().contains(secret.substring(secret.length() - 20)));
        }
    }

    @Test
    void secretInPlaceOfAFileIsNotShown() {
        assertEquals(
                "trustFile: no such file; expected the name of a file, and not its content",
                assertThrows(
                                IllegalArgumentException.class,
                                () -> PaxosClient.builder().trustFile(Path.of(secret)))
                        .getMessage());
    }

    @Test
    void guardWithOptionalTlsStillDemandsALogin() throws Exception {
        startNode(transport -> transport);
        NettyClientEndpoint endpoint = start(on(ANY).guard(this::check).tlsOptional(true));
        assertRefused(plain(endpoint), "this node needs a login");
        assertEquals(1, write(plain(endpoint).login("billing", PASSWORD)));
        awaitOpenPort("the client port accepts plain TCP");
        endpoint.close();
        awaitNoOpenPort();
    }

    @Test
    void guardThatAdmitsEveryCallerShowsInTheHealth() throws Exception {
        startNodeWithSecret();
        AtomicBoolean admitsAll = new AtomicBoolean(true);
        NettyClientEndpoint endpoint =
                start(on(ANY).guard(login -> admitsAll.get() ? Optional.of(ClientRight.WRITE) : check(login)));
        assertEquals(1, write(plain(endpoint).trust(publicPartOf(secret))));
        awaitOpenPort("the guard of the client port admits clients without a login");
        admitsAll.set(false);
        endpoint.recheckLogins();
        awaitNoOpenPort();
    }

    @Test
    void loopbackPortIsNeverAnOpenPort() throws Exception {
        startNodeWithSecret();
        assertEquals(1, write(plain(start(on(LOOPBACK).openToAll(true)))));
        awaitNoOpenPort();
    }

    private void awaitOpenPort(String text) {
        eventually(text, () -> node.health().toString().contains(text));
    }

    private void awaitNoOpenPort() {
        eventually("a closed port", () -> !node.health().toString().contains("client port"));
    }

    @Test
    void openPortServesOldAndNewClients() throws Exception {
        startNodeWithSecret();
        NettyClientEndpoint endpoint = start(on(ANY).guard(this::check).openToAll(true));
        assertEquals(1, write(plain(endpoint)));
        assertEquals(List.of(), checkedUsers);
        assertEquals(2, write(secured(endpoint)));
        assertRefused(secured(endpoint).login("billing", "wrong"), "wrong password");
        awaitOpenPort("the client port serves every caller");
    }
}
