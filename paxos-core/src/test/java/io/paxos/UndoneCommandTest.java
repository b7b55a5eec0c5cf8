// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.CommandCounter.SQLITE;
import static io.paxos.CommandCounter.VALUE;
import static io.paxos.CounterCalls.TIMEOUT;
import static io.paxos.CounterCalls.add;
import static io.paxos.CounterCalls.awaitCount;
import static io.paxos.CounterCalls.awaitFailure;
import static io.paxos.CounterCalls.awaitReason;
import static io.paxos.CounterCalls.countOf;
import static io.paxos.CounterCalls.loseThirdInTheMomentOf;
import static io.paxos.CounterCalls.readLog;
import static io.paxos.CounterCalls.refusalOf;
import static io.paxos.CounterCalls.rejectionOf;
import static io.paxos.CounterCalls.send;
import static io.paxos.CounterCalls.submitAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.FailedCommand.Policy;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.model.Entry;
import io.paxos.sqlite.SqliteDataException;
import io.paxos.sqlite.SqliteStateMachine;
import io.paxos.testing.TestCluster;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.Transition;
import io.paxos.typed.ValueMachine;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

/** With no setting, an exception costs one request if the state machine undoes the command. */
@Tag("slow")
class UndoneCommandTest {

    private static final String SKIPPED = "the cluster has skipped the command, because the state machine threw ";
    private static final String BAD_TEXT = SKIPPED + "java.lang.ArithmeticException: cannot handle bad";

    private final AtomicLong calls = new AtomicLong();

    private StateMachine counted(CommandCounter kind) {
        return kind.create(command -> calls.incrementAndGet() > 0 && command.startsWith("bad"));
    }

    @ParameterizedTest
    @EnumSource(names = "MEMORY", mode = Mode.EXCLUDE)
    void onlyTheSenderNoticesAndACorrectedBuildLeavesTheCommandOut(CommandCounter kind) {
        try (var cluster = TestCluster.builder(() -> counted(kind))
                .learners(1)
                .configure(node -> node.logRetainedBytes(1 << 20))
                .start()) {
            PaxosNode node = cluster.followers().get(0);
            add(node, "a");

            var results = submitAll(node, List.of("b", "bad", "bad", "c"));

            assertEquals(2, Codec.LONG.decode(results.get(0).join()));
            assertEquals(BAD_TEXT, rejectionOf(results.get(1)));
            assertEquals(BAD_TEXT, rejectionOf(results.get(2)));
            assertEquals(3, Codec.LONG.decode(results.get(3).join()));
            awaitCount(cluster, 3);
            assertEquals(4 * 5, calls.get(), "each node calls the state machine once for each command");

            cluster.restart(node, kind::corrected);
            awaitCount(cluster, 3);
            for (PaxosNode each : cluster.nodes()) {
                assertEquals(List.of("a", "a", "b", "b", "c", "c"), readLog(each));
            }
        }
    }

    @Test
    void aLongSeriesFailsNoGoodCommandOrReadAndSurvivesRestartsAndANewMember() {
        var build = new AtomicReference<Supplier<StateMachine>>(() -> counted(VALUE));
        try (var cluster = TestCluster.builder(() -> build.get().get()).start()) {
            PaxosNode node = cluster.followers().get(0);
            for (int round = 1; round <= 6; round++) {
                List<String> commands = IntStream.range(0, 1_000)
                        .mapToObj(i -> i % 20 == 7 ? "bad" : "good")
                        .toList();
                var results = submitAll(node, commands);
                assertTrue(countOf(cluster.leader()) >= 950L * (round - 1));

                for (int i = 0; i < results.size(); i++) {
                    if (commands.get(i).equals("bad")) {
                        assertEquals(BAD_TEXT, rejectionOf(results.get(i)));
                    } else {
                        assertEquals(8, results.get(i).join().length);
                    }
                }
            }
            awaitCount(cluster, 5_700);
            assertEquals(3 * 6_000, calls.get());

            build.set(VALUE::corrected);
            cluster.restart(node);
            cluster.add();

            awaitCount(cluster, 5_700);
        }
    }

