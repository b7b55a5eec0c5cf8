// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.paxos.Accounts;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.testing.TestCluster;
import io.paxos.transport.netty.Ports;
import io.paxos.transport.netty.TlsFiles;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.internal.tls.DevelopmentCa;
import io.paxos.transport.netty.internal.tls.SampleCa;
import io.paxos.transport.netty.internal.tls.TlsCredentials;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.InstantSource;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundleKey;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslOptions;
import org.springframework.boot.ssl.SslStoreBundle;
import org.springframework.boot.ssl.jks.JksSslStoreBundle;
import org.springframework.boot.ssl.jks.JksSslStoreDetails;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;

/** The updates, the options and the mistakes of SSL bundles. */
@Tag("slow")
class SpringBundleTest extends SpringFixture {
    private static final String CIPHER = "TLS_AES_128_GCM_SHA256";
    private static final String PASSWORD = "changeit";

    private final DefaultSslBundleRegistry bundles = new DefaultSslBundleRegistry();
    private final int port = Ports.free();
    private SampleCa ca;
    private SslStoreBundle stores;

    @BeforeEach
    void createCertificates() throws IOException {
        ca = SampleCa.root("old", 30);
        SampleCa.Issued issued = ca.issue(30, "127.0.0.1");
        stores = new PemSslStoreBundle(
                PemSslStoreDetails.forCertificates(issued.pem()).withPrivateKey(issued.key()),
                PemSslStoreDetails.forCertificates(ca.pem()));
        context.registerBean(SslBundles.class, () -> bundles);
    }

    private static SslBundle trusting(String pem) {
        return SslBundle.of(new PemSslStoreBundle(null, PemSslStoreDetails.forCertificates(pem)));
    }

    private static SslBundle withOptions(SslStoreBundle content, String protocol, String cipher) {
        return SslBundle.of(
                content,
                SslBundleKey.NONE,
                SslOptions.of(
                        cipher == null ? null : new String[] {cipher},
                        protocol == null ? null : new String[] {protocol}));
    }

    private String refusal() {
        Throwable failure = assertThrows(RuntimeException.class, () -> start(Accounts.class));
        return new PropertyException.Analyzer().analyze(failure).getDescription();
    }

    private void use(String property, SslBundle bundle) {
        bundles.registerBundle("web", bundle);
        properties.put("paxos." + property, "web");
        switch (property) {
            case "client-tls-bundle" -> properties.put("paxos.client-port", port);
            case "admin-tls-bundle" -> properties.put("paxos.admin-port", port);
            case "remote.tls-bundle" -> properties.put("paxos.remote.addresses", "127.0.0.1:" + port);
            default -> {}
        }
    }

    @Test
    void bundleAloneOpensNoPortToOtherMachines() {
        use("client-tls-bundle", SslBundle.of(stores));
        properties.put("paxos.client-host", "0.0.0.0");

        String text = refusal();

        assertTrue(text.contains("Declare one bean of the type ClientGuard"), text);
        assertFalse(text.contains("secret"), text);
    }

    @Test
    void remoteClientFollowsAnUpdateAndSurvivesABrokenOne() throws IOException {
        properties.clear();
        use("remote.tls-bundle", trusting(ca.pem()));
        start();
        SampleCa next = SampleCa.root("new", 30);
        next.issue(30, "127.0.0.1").write(home.resolve("node.crt"), home.resolve("node.key"));

        bundles.updateBundle("web", trusting(SampleCa.bundle(ca, next)));
        bundles.updateBundle("web", trusting(home.resolve("missing.crt").toUri().toString()));

        try (var cluster = TestCluster.of(1, Accounts::new);
                var endpoint = NettyClientEndpoint.on("127.0.0.1", port)
                        .gateway(cluster.leader().clients())
                        .tls(home.resolve("node.crt"), home.resolve("node.key"))
                        .start()) {
            assertEquals(5, deposit(context.getBean(PaxosClient.class)));
            assertEquals(1, endpoint.connections());
        }
    }

