// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.examples.kv.KvCluster;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvCommand.Operation;
import io.paxos.examples.kv.store.KvStateMachine;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.internal.model.Command;
import io.paxos.internal.session.SessionOpening;
import io.paxos.internal.session.SessionUser;
import io.paxos.testing.TestCluster;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Uses real nodes in this JVM. The clients switch nodes, lose replies and send wrong numbers. */
@Timeout(120)
class OnceSessionsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration FORGOTTEN_AFTER = Duration.ofSeconds(1);
    private static final byte[] KEY = bytes("n");
    private static final byte[] FULL = bytes("-OOM\r\n");

    private final TestCluster<KvStateMachine> cluster =
            TestCluster.builder(KvStateMachine::new).build();
    private final OnceSessions[] sessions = new OnceSessions[3];
    private volatile boolean isFull;

    private final List<OncePool> pools = new ArrayList<>();

    @BeforeEach
    void start() {
        cluster.startAll();
        for (int i = 0; i < sessions.length; i++) {
            sessions[i] = sessions(cluster.node(i + 1), Duration.ofHours(1));
        }
    }

    private OnceSessions sessions(PaxosNode node, Duration timeout) {
        return new OnceSessions(
                SessionGateway.of(node.clients()),
                () -> node.read(ReadLevel.LINEARIZABLE, () -> ""),
                command -> isFull ? FULL : null,
                poolOf(SessionGateway.of(node.clients()), timeout));
    }

    private OncePool poolOf(SessionGateway gateway, Duration timeout) {
        OncePool pool = new OncePool(gateway::sessionCount, null, timeout, TIMEOUT);
        pools.add(pool);
        return pool;
    }

    @AfterEach
    void stop() {
        Stream.of(sessions).forEach(OnceSessions::close);
        pools.forEach(OncePool::close);
        cluster.close();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private static CompletableFuture<byte[]> increment(OnceSessions at, String client, long sequence) {
        return at.submit(new OnceCommand("default", client, sequence, KvCommand.add(KEY, 1)));
    }

    private static String reply(CompletableFuture<byte[]> reply) throws Exception {
        return new String(reply.get(TIMEOUT.toMillis() * 2, TimeUnit.MILLISECONDS), StandardCharsets.UTF_8).strip();
    }

    private String incremented(int node, String client, long sequence) throws Exception {
        return reply(increment(sessions[node], client, sequence));
    }

    @Test
    void newNamesLeaveAQuarterOfTheSessionsToOtherClients() throws Exception {
        assertEquals(":1", incremented(0, "known", 1));
        KvCluster.await(
                "sessions of three nodes and one name",
                () -> SessionGateway.of(cluster.node(1).clients()).sessionCount() == 4);
        SessionGateway real = SessionGateway.of(cluster.node(1).clients());
        int others = 49_152 - 4 - 2;
        SessionGateway almostFull = (SessionGateway) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {SessionGateway.class},
                (proxy, method, arguments) -> method.getName().equals("sessionCount")
                        ? others + real.sessionCount()
                        : method.invoke(real, arguments));
        sessions[0].close();
        sessions[0] = new OnceSessions(
                almostFull,
                () -> cluster.node(1).read(ReadLevel.LINEARIZABLE, () -> ""),
                any -> null,
                poolOf(almostFull, Duration.ofHours(1)));
        assertEquals(":2", incremented(0, "second", 1));
        assertEquals(":3", incremented(0, "third", 1));
        String refusal = incremented(0, "fourth", 1);
        assertTrue(refusal.startsWith("-OVERLOADED") && refusal.contains("one name per client"), refusal);
        assertEquals(":4", incremented(0, "known", 2));
        assertEquals(6, real.sessionCount());
    }

    /** Opens a session of the user billing under the id of another user's name, as if the hashes had collided. */
    private void takeIdOf(OnceName name) {
        SessionUser billing = SessionUser.named("billing");
        byte[] payload =
                billing.openingInLog(SessionOpening.at(0, 1, 2, 86_400_000)).encode();
        SessionGateway node = SessionGateway.of(cluster.node(1).clients());
        cluster.await("the session is open", () -> {
            node.submit(List.of(new Command(Command.Kind.SESSION_OPEN, name.session(), 1, 1, 1, payload)));
            return node.sessionCensus().contains(billing, name.session());
        });
    }

    @Test
    void nameWhoseIdCollidesCannotUseTheSessionOfAnotherUser() throws Exception {
        OnceCommand first = new OnceCommand("orders", "c", 1, KvCommand.add(KEY, 1));
        OnceCommand second = new OnceCommand("orders", "c", 2, KvCommand.add(KEY, 1));
        assertTrue(reply(sessions[0].submit(second)).startsWith("-EXPIRED"), "this attaches the name");

        takeIdOf(OnceName.of("orders", "c"));

        for (OnceSessions node : sessions) {
            assertEquals(
                    "-ERR the name 'c' cannot be used, not applied; choose another one", reply(node.submit(first)));
        }
        assertEquals(":1", incremented(0, "c", 1));
    }

    @Test
    void retryIsAnsweredWithTheFirstAnswerOnWhicheverNode() throws Exception {
        assertEquals(":1", incremented(0, "c", 1));
        assertEquals(":2", incremented(1, "c", 2));
        assertEquals(":2", incremented(2, "c", 2));
        assertEquals(":1", incremented(2, "c", 1));
        assertEquals(":3", incremented(0, "another", 1));
        assertEquals(":4", incremented(2, "c", 3));
        assertEquals(":2", incremented(0, "c", 2));
    }

    @Test
    void retryIsAnsweredWithTheFirstAnswerAfterARestartOfAll() throws Exception {
        assertEquals(":1", incremented(0, "c", 1));
        for (int i = 0; i < sessions.length; i++) {
            sessions[i].close();
            cluster.stop(cluster.node(i + 1));
        }
        start();
        assertEquals(3, cluster.nodes().size());
        assertEquals(":1", incremented(1, "c", 1));
        assertEquals(":2", incremented(2, "c", 2));
    }

    @Test
    void pipelineIsDoneOnceThoughAllOfItIsSentAgainElsewhere() throws Exception {
        List<CompletableFuture<byte[]>> replies = new ArrayList<>();
        for (int round = 0; round < 3; round++) {
            for (int n = 1; n <= OnceSession.ANSWERS_KEPT; n++) {
                replies.add(increment(sessions[round], "c", n));
            }
        }
        for (int i = 0; i < replies.size(); i++) {
            assertEquals(":" + (i % OnceSession.ANSWERS_KEPT + 1), reply(replies.get(i)));
        }
    }

    /** A command that took effect must never be refused, because its client would act on the refusal. */
    @Test
    void retryIsAnsweredWithTheFirstAnswerThoughTheStoreIsFullByNow() throws Exception {
        assertEquals(":1", incremented(0, "c", 1));
        isFull = true;
        for (int node = 0; node < sessions.length; node++) {
            assertEquals(":1", incremented(node, "c", 1));
            assertEquals("-OOM", incremented(node, "c", 2));
            assertEquals("-GAP sequence 3 of client 'c', not applied: 2 is next", incremented(node, "c", 3));
            assertEquals("-OOM", incremented(node, "another", 1));
        }
        isFull = false;
        assertEquals(":2", incremented(1, "c", 2));
        assertEquals(":3", incremented(2, "another", 1));
    }

    @Test
    void gapIsNamedAndNothingIsDone() throws Exception {
        String unknown = incremented(0, "c", 3);
        assertTrue(unknown.startsWith("-EXPIRED client 'c' is not known, sequence 3 is not applied"), unknown);
        assertEquals(":1", incremented(0, "c", 1));
        for (int node = 0; node < sessions.length; node++) {
            assertEquals("-GAP sequence 9 of client 'c', not applied: 2 is next", incremented(node, "c", 9));
        }
        assertEquals(":2", incremented(1, "c", 2));
    }

    @Test
    void oldNumberWhoseAnswerIsGoneIsSaidToBeApplied() throws Exception {
        for (int n = 1; n <= OnceSession.ANSWERS_KEPT + 5; n++) {
            assertEquals(":" + n, incremented(n % 3, "c", n));
        }
        String gone = incremented(1, "c", 2);
        assertTrue(gone.startsWith("-APPLIED sequence 2 of client 'c' was applied before"), gone);
    }

    /**
     * Sessions expire by the replicated clock, which advances only with log entries. So another client keeps writing.
     */
    @Test
    void clientThatWasSilentForTooLongIsForgottenAndMayBeginAgain() throws Exception {
        try (OnceSessions brief = sessions(cluster.node(1), FORGOTTEN_AFTER)) {
            assertEquals(":1", reply(increment(brief, "c", 1)));
            long forgotten = System.nanoTime() + 3 * FORGOTTEN_AFTER.toNanos();
            while (System.nanoTime() < forgotten) {
                cluster.node(2)
                        .submitAndWait(
                                KvCommand.of(Operation.SET, bytes("k"), KEY).encode(), TIMEOUT);
            }
            String late = reply(increment(brief, "c", 2));
            assertTrue(late.startsWith("-EXPIRED client 'c' "), late);
            assertEquals(":2", reply(increment(brief, "c", 1)), "under the old name it is a new client");
        }
    }

    @Test
    void whoWaitsIsToldWhenTheServerStops() throws Exception {
        cluster.stop(cluster.node(2));
        cluster.stop(cluster.node(3));
        CompletableFuture<byte[]> stuck = increment(sessions[0], "c", 1);
        sessions[0].close();
        String told = reply(stuck);
        assertTrue(told.startsWith("-UNKNOWN sequence 1 of client 'c' may have been applied"), told);
    }
}
