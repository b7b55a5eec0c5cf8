// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.examples.cli.ParsedOptions;
import io.paxos.transport.netty.internal.tls.CaTrust;
import io.paxos.transport.netty.internal.tls.PemFile;
import io.paxos.transport.netty.internal.tls.SampleCa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/** A server of one node in this process, with the users reader, writer and admin. It has a certificate. */
public final class SecuredServer implements AutoCloseable {

    static final String HOST = "127.0.0.1";
    public static final String PASSWORD = "the-password-of-this-test";
    public static final String USERS = userLine("reader read") + userLine("writer write") + userLine("admin admin");

    final Path home;
    final Path users;
    final Path ca;
    final Path passwordFile;
    final int port;
    final int clientPort;
    final int adminPort;
    private final KvServer server;

    SecuredServer(Path home, String... options) throws Exception {
        this.home = home;
        int[] ports = KvCluster.freePorts(4);
        port = ports[0];
        clientPort = ports[1];
        adminPort = ports[2];
        SampleCa issuer = SampleCa.root("clients", 30);
        issuer.issue(30, HOST).write(home.resolve("server.crt"), home.resolve("server.key"));
        ca = Files.writeString(home.resolve("ca.crt"), issuer.pem());
        users = Files.writeString(home.resolve("users"), USERS);
        passwordFile = Files.writeString(home.resolve("password"), PASSWORD + "\r\n");
        List<String> arguments = new ArrayList<>(List.of(
                "--id=n1",
                "--cluster=n1=" + HOST + ":" + ports[3],
                "--data=" + home.resolve("data"),
                "--port=" + port,
                "--client-port=" + clientPort,
                "--admin-port=" + adminPort,
                "--log-reads",
                "--users=" + users,
                "--client-tls-certificate=" + home.resolve("server.crt"),
                "--client-tls-key=" + home.resolve("server.key")));
        arguments.addAll(List.of(options));
        server = ParsedOptions.of(new ServerCommand(), arguments.toArray(String[]::new))
                .start();
        await(
                "the server is ready",
                () -> CommandRun.of("status", "http://" + HOST + ":" + adminPort)
                                .exitCode()
                        == 0);
    }

    public static String userLine(String nameAndRight) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(PASSWORD.getBytes(UTF_8));
            return nameAndRight + " sha256:" + HexFormat.of().formatHex(hash) + "\n";
        } catch (NoSuchAlgorithmException impossible) {
            throw new AssertionError(impossible);
        }
    }

    static void await(String condition, BooleanSupplier isMet) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!isMet.getAsBoolean()) {
            assertTrue(System.nanoTime() < deadline, "timed out until " + condition);
            Thread.sleep(20);
        }
    }

    SSLContext trust() throws IOException, GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                null, new TrustManager[] {CaTrust.newPkixTrust(PemFile.read(ca).certificates())}, null);
        return context;
    }

    /** Runs a command of {@code paxos-kv} with TLS. */
    CommandRun runAs(String user, String... arguments) {
        Stream<String> login = Stream.of("--user=" + user, "--password-file=" + passwordFile, "--tls-ca=" + ca);
        return CommandRun.of(Stream.concat(Stream.of(arguments), login).toArray(String[]::new));
    }

    @Override
    public void close() {
        server.close();
    }
}
