// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static io.paxos.examples.kv.SecuredServer.HOST;
import static io.paxos.examples.kv.SecuredServer.PASSWORD;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.paxos.Outcome;
import io.paxos.ReadLevel;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvCommand.Operation;
import io.paxos.examples.kv.store.KvStateMachine;
import io.paxos.examples.login.PasswordHash;
import io.paxos.examples.login.UserRight;
import io.paxos.examples.login.UsersFile;
import io.paxos.testing.TestCluster;
import io.paxos.transport.netty.ClientRight;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.internal.tls.SampleCa;
import io.paxos.transport.netty.internal.wire.ClientCodec;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** A real server with users and TLS, used through both client ports and through the commands of the jar. */
@Tag("slow")
@Timeout(120)
class SecuredServerTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final ch.qos.logback.classic.Logger logger =
            (ch.qos.logback.classic.Logger) LoggerFactory.getLogger("io.paxos");
    private final ch.qos.logback.classic.Logger audit =
            (ch.qos.logback.classic.Logger) LoggerFactory.getLogger("io.paxos.audit");
    private final ListAppender<ILoggingEvent> events = new ListAppender<>();

    @TempDir
    Path home;

    @BeforeEach
    void listen() {
        events.list = new CopyOnWriteArrayList<>();
        events.start();
        logger.addAppender(events);
        audit.setLevel(Level.INFO);
    }

    @AfterEach
    void noPasswordIsLogged() {
        logger.detachAppender(events);
        audit.setLevel(null);
        assertFalse(log().contains(PASSWORD), this::log);
    }

    private String log() {
        return events.list.stream().map(ILoggingEvent::getFormattedMessage).collect(Collectors.joining("\n"));
    }

    private static RespSocket logIn(SecuredServer server, String user) throws IOException {
        RespSocket client = new RespSocket(server.port);
        assertEquals("+OK", client.ask("AUTH " + user + " " + PASSWORD));
        return client;
    }

    private static PaxosClient connect(SecuredServer server, String user) {
        return PaxosClient.builder()
                .address(HOST, server.clientPort)
                .tls(server.ca)
                .login(user, PASSWORD)
                .connect();
    }

    private static String query(PaxosClient client, KvCommand command) throws InterruptedException {
        return new String(
                        client.queryAndWait(ReadLevel.LINEARIZABLE, command.encode(), TIMEOUT)
                                .value(),
                        UTF_8)
                .strip();
    }

    @Test
    void commandsOfTheJarLogInWithTls() throws Exception {
        try (SecuredServer server = new SecuredServer(home);
                PaxosClient writer = connect(server, "writer")) {
            String redis = HOST + ":" + server.port;
            String servers = "--servers=" + HOST + ":" + server.clientPort;
            writer.submitAndWait(ParsedCommands.parse("SET k v").encode(), TIMEOUT);
            assertTrue(server.runAs("reader", "status", redis).assertSucceeded().contains("leader"));
            assertTrue(server.runAs("reader", "member", "list", "--server", redis)
                    .assertSucceeded()
                    .contains("n1"));
            server.runAs("writer", "member", "add", "n2", HOST + ":" + server.adminPort, "--server", redis)
                    .assertFailed(1, "MEMBER needs admin");
            server.runAs("admin", "member", "remove", "n1", "--server", redis).assertFailed(1, "voter");
            server.runAs("writer", "transfer", "n1", "--server", redis).assertFailed(1, "FAILOVER needs admin");
            server.runAs("admin", "transfer", "n1", "--server", redis).assertFailed(1, "not one of the other voters");
            String[] backup = {
                "backup", "--data=" + home.resolve("data"), "--to=" + home.resolve("backup"), "--server", redis
            };
            server.runAs("writer", backup).assertFailed(1, "BGSAVE needs admin");
            server.runAs("admin", backup).assertSucceeded();
            server.runAs("writer", "log", "release", "a", servers).assertFailed(1, "the log needs admin");
            server.runAs("admin", "log", "release", "a", servers).assertSucceeded();
            server.runAs("nobody", "log", "release", "a", servers).assertFailed(1, "wrong password");
            server.runAs("nobody", "member", "list", "--server", redis).assertFailed(1, "wrong password");
            assertTrue(log().matches("(?s).*user 'admin' from \\S+ sends BGSAVE.*"), this::log);
            try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), server.clientPort)) {
                plain.getOutputStream().write(ClientCodec.encode(new ClientMessage.Hello(1, 5, 1 << 20, "", "plain")));
                String answer = new String(plain.getInputStream().readAllBytes(), UTF_8);
                assertFalse(answer.contains("needs a login"), "the client port must refuse plain TCP before the login");
            }

            assertTrue(CommandRun.of("status", redis).out().contains("requires TLS; set --trust, or --tls-ca"));
            assertTrue(CommandRun.of("status", redis, "--tls-ca=" + server.ca)
                    .out()
                    .contains("set --user"));
            Path otherCa = Files.writeString(
                    home.resolve("other.crt"), SampleCa.root("other", 30).pem());
            assertTrue(
                    CommandRun.of("status", redis, "--tls-ca=" + otherCa).out().contains("not signed by a trusted CA"));
            assertTrue(server.runAs("reader", "status", "localhost:" + server.port)
                    .out()
                    .contains("TLS handshake failed"));
        }
    }

    @Test
    void failureOfAGuardIsLoggedWithoutThePassword() throws Exception {
        try (TestCluster<KvStateMachine> cluster = TestCluster.of(1, KvStateMachine::new);
                NettyClientEndpoint endpoint = NettyClientEndpoint.on(HOST, 0)
                        .gateway(cluster.node(1).clients())
                        .guard(login -> Optional.of(ClientRight.valueOf(login.password())))
                        .start();
                PaxosClient client = PaxosClient.builder()
                        .address(HOST, endpoint.localAddress().getPort())
                        .login("writer", PASSWORD)
                        .connect()) {
            SecuredServer.await("the failure is logged", () -> log().contains("the guard failed"));
            assertEquals(Optional.empty(), client.leader());
        }
    }

    @Test
    void usersHaveTheirOwnSessionsAndQuotasOnBothPorts() throws Exception {
        try (SecuredServer server = new SecuredServer(home, "--client-tls=optional", "--user-sessions=2");
                RespSocket writer = logIn(server, "writer");
                RespSocket admin = logIn(server, "admin");
                PaxosClient reader = connect(server, "reader");
                PaxosClient third = connect(server, "writer")) {
            assertEquals(":1 | :1", writer.ask("ONCE job 1 INCR n", "ONCE job 1 INCR n"));
            assertEquals(":2", admin.ask("ONCE job 1 INCR n"));
            // A command with a Unix time is rebuilt before it enters the log.
            assertEquals(":1 | :3", writer.ask("ONCE job 2 EXPIREAT n 99999999999", "ONCE job 3 INCR n"));
            assertEquals(":4", writer.ask("ONCE other 1 INCR n"));
            assertTrue(writer.ask("ONCE third 1 INCR n").startsWith("-OVERLOADED too many clients of user 'writer'"));
            assertTrue(log().contains("raise --user-sessions") && !log().contains("--once-timeout"), this::log);
            assertEquals(":5", admin.ask("ONCE third 1 INCR n"));
            KvCommand increment = ParsedCommands.parse("INCR n");
            assertInstanceOf(Outcome.Refused.class, third.executeAndWait(increment.encode(), Duration.ofMillis(300)));

            assertInstanceOf(Outcome.Refused.class, reader.executeAndWait(increment.encode(), TIMEOUT));
            assertTrue(query(reader, increment).startsWith("-ERR"));
            assertTrue(query(reader, ParsedCommands.transaction(Operation.READ_TRANSACTION, List.of("INCR n")))
                    .startsWith("-EXECABORT"));
            assertEquals("$1\r\n5", query(reader, ParsedCommands.parse("GET n")));
        }
    }

    @Test
    void changedUsersFileReachesOpenConnections() throws Exception {
        try (SecuredServer server = new SecuredServer(home, "--client-tls=optional");
                RespSocket reader = logIn(server, "reader");
                RespSocket writer = logIn(server, "writer");
                RespSocket admin = logIn(server, "admin");
                PaxosClient removed = connect(server, "admin")) {
            var watch = removed.watch(ParsedCommands.parse("GET k").encode(), result -> {});
            assertEquals("+OK | +QUEUED", writer.ask("MULTI", "SET k lost"));
            assertTrue(reader.ask("AUTH " + PASSWORD + " reader").startsWith("-WRONGPASS"));

            Files.writeString(server.users, SecuredServer.USERS + "pasted write " + PASSWORD);
            SecuredServer.await(
                    "health names the line", () -> reader.ask("INFO").contains("users: line 4: "));
            assertFalse(reader.ask("INFO").contains(PASSWORD));
            assertEquals("+OK", admin.ask("SET k old"));

            Files.writeString(
                    server.users, SecuredServer.userLine("reader write") + SecuredServer.userLine("writer read"));
            assertTrue(admin.awaitEnd());
            assertTrue(writer.awaitEnd());
            assertTrue(assertThrows(ExecutionException.class, watch.ended()::get)
                    .getMessage()
                    .contains("wrong password"));
            SecuredServer.await(
                    "the right is raised", () -> reader.ask("GETSET k new").equals("$3 old"));
            assertTrue(log().contains("refused the login of an unknown user"), this::log);
        }
    }

    @Test
    void longPipelineOverTlsIsAnsweredInOrder() throws Exception {
        try (SecuredServer server = new SecuredServer(home);
                Socket socket = server.trust().getSocketFactory().createSocket(HOST, server.port)) {
            String value = "v".repeat(50_000);
            String requests = "AUTH writer " + PASSWORD + "\r\nSET k " + value + "\r\n" + "GET k\r\n".repeat(300)
                    + "PING\r\n".repeat(2_000) + "QUIT\r\n";
            socket.getOutputStream().write(requests.getBytes(UTF_8));
            String expected = "+OK\r\n+OK\r\n" + ("$50000\r\n" + value + "\r\n").repeat(300) + "+PONG\r\n".repeat(2_000)
                    + "+OK\r\n";
            assertArrayEquals(expected.getBytes(UTF_8), socket.getInputStream().readAllBytes());
        }
    }

    @Test
    void userAddWritesAPrivateFileThatAcceptsThePrintedPassword() throws IOException {
        Path file = home.resolve("users");
        String password = CommandRun.of("user", "add", "billing", "--right=write", "--users=" + file)
                .assertSucceeded()
                .strip();
        assertTrue(password.matches("[0-9a-f]{40}"), password);
        if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        }
        Files.writeString(file, "\ufeff" + Files.readString(file).strip());
        String own = "--password-file=" + Files.writeString(home.resolve("own"), PASSWORD);
        assertEquals(
                "",
                CommandRun.of("user", "add", "root", "--right=ADMIN", "--users=" + file, own)
                        .assertSucceeded());
        UsersFile users = new UsersFile(file, true, false);
        assertEquals(
                Optional.of(new UserRight(ClientRight.WRITE, List.of())),
                users.rightOf("billing", PasswordHash.of(password.getBytes(UTF_8))));
        assertEquals(
                Optional.of(new UserRight(ClientRight.ADMIN, List.of())),
                users.rightOf("root", PasswordHash.of(PASSWORD.getBytes(UTF_8))));

        assertEquals(
                SecuredServer.userLine("a read").strip(),
                CommandRun.of("user", "add", "a", "--right=read", own)
                        .assertSucceeded()
                        .strip());
        CommandRun.of("user", "add", "root", "--right=read", "--users=" + file)
                .assertFailed(1, "has this user already");
        CommandRun.of("user", "add", "a", "--right=all").assertFailed(2, "read, write or admin");
        Files.writeString(home.resolve("own"), "short");
        CommandRun.of("user", "add", "a", "--right=read", own).assertFailed(2, "at least 24 characters");
    }

    @Test
    void passwordInAnAddressIsRefusedAndNotRepeated() {
        String address = "redis://admin:" + PASSWORD + "@" + HOST + ":1";
        for (String command : List.of(
                "status ",
                "member list --server=",
                "transfer --server=",
                "log release a --servers=",
                "backup --data=a --to=b --server=")) {
            CommandRun run = CommandRun.of((command + address).split(" ", -1));
            run.assertFailed(2, "--password-file");
            assertFalse(run.toString().contains(PASSWORD), run::toString);
        }
    }
}
