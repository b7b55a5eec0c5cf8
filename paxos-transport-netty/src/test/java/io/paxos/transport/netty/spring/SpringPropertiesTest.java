// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.paxos.Accounts;
import io.paxos.PaxosNode;
import io.paxos.PaxosServer;
import io.paxos.ReplicatedLog;
import io.paxos.internal.facade.RunningServers;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.tables.Tables;
import io.paxos.testing.TestCluster;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.NettyTransportBuilder;
import io.paxos.transport.netty.Ports;
import io.paxos.transport.netty.TlsFiles;
import io.paxos.transport.netty.TlsMode;
import io.paxos.transport.netty.admin.AdminServer;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.internal.tls.DevelopmentCa;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.BeansException;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.FileSystemUtils;

/** The forms of the properties, the ports, TLS and the remote client. */
class SpringPropertiesTest extends SpringFixture {
    private PaxosNode startNode() {
        start(Accounts.class);
        assertEquals(5, deposit(context.getBean(ReplicatedLog.class)));
        return context.getBean(PaxosNode.class);
    }

    @Test
    void emptyValuesCountAsNotSet() {
        PropertyNames.ALL.forEach(name -> properties.putIfAbsent("paxos." + name, " "));
        properties.put("paxos.voters", "");

        assertEquals(
                List.of(new NodeId(1)),
                RunningServers.of(startNode()).configuration().voters());
        assertEquals(Map.of(), context.getBeansOfType(AdminServer.class));
        assertEquals(Map.of(), context.getBeansOfType(PaxosClient.class));
    }

    @Test
    void thePeersMayBeAMapAndAListMayEndWithAComma() {
        properties.remove("paxos.peers");
        properties.putAll(Map.of("paxos.peers.n1", "127.0.0.1:" + Ports.free(), "paxos.voters", "n1,"));

        assertEquals(
                List.of(new NodeId(1)),
                RunningServers.of(startNode()).configuration().voters());
    }

    @Test
    void aLoneMemberNeedsNoFixedPortAndNoFormat() {
        properties.remove("paxos.format");
        properties.putAll(Map.of("paxos.peers", "n1=127.0.0.1:0", "paxos.auto-join", "true"));

        assertTrue(RunningServers.of(startNode()).configuration().toString().contains("autoJoin=true"));
    }

    @Test
    void addressesAndTimeoutsReachTheNode() {
        properties.putAll(Map.of("paxos.peers", "n1=shop-0.invalid:7201", "paxos.bind", "127.0.0.1:" + Ports.free()));
        properties.putAll(Map.of("paxos.advertise", "127.0.0.9:7209", "paxos.submit-timeout", "42s"));
        properties.putAll(Map.of("paxos.heartbeat", "100ms", "paxos.election-timeout", "1s"));

        PaxosNode node = startNode();

        assertEquals(
                "127.0.0.9:7209",
                node.status().membership().members().get(0).address().orElseThrow());
        String expected = "submitTimeout=PT42S, heartbeat=PT0.1S, electionTimeoutMin=PT1S, electionTimeoutMax=PT1.5S";
        assertTrue(
                RunningServers.of(node).configuration().toString().contains(expected),
                RunningServers.of(node).configuration()::toString);
    }

    @Test
    void theFilePrefixNamesTheVolume() {
        Path volume = home.resolve("a volume");
        properties.put("paxos.directory", volume.toUri().toString());

        var _ = startNode();

        assertTrue(Files.exists(volume.resolve("identity")));
    }

    /** The literal name is relative to the working directory, so this test cannot use its temporary one. */
    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows allows no colon in a name")
    void dataThatAnEarlierVersionHasPutBesideTheVolumeIsFound() throws IOException {
        String text = "file:" + UUID.randomUUID();
        Path literal = Files.createDirectory(Path.of(text));
        try {
            assertNotEquals(literal, PropertyPaths.parseDirectory(text));
            Files.createFile(literal.resolve("identity"));
            assertEquals(literal, PropertyPaths.parseDirectory(text));
        } finally {
            FileSystemUtils.deleteRecursively(literal);
        }
    }

    @Test
    void theVariablesOfKubernetesServicesAreIgnored() {
        int port = Ports.free();
        context.getEnvironment()
                .getPropertySources()
                .addLast(new MapPropertySource("file", Map.of("paxos.admin-port", port)));
        setVariables(Map.of(
                "PAXOS_ADMIN_PORT", "tcp://10.96.0.7:8001",
                "PAXOS_CLIENT_PORT", "tcp://10.96.0.8:7301",
                "PAXOS_CLIENT_ID", "of the application"));

        var _ = startNode();

        assertEquals(port, context.getBean(AdminServer.class).localAddress().getPort());
    }

    private static SslBundle bundleOf(TlsFiles files) throws IOException {
        return SslBundle.of(new PemSslStoreBundle(
                PemSslStoreDetails.forCertificates(Files.readString(files.certificate()))
                        .withPrivateKey(Files.readString(files.privateKey())),
                PemSslStoreDetails.forCertificates(Files.readString(files.trustedCas()))));
    }

    @Test
    void anSslBundleProtectsTheMembersAndIsReloaded() throws IOException {
        var ca = DevelopmentCa.create();
        var bundles =
                new DefaultSslBundleRegistry("members", bundleOf(ca.issue(home, new ClusterId("bank"), new NodeId(1))));
        context.registerBean(SslBundles.class, () -> bundles);
        context.registerBean(PaxosCustomizer.class, () -> new PaxosCustomizer() {
            @Override
            public void transport(NettyTransportBuilder transport) {
                transport.tlsReloadInterval(Duration.ofMillis(10));
            }
        });
        properties.put("paxos.tls-bundle", "members");
        PaxosNode node = startNode();
        assertEquals(
                TlsMode.REQUIRED,
                ((NettyTransport) RunningServers.of(node).configuration().transport()).tlsMode());
        eventually("a healthy node", () -> node.health().reasons().isEmpty());

        bundles.updateBundle("members", bundleOf(ca.issue(home, new ClusterId("bank"), new NodeId(2))));

        eventually(
                "the rejection of the wrong name",
                () -> node.health()
                        .reasons()
                        .toString()
                        .contains("kept the old certificate: the certificate of the SSL bundle members names"));
    }

