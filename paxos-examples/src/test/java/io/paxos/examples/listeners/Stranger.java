// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.listeners;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.paxos.model.ClusterId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.transport.Introduction;
import io.paxos.transport.netty.CredentialSource;
import io.paxos.transport.netty.client.LoginRefusedException;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.client.PaxosClientBuilder;
import io.paxos.transport.netty.internal.member.Announcement;
import io.paxos.transport.netty.internal.member.ControlCodec;
import io.paxos.transport.netty.internal.member.ControlFrame;
import io.paxos.transport.netty.internal.member.HandshakeInfo;
import io.paxos.transport.netty.internal.tls.CaTrust;
import io.paxos.transport.netty.internal.tls.ClusterSecret;
import io.paxos.transport.netty.internal.tls.SecretSource;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;

/**
 * A caller on another machine who knows the cluster's name and the secret's public part, but has no credential.
 *
 * @param storedValue must appear in no answer
 */
record Stranger(String publicPart, boolean meetsHost, String storedValue) {
    private static final ClusterId CLUSTER = new ClusterId("shop");
    private static final NodeId CLAIMED = new NodeId(9);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<String> CHANGES = List.of("/leader", "/release", "/snapshot", "/failed-command", "/skip");

    void assertGetsNothingFrom(Listener listener) throws Exception {
        switch (listener) {
            case MEMBERS -> checkMembers();
            case CLIENTS -> checkClients();
            case REDIS -> checkRedis();
            case ADMIN -> checkAdmin();
            default -> fail("no check for " + listener);
        }
    }

    private void checkMembers() throws Exception {
        assertFalse(isWelcomed(SocketFactory.getDefault()), "in plain TCP");
        assertFalse(isWelcomed(tlsWith()), "without a certificate");
        assertFalse(isWelcomedWith(ClusterSecret.generate()), "with another secret");
    }

    private void checkClients() {
        for (UnaryOperator<PaxosClientBuilder> settings : List.<UnaryOperator<PaxosClientBuilder>>of(
                UnaryOperator.identity(),
                builder -> builder.trust(publicPart),
                builder -> builder.trust(publicPart).login("owner", "a guess"))) {
            try (PaxosClient client = settings.apply(PaxosClient.builder())
                    .address(ServerMachine.ADDRESS, Listener.CLIENTS.port)
                    .connect()) {
                assertThrows(LoginRefusedException.class, () -> client.awaitReady(TIMEOUT));
            }
        }
    }

    private void checkRedis() throws IOException {
        for (String command : List.of("GET salary", "SET salary 1", "FLUSHALL", "KEYS *", "INFO", "CLUSTER NODES")) {
            for (SocketFactory sockets : List.of(SocketFactory.getDefault(), tlsWith())) {
                String reply = exchange(sockets, Listener.REDIS, command + "\r\nQUIT\r\n");
                assertTrue(reply.startsWith("-NOAUTH"), command + ": " + reply);
            }
        }
    }

    private void checkAdmin() throws IOException {
        List<String> paths = Pattern.compile("(?<= )/[a-z-]*")
                .matcher(http("GET", "/no-such-page"))
                .results()
                .map(MatchResult::group)
                .toList();
        assertTrue(paths.containsAll(List.of("/", "/metrics", "/members")), paths::toString);
        for (String path : Stream.concat(paths.stream(), CHANGES.stream()).toList()) {
            assertFalse(http("GET", path).contains(storedValue), path);
            String status = http("POST", path).split(" ", 3)[1];
            assertTrue(status.equals("401") || status.equals("403") || status.equals("405"), path + ": " + status);
        }
    }

    private String http(String method, String path) throws IOException {
        String request =
                method + " " + path + " HTTP/1.1\r\nHost: kv\r\nConnection: close\r\nContent-Length: 0\r\n\r\n";
        return exchange(SocketFactory.getDefault(), Listener.ADMIN, request);
    }

    /** Returns whether the member port admits a node that has this secret, and that trusts the cluster in any case. */
    boolean isWelcomedWith(String secret) throws IOException, GeneralSecurityException {
        CredentialSource.Content own = SecretSource.ofText("secret", secret)
                .forMember(CLUSTER, CLAIMED)
                .read();
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setKeyEntry("node", own.key(), new char[0], own.certificates().toArray(Certificate[]::new));
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, new char[0]);
        return isWelcomed(tlsWith(keys.getKeyManagers()));
    }

    private boolean isWelcomed(SocketFactory sockets) throws IOException {
        HandshakeInfo ofNode = HandshakeInfo.of(
                        new Introduction(CLUSTER, new MemberId(CLAIMED, new Incarnation(1)), 1),
                        1,
                        NodeId.NONE,
                        1 << 20)
                .addressedTo(new NodeId(1), new Announcement(Announcement.SenderStatus.LISTED, null));
        try (Socket socket = connect(sockets, Listener.MEMBERS)) {
            socket.getOutputStream()
                    .write(ControlCodec.encode(new ControlFrame.Hello(meetsHost ? ofNode.asHost() : ofNode)));
            byte[] header = socket.getInputStream().readNBytes(ControlCodec.HEADER_BYTES);
            if (header.length == 0) {
                return false;
            }
            int length = ControlCodec.lengthOf(ByteBuffer.wrap(header));
            byte[] rest = socket.getInputStream().readNBytes(length - header.length);
            ByteBuffer answer = ByteBuffer.allocate(length).put(header).put(rest);
            return ControlCodec.decode(answer.flip()) instanceof ControlFrame.Welcome;
        } catch (SSLException | SocketException closed) {
            return false;
        }
    }

    private SocketFactory tlsWith(KeyManager... keys) throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLSv1.3");
            context.init(
                    keys,
                    new TrustManager[] {CaTrust.newPkixTrust(ClusterSecret.parsePublicPart("trust", publicPart))},
                    null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException unusable) {
            throw new IOException(unusable);
        }
    }

    /** Sends the text, and returns all that arrives until the server closes the connection. */
    static String exchange(SocketFactory sockets, Listener listener, String request) throws IOException {
        try (Socket socket = connect(sockets, listener)) {
            socket.getOutputStream().write(request.getBytes(ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        }
    }

    private static Socket connect(SocketFactory sockets, Listener listener) throws IOException {
        Socket socket = sockets.createSocket(ServerMachine.ADDRESS, listener.port);
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        return socket;
    }
}
