// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.ReadLevel;
import io.paxos.examples.kv.KvCluster;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.internal.facade.ReadReceiver;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Decline;
import io.paxos.internal.session.SessionCensus;
import io.paxos.internal.session.SessionOpening;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.internal.session.SessionResult;
import io.paxos.internal.session.SessionTable;
import io.paxos.internal.session.SessionUser;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Drives one session with the events that a node would send. */
class OnceSessionTest {

    private static final byte[] LARGE = new byte[1 << 20];

    private final List<SessionId> detached = new CopyOnWriteArrayList<>();
    private final List<Command> sent = new ArrayList<>();
    private final SessionTable table = new SessionTable();

    private final SessionGateway gateway = new SessionGateway() {
        @Override
        public ClusterId cluster() {
            return new ClusterId("test");
        }

        @Override
        public NodeId node() {
            return new NodeId(1);
        }

        @Override
        public int commandBytesMax() {
            return 1_000;
        }

        @Override
        public void attach(SessionId session, long boot, SessionReceiver receiver) {
            receiver.attached(3, List.of(largeResult(2)));
        }

        @Override
        public void detach(SessionId session, SessionReceiver receiver) {
            detached.add(session);
        }

        @Override
        public boolean submit(List<Command> commands) {
            return sent.addAll(commands);
        }

        @Override
        public SessionCensus sessionCensus() {
            return table.census();
        }

        @Override
        public int readsMax() {
            return 1;
        }

        @Override
        public void read(ReadLevel level, List<byte[]> queries, long timeoutMillis, ReadReceiver receiver) {
            throw new IllegalStateException("unexpected read");
        }

        @Override
        public Optional<NodeId> leader() {
            return Optional.empty();
        }

        @Override
        public Runnable watchLeader(Consumer<Optional<NodeId>> watcher) {
            return () -> {};
        }

        @Override
        public long agreedTimeMillis() {
            return 1;
        }
    };

    private final OnceSession session = new OnceSession(
            OnceName.of("orders", "c"),
            1_000,
            gateway,
            Runnable::run,
            () -> CompletableFuture.completedFuture(null),
            any -> null,
            (any, command) -> null);

    private CompletableFuture<byte[]> call(long sequence) {
        KvCommand command = KvCommand.of(KvCommand.Operation.DEL, "k".getBytes(StandardCharsets.US_ASCII));
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        session.onCall(new OnceSession.Call(new OnceCommand("default", "c", sequence, command), Long.MAX_VALUE, reply));
        return reply;
    }

    /** Opens a session with the id of the name. Another user stands for a hash collision. */
    private SessionResult openAs(String user) {
        byte[] opening = SessionUser.named(user)
                .openingInLog(SessionOpening.at(0, 1, 2, 1_000))
                .encode();
        table.judge(new Command(Command.Kind.SESSION_OPEN, session.name.session(), 1, 1, 1, opening), 0);
        return table.applied(Position.FIRST, new byte[0]);
    }

    @Test
    void numberBeforeADeclinedOneIsNotReportedAsAppliedWithoutItsReply() {
        var declined = new SessionResult(3, SessionResult.Status.DECLINED, Position.FIRST, Decline.LOCKED.encode());
        session.attached(5, List.of(declined));

        assertTrue(text(call(1)).startsWith("-UNKNOWN sequence 1 of client 'c' was applied or declined"));
        assertTrue(text(call(2)).startsWith("-DECLINED sequence 2 of client 'c' is not applied, and is used up"));
        assertTrue(text(call(3)).startsWith("-APPLIED sequence 3"));
        assertEquals(List.of(), sent);
    }

    @Test
    void commandAfterTheExpiryCannotEnterTheNextSessionWithTheSameId() {
        session.attached(2, List.of(openAs("orders")));
        table.timeIs(1_001);

        CompletableFuture<byte[]> reply = call(1);

        assertEquals(1, sent.size());
        assertEquals(SessionTable.Verdict.NOT_OPEN, table.judge(sent.get(0), 1_001));
        session.results(List.of(new SessionResult(1, SessionResult.Status.EXPIRED, Position.FIRST, new byte[0])));
        assertTrue(text(reply).startsWith("-EXPIRED"), text(reply));
        openAs("billing");
        assertEquals(SessionTable.Verdict.DUPLICATE, table.judge(sent.get(0), 1_001));
    }

    private static String text(CompletableFuture<byte[]> reply) {
        return new String(reply.join(), StandardCharsets.US_ASCII);
    }

    /** The command took effect, and then the session expired. The node sees only a snapshot of the final state. */
    @Test
    void whatBecameOfACommandIsNotClaimedWhereASnapshotHidesIt() {
        openAs("orders");
        session.attached(3, List.of());
        CompletableFuture<byte[]> reply = call(2);
        assertEquals(3, sent.get(0).sequence());
        session.attached(1, List.of());
        assertTrue(text(reply).startsWith("-UNKNOWN sequence 2 of client 'c' may have been applied"), text(reply));
        assertTrue(text(call(3)).startsWith("-EXPIRED client 'c' is not known"), "it was never sent");
    }

    private static SessionResult largeResult(long sequence) {
        return new SessionResult(sequence, SessionResult.Status.APPLIED, Position.FIRST, LARGE);
    }

    @Test
    void sessionKeepsNoMoreRepliesThanTheLog() {
        session.attached(2, List.of());
        LongStream.rangeClosed(2, 7).forEach(sequence -> session.results(List.of(largeResult(sequence))));
        assertEquals(SessionTable.SESSION_RESULT_BYTES_MAX, session.answerBytes());
        assertTrue(text(call(2)).startsWith("-APPLIED sequence 2"));
        assertEquals(LARGE.length, call(3).join().length);
    }

    @Test
    void repliesOfAllNamesAreBoundedAndCanBeReadAgain() {
        Duration timeout = Duration.ofMinutes(1);
        KvCommand command = KvCommand.add(new byte[1], 1);
        try (var pool = new OncePool(gateway::sessionCount, null, timeout, timeout);
                var log = new OnceSessions(gateway, CompletableFuture::new, any -> null, pool)) {
            for (int client = 0; client <= OncePool.ANSWER_BYTES_MAX / LARGE.length; client++) {
                log.submit(new OnceCommand("default", "c" + client, 1, command)).join();
            }
            KvCluster.await("a detached session", () -> !detached.isEmpty());
            assertEquals(List.of(OnceName.of("default", "c0").session()), detached);
            assertEquals(
                    LARGE.length,
                    log.submit(new OnceCommand("default", "c0", 1, command)).join().length);
        }
    }

    @Test
    void skippedNumberIsAGapWhileTheSessionOpens() {
        session.attached(1, List.of());
        assertFalse(call(1).isDone());
        assertEquals("-GAP sequence 3 of client 'c', not applied: 2 is next\r\n", text(call(3)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reportAboutTheSessionOfAnotherUserSendsNoCommand(boolean isSnapshot) {
        session.attached(1, List.of());
        CompletableFuture<byte[]> reply = call(1);
        List<SessionResult> results = List.of(openAs("billing"));

        if (isSnapshot) {
            session.attached(2, results);
        } else {
            session.results(results);
        }

        assertEquals(
                List.of(Command.Kind.SESSION_OPEN),
                sent.stream().map(Command::kind).toList());
        assertTrue(text(reply).startsWith("-ERR the name 'c' cannot be used"), text(reply));
    }
}