    @Test
    void aStoppedVoterDelaysNoSkipAndItsCorrectedBuildLeavesTheCommandOut() {
        try (var cluster = TestCluster.of(3, VALUE::faulty)) {
            add(cluster.node(3), "a");
            cluster.stop(cluster.node(3));

            var results = submitAll(cluster.leader(), List.of("b", "bad", "c"));

            assertEquals(BAD_TEXT, rejectionOf(results.get(1)));
            assertEquals(3, Codec.LONG.decode(results.get(2).join()));
            cluster.start(3, VALUE.corrected(), _ -> {});
            awaitCount(cluster, 3);
        }
    }

    @Test
    void theClusterWaitsForAVoterThatFailsInTheSameMomentAndContinuesWhenItReturns() {
        try (var cluster = TestCluster.of(3, VALUE::faulty)) {
            PaxosNode node = cluster.node(1);
            var results = loseThirdInTheMomentOf(cluster, VALUE, sender -> submitAll(sender, List.of("b", "bad", "c")));
            awaitReason(cluster, node, "[n3] has not answered, and may have applied the command");
            awaitReason(cluster, node, "Start [n3], and the cluster continues by itself");
            assertFalse(node.health().isReady());

            cluster.heal();

            assertEquals(BAD_TEXT, rejectionOf(results.get(1)));
            assertEquals(3, Codec.LONG.decode(results.get(2).join()));
            awaitCount(cluster, 3);
        }
    }

    /** The log cannot excuse that voter. Only its file {@code applied} shows that the command is new to it. */
    @Test
    void aVoterThatEndsInTheSameMomentNeedsNoForceAfterItsRestart() {
        try (var cluster = TestCluster.builder(VALUE::faulty)
                .configure(node -> node.heartbeat(Duration.ofMillis(600))
                        .electionTimeout(Duration.ofSeconds(2), Duration.ofSeconds(3)))
                .start()) {
            PaxosNode leader = cluster.leader();
            PaxosNode lost = cluster.followers().getFirst();
            add(lost, "a");
            cluster.isolate(lost);
            var results = submitAll(leader, List.of("bad", "b"));
            // The leader looks for absent members once in a heartbeat. Rarely, it finds this one before the command.
            cluster.await(
                    "the wait or the skip",
                    () -> results.getFirst().isDone()
                            || leader.health().reasons().toString().contains("has not answered"));

            cluster.restart(lost);
            cluster.heal();

            assertEquals(BAD_TEXT, rejectionOf(results.getFirst()));
            awaitCount(cluster, 2);
        }
    }

    @Test
    void aSilentLearnerThatHasAcknowledgedTheCommandPreventsItsSkip() {
        try (var cluster =
                TestCluster.builder(VALUE::faulty).voters(1).learners(1).start()) {
            PaxosNode learner = cluster.restart(cluster.node(2), VALUE::corrected);
            learner.awaitReady(TIMEOUT);
            assertEquals(1, add(learner, "bad"));
            cluster.stop(learner);
            PaxosNode voter = cluster.restart(cluster.node(1));

            FailedCommand failed = awaitFailure(cluster, List.of(voter));

            assertEquals(
                    "the command is not skipped: [n2] has not answered, and may have applied the command. "
                            + "Only --force or forceSkipCommand takes that risk",
                    refusalOf(voter.skipCommand(failed.position(), failed.checksum())));
        }
    }

    @Test
    void aBuildThatThrowsForAnAcknowledgedCommandDoesNotSkipIt() {
        try (var cluster = TestCluster.of(1, VALUE::corrected)) {
            assertEquals(1, add(cluster.node(1), "bad"));

            PaxosNode node = cluster.restart(cluster.node(1), VALUE::faulty);
            awaitReason(cluster, node, "[n1] has failed only in a replay");

            cluster.restart(node, VALUE::corrected);
            awaitCount(cluster, 1);
        }
    }

    @Test
    void aNodeThatThrowsAloneStopsAndTheCommandKeepsItsEffect() throws InterruptedException {
        try (var cluster = TestCluster.of(3, VALUE::corrected)) {
            PaxosNode odd = cluster.restart(cluster.followers().get(0), VALUE::faulty);
            odd.awaitReady(TIMEOUT);

            assertEquals(1, add(cluster.leader(), "bad"));

            String reason = odd.awaitEnd().reason();
            assertTrue(reason.contains("applied the command, so the fault is local"), reason);
            assertEquals(1, countOf(cluster.leader()));
        }
    }

