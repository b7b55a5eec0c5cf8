// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static io.paxos.RecordingMachine.bytes;
import static io.paxos.RecordingMachine.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.SessionGateway;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Command.Kind;
import io.paxos.internal.session.SessionOpening;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.internal.session.SessionResult;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import io.paxos.testing.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sessions of remote clients through the gateways of real nodes, and outcomes as values. */
@Tag("slow")
class ClientSessionsTest {

    private static final SessionId CLIENT = new SessionId(0, 0x1234);

    /** Records the notifications of a session. */
    private static final class Told implements SessionReceiver {
        private final List<Long> due = new CopyOnWriteArrayList<>();
        private final Map<Long, SessionResult> results = new ConcurrentSkipListMap<>();
        private final List<String> ends = new CopyOnWriteArrayList<>();

        @Override
        public void attached(long dueNow, List<SessionResult> cached) {
            results(cached);
            due.add(dueNow);
        }

        @Override
        public void results(List<SessionResult> more) {
            more.forEach(each -> results.put(each.sequence(), each));
        }

        @Override
        public void gap(long dueNow) {
            due.add(dueNow);
        }

        @Override
        public void refused(long firstSequence, Refusal reason) {}

        @Override
        public void ended(String reason) {
            ends.add(reason);
        }

        String text(long sequence) {
            SessionResult result = results.get(sequence);
            return result == null ? "nothing" : result.status() + " " + RecordingMachine.text(result.result());
        }
    }

    private static Command open(SessionGateway through, long timeoutMillis) {
        byte[] payload = SessionOpening.at(through.agreedTimeMillis(), 1, 2, timeoutMillis)
                .encode();
        return new Command(Kind.SESSION_OPEN, CLIENT, 1, 1, 0, payload);
    }

    private static List<Command> commands(long first, long last) {
        List<Command> commands = new ArrayList<>();
        for (long sequence = first; sequence <= last; sequence++) {
            commands.add(new Command(Kind.COMMAND, CLIENT, 1, sequence, 0, bytes("c" + sequence)));
        }
        return commands;
    }

    @Test
    void aClientThatMovesLearnsTheFirstResultsAndNothingTakesEffectTwice() throws Exception {
        try (var cluster = TestCluster.of(3, RecordingMachine::new)) {
            SessionGateway one = SessionGateway.of(cluster.node(1).clients());
            SessionGateway two = SessionGateway.of(cluster.node(2).clients());
            Told first = new Told();
            one.attach(CLIENT, 1, first);
            eventually("the attachment is confirmed", () -> first.due.equals(List.of(1L)));
            assertTrue(one.submit(List.of(open(one, 60_000))));
            eventually("the session is open", () -> first.text(1).equals("APPLIED "));
            assertTrue(one.submit(commands(2, 101)));
            eventually("all are applied", () -> first.results.size() == 101);

            cluster.node(3).submitAndWait(bytes("other"), TIMEOUT);
            Told second = new Told();
            two.attach(CLIENT, 1, second);
            assertTrue(two.submit(commands(2, 102)));
            eventually("the new one is applied", () -> second.results.containsKey(102L));
            for (long sequence = 2; sequence <= 101; sequence++) {
                assertEquals(first.text(sequence), second.text(sequence));
                assertEquals(
                        first.results.get(sequence).position(),
                        second.results.get(sequence).position());
            }
            assertEquals("APPLIED 102", second.text(102));
            two.submit(commands(105, 105));
            eventually("the gap is named", () -> second.due.contains(103L));
            eventually(
                    "n3 applies all commands",
                    () -> cluster.machine(cluster.node(3)).applied().size() == 102);
            Told third = new Told();
            two.attach(CLIENT, 1, third);
            eventually("the older receiver is replaced", () -> second.ends.size() == 1);
        }
    }

    /** Without commands, the leader's ticks advance agreed time. */
    @Test
    void anIdleSessionExpiresAndItsCommandsHaveNoEffect() {
        try (var cluster = TestCluster.of(3, RecordingMachine::new)) {
            SessionGateway gateway = SessionGateway.of(cluster.node(2).clients());
            Told told = new Told();
            gateway.attach(CLIENT, 1, told);
            Command opening = open(gateway, 1_000);
            gateway.submit(List.of(opening));
            eventually("the session is open", () -> told.text(1).equals("APPLIED "));
            long activeMillis = gateway.agreedTimeMillis();
            eventually("the leader ticks", () -> gateway.agreedTimeMillis() > activeMillis + 1_000);
            gateway.submit(commands(2, 2));
            eventually("it has expired", () -> told.text(2).equals("EXPIRED "));
            gateway.submit(List.of(opening));
            eventually("its opening is too late", () -> told.text(1).equals("EXPIRED "));
            assertEquals(List.of(), cluster.machine(cluster.node(2)).applied());
        }
    }

    @Test
    void gatewayRefusesNodeSessionsAndInternalOrOversizedCommands() {
        try (var cluster = TestCluster.of(1, RecordingMachine::new)) {
            SessionGateway gateway = SessionGateway.of(cluster.node(1).clients());
            assertThrows(IllegalArgumentException.class, () -> gateway.attach(new SessionId(1, 7), 1, new Told()));
            assertThrows(
                    IllegalArgumentException.class,
                    () -> gateway.submit(List.of(new Command(Kind.MEMBERSHIP, CLIENT, 1, 2, 0, bytes("x")))));
            assertThrows(
                    IllegalArgumentException.class,
                    () -> gateway.submit(List.of(new Command(Kind.COMMAND, CLIENT, 1, 2, 0, new byte[64 << 20]))));
            assertEquals(1, gateway.leader().orElseThrow().number());
        }
    }