    @Test
    void springDoesNotWarnThatAPortCannotReload() {
        use("client-tls-bundle", SslBundle.of(stores));
        start(Accounts.class);
        Logger logger = (Logger) LoggerFactory.getLogger(DefaultSslBundleRegistry.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try {
            bundles.updateBundle("web", SslBundle.of(stores));
        } finally {
            logger.detachAppender(log);
        }

        assertEquals(List.of(), log.list);
    }

    @ParameterizedTest
    @ValueSource(strings = {"client-tls-bundle", "admin-tls-bundle"})
    void portObeysTheOptions(String property) throws IOException {
        use(property, withOptions(stores, "TLSv1.3", CIPHER));
        start(Accounts.class);

        assertEquals(CIPHER, handshake("TLSv1.3"));
        assertThrows(IOException.class, () -> handshake("TLSv1.2"));
    }

    @Test
    void portObeysALimitOfOnlyTheProtocol() throws IOException {
        use("client-tls-bundle", withOptions(stores, "TLSv1.2", null));
        start(Accounts.class);

        assertTrue(handshake("TLSv1.2").contains("_WITH_"));
        assertThrows(IOException.class, () -> handshake("TLSv1.3"));
    }

    private String handshake(String protocol) throws IOException {
        try (var socket = (SSLSocket)
                trusting(ca.pem()).createSslContext().getSocketFactory().createSocket("127.0.0.1", port)) {
            socket.setSoTimeout(30_000);
            socket.setEnabledProtocols(new String[] {protocol});
            socket.startHandshake();
            return socket.getSession().getCipherSuite();
        }
    }

    @Test
    void membersAndTheRemoteClientObeyTheOptions() throws IOException {
        TlsFiles files = DevelopmentCa.create().issue(home, new ClusterId("bank"), new NodeId(1));
        var member = new PemSslStoreBundle(
                PemSslStoreDetails.forCertificates(Files.readString(files.certificate()))
                        .withPrivateKey(Files.readString(files.privateKey())),
                PemSslStoreDetails.forCertificates(Files.readString(files.trustedCas())));
        use("tls-bundle", withOptions(member, "TLSv1.3", CIPHER));
        start(Accounts.class);

        for (SSLEngine engine : List.of(
                TlsCredentials.load(BundleSource.of(context, "web", true), InstantSource.system())
                        .context()
                        .createSSLEngine(),
                BundleTrust.follow(context, "web").createSSLEngine("127.0.0.1", port))) {
            engine.setUseClientMode(true);
            assertEquals(List.of("TLSv1.3"), List.of(engine.getEnabledProtocols()));
            assertEquals(List.of(CIPHER), List.of(engine.getEnabledCipherSuites()));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            tls-bundle        | TLSv1.2 |                                         | exclude TLS 1.3
            tls-bundle        |         | TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256 | exclude TLS 1.3
            client-tls-bundle | TLSv1.1 |                                         | allow neither TLSv1.3 nor TLSv1.2
            client-tls-bundle | TLSv1.2 | TLS_AES_128_GCM_SHA256                  | name no cipher for TLSv1.2
            remote.tls-bundle |         | HIGH                                    | name the cipher 'HIGH'
            """)
    void optionsThatCannotBeObeyedAreRefused(String property, String protocol, String cipher, String reason) {
        use(property, withOptions(stores, protocol, cipher));

        String text = refusal();

        assertTrue(text.contains("the options of the SSL bundle web " + reason), text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            tls-bundle        |          | node  |       | changeit | check that its keystore.password is set
            client-tls-bundle |          |       |       | changeit | check that its keystore.password is set
            remote.tls-bundle |          |       |       | changeit | check that its keystore.password is set
            tls-bundle        | changeit |       |       |          | but Java finds no trusted certificate in it
            remote.tls-bundle | changeit |       |       |          | but Java finds no trusted certificate in it
            tls-bundle        | changeit | other |       | changeit | other'; set its key.alias to one of [node]
            remote.tls-bundle | changeit | other |       | changeit | other'; set its key.alias to one of [node]
            tls-bundle        | hunter2  |       |       | changeit | password was incorrect
            admin-tls-bundle  | hunter2  |       |       | changeit | password was incorrect
            remote.tls-bundle | changeit |       |       | hunter2  | password was incorrect
            client-tls-bundle | changeit |       | wrong | changeit | has a wrong password for its key
            """)
    void mistakeInAKeyStoreGetsItsReason(
            String property, String ofKeystore, String alias, String ofKey, String ofTruststore, String reason)
            throws Exception {
        KeyStore pem = stores.getKeyStore();
        String pemAlias = pem.aliases().nextElement();
        KeyStore keys = KeyStore.getInstance("PKCS12");
        KeyStore cas = KeyStore.getInstance("PKCS12");
        keys.load(null, null);
        cas.load(null, null);
        keys.setKeyEntry("node", pem.getKey(pemAlias, null), PASSWORD.toCharArray(), pem.getCertificateChain(pemAlias));
        cas.setCertificateEntry("ca", pem.getCertificate(pemAlias));
        var written = new JksSslStoreBundle(write(keys, "keys.p12", ofKeystore), write(cas, "cas.p12", ofTruststore));
        use(property, SslBundle.of(written, SslBundleKey.of(ofKey, alias)));

        String text = refusal();

        assertTrue(
                text.contains("the SSL bundle web ") && text.contains(reason) && text.contains("paxos." + property),
                text);
        assertFalse(text.contains("hunter2") || text.contains(PASSWORD), text);
    }

    private JksSslStoreDetails write(KeyStore store, String name, String configuredPassword) throws Exception {
        Path file = home.resolve(name);
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, PASSWORD.toCharArray());
        }
        return JksSslStoreDetails.forLocation(file.toUri().toString()).withPassword(configuredPassword);
    }
}
