// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static io.paxos.examples.kv.SecuredServer.HOST;
import static io.paxos.examples.kv.SecuredServer.PASSWORD;
import static io.paxos.examples.kv.SecuredServer.USERS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.examples.cli.ParsedOptions;
import io.paxos.transport.netty.internal.tls.ClusterSecret;
import io.paxos.transport.netty.internal.tls.SampleCa;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server whose ports for clients are not on loopback. In a command, {@code ~} is the test's directory. */
@Tag("slow")
@Timeout(120)
@SuppressWarnings("try") // A server only has to run during its block.
class ReachableServerTest {
    private static final String CLOSED = "--users=~/users --cluster-secret-file=~/secret";
    private static final String LOGIN = " --user=admin --password-file=~/password";
    private static final String TRUST = " --trust=~/public";
    private static final String OPEN_REDIS = "the Redis port serves clients without a login";

    @TempDir
    private Path home;

    private int port;
    private String node;
    private String redis;
    private String clients;
    private String admin;
    private String serverPorts;

    @BeforeEach
    void createCredentials() throws IOException {
        int[] ports = KvCluster.freePorts(4);
        port = ports[0];
        redis = HOST + ":" + port;
        clients = HOST + ":" + ports[1];
        admin = HOST + ":" + ports[2];
        node = "--id=n1 --cluster=n1=" + HOST + ":" + ports[3] + " --data=~/data --host=0.0.0.0 --port=" + port + " ";
        serverPorts = "--client-port=" + ports[1] + " --admin-port=" + ports[2] + " --log-reads ";
        run("secret --out=~/secret").assertSucceeded();
        run("secret --public=~/secret --out=~/public").assertSucceeded();
        Files.writeString(
                home.resolve("other"),
                ClusterSecret.parse("other", ClusterSecret.generate()).publicPart());
        Files.writeString(home.resolve("users"), USERS);
        Files.writeString(home.resolve("password"), PASSWORD);
        Files.createFile(Files.createDirectory(home.resolve("data")).resolve("found"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " --auto-join", " --groups=1 --replicas=1"})
    void aServerForOtherMachinesCreatesItsClusterOnlyAfterTheOperatorsStep(String options) throws Exception {
        Path permit = home.resolve("data").resolve("found");
        Files.delete(permit);
        try (KvServer server = ParsedOptions.of(new ServerCommand(), words(node + serverPorts + CLOSED + options))
                .start()) {
            awaitReason("run `touch " + permit + "` on n1");

            Files.createFile(permit);
            awaitReady();
        }
        assertTrue(Files.notExists(permit));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"server --client-port=1 ", "server --client-port=1 --groups=1 --replicas=1 ", "lock serve "})
    void aPortThatWouldBeOpenByAccidentRefusesTheStart(String command) throws IOException {
        run(command + node)
                .assertFailed(4, "create a user with `paxos-kv user add admin --right admin --users users.txt");
        run(command + node + "--users=~/users")
                .assertFailed(4, "needs TLS; create the cluster's secret with `paxos-kv secret");
        run(command + node + "--users=~/users --client-tls=optional")
                .assertFailed(2, "--client-tls needs --cluster-secret-file");
        Files.writeString(home.resolve("users"), USERS + "default read none");
        run(command + node + CLOSED).assertFailed(4, "remove that line, or set --protected-mode no");
        assertEquals(List.of("found"), List.of(home.resolve("data").toFile().list()));
    }