    @Test
    void gatewayRefusesAPredecessorBeforeTheUpgrade() {
        try (var cluster = TestCluster.of(1, RecordingMachine::new)) {
            cluster.node(1).submit(bytes("x")).join();
            SessionGateway gateway = SessionGateway.of(cluster.node(1).clients());

            assertTrue(gateway.submit(commands(2, 2)));
            assertFalse(gateway.submit(List.of(Command.deferrable(CLIENT, 3, 2, 1, bytes("x")))));
        }
    }

    @Test
    void outcomeHasAPositionAndCanBeLookedUpByToken() throws Exception {
        try (var cluster = TestCluster.of(3, RecordingMachine::new)) {
            Outcome outcome = cluster.node(2).execute(bytes("x"), TIMEOUT).get(30, TimeUnit.SECONDS);
            Outcome.Done done = assertInstanceOf(Outcome.Done.class, outcome);
            assertEquals("1", text(done.result()));
            assertTrue(done.position().slot() > 0);
            DetailedStatus status = DetailedStatus.of(cluster.node(2).status());
            SessionId session =
                    new SessionId(status.node().number(), status.incarnation().bits());
            CommandToken token = new CommandToken(session, status.boot(), 2);
            eventually(
                    "another node reports the same position",
                    () -> cluster.node(1).ask(token, TIMEOUT).join() instanceof Outcome.Done again
                            && again.position().equals(done.position()));
            cluster.restart(cluster.node(2)).awaitReady(TIMEOUT);
            CommandToken never = new CommandToken(session, status.boot(), 3);
            Outcome lost = cluster.node(2).ask(never, TIMEOUT).get(30, TimeUnit.SECONDS);
            assertEquals(
                    Outcome.Reason.LOST,
                    assertInstanceOf(Outcome.Refused.class, lost).reason());
            assertInstanceOf(
                    Outcome.DoneResultGone.class,
                    cluster.node(2).ask(token, TIMEOUT).get(30, TimeUnit.SECONDS));
        }
    }

    /** The lookup runs on the apply thread, which a command blocks. */
    @Test
    void tokenLookupThatTimesOutIsUnknown() throws Exception {
        CountDownLatch goOn = new CountDownLatch(1);
        CountDownLatch hangs = new CountDownLatch(1);
        StateMachine blocking = entry -> {
            hangs.countDown();
            try {
                assertTrue(goOn.await(60, TimeUnit.SECONDS));
            } catch (InterruptedException gone) {
                throw new IllegalStateException(gone);
            }
            return entry.command();
        };
        try (var cluster = TestCluster.of(1, () -> blocking)) {
            PaxosNode node = cluster.node(1);
            CompletableFuture<Outcome> hanging = node.execute(bytes("x"), TIMEOUT);
            assertTrue(hangs.await(30, TimeUnit.SECONDS));
            CommandToken token = new CommandToken(new SessionId(0, 77), 1, 2);
            Outcome outcome = node.ask(token, Duration.ofMillis(50)).get(30, TimeUnit.SECONDS);
            assertInstanceOf(Outcome.Unknown.class, outcome);
            goOn.countDown();
            assertInstanceOf(Outcome.Done.class, hanging.get(30, TimeUnit.SECONDS));
        } finally {
            goOn.countDown();
        }
    }

    /** Returns the same results on every node, but has a configurable digest. */
    private record SecretlyDifferent(long secret) implements StateMachine {
        @Override
        public byte[] apply(Entry entry) {
            return entry.command();
        }

        @Override
        public OptionalLong digest() {
            return OptionalLong.of(secret);
        }
    }

    @Test
    void divergedVoterStopsAndTheOthersContinue() {
        theOddOneOutOf(0, 2);
    }

    /** A learner's digest does not count towards the majority, but a diverged learner would serve wrong reads. */
    @Test
    void divergedLearnerStops() {
        theOddOneOutOf(1, 4);
    }

    private static void theOddOneOutOf(int learners, int odd) {
        List<String> failures = new CopyOnWriteArrayList<>();
        NodeListener listener = new NodeListener() {
            @Override
            public void failed(String reason, Throwable cause) {
                failures.add(reason);
            }
        };
        try (var cluster = TestCluster.builder(() -> new SecretlyDifferent(1))
                .learners(learners)
                .build()) {
            for (int number = 1; number <= 3 + learners; number++) {
                cluster.start(
                        number, new SecretlyDifferent(number == odd ? 666 : 1), builder -> builder.listener(listener));
            }
            cluster.node(1).awaitReady(TIMEOUT);
            for (int i = 0; failures.isEmpty() && i < 2_000; i++) {
                cluster.node(1).submitAndWait(bytes("x"), TIMEOUT);
            }
            eventually("it stops", () -> !cluster.node(odd).health().isLive());
            eventually("the reason is reported", () -> failures.size() == 1);
            assertTrue(failures.get(0).contains("differs from the majority's"), failures.get(0));
            assertTrue(cluster.node(odd).needsOperator());
            assertEquals("y", text(cluster.node(3).submitAndWait(bytes("y"), Duration.ofSeconds(30))));
            boolean wasVoter = cluster.node(1).status().membership().voters().contains(new NodeId(odd));
            List<String> expected = wasVoter
                    ? List.of("voters [n" + odd + "] cannot be reached: start them, or check the network")
                    : List.of("learners [n" + odd + "] cannot be reached: start them, or run `member remove` for each"
                            + " that no longer exists");
            eventually(
                    "only the stopped member is reported",
                    () -> cluster.node(1).health().reasons().equals(expected));
        }
    }
}
