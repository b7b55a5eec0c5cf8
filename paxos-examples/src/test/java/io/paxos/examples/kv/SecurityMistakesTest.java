// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static io.paxos.examples.kv.SecuredServer.HOST;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.examples.login.PasswordHash;
import io.paxos.examples.login.UserRight;
import io.paxos.examples.login.UsersFile;
import io.paxos.internal.facade.EndpointStatus;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.ClientRight;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.endpoint.EndpointTls;
import io.paxos.transport.netty.internal.report.InfoFields;
import io.paxos.transport.netty.internal.report.InfoWriter;
import io.paxos.transport.netty.internal.report.NodeFields;
import io.paxos.transport.netty.internal.report.Voters;
import io.paxos.transport.netty.internal.tls.CredentialFiles;
import io.paxos.transport.netty.internal.tls.SampleCa;
import io.paxos.transport.netty.internal.tls.TlsCredentials;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What an operator sees after a mistake with users, passwords or certificates. */
@Timeout(120)
class SecurityMistakesTest {

    @TempDir
    Path home;

    private CommandRun startServer(Map<String, String> environment, String... options) throws IOException {
        int[] ports = KvCluster.freePorts(2);
        Stream<String> common = Stream.of(
                "server",
                "--id=n1",
                "--cluster=n1=" + HOST + ":" + ports[0],
                "--port=" + ports[1],
                "--data=" + home.resolve("data"));
        return CommandRun.of(
                environment, Stream.concat(common, Stream.of(options)).toArray(String[]::new));
    }

    private static int codeOf(String url) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
        try {
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }

    private static List<String> obstaclesOf(EndpointStatus endpoint) {
        InfoWriter page = new InfoWriter();
        page.field("node", "n1");
        NodeFields.writeRestartHazards(page, endpoint.restartHazards());
        return new Voters(InfoFields.parse(page.text())).restartObstacles(voter -> true);
    }

    @Test
    void wrongUsersFileForbidsARestartUntilItIsCorrected() throws Exception {
        try (SecuredServer server = new SecuredServer(home)) {
            String admin = "http://" + HOST + ":" + server.adminPort;
            Files.writeString(server.users, SecuredServer.USERS + "wrong line");
            SecuredServer.await(
                    "status fails", () -> CommandRun.of("status", admin).exitCode() == 5);
            assertEquals(503, codeOf(admin + "/restartable"));
            assertEquals(200, codeOf(admin + "/ready"));

            Files.writeString(server.users, SecuredServer.USERS);
            SecuredServer.await(
                    "status succeeds", () -> CommandRun.of("status", admin).exitCode() == 0);
            assertEquals(200, codeOf(admin + "/restartable"));
        }
    }

    @Test
    void aHostReportsItsRejectedUsersFileAsAHazard() throws Exception {
        Path users = Files.writeString(home.resolve("users"), "default admin none\n");
        try (KvHosts hosts = new KvHosts(home, 1, "--groups=1", "--replicas=1", "--users=" + users)) {
            hosts.embedAll();
            Files.writeString(users, "wrong line");
            String field = "restart_hazards:tls_refused=no,users_rejected=yes,tls_files_rejected=no";
            KvCluster.await(field, () -> hosts.ask(1, "INFO").contains(field));
        }
    }

    @Test
    void openDefaultUserInProtectedModeForbidsARestart() throws IOException {
        Path file = Files.writeString(home.resolve("users"), SecuredServer.USERS);
        UsersFile users = new UsersFile(file, true, false);
        Files.writeString(file, SecuredServer.USERS + "default admin none");
        users.reload();
        users.reload();
        assertEquals(List.of("n1 cannot start with its users file: correct the file"), obstaclesOf(users));
    }

    @Test
    void mismatchedClientKeyForbidsARestart() throws Exception {
        SampleCa ca = SampleCa.root("clients", 30);
        CredentialFiles files = new CredentialFiles(home.resolve("crt"), home.resolve("key"), null);
        ca.issue(30, HOST).write(files.certificate(), files.privateKey());
        TlsCredentials initial = TlsCredentials.load(files, InstantSource.system());
        ca.issue(30, HOST).write(home.resolve("other.crt"), files.privateKey());
        EndpointTls tls = new EndpointTls(new NodeId(1), "Redis port", new Address(HOST, 0), initial, 10);
        try {
            tls.start();
            SecuredServer.await("the key is rejected", () -> !tls.problems().isEmpty());
            assertEquals(
                    List.of("n1 has rejected its TLS files, and a restart would use them: correct the files"),
                    obstaclesOf(tls));
        } finally {
            tls.close();
        }
    }