    @Test
    void theVariableOfTheOldManifestStillProtects() {
        CommandRun.of(Map.of("PAXOS_KV_PROTECTED_MODE", "true"), words("server " + node))
                .assertFailed(4, "clients need a login");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " --groups=1 --replicas=1"})
    void theSecretAndTheUsersCloseBothPorts(String groups) throws Exception {
        String tail = "log tail --servers=" + clients + (groups.isEmpty() ? "" : " --group=1");
        try (var _ = start(CLOSED + groups);
                RespSocket plain = new RespSocket(port)) {
            assertTrue(plain.ask("FLUSHALL").startsWith("-NOAUTH"));
            assertEquals("+OK | +OK", plain.ask("AUTH admin " + PASSWORD, "SET k v"));
            run("status " + redis + LOGIN + TRUST).assertSucceeded();
            assertContains(
                    "TLS handshake failed",
                    run("status " + redis + LOGIN + " --trust=~/other").out());
            run(tail + LOGIN + TRUST).assertSucceeded();
            run(tail + TRUST).assertFailed(1, "needs a login");
            run(tail + LOGIN).assertFailed(1, "--trust");
            run(tail + LOGIN + " --trust=~/secret").assertFailed(2, "holds the secret itself");
            assertFalse(plain.ask("INFO").contains("open_port"));
        }
    }

    @Test
    void requiredTlsRefusesAPlainRedisClient() throws Exception {
        try (var _ = start(CLOSED + " --client-tls=required")) {
            assertContains(
                    "the server requires TLS; set --trust",
                    run("status " + redis + LOGIN).out());
            run("status " + redis + LOGIN + TRUST).assertSucceeded();
        }
    }

    @Test
    void aChangedUsersFileCannotOpenThePort() throws Exception {
        try (var _ = start(CLOSED);
                RespSocket plain = new RespSocket(port)) {
            Files.writeString(home.resolve("users"), USERS + "default admin none");
            awaitReason("kept the old users");
            assertTrue(plain.ask("GET k").startsWith("-NOAUTH"));
        }
    }

    /** The first round of an open server's upgrade: old and new clients work, and the health shows the open ports. */
    @Test
    void anOpenServerAdmitsOldClientsUntilTheDefaultUserIsRemoved() throws Exception {
        Files.writeString(home.resolve("users"), USERS + "default admin none");
        try (var _ = start(CLOSED + " --protected-mode=no");
                RespSocket old = new RespSocket(port)) {
            assertEquals("+OK", old.ask("SET k v"));
            run("log tail --servers=" + clients).assertSucceeded();
            run("log tail --servers=" + clients + LOGIN + TRUST).assertSucceeded();
            awaitReason(OPEN_REDIS);
            Files.writeString(home.resolve("users"), USERS);
            assertTrue(old.awaitEnd());
            assertTrue(askWithoutLogin("GET k").startsWith("-NOAUTH"));
            SecuredServer.await("the health follows", () -> !status().contains(OPEN_REDIS));
        }
    }

    @Test
    void oneSettingOpensBothPortsWithoutAnyFile() throws Exception {
        try (var _ = start("--protected-mode=no")) {
            assertEquals("+OK", askWithoutLogin("SET k v"));
            run("log tail --servers=" + clients).assertSucceeded();
            awaitReason(OPEN_REDIS);
            awaitReason("the client port serves every caller");
        }
    }

    @Test
    void aServerWithoutUsersStillRequiresItsOwnTls() throws Exception {
        SampleCa ca = SampleCa.root("clients", 30);
        ca.issue(30, HOST).write(home.resolve("crt"), home.resolve("key"));
        Files.writeString(home.resolve("ca"), ca.pem());
        try (var _ = start("--protected-mode=no --client-tls-certificate=~/crt --client-tls-key=~/key")) {
            run("log tail --tls-ca=~/ca --servers=" + clients).assertSucceeded();
            run("log tail --servers=" + clients).assertFailed(1, "needs TLS");
        }
    }

    @Test
    void theToolsReachTheAdminPortByHttps() throws Exception {
        try (var _ = start(CLOSED + " --admin-secret-file=~/password")) {
            String server = " --secret-file=~/password --server=https://" + admin;
            run("status https://" + admin + TRUST).assertSucceeded();
            assertContains("n1", run("member list" + server + TRUST).assertSucceeded());
            run("backup --data=~/data --to=~/backup" + server + TRUST).assertSucceeded();
            run("confirm 1" + server).assertFailed(1, "; set --trust");
            run("confirm 1" + server + " --trust=~/other").assertFailed(1, "; check --trust");
            run("confirm 1" + server.replace("https", "http") + TRUST).assertFailed(1, "write https://" + admin);
        }
    }

    @Test
    void anHttpRequestEndsTheConnectionWithoutEffect() throws Exception {
        try (var _ = start("--protected-mode=no");
                RespSocket browser = new RespSocket(port)) {
            assertEquals("+OK", askWithoutLogin("SET /config v"));
            assertEquals("-ERR Protocol error: this is not an HTTP server", browser.ask("DEL /config HTTP/1.1"));
            assertTrue(browser.awaitEnd());
            assertEquals(":1", askWithoutLogin("EXISTS /config"));
        }
    }

    @Test
    void theLockServiceNeedsTlsAndALogin() throws Exception {
        Thread server = new Thread(
                () -> run("lock serve " + node + CLOSED + " --admin-port=" + admin.substring(HOST.length() + 1)),
                "lock-serve");
        server.start();
        try {
            awaitReady();
            String acquire = "lock acquire door --servers=" + redis;
            assertContains("--trust", run(acquire + LOGIN).err());
            assertContains(
                    "set --user and --password-file", run(acquire + TRUST).err());
            run(acquire + LOGIN + TRUST).assertSucceeded();
        } finally {
            server.interrupt();
            server.join();
        }
    }

    private void awaitReady() throws InterruptedException {
        SecuredServer.await(
                "the server is ready", () -> run("status http://" + admin).exitCode() == 0);
    }

    private KvServer start(String options) throws Exception {
        KvServer server = ParsedOptions.of(new ServerCommand(), words(node + serverPorts + options))
                .start();
        awaitReady();
        return server;
    }

    private String askWithoutLogin(String command) {
        try (RespSocket socket = new RespSocket(port)) {
            return socket.ask(command);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private String status() {
        return run("status http://" + admin).out();
    }

    private void awaitReason(String reason) throws InterruptedException {
        SecuredServer.await("the health reports: " + reason, () -> status().contains(reason));
    }

    private CommandRun run(String command) {
        return CommandRun.of(words(command));
    }

    private String[] words(String command) {
        return Stream.of(command.strip().split(" +"))
                .map(word -> word.replace("~", home.toString()))
                .toArray(String[]::new);
    }

    private static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
    }
}
