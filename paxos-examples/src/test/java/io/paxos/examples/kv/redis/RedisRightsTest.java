// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.paxos.examples.kv.SecuredServer;
import io.paxos.examples.kv.node.InProcessKvNode;
import io.paxos.examples.kv.node.NodeLog;
import io.paxos.examples.kv.node.OnceName;
import io.paxos.examples.kv.resp.RespDecoder;
import io.paxos.examples.kv.resp.RespLimits;
import io.paxos.examples.kv.store.KvStateMachine;
import io.paxos.examples.kv.store.StoreBound;
import io.paxos.examples.login.UsersFile;
import io.paxos.internal.session.SessionUser;
import io.paxos.model.SessionId;
import io.paxos.transport.netty.ClientRight;
import io.paxos.transport.netty.TlsMode;
import io.paxos.transport.netty.internal.guard.MemoryBudget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Logins and rights on the Redis port, without sockets. */
class RedisRightsTest {

    private static final String PASSWORD = SecuredServer.PASSWORD;

    /** A valid request of every command, by the right that it needs. */
    private static final Map<ClientRight, String> REQUESTS = Map.of(
            ClientRight.ADMIN,
            "BGSAVE; FLUSHALL; FLUSHDB; FAILOVER; MEMBER REMOVE n2; HOST DRAIN n2; GROUP RESTORE 1 "
                    + (OS.WINDOWS.isCurrentOs() ? "C:/backups" : "/backups") + "; TRANSACTION RESOLVE 1 2 FORCE",
            ClientRight.READ,
            """
            GET k; MGET k; STRLEN k; EXISTS k; TYPE k; DBSIZE; KEYS *; SCAN 0; TTL k; PTTL k; MULTI; EXEC; DISCARD
            UNWATCH; PING; ECHO a; SELECT 0; CLIENT ID; CONFIG GET save; COMMAND; INFO; READONLY; READWRITE; LASTSAVE
            ACL WHOAMI; MEMBER LIST; HOST LIST; GROUP LIST; TRANSACTION LIST
            AUTH a b; HELLO 2 AUTH a b; QUIT; CLUSTER SLOTS; ASKING""",
            ClientRight.WRITE,
            """
            SET k v; SETNX k v; SETEX k 9 v; PSETEX k 9 v; MSET k v; MSETNX k v; GETSET k v; GETDEL k; GETEX k EX 9
            APPEND k v; CAS k a b; INCR k; DECR k; INCRBY k 1; DECRBY k 1; DEL k; UNLINK k; EXPIRE k 9; PEXPIRE k 9
            EXPIREAT k 9; PEXPIREAT k 9; PERSIST k; WATCH k; ONCE c 1 SET k v""");

    private static final Map<ClientRight, String> USER_BY_RIGHT =
            Map.of(ClientRight.READ, "reader", ClientRight.WRITE, "writer", ClientRight.ADMIN, "admin");

    private final CommandTable table = InProcessKvNode.tableOfHost();

    @TempDir
    Path home;

    private static List<List<byte[]>> requestsOf(ClientRight right) {
        return Stream.of(REQUESTS.get(right).split("; |\\n", -1))
                .map(line -> Stream.of(line.toLowerCase(Locale.ROOT).split(" ", -1))
                        .map(word -> word.getBytes(UTF_8))
                        .toList())
                .toList();
    }

    private UsersFile users(String more) throws IOException {
        return new UsersFile(Files.writeString(home.resolve("users"), SecuredServer.USERS + more), false, false);
    }

    private EmbeddedChannel connect(@Nullable UsersFile users) {
        return connectThrough(new RedisGate(users, null, TlsMode.OFF));
    }

    private EmbeddedChannel connectThrough(RedisGate gate) {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.freezeTime();
        KvConnection.serve(
                channel,
                new KvConnection.Port(
                        RespLimits.DEFAULT,
                        table,
                        new NodeLog(new KvStateMachine(), new StoreBound(1)),
                        null,
                        new MemoryBudget(0),
                        new Refusals(System::nanoTime),
                        gate));
        return channel;
    }

    private static String ask(EmbeddedChannel channel, String requests) {
        channel.writeInbound(
                Unpooled.copiedBuffer(requests.replace("PASSWORD", PASSWORD).replace("; ", "\r\n") + "\r\n", UTF_8));
        StringBuilder replies = new StringBuilder();
        for (ByteBuf next = channel.readOutbound(); next != null; next = channel.readOutbound()) {
            replies.append(next.toString(UTF_8));
            next.release();
        }
        return replies.toString().replace("\r\n", " ").strip();
    }

