// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.paxos.Outcome;
import io.paxos.ReadLevel;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Key;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** TLS between client and endpoint, with certificates that the JDK's keytool makes here. */
@Tag("slow")
@Timeout(60)
class TlsTest {
    private static final String PASSWORD = "changeit";
    private static final Duration LONG = Duration.ofSeconds(20);

    private static final String WRONG_NAME = "TLS handshake failed: .*127.0.0.1";

    /** The node's alert and the end of the connection can arrive in either order. */
    private static final String REFUSED_BY_NODE = "TLS handshake failed|[(](?!no welcome).*TLS settings match";

    @TempDir
    private static Path directory;

    private final FakeCluster cluster = new FakeCluster(1);
    private final Set<String> verifyingThreads = ConcurrentHashMap.newKeySet();

    @BeforeAll
    static void makeCertificates() throws Exception {
        make("node", "ip:127.0.0.1");
        make("stranger", "dns:elsewhere.example");
        make("client", "dns:till-7.example");
    }

    private static void make(String name, String alternativeName) throws Exception {
        Path store = directory.resolve(name + ".p12");
        Path tool = Path.of(System.getProperty("java.home"), "bin", "keytool");
        Process keytool = new ProcessBuilder(List.of(
                        tool.toString(),
                        "-genkeypair",
                        "-alias",
                        name,
                        "-keyalg",
                        "EC",
                        "-groupname",
                        "secp256r1",
                        "-dname",
                        "CN=" + name,
                        "-ext",
                        "san=" + alternativeName,
                        "-validity",
                        "30",
                        "-storetype",
                        "PKCS12",
                        "-keystore",
                        store.toString(),
                        "-storepass",
                        PASSWORD))
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(name + ".log").toFile())
                .start();
        assertTrue(keytool.waitFor(30, TimeUnit.SECONDS));
        assertEquals(0, keytool.exitValue(), () -> name + ": keytool failed");
        KeyStore keys = store(name);
        Key key = keys.getKey(name, PASSWORD.toCharArray());
        pem(name + ".key", "PRIVATE KEY", key.getEncoded());
        pem(name + ".crt", "CERTIFICATE", keys.getCertificate(name).getEncoded());
    }

    private static void pem(String file, String type, byte[] bytes) throws Exception {
        String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes);
        Files.writeString(
                directory.resolve(file), "-----BEGIN " + type + "-----\n" + text + "\n-----END " + type + "-----\n");
    }

    private static KeyStore store(String name) throws Exception {
        KeyStore keys = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(directory.resolve(name + ".p12"))) {
            keys.load(in, PASSWORD.toCharArray());
        }
        return keys;
    }

    /** Returns a context that presents one certificate and trusts another. */
    private SSLContext context(String own, String trusted) throws Exception {
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store(own), PASSWORD.toCharArray());
        KeyStore known = KeyStore.getInstance("PKCS12");
        known.load(null, null);
        known.setCertificateEntry(trusted, store(trusted).getCertificate(trusted));
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(known);
        SSLContext context = SSLContext.getInstance("TLS");
        TrustManager recording = new RecordingTrust((X509TrustManager) trust.getTrustManagers()[0], verifyingThreads);
        context.init(keys.getKeyManagers(), new TrustManager[] {recording}, null);
        return context;
    }

    /** Records the threads that verify certificates. */
    private record RecordingTrust(X509TrustManager trust, Set<String> threads) implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            threads.add(Thread.currentThread().getName());
            trust.checkClientTrusted(chain, type);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            threads.add(Thread.currentThread().getName());
            trust.checkServerTrusted(chain, type);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return trust.getAcceptedIssuers();
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private NettyClientEndpointBuilder endpoint() {
        return NettyClientEndpoint.on("127.0.0.1", 0).gateway(cluster.node(1));
    }

    private static PaxosClientBuilder client(NettyClientEndpoint endpoint) {
        return PaxosClient.builder()
                .address("127.0.0.1", endpoint.localAddress().getPort());
    }

    private static Path file(String name) {
        return directory.resolve(name);
    }

    private static void assertWorks(PaxosClientBuilder builder) throws Exception {
        try (PaxosClient client = builder.connect()) {
            for (int i = 0; i < 20; i++) {
                byte[] command = ("c" + i).repeat(i * 100).getBytes(StandardCharsets.US_ASCII);
                Outcome outcome = client.executeAndWait(command, LONG);
                assertEquals(
                        command.length,
                        assertInstanceOf(Outcome.Done.class, outcome, outcome::toString)
                                .result()
                                .length);
            }
            assertTrue(
                    client.queryAndWait(ReadLevel.LOCAL, new byte[] {'q'}, LONG).value().length > 0);
        }
    }

    private static void assertKeptOut(PaxosClientBuilder builder, String reason) {
        try (PaxosClient client = builder.connect()) {
            ConnectingTest.awaitRefusal(client, reason);
        }
    }

    @Test
    void filesAreEnoughForBothEnds() throws Exception {
        try (NettyClientEndpoint endpoint =
                endpoint().tls(file("node.crt"), file("node.key")).start()) {
            assertWorks(client(endpoint).tls(file("node.crt")));
        }
    }

    @Test
    void contextsOfTheApplicationWorkWithClientCertificatesToo() throws Exception {
        try (NettyClientEndpoint endpoint =
                endpoint().tls(context("node", "client"), true).start()) {
            assertWorks(client(endpoint).tls(context("client", "node")));
            assertKeptOut(client(endpoint).tls(context("stranger", "node")), REFUSED_BY_NODE);
            assertKeptOut(client(endpoint).tls(file("node.crt")), REFUSED_BY_NODE);
        }
    }

    @Test
    void nodeWithAnUntrustedCertificateOrWrongNameGetsNoCommand() throws Exception {
        try (NettyClientEndpoint endpoint =
                endpoint().tls(file("node.crt"), file("node.key")).start()) {
            assertKeptOut(client(endpoint).tls(file("client.crt")), "TLS handshake failed: .*certificate");
        }
        try (NettyClientEndpoint endpoint =
                endpoint().tls(file("stranger.crt"), file("stranger.key")).start()) {
            assertKeptOut(client(endpoint).tls(file("stranger.crt")), WRONG_NAME);
            assertKeptOut(client(endpoint).tls(context("client", "stranger")), WRONG_NAME);
        }
        assertEquals(List.of(), cluster.effects());
    }

    @Test
    void plainAndTlsDoNotMix() throws Exception {
        try (NettyClientEndpoint endpoint =
                endpoint().tls(file("node.crt"), file("node.key")).start()) {
            try (PaxosClient client = client(endpoint).connect()) {
                String message = assertThrows(LoginRefusedException.class, () -> client.awaitReady(LONG))
                        .getMessage();
                assertTrue(message.contains("this port needs TLS; give the client the CA of the node"), message);
            }
        }
        try (NettyClientEndpoint endpoint = endpoint().start()) {
            assertKeptOut(client(endpoint).tls(file("node.crt")), REFUSED_BY_NODE);
        }
    }

    @Test
    void filesThatCannotBeUsedAreNamed() {
        IllegalArgumentException unusable = assertThrows(
                IllegalArgumentException.class, () -> endpoint().tls(file("node.crt"), file("missing.key")));
        assertTrue(unusable.getMessage().contains("missing.key: no such file"), unusable.getMessage());
        assertThrows(IllegalArgumentException.class, () -> PaxosClient.builder().tls(file("node.key")));
    }

    @Test
    void handshakesRunOutsideTheEventLoopsOfBothEnds() throws Exception {
        try (NettyClientEndpoint endpoint =
                endpoint().tls(context("node", "client"), true).start()) {
            assertWorks(client(endpoint).name("till").tls(context("client", "node")));
        }
        assertEquals(
                Set.of("paxos-n1-clients-tls", "till-tls"),
                verifyingThreads.stream()
                        .map(name -> name.replaceAll("-\\d+$", ""))
                        .collect(Collectors.toSet()));
    }

    @Test
    void endpointLogsAFailedHandshake() throws Exception {
        Logger logger = (Logger) LoggerFactory.getLogger(NettyClientEndpoint.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        logger.addAppender(log);
        try (NettyClientEndpoint endpoint = endpoint()
                .tls(file("node.crt"), file("node.key"))
                .helloTimeout(LONG)
                .start()) {
            assertKeptOut(client(endpoint).connectTimeout(LONG).tls(file("client.crt")), "TLS handshake failed");
            eventually(
                    "a warning",
                    () -> log.list.stream()
                            .anyMatch(line -> line.getFormattedMessage().contains("the TLS handshake failed")));
        } finally {
            logger.detachAppender(log);
        }
    }
}
