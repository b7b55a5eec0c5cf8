// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.LogReader;
import io.paxos.Outcome;
import io.paxos.PaxosException;
import io.paxos.ReadLevel;
import io.paxos.StateMachine;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.internal.model.Command;
import io.paxos.internal.session.SessionCensus;
import io.paxos.internal.session.SessionOpening;
import io.paxos.internal.session.SessionResult;
import io.paxos.internal.session.SessionResult.Status;
import io.paxos.internal.session.SessionUser;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.testing.TestCluster;
import io.paxos.transport.netty.ClientLogin;
import io.paxos.transport.netty.ClientRight;
import io.paxos.transport.netty.internal.guard.ForeignProtocol;
import io.paxos.transport.netty.internal.tls.SampleCa;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ClientMessage.Attach;
import io.paxos.transport.netty.internal.wire.ClientMessage.Attached;
import io.paxos.transport.netty.internal.wire.ClientMessage.Hello;
import io.paxos.transport.netty.internal.wire.ClientMessage.LoggedIn;
import io.paxos.transport.netty.internal.wire.ClientMessage.Login;
import io.paxos.transport.netty.internal.wire.ClientMessage.Reason;
import io.paxos.transport.netty.internal.wire.ClientMessage.Refusal;
import io.paxos.transport.netty.internal.wire.ClientMessage.Results;
import io.paxos.transport.netty.internal.wire.ClientMessage.Submit;
import io.paxos.transport.netty.internal.wire.ClientMessage.Welcome;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Logins, rights and the separation of sessions, with a real node and real sockets. */
@Tag("slow")
@Timeout(120)
class LoginTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String PASSWORD = "s\u00e9same-of-this-test";
    private static final byte[] ONE = {1};
    private static final Hello HELLO = new Hello(1, 5, 1 << 20, "", "test");
    private static final SessionId CHOSEN = new SessionId(0, 7);

    private final TestCluster<Counter> cluster = TestCluster.of(1, Counter::new);
    private final Map<String, ClientRight> rights = new ConcurrentHashMap<>(Map.of(
            "reader",
            ClientRight.READ,
            "billing",
            ClientRight.WRITE,
            "orders",
            ClientRight.WRITE,
            "root",
            ClientRight.ADMIN));
    private final List<AutoCloseable> opened = new ArrayList<>();
    private NettyClientEndpoint endpoint;

    private static final class Counter implements StateMachine {
        private byte count;

        @Override
        public void validate(byte[] command) {
            if (command.length == 0) {
                throw new IllegalArgumentException("empty");
            }
        }

        @Override
        public byte[] apply(Entry entry) {
            return new byte[] {++count};
        }

        @Override
        public byte[] query(byte[] query) {
            return new byte[] {count};
        }
    }

    private Optional<ClientRight> check(ClientLogin login) {
        return Optional.ofNullable(rights.get(login.user()))
                .filter(right -> login.isAnonymous() || login.password().equals(PASSWORD));
    }

    private void serve(UnaryOperator<NettyClientEndpointBuilder> settings) throws IOException {
        endpoint = settings.apply(NettyClientEndpoint.on("127.0.0.1", 0)
                        .gateway(cluster.node(1).clients())
                        .logReads(true))
                .start();
        opened.add(0, endpoint);
    }

    private void serveWithGuard() throws IOException {
        serve(builder -> builder.guard(this::check));
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        cluster.close();
    }

    private PaxosClient connect(UnaryOperator<PaxosClientBuilder> settings) {
        PaxosClient client = settings.apply(PaxosClient.builder()
                        .address("127.0.0.1", endpoint.localAddress().getPort())
                        .timeout(TIMEOUT))
                .connect();
        opened.add(0, () -> client.close(Duration.ZERO));
        return client;
    }

    private PaxosClient connectAs(String user) {
        return connect(builder -> builder.login(user, PASSWORD));
    }

    private WireClient wire(ClientMessage... first) throws IOException {
        WireClient client = new WireClient(endpoint.localAddress(), first);
        opened.add(client);
        return client;
    }

    private static Login loginOf(String user) {
        return new Login(user, PASSWORD.getBytes(UTF_8));
    }

    private WireClient wireAs(String user) throws IOException {
        WireClient client = user.equals("default") ? wire(HELLO) : wire(loginOf(user), HELLO);
        assertEquals(rights.get(user), client.expect(LoggedIn.class).right());
        client.expect(Welcome.class);
        return client;
    }

    private static Command opening(SessionId session) {
        return new Command(
                Command.Kind.SESSION_OPEN,
                session,
                1,
                1,
                1,
                SessionOpening.at(0, 1, 2, 86_400_000).encode());
    }

    private static Command command(SessionId session, long sequence) {
        return new Command(Command.Kind.COMMAND, session, 1, sequence, 1, ONE);
    }

    private static SessionResult submit(WireClient client, Command command) throws IOException {
        client.send(new Submit(List.of(command)));
        Results results = client.expect(Results.class);
        assertEquals(command.session(), results.session());
        return results.results().get(0);
    }

    private static Status attachAndOpen(WireClient client, SessionId session) throws IOException {
        client.send(new Attach(session, 1));
        assertEquals(1, client.expect(Attached.class).due());
        return submit(client, opening(session)).status();
    }

    private static void assertDenied(CompletableFuture<?> call, String text) {
        Throwable cause = assertThrows(ExecutionException.class, call::get).getCause();
        assertFalse(assertInstanceOf(PaxosException.class, cause).isTransient(), cause::toString);
        assertTrue(cause.getMessage().contains(text), cause::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"reader", "billing", "root"})
    void eachCallNeedsItsRight(String user) throws Exception {
        serveWithGuard();
        PaxosClient client = connectAs(user);
        ClientRight right = rights.get(user);
        assertArrayEquals(
                new byte[1], client.query(ReadLevel.LINEARIZABLE, ONE).get().value());
        CompletableFuture<byte[]> watched = new CompletableFuture<>();
        client.watch(ONE, result -> watched.complete(result.value()));
        assertArrayEquals(new byte[1], watched.get());
        if (right.includes(ClientRight.WRITE)) {
            assertArrayEquals(ONE, client.submit(ONE).get());
        } else {
            assertDenied(client.submit(ONE), "user 'reader' has the right read, a command needs write");
        }
        LogReader log = client.reader();
        for (CompletableFuture<?> call : List.of(
                log.first(),
                log.end(),
                log.read(Position.FIRST, Duration.ZERO),
                log.hold("a", Position.FIRST),
                log.release("b"))) {
            if (right == ClientRight.ADMIN) {
                call.get();
            } else {
                assertDenied(call, "has the right " + right + ", the log needs admin");
            }
        }
    }

    @Test
    void nodeEnforcesTheRightOfAClientThatIgnoresIt() throws IOException {
        serveWithGuard();
        WireClient reader = wireAs("reader");
        reader.send(new Attach(CHOSEN, 1), new Submit(List.of(opening(CHOSEN), command(CHOSEN, 2))));
        assertTrue(reader.expect(ClientMessage.Ended.class).text().endsWith("needs write"));
        assertArrayEquals(ONE, connectAs("billing").submitAndWait(ONE, TIMEOUT));
        assertEquals(
                0, SessionGateway.of(cluster.node(1).clients()).sessionCensus().count(SessionUser.named("reader")));
    }

    @Test
    void refusedLoginFailsEveryCallAtOnceAndRecoversLater() throws Exception {
        serveWithGuard();
        PaxosClient client = connectAs("late");
        String text = "no such user, or wrong password";
        assertTrue(assertThrows(LoginRefusedException.class, () -> client.awaitReady(TIMEOUT))
                .getMessage()
                .contains(text));
        assertDenied(client.submit(ONE), text);
        assertDenied(client.query(ReadLevel.LOCAL, ONE), text);
        assertDenied(client.watch(ONE, result -> {}).ended(), text);
        assertDenied(client.reader().end(), text);
        assertDenied(client.reader().hold("a", Position.FIRST), text);
        assertDenied(connect(builder -> builder.login("billing", "wrong")).submit(ONE), text);
        assertDenied(connect(builder -> builder).submit(ONE), "this node needs a login");

        rights.put("late", ClientRight.WRITE);
        cluster.await("the client connects", () -> client.leader().isPresent());
        assertArrayEquals(ONE, client.submit(ONE).get());
    }

    @Test
    void nodeWithoutAGuardRefusesALogin() throws IOException {
        serve(builder -> builder);
        assertDenied(connectAs("billing").submit(ONE), "this node has no users");
    }

    @Test
    void anOlderClientIsRefusedBeforeItsLogin() throws IOException {
        serveWithGuard();
        assertEquals(
                new Refusal(
                        Reason.VERSION,
                        "the client has protocol version 4, but this node needs 5; upgrade the client to 0.6.0 or later"),
                wire(new Hello(1, 4, 1 << 20, "", "older")).expect(Refusal.class));
    }

    @Test
    void aClientWithoutALoginIsTheDefaultUser() throws IOException {
        serveWithGuard();
        assertEquals(
                new Refusal(Reason.LOGIN, "this node needs a login"),
                wire(HELLO).expect(Refusal.class));

        rights.put("default", ClientRight.WRITE);
        WireClient client = wire(HELLO);
        assertEquals(
                ClientRight.WRITE, client.expect(ClientMessage.LoggedIn.class).right());
        client.expect(Welcome.class);
        assertEquals(Status.APPLIED, attachAndOpen(client, CHOSEN));
        assertTrue(SessionGateway.of(cluster.node(1).clients()).sessionCensus().contains(SessionUser.DEFAULT, CHOSEN));
    }

    @Test
    void requestsBehindTheHelloWaitForTheVerdict() throws IOException {
        serveWithGuard();
        WireClient refused = wire(loginOf("nobody"), HELLO, new ClientMessage.Ping(1));
        assertEquals(Reason.LOGIN, refused.expect(Refusal.class).reason());
        WireClient accepted = wire(loginOf("billing"), HELLO, new ClientMessage.Ping(1), loginOf("root"));
        accepted.expect(LoggedIn.class);
        accepted.expect(Welcome.class);
        accepted.expect(ClientMessage.Pong.class);
        assertEquals(Reason.MISBEHAVED, accepted.expect(Refusal.class).reason());
        assertTrue(wire(loginOf("billing"), loginOf("root"), HELLO).isClosedByNode());
    }

    @Test
    void usersWithTheSameSessionIdDoNotMeet() throws IOException {
        rights.put("default", ClientRight.ADMIN);
        serveWithGuard();
        List<WireClient> clients = List.of(wireAs("billing"), wireAs("orders"), wireAs("default"));
        for (WireClient client : clients) {
            assertEquals(Status.APPLIED, attachAndOpen(client, CHOSEN));
        }
        int count = 0;
        for (WireClient client : clients) {
            assertEquals(++count, submit(client, command(CHOSEN, 2)).result()[0]);
        }
    }

    @Test
    void userFindsItsOwnResultsOnAnotherEndpoint() throws IOException {
        serveWithGuard();
        WireClient first = wireAs("billing");
        attachAndOpen(first, CHOSEN);
        submit(first, command(CHOSEN, 2));
        serveWithGuard();
        WireClient second = wireAs("billing");
        second.send(new Attach(CHOSEN, 1));
        assertArrayEquals(ONE, second.expect(Results.class).results().get(1).result());
        assertEquals(3, second.expect(Attached.class).due());
    }

    @Test
    void invalidCommandOfAUserIsRefusedAndLaterOnesApply() throws Exception {
        serveWithGuard();
        PaxosClient client = connectAs("billing");
        List<CompletableFuture<byte[]>> results = client.submitAll(List.of(ONE, new byte[0], ONE));
        assertDenied(results.get(1), "empty");
        assertEquals(2, results.get(2).get()[0]);
    }

    @Test
    void knowingTheIdInTheLogGivesNoAccess() throws IOException {
        rights.put("default", ClientRight.ADMIN);
        serveWithGuard();
        WireClient owner = wireAs("billing");
        attachAndOpen(owner, CHOSEN);
        assertEquals(1, submit(owner, command(CHOSEN, 2)).result()[0]);
        SessionId inLog = SessionUser.named("billing").idInLog(CHOSEN);
        for (String user : List.of("default", "root")) {
            WireClient other = wireAs(user);
            other.send(new Attach(inLog, 1));
            assertEquals(1, other.expect(Attached.class).due());
            assertEquals(Status.EXPIRED, submit(other, command(inLog, 3)).status());
            other.send(new ClientMessage.Detach(inLog));
        }
        assertEquals(2, submit(owner, command(CHOSEN, 3)).result()[0]);
        assertEquals(
                Status.EXPIRED,
                attachAndOpen(wireAs("default"), SessionUser.named("billing").idInLog(new SessionId(0, 8))));
    }

    /** Opens a session of a user under any id, as if the hashes of two users had collided. */
    private void plant(SessionUser user, SessionId inLog) {
        byte[] payload =
                user.openingInLog(SessionOpening.at(0, 1, 2, 86_400_000)).encode();
        SessionGateway node = SessionGateway.of(cluster.node(1).clients());
        cluster.node(1)
                .read(ReadLevel.LINEARIZABLE, () -> "the leader is ready")
                .join();
        // Send it once, because each copy would cause a report.
        assertTrue(node.submit(List.of(new Command(Command.Kind.SESSION_OPEN, inLog, 1, 1, 1, payload))));
        cluster.await("the session is open", () -> node.sessionCensus().contains(user, inLog));
    }

    @Test
    void collidingIdGivesNoAccessToAnOpenSession() throws IOException {
        serveWithGuard();
        plant(SessionUser.named("billing"), SessionUser.named("orders").idInLog(CHOSEN));
        WireClient orders = wireAs("orders");

        orders.send(new Attach(CHOSEN, 1));

        assertEquals(1, orders.expect(Attached.class).due());
        assertEquals(Status.EXPIRED, submit(orders, command(CHOSEN, 2)).status());
    }

    @Test
    void attachmentEndsWhenAnotherUserOpensItsId() throws IOException {
        serveWithGuard();
        WireClient orders = wireAs("orders");
        orders.send(new Attach(CHOSEN, 1));
        orders.expect(Attached.class);

        plant(SessionUser.named("billing"), SessionUser.named("orders").idInLog(CHOSEN));

        assertEquals(CHOSEN, orders.expect(ClientMessage.Ended.class).session());
    }

    @Test
    void commandForTheSessionOfAnotherUserEndsTheAttachmentBeforeAnyReport() throws IOException {
        SessionGateway node = SessionGateway.of(cluster.node(1).clients());
        SessionGateway withoutReports = (SessionGateway) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {SessionGateway.class},
                (proxy, method, arguments) ->
                        method.getName().equals("attach") ? null : method.invoke(node, arguments));
        serve(builder -> builder.gateway(withoutReports).guard(this::check));
        WireClient orders = wireAs("orders");
        orders.send(new Attach(CHOSEN, 1), new ClientMessage.Ping(1));
        orders.expect(ClientMessage.Pong.class);
        plant(SessionUser.named("billing"), SessionUser.named("orders").idInLog(CHOSEN));

        orders.send(new Submit(List.of(command(CHOSEN, 2))));

        orders.expect(ClientMessage.Ended.class);
        serveWithGuard();
        assertArrayEquals(ONE, connectAs("root").submitAndWait(ONE, TIMEOUT));
    }

    /** Returns a gateway to the node whose census has not seen any opening. */
    private SessionGateway laggingGateway() {
        SessionGateway node = SessionGateway.of(cluster.node(1).clients());
        return (SessionGateway) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {SessionGateway.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("sessionCensus")) {
                        return new SessionCensus();
                    }
                    return method.invoke(node, arguments);
                });
    }

    @Test
    void laggingNodeForwardsNoCommandIntoTheSessionOfAnotherUser() throws IOException {
        plant(SessionUser.named("billing"), SessionUser.named("orders").idInLog(CHOSEN));
        serve(builder -> builder.gateway(laggingGateway()).guard(this::check));
        WireClient orders = wireAs("orders");
        orders.send(new Attach(CHOSEN, 1));
        orders.expect(Results.class);
        orders.expect(Attached.class);

        orders.send(new Submit(List.of(command(CHOSEN, 2), opening(CHOSEN))));

        assertEquals(
                Status.COLLISION, orders.expect(Results.class).results().get(0).status());
        assertArrayEquals(
                new byte[1],
                connectAs("root").query(ReadLevel.LINEARIZABLE, ONE).join().value());
    }

    @Test
    void commandBeforeTheAppliedOpeningIsRequestedAgain() throws IOException {
        serveWithGuard();
        WireClient orders = wireAs("orders");
        orders.send(new Attach(CHOSEN, 1));
        orders.expect(Attached.class);

        orders.send(new Submit(List.of(opening(CHOSEN), command(CHOSEN, 2))));

        assertEquals(1, orders.expect(Results.class).results().size());
        assertEquals(new ClientMessage.Gap(CHOSEN, 2), orders.expect(ClientMessage.Gap.class));
        assertArrayEquals(ONE, submit(orders, command(CHOSEN, 2)).result());
    }

    @Test
    void reservedSessionFromBeforeTheUsersContinues() throws IOException {
        SessionId reserved = new SessionId(0, 0xd5L << 56);
        plant(SessionUser.DEFAULT, reserved);
        rights.put("default", ClientRight.WRITE);
        serveWithGuard();
        WireClient older = wireAs("default");

        older.send(new Attach(reserved, 1));

        older.expect(Results.class);
        assertEquals(2, older.expect(Attached.class).due());
        assertArrayEquals(ONE, submit(older, command(reserved, 2)).result());
    }

    @Test
    void userAtItsQuotaKeepsItsSessionsButOpensNoMore() throws IOException {
        serve(builder -> builder.guard(this::check).userSessionsMax(1));
        WireClient billing = wireAs("billing");
        assertEquals(Status.APPLIED, attachAndOpen(billing, CHOSEN));
        assertEquals(Status.REFUSED_TOO_MANY_SESSIONS, attachAndOpen(billing, new SessionId(0, 8)));
        assertEquals(Status.APPLIED, submit(billing, opening(CHOSEN)).status(), "a keepalive");
        assertEquals(Status.APPLIED, attachAndOpen(wireAs("orders"), new SessionId(0, 8)));
    }

    @Test
    void recheckClosesOnlyTheConnectionsWhoseRightHasChanged() throws Exception {
        serveWithGuard();
        WireClient unchanged = wireAs("root");
        WireClient removed = wireAs("orders");
        PaxosClient lowered = connectAs("billing");
        lowered.submit(ONE).get();
        WireClient loweredWire = wireAs("billing");
        rights.remove("orders");
        rights.put("billing", ClientRight.READ);
        endpoint.recheckLogins();
        assertEquals(Reason.LOGIN, removed.expect(Refusal.class).reason());
        assertTrue(removed.isClosedByNode());
        assertEquals(Reason.CLOSING, loweredWire.expect(Refusal.class).reason());
        cluster.await(
                "commands are denied",
                () -> lowered.execute(ONE, Duration.ofMillis(100)).join() instanceof Outcome.Refused refused
                        && refused.reason() == Outcome.Reason.INVALID);
        assertEquals(Status.APPLIED, attachAndOpen(unchanged, CHOSEN));
    }

    @Test
    void verdictThatIsOvertakenByARecheckDoesNotLast() throws Exception {
        CompletableFuture<Void> asked = new CompletableFuture<>();
        CompletableFuture<Void> mayAnswer = new CompletableFuture<>();
        serve(builder -> builder.guard(login -> {
            Optional<ClientRight> verdict = check(login);
            asked.complete(null);
            mayAnswer.join();
            return verdict;
        }));
        WireClient client = wire(loginOf("billing"), HELLO);
        asked.get();
        rights.remove("billing");
        endpoint.recheckLogins();
        mayAnswer.complete(null);
        client.expect(LoggedIn.class);
        client.expect(Welcome.class);
        assertEquals(Reason.LOGIN, client.expect(Refusal.class).reason());
    }

    @Test
    void guardThatThrowsOrBlocksAdmitsNoClient() throws IOException {
        CompletableFuture<Optional<ClientRight>> never = new CompletableFuture<>();
        serve(builder -> builder.helloTimeout(Duration.ofMillis(500))
                .guard(login ->
                        login.isAnonymous() ? never.join() : Optional.of(ClientRight.valueOf(login.password()))));
        assertEquals(
                Reason.CLOSING,
                wire(loginOf("billing"), HELLO).expect(Refusal.class).reason());
        assertEquals(
                new Refusal(Reason.CLOSING, "the check of the login took too long"),
                wire(HELLO).expect(Refusal.class));
        String reason =
                "the guard of a client endpoint has failed (java.lang.IllegalArgumentException): clients cannot log in";
        assertTrue(cluster.leader().health().reasons().contains(reason));
        never.complete(Optional.empty());
        cluster.await(
                "a check has succeeded",
                () -> !cluster.leader().health().reasons().contains(reason));
    }

    @Test
    void errorInARecheckClosesTheConnection() throws IOException {
        serve(builder -> builder.guard(login -> Optional.of(check(login).orElseThrow(AssertionError::new))));
        WireClient client = wireAs("billing");

        rights.remove("billing");
        endpoint.recheckLogins();

        assertEquals(Reason.CLOSING, client.expect(Refusal.class).reason());
    }

    @Test
    void optionalTlsServesBothKindsOfClient(@TempDir Path home) throws IOException {
        SampleCa ca = SampleCa.root("clients", 30);
        ca.issue(30, "127.0.0.1").write(home.resolve("node.crt"), home.resolve("node.key"));
        Path trusted = Files.writeString(home.resolve("ca.crt"), ca.pem());
        serve(builder -> builder.guard(this::check)
                .tls(home.resolve("node.crt"), home.resolve("node.key"))
                .tlsOptional(true));
        assertEquals(1, connectAs("billing").submitAndWait(ONE, TIMEOUT)[0]);
        assertEquals(
                2,
                connect(builder -> builder.tls(trusted).login("billing", PASSWORD))
                        .submitAndWait(ONE, TIMEOUT)[0]);
    }

    @Test
    void noStringFormShowsThePassword() throws IOException {
        serveWithGuard();
        for (Object holder : List.of(
                connectAs("billing"),
                loginOf(PASSWORD.substring(2)),
                new ClientLogin(PASSWORD, PASSWORD, endpoint.localAddress(), List.of()))) {
            assertFalse(holder.toString().contains("of-this-test"), holder::toString);
        }
        assertEquals(
                "it looks like a Redis client: 'AUTH'", ForeignProtocol.describe("AUTH secret\r\n".getBytes(UTF_8)));
        assertEquals(
                "it uses an unknown protocol: 'hello 3 auth'",
                ForeignProtocol.describe("hello 3 auth u secret".getBytes(UTF_8)));
    }
}