    @Test
    void everyCommandHasARightAndARequestInThisTest() {
        assertEquals(new TreeSet<>(table.names()), new TreeSet<>(CommandRights.names()));
        assertEquals(
                table.names(),
                Stream.of(ClientRight.values())
                        .flatMap(right -> requestsOf(right).stream())
                        .map(call -> OptionParser.keyword(call.get(0)))
                        .collect(Collectors.toSet()));
    }

    @ParameterizedTest
    @EnumSource
    void everyCommandNeedsExactlyItsRight(ClientRight right) throws IOException {
        RedisLogin login = new RedisLogin(users(""), () -> "test");
        String user = USER_BY_RIGHT.get(right);
        assertNull(login.logIn(user, PASSWORD));
        for (ClientRight needed : ClientRight.values()) {
            for (List<byte[]> call : requestsOf(needed)) {
                String name = OptionParser.keyword(call.get(0));
                String error = login.interpret(call, table) instanceof Action.Reject reject ? reject.error() : "";
                String denial = "NOPERM user '" + user + "' has the right " + right + ", " + name + " needs " + needed;
                assertEquals(right.includes(needed) ? "" : denial, error, name);
            }
        }
    }

    @Test
    void rightsAgreeWithWhatTheCommandsDo() {
        for (ClientRight right : ClientRight.values()) {
            for (List<byte[]> call : requestsOf(right)) {
                Action action = table.interpret(call);
                boolean writes = action instanceof Action.Submit
                        || action instanceof Action.Once
                        || action instanceof Action.Watch;
                assertEquals(right == ClientRight.WRITE, writes, OptionParser.keyword(call.get(0)));
            }
        }
    }

    @Test
    void beforeTheLoginOnlyTheLoginIsAllowed() throws IOException {
        RedisLogin login = new RedisLogin(users(""), () -> "test");
        List<String> allowed = Stream.of(ClientRight.values())
                .flatMap(right -> requestsOf(right).stream())
                .filter(call -> !login.interpret(call, table).equals(new Action.Reject(RedisLogin.NOT_LOGGED_IN)))
                .map(call -> OptionParser.keyword(call.get(0)))
                .toList();
        assertEquals(List.of("AUTH", "HELLO", "QUIT"), allowed);
    }

    @Test
    void passwordWithoutAUserNameIsRefusedIfDefaultNeedsNone() throws IOException {
        EmbeddedChannel channel = connect(users("default admin none"));
        assertEquals(
                "-ERR AUTH <password> called without any password configured for the default user; send the user's"
                        + " name too",
                ask(channel, "AUTH PASSWORD"));
        assertEquals("+OK", ask(channel, "AUTH writer PASSWORD"));
    }