    /** The waiting members cannot copy their stores, so the voter could never reach the command. */
    @Test
    void aVoterThatNeedsACopyOfTheStoreDoesNotDelayTheSkip() {
        try (var cluster = TestCluster.builder(SQLITE::faulty)
                .configure(node -> node.logRetainedBytes(0).snapshotEverySlots(20))
                .start()) {
            long count = add(cluster.node(3), "a");
            cluster.isolate(cluster.node(3));
            while (Math.min(
                            DetailedStatus.of(cluster.node(1).status()).floor(),
                            DetailedStatus.of(cluster.node(2).status()).floor())
                    < 30) {
                count = add(cluster.leader(), "good");
            }
            cluster.await(
                    "n3 is silent",
                    () -> cluster.leader().health().reasons().toString().contains("n3"));

            var results = submitAll(cluster.leader(), List.of("bad", "bad"));
            cluster.heal();

            assertEquals(BAD_TEXT, rejectionOf(results.get(1)));
            awaitCount(cluster, count);
        }
    }

    @Test
    void anExceptionOfTheCodecOfTheResultLeavesTheStateUnchanged() {
        Codec<Long> exceptTwo = Codec.of(count -> Codec.LONG.encode(count + 0 / (count - 2)), Codec.LONG::decode);
        var machine = ValueMachine.of(
                Codecs.of(Codec.LONG, exceptTwo),
                0L,
                Codec.LONG,
                (total, amount) -> new Transition<>(total + amount, total + amount));
        List<Supplier<StateMachine>> forms =
                List.of(() -> machine.withValidation(amount -> {}), () -> machine.perKey(amount -> "a", query -> "a"));
        for (Supplier<StateMachine> form : forms) {
            try (var cluster = TestCluster.of(1, form)) {
                String text = rejectionOf(cluster.node(1).submit(Codec.LONG.encode(2L)));

                assertTrue(text.startsWith(SKIPPED) && text.contains("by zero"), text);
                assertEquals(3, Codec.LONG.decode(cluster.node(1).submitAndWait(Codec.LONG.encode(3L), TIMEOUT)));
            }
        }
    }

    private static void assertStopsAtBad(TestCluster<?> cluster) throws InterruptedException {
        var _ = send(cluster.node(1), "bad");

        String reason = cluster.node(1).awaitEnd().reason();
        assertTrue(reason.contains("the state machine threw at position"), reason);
    }

    @Test
    void aStateMachineAroundAValueMachineStopsBecauseItMayHaveChangesOfItsOwn() throws InterruptedException {
        StateMachine inner = VALUE.faulty();
        StateMachine outer = entry -> {
            calls.incrementAndGet();
            return inner.apply(entry);
        };
        try (var cluster = TestCluster.of(1, () -> outer)) {
            assertStopsAtBad(cluster);
        }
    }

    @Test
    void aLackOfMemoryStopsTheNode() throws InterruptedException {
        try (var cluster = TestCluster.of(
                1,
                () -> VALUE.create(command -> {
                    throw new OutOfMemoryError("planted");
                }))) {
            assertStopsAtBad(cluster);
        }
    }

    /** The migration would stay, although a replay of the log would leave it out with the command. */
    @Test
    void aCommandThatHasRunAMigrationIsNotUndone() throws InterruptedException {
        class Migrating extends SqliteStateMachine<String, Long, String, Long> {
            Migrating() {
                super(Codecs.of(Codec.STRING, Codec.LONG), "CREATE TABLE a(x)", "CREATE TABLE b(x)");
            }

            @Override
            protected int releaseFor(String command) {
                return 2;
            }

            @Override
            protected Long transact(String command, Entry entry) {
                throw new ArithmeticException("cannot handle " + command);
            }

            @Override
            protected Long onDataError(String command, SqliteDataException error) {
                return -1L;
            }
        }
        try (var cluster = TestCluster.of(1, Migrating::new)) {
            assertStopsAtBad(cluster);
        }
    }

    @Test
    void thePolicyStopKeepsItsMeaning() throws InterruptedException {
        try (var cluster = TestCluster.builder(VALUE::faulty)
                .voters(1)
                .configure(node -> node.onFailedCommand(Policy.STOP))
                .start()) {
            assertStopsAtBad(cluster);

            String reason = cluster.restart(cluster.node(1)).awaitEnd().reason();
            assertTrue(reason.contains("paxos.on-failed-command=wait"), reason);
        }
    }
}