    @Test
    void unusableUsersOrClientKeyExitWithTheCodeForNoRestart() throws Exception {
        Path users = home.resolve("users");
        startServer(Map.of(), "--users=" + users).assertFailed(4, "no such file");
        Files.writeString(users, "wrong line");
        startServer(Map.of(), "--users=" + users).assertFailed(4, "line 1");
        SampleCa ca = SampleCa.root("clients", 30);
        ca.issue(30, HOST).write(home.resolve("a.crt"), home.resolve("a.key"));
        ca.issue(30, HOST).write(home.resolve("b.crt"), home.resolve("b.key"));
        startServer(
                        Map.of(),
                        "--client-tls-certificate=" + home.resolve("a.crt"),
                        "--client-tls-key=" + home.resolve("b.key"))
                .assertFailed(4, "do not belong together");
    }

    @Test
    void keyInPlaceOfItsFileIsNotPrinted() throws IOException {
        String key = "-----BEGIN PRIVATE KEY-----\nc2VjcmV0\n-----END PRIVATE KEY-----\n";

        for (CommandRun run : List.of(
                startServer(Map.of("PAXOS_KV_TLS_KEY", key)),
                startServer(Map.of(), "--client-tls-key=" + key),
                startServer(Map.of(), "--client-tls-key=" + key + "\0"), // no path, like a line break on Windows
                startServer(Map.of(), ("--tls-key " + key).split("\\s")))) {
            assertNotEquals(0, run.exitCode());
            assertFalse(run.toString().contains("c2VjcmV0"), run::toString);
        }
    }

    @Test
    void emptyHostIsRefused() throws IOException {
        startServer(Map.of("PAXOS_KV_HOST", "")).assertFailed(2, "--host comes from PAXOS_KV_HOST");
    }

    @Test
    void userIsNotAddedIfThePasswordCannotBePrinted() {
        String[] arguments = {"user", "add", "a", "--right=read", "--users=" + home.resolve("users")};
        PrintStream original = System.out;
        PrintStream closed = new PrintStream(OutputStream.nullOutputStream(), false, UTF_8);
        closed.close();
        System.setOut(closed);
        try {
            assertEquals(1, Main.commandLine(Map.of(), arguments).execute(arguments));
        } finally {
            System.setOut(original);
        }
        assertFalse(Files.exists(home.resolve("users")));
    }

    private static CommandRun addUser(String name, Path users, Path password) {
        return CommandRun.of(
                "user", "add", name, "--right=read", "--users=" + users, "--new-password-file=" + password);
    }

    @Test
    void repeatedUserAddKeepsThePasswordFile() throws IOException {
        Path users = home.resolve("users");
        Path file = home.resolve("password");
        assertEquals("", addUser("a", users, file).assertSucceeded());
        addUser("a", users, file).assertFailed(1, "has this user already");
        addUser("b", users, file).assertFailed(1, "exists already");

        assertEquals(1, Files.readAllLines(users).size());
        assertEquals(
                Optional.of(new UserRight(ClientRight.READ, List.of())),
                new UsersFile(users, true, false).rightOf("a", PasswordHash.of(Files.readAllBytes(file))));
        if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        }
    }

    @Test
    void failedUserAddLeavesNoPasswordFile() {
        Path file = home.resolve("password");
        addUser("a", home.resolve("absent/users"), file).assertFailed(1, "cannot write");
        addUser("a", file, file).assertFailed(2, "different files");
        assertFalse(Files.exists(file));
    }

    @Test
    void unknownOptionIsNamedWithoutItsValue() {
        for (String words : List.of("--password=hunter2", "--password hunter2")) {
            CommandRun run = CommandRun.of(("member list --server=" + HOST + ":1 " + words).split(" ", -1));
            run.assertFailed(2, "Unknown option: '--password'");
            assertFalse(run.toString().contains("hunter2"), run::toString);
        }
    }

    @Test
    void statusTellsARefusedLoginFromNoAnswer() throws Exception {
        try (SecuredServer server = new SecuredServer(home)) {
            String redis = HOST + ":" + server.port;
            String table = server.runAs("nobody", "status", redis).out();
            assertTrue(table.contains("no access to " + redis + ": no such user, or wrong password"), table);
        }
    }

    @Test
    void clientReportsAnExpiredCertificate() throws Exception {
        SampleCa ca = SampleCa.root("clients", 30);
        Path directory = Files.createDirectory(home.resolve("expired"));
        CredentialFiles files = new CredentialFiles(directory.resolve("crt"), directory.resolve("key"), null);
        ca.issue(-1, HOST).write(files.certificate(), files.privateKey());
        Path trusted = Files.writeString(directory.resolve("ca"), ca.pem());
        SSLContext context = TlsCredentials.load(files, InstantSource.system()).context();
        try (ServerSocket server =
                context.getServerSocketFactory().createServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CompletableFuture<String> table = CompletableFuture.supplyAsync(
                    () -> CommandRun.of("status", HOST + ":" + server.getLocalPort(), "--tls-ca=" + trusted)
                            .out());
            try (Socket client = server.accept()) {
                assertThrows(IOException.class, () -> client.getInputStream().read());
            }
            assertTrue(table.join().contains("the certificate has expired"), table::join);
        }
    }
}