    @Test
    void aBundleWithoutACaIsNamed() throws IOException {
        TlsFiles files = DevelopmentCa.create().issue(home, new ClusterId("bank"), new NodeId(1));
        var stores = SslStoreBundle.of(bundleOf(files).getStores().getKeyStore(), null, null);
        context.registerBean(SslBundles.class, () -> new DefaultSslBundleRegistry("members", SslBundle.of(stores)));
        properties.put("paxos.tls-bundle", "members");

        assertTrue(failureOf(Accounts.class).startsWith("tls: the SSL bundle members has no CA; set its truststore"));
    }

    @Test
    void aRemoteClientReachesTheClientPortAndLeavesTheLogToTheNode() {
        int port = Ports.free();
        properties.putAll(Map.of("paxos.client-port", port, "paxos.remote.addresses", "127.0.0.1:" + port));
        startNode();
        var registry = new SimpleMeterRegistry();
        context.getBean("paxosClientMetrics", MeterBinder.class).bindTo(registry);

        assertEquals(10, deposit(context.getBean(PaxosClient.class)));
        assertEquals(
                1,
                registry.get("paxos.client.commands")
                        .tag("outcome", "done")
                        .functionCounter()
                        .count());
        assertSame(Tables.on(context.getBean(PaxosClient.class)), context.getBean(Tables.class));
        assertEquals("UP", statusOfClient());
        context.getBean(NettyClientEndpoint.class).close();
        eventually("the outage", () -> statusOfClient().equals("DOWN"));
    }

    @Test
    void aPlaceholderThatIsNotSetDoesNotBecomeThePassword() {
        properties.clear();
        properties.put("paxos.remote.addresses", "127.0.0.1:" + Ports.free());
        properties.putAll(Map.of("paxos.remote.user", "ann", "paxos.remote.password", "${vault/shop}"));

        assertEquals("paxos.remote.password: it refers to a placeholder, which is not set", failureOf());
    }

    @Test
    void theClientPortClosesWithTheContext() throws IOException {
        int port = Ports.free();
        properties.put("paxos.client-port", port);
        startNode();
        new Socket(InetAddress.getLoopbackAddress(), port).close();

        context.close();

        assertThrows(ConnectException.class, () -> new Socket(InetAddress.getLoopbackAddress(), port).close());
    }

    @Test
    void anApplicationWithoutAStateMachineGetsTheClientAsItsLog() throws IOException {
        try (var cluster = TestCluster.of(1, Accounts::new);
                var endpoint = NettyClientEndpoint.on("127.0.0.1", 0)
                        .gateway(cluster.leader().clients())
                        .start()) {
            properties.clear();
            properties.put(
                    "paxos.remote.addresses[0]",
                    "127.0.0.1:" + endpoint.localAddress().getPort());
            start();

            assertEquals(5, deposit(context.getBean(ReplicatedLog.class)));
            assertEquals(Map.of(), context.getBeansOfType(PaxosServer.class));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "addresses, nowhere, paxos.remote.addresses: 'nowhere' is not of the form",
        "user, ann, paxos.remote.password: missing",
        "password, secret, paxos.remote.user: missing",
        "timeout, 0s, 'paxos.remote.timeout: '",
        "tls-bundle, web, paxos.remote.tls-bundle: spring.ssl.bundle has no bundle",
        "tls, true, paxos.remote.tls: unknown"
    })
    void aWrongPropertyOfTheClientIsNamed(String name, String value, String beginning) {
        properties.clear();
        properties.put("paxos.remote.addresses", "127.0.0.1:" + Ports.free());
        properties.put("paxos.remote." + name, value);

        String description = failureOf();

        assertTrue(description.startsWith(beginning), description);
    }

    private String statusOfClient() {
        return context.getBean("paxosClientHealthIndicator", HealthIndicator.class)
                .health()
                .getStatus()
                .getCode();
    }

    record Caller(ReplicatedLog log) {}

    @Test
    void anApplicationThatLacksItsLogLearnsTheProperties() {
        properties.clear();
        properties.put("paxos.remote.adresses", "127.0.0.1:1");

        Throwable failure = assertThrows(BeansException.class, () -> start(Caller.class));

        assertEquals(
                "The application needs a ReplicatedLog bean, and has none. Declare a StateMachine bean and set"
                        + " paxos.auto-start=true, or set paxos.remote.addresses",
                new MissingLogAnalyzer().analyze(failure).getDescription());
    }

    @Test
    void aDurationNeedsAUnit() {
        properties.put("paxos.submit-timeout", "5");

        assertEquals("paxos.submit-timeout: it needs a unit, such as 500ms or 5s", failureOf(Accounts.class));
    }

    @Test
    void variablesThatNoPropertyReadsAreListed() {
        setVariables(Map.of("PAXOS_SSL_BUNDLE", "m", "PAXOS_BIND", "", "PAXOS_KV_ID", "n1", "PAXOS_DATA_DIR", "/data"));

        assertEquals(
                List.of("PAXOS_DATA_DIR", "PAXOS_SSL_BUNDLE"),
                new PropertyNames(new PaxosProperties(context.getEnvironment())).unknownVariables("paxos"));
    }
}