    /** The first column is the line of the user default, or "no file". The last one is a pattern. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            no file | AUTH x                                         | -ERR AUTH called, but this server has no users.*
            no file | AUTH writer x                                  | -ERR AUTH called, but this server has no users.*
            no file | HELLO 2 AUTH writer x                          | -ERR AUTH called, but this server has no users.*
            no file | HELLO 3; ACL WHOAMI                            | %7 .* default
            absent  | PING                                           | -NOAUTH .*
            absent  | HELLO 3; HELLO                                 | -NOAUTH .* -NOAUTH .*
            absent  | AUTH PASSWORD                                  | -WRONGPASS .*
            absent  | AUTH writer x; PING                            | -WRONGPASS .* -NOAUTH .*
            absent  | AUTH PASSWORD writer                           | -WRONGPASS no such user, or wrong password
            absent  | AUTH writer PASSWORD x                         | -ERR syntax error
            absent  | AUTH writer PASSWORD; AUTH admin x; ACL WHOAMI | .OK -WRONGPASS .* writer
            absent  | HELLO 2 AUTH writer PASSWORD; ACL WHOAMI       | .14 .* writer
            absent  | HELLO 3 AUTH writer PASSWORD SETNAME a; PING   | %7 .* .PONG
            absent  | HELLO 3 AUTH writer x; AUTH admin PASSWORD; HELLO | -WRONGPASS .* .OK .14 .*
            absent  | HELLO 3 AUTH writer x PASSWORD                 | -ERR Syntax error in HELLO option '...'
            absent  | HELLO 3 PASSWORD                               | -ERR Syntax error in HELLO option '...'
            absent  | AUHT writer PASSWORD                           | -NOAUTH .*
            none    | AUHT writer PASSWORD; PASSWORD                 | -ERR unknown command -ERR unknown command
            none    | PING; ACL WHOAMI; AUTH x                       | .PONG .7 default -ERR AUTH <password> called .*
            none    | ONCE c 1 AUTH admin PASSWORD; ACL WHOAMI       | -NOPERM .* default
            none    | MULTI; SET k v; EXEC                           | .OK -NOPERM .* -EXECABORT .*
            none    | MULTI; AUTH admin PASSWORD; EXEC; ACL WHOAMI   | .OK .QUEUED .* .5 admin
            none    | MULTI; AUTH admin x; EXEC; ACL WHOAMI          | .OK .QUEUED .* .7 default
            none    | MULTI; AUTH admin PASSWORD; DISCARD; ACL WHOAMI | .OK .QUEUED .OK .7 default
            hash    | PING; AUTH PASSWORD; ACL WHOAMI                | -NOAUTH .* .OK .7 default
            """)
    void loginAnswersAsRedisClientsExpect(String defaultUser, String requests, String expected) throws IOException {
        String line = Map.of("none", "default read none", "hash", SecuredServer.userLine("default read"))
                .getOrDefault(defaultUser, "");
        EmbeddedChannel channel = connect(defaultUser.equals("no file") ? null : users(line));
        String replies = ask(channel, requests);
        assertTrue(replies.matches(expected), replies);
        assertFalse(replies.contains(PASSWORD), replies);
        channel.finishAndReleaseAll();
    }

    /** The client port gives a reserved id to no client of another user. */
    @Test
    void onceNameKeepsItsIdOnlyForTheDefaultUser() {
        assertEquals(
                new SessionId(0, 0x44cc7b2a9ca5fc99L),
                OnceName.of("default", "job").session());
        assertTrue(SessionUser.isReserved(OnceName.of("writer", "job").session()));
    }

    @Test
    void clientThatDoesNotLogInIsClosed() throws IOException {
        EmbeddedChannel silent = connect(users(""));
        EmbeddedChannel loggedIn = connect(users(""));
        assertEquals("+OK", ask(loggedIn, "AUTH reader PASSWORD"));
        for (EmbeddedChannel channel : List.of(silent, loggedIn)) {
            channel.advanceTimeBy(RedisGate.DEADLINE_SECONDS, TimeUnit.SECONDS);
            channel.runScheduledPendingTasks();
            assertEquals(channel.equals(loggedIn), channel.isOpen());
            channel.finishAndReleaseAll();
        }
    }

    @Test
    void clientWithoutALoginHoldsLittleMemory() throws IOException {
        EmbeddedChannel channel = connect(users(""));
        String large = "x".repeat(100_000);
        String argument = "$100000; " + large;

        assertEquals("", ask(channel, "*3; $4; ECHO; " + argument));
        assertEquals(0, channel.pipeline().get(RespDecoder.class).argumentBytes());
        assertEquals("-" + RedisLogin.NOT_LOGGED_IN, ask(channel, argument));

        assertEquals("+OK $100000 " + large, ask(channel, "AUTH reader PASSWORD; *2; $4; ECHO; " + argument));
        channel.finishAndReleaseAll();
    }

    @Test
    void clientCannotGuessWithoutEndOnOneConnection() throws IOException {
        EmbeddedChannel channel = connect(users(""));

        String replies = ask(channel, "AUTH admin x; ".repeat(RedisLogin.EARLY_REQUESTS_MAX) + "AUTH admin PASSWORD");

        assertEquals("-WRONGPASS no such user, or wrong password ".repeat(64).strip(), replies);
        assertFalse(channel.isOpen());
    }

    @Test
    void stalledHandshakeIsClosedEvenWithoutUsers() throws Exception {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(false);
        try (RedisGate gate = new RedisGate(null, (host, port) -> engine, TlsMode.REQUIRED)) {
            EmbeddedChannel channel = connectThrough(gate);
            channel.writeInbound(Unpooled.wrappedBuffer(new byte[] {0x16}));
            assertTrue(channel.isOpen());

            channel.advanceTimeBy(RedisGate.DEADLINE_SECONDS, TimeUnit.SECONDS);
            channel.runScheduledPendingTasks();

            assertFalse(channel.isOpen());
            channel.finishAndReleaseAll();
        }
    }
}
