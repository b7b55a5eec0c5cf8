// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.CommitTimes;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestClusterBuilder;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.Transition;
import io.paxos.typed.ValueMachine;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Commit times and reads at a time, in a cluster with one log. */
@Tag("slow")
@Timeout(120)
class CommitTimeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Codecs<Long, String, Long, Long> CODECS =
            new Codecs<>(Codec.LONG, Codec.STRING, Codec.LONG, Codec.LONG);

    /** Adds numbers, and returns each command's commit time. */
    private static ValueMachine<Long, Long, String, Long, Long> counter() {
        return ValueMachine.of(
                        CODECS,
                        0L,
                        Codec.LONG,
                        (total, amount, entry) -> new Transition<>(
                                total + amount, entry.commitTime().toString()))
                .withQueries((total, query) -> total);
    }

    private static TestClusterBuilder<ValueMachine<Long, Long, String, Long, Long>> timed(Duration history) {
        return TestCluster.builder(() -> counter().withHistory(history))
                .voters(3)
                .configure(node -> node.commitTime(true));
    }

    private static Instant add(PaxosNode node, long amount) {
        return Instant.parse(CODECS.on(node).submit(amount).join());
    }

    private static long totalAt(PaxosNode node, Instant time) {
        return Codec.LONG.decode(node.query(ReadLevel.at(time), Codec.LONG.encode(0L), TIMEOUT)
                .join()
                .value());
    }

    private static ReadAtTimeException refusalAt(PaxosNode node, Instant time) {
        return assertInstanceOf(
                ReadAtTimeException.class,
                assertThrows(CompletionException.class, () -> totalAt(node, time))
                        .getCause());
    }

    private static void assertNearNow(Instant time) {
        assertTrue(Duration.between(time, Instant.now()).abs().compareTo(TIMEOUT) < 0, time::toString);
    }

    @Test
    void withoutTheSettingEntriesHaveNoTimeAndReadsNameTheSetting() {
        try (var cluster = TestCluster.of(1, CommitTimeTest::counter)) {
            assertEquals(Instant.EPOCH, add(cluster.leader(), 1));

            ReadAtTimeException refusal = refusalAt(cluster.leader(), Instant.now());
            assertEquals(ReadRefusal.NO_COMMIT_TIME, refusal.reason());
            assertTrue(refusal.getMessage().contains("commitTime(true)"));
            assertThrows(IllegalArgumentException.class, () -> ReadLevel.at(Instant.EPOCH));
        }
    }

    @Test
    void timesRiseFromTheFirstCommandOnAndEveryReaderShowsThem() {
        try (var cluster = timed(Duration.ZERO).start()) {
            List<Instant> times =
                    cluster.nodes().stream().map(node -> add(node, 1)).toList();

            times.forEach(CommitTimeTest::assertNearNow);
            assertEquals(List.copyOf(new TreeSet<>(times)), times);
            cluster.awaitEqualState();
            for (PaxosNode node : cluster.nodes()) {
                List<Instant> read = new ArrayList<>();
                for (Position from = Position.FIRST; read.size() < times.size(); ) {
                    LogPage page = node.reader().read(from, TIMEOUT).join();
                    page.entries().forEach(entry -> read.add(entry.commitTime()));
                    from = page.next();
                }
                assertEquals(times, read);
            }
        }
    }

    @Test
    void itCanBeSwitchedOnLaterAndSurvivesASnapshotWithoutTheSetting() {
        try (var cluster = TestCluster.of(1, CommitTimeTest::counter)) {
            assertEquals(Instant.EPOCH, add(cluster.leader(), 1));
            cluster.stop(cluster.leader());
            Instant first = add(cluster.start(1, node -> node.commitTime(true)), 1);
            assertNearNow(first);
            cluster.leader().snapshot().join();
            cluster.stop(cluster.leader());
            SkewedClock behind = new SkewedClock();
            behind.setSkew(Duration.ofHours(-1));

            Instant second = add(cluster.start(1, behind::installIn), 1);

            assertTrue(second.isAfter(first), second::toString);
            assertTrue(cluster.leader().health().toString().contains("ms ahead of the clocks"));
        }
    }

    /** At first, a joining node knows only the founder. */
    @Test
    void aJoiningNodeSwitchesItOnWhileAMemberIsStopped() {
        try (var cluster = TestCluster.of(1, CommitTimeTest::counter)) {
            cluster.add();
            cluster.stop(cluster.add());
            PaxosNode joiner = cluster.start(4, node -> node.commitTime(true));
            PaxosNode leader = cluster.leader();

            leader.changeMembership(
                            MembershipChange.from(leader.status().membership()).addLearner(joiner.node()), TIMEOUT)
                    .join();
            joiner.awaitReady(TIMEOUT);

            cluster.await("commit time is on", () -> add(joiner, 1).isAfter(Instant.EPOCH));
            assertNearNow(add(cluster.start(3), 1));
        }
    }

    @Test
    void aLeaderWithAWrongClockReportsItAndUsesTheTimeOfTheOthers() {
        SkewedClock ahead = new SkewedClock();
        ahead.setSkew(Duration.ofDays(365));
        try (var cluster = timed(Duration.ZERO).build()) {
            PaxosNode wrong = cluster.start(1, node -> ahead.installIn(node.preferredLeaders(List.of(new NodeId(1)))));
            cluster.startAll();
            add(wrong, 1);
            PaxosNode leader = cluster.leader();
            if (!leader.node().equals(wrong.node())) {
                leader.transferLeadership(wrong.node())
                        .exceptionally(alreadyLeads -> null)
                        .join();
            }

            assertNearNow(add(wrong, 1));
            assertTrue(wrong.health().toString().contains("ms ahead of the majority"), wrong.health()::toString);
            assertEquals(List.of(), cluster.node(2).health().reasons());

            ahead.setSkew(Duration.ZERO);
            cluster.await(
                    "the clock is confirmed", () -> wrong.health().reasons().isEmpty());
        }
    }

    @Test
    void aForwardedCommandGetsAHigherTimeThanItsFollowerHasSeen() {
        try (var cluster = timed(Duration.ZERO).start()) {
            PaxosNode follower = cluster.followers().get(0);
            Instant seen = add(follower, 1).plus(Duration.ofHours(1));
            Internals.runtimeOf(follower).commitClock().observe(CommitTimes.toMicros(seen));

            assertTrue(add(follower, 1).isAfter(seen));
        }
    }

    @Test
    void aFollowerReadsTheNearFutureOfAnIdleLogAndLaterWritesComeAfterIt() {
        try (var cluster = timed(Duration.ZERO).start()) {
            add(cluster.leader(), 5);
            Instant soon = Instant.now().plusMillis(300);

            assertEquals(5, totalAt(cluster.followers().get(0), soon));

            assertFalse(Instant.now().isBefore(soon));
            assertTrue(add(cluster.leader(), 1).isAfter(soon));
        }
    }

    @Test
    void aReadFarInTheFutureTimesOutAndMovesNoTime() {
        try (var cluster = timed(Duration.ZERO).voters(1).start()) {
            add(cluster.leader(), 1);
            var read = cluster.leader()
                    .query(ReadLevel.at(Instant.now().plusSeconds(3_600)), new byte[8], Duration.ofMillis(100));

            assertInstanceOf(
                    ReadTimedOutException.class,
                    assertThrows(CompletionException.class, read::join).getCause());
            assertNearNow(add(cluster.leader(), 1));
        }
    }

    @Test
    void closingFailsAReadThatWaitsForItsTime() {
        try (var cluster = timed(Duration.ZERO).voters(1).start()) {
            PaxosNode node = cluster.leader();
            add(node, 1);
            var read = node.query(ReadLevel.at(Instant.now().plusSeconds(3_600)), new byte[8], Duration.ofHours(1));
            add(node, 1);

            cluster.stop(node);

            assertInstanceOf(
                    NodeClosedException.class,
                    assertThrows(CompletionException.class, read::join).getCause());
        }
    }

    @Test
    void withoutAHistoryAPassedTimeIsRefusedWithOneThatWorks() {
        try (var cluster = timed(Duration.ZERO).voters(1).start()) {
            Instant first = add(cluster.leader(), 1);
            Instant second = add(cluster.leader(), 1);

            ReadAtTimeException refusal = refusalAt(cluster.leader(), first);

            assertEquals(ReadRefusal.TIME_PASSED, refusal.reason());
            assertTrue(refusal.getMessage().contains("is now " + second), refusal::getMessage);
            assertEquals(2, totalAt(cluster.leader(), second));
        }
    }

    @Test
    void aHistoryAnswersEachPastTimeExactlyOnEveryReplica() {
        try (var cluster = timed(Duration.ofMinutes(1)).start()) {
            List<Instant> times =
                    List.of(add(cluster.leader(), 1), add(cluster.leader(), 10), add(cluster.leader(), 100));

            for (PaxosNode node : cluster.nodes()) {
                assertEquals(1, totalAt(node, times.get(0)));
                assertEquals(1, totalAt(node, times.get(1).minusNanos(1)));
                assertEquals(11, totalAt(node, times.get(1)));
                assertEquals(111, totalAt(node, times.get(2)));
                assertEquals(
                        1,
                        node.read(ReadLevel.at(times.get(0)), cluster.machine(node)::state)
                                .join()
                                .value());
                assertEquals(111, cluster.machine(node).state());
            }
        }
    }

    @Test
    void aHistoryKeepsOnlyItsDuration() {
        try (var cluster = timed(Duration.ofMillis(50)).voters(1).start()) {
            Instant first = add(cluster.leader(), 1);
            Instant second = add(cluster.leader(), 1);
            assertEquals(2, totalAt(cluster.leader(), second.plusMillis(100)));

            assertEquals(
                    ReadRefusal.TIME_PASSED, refusalAt(cluster.leader(), first).reason());
        }
    }

    @Test
    void withADeclaredErrorEachTimeLiesBetweenSubmissionAndResult() {
        Duration error = Duration.ofMillis(20);
        try (var cluster = timed(Duration.ZERO)
                .configure(node -> node.clockErrorMax(error))
                .build()) {
            for (int number = 1; number <= 3; number++) {
                SkewedClock clock = new SkewedClock();
                clock.setSkew(error.multipliedBy(number - 2));
                cluster.start(number, clock::installIn);
            }
            for (int i = 0; i < 9; i++) {
                Instant submitted = Instant.now().truncatedTo(ChronoUnit.MICROS);
                Instant time = add(cluster.node(1 + i % 3), 1);

                assertTrue(!time.isBefore(submitted) && time.isBefore(Instant.now()), time::toString);
            }
        }
    }

    @Test
    void withADeclaredErrorALeaderWhoseClockJumpsPassesTheLeadOn() {
        List<SkewedClock> clocks = Stream.generate(SkewedClock::new).limit(3).toList();
        try (var cluster = timed(Duration.ZERO)
                .configure(node -> node.clockErrorMax(Duration.ofMillis(1)))
                .build()) {
            IntStream.range(0, 3).forEach(index -> cluster.start(index + 1, clocks.get(index)::installIn));
            PaxosNode first = cluster.leader();
            add(first, 1);

            clocks.get(first.node().number() - 1).setSkew(Duration.ofDays(1));

            assertNearNow(Instant.parse(Codec.STRING.decode(
                    first.submit(Codec.LONG.encode(1L), TIMEOUT).join())));
            assertNotEquals(first.node(), cluster.leader().node());
        }
    }

    @Test
    void anErrorThatWouldLookLikeAHangIsRefused() {
        var cluster = timed(Duration.ZERO).configure(node -> node.clockErrorMax(Duration.ofSeconds(5)));

        String message =
                assertThrows(IllegalArgumentException.class, cluster::start).getMessage();

        assertTrue(message.contains("a quarter of the minimum election timeout"), message);
    }
}
