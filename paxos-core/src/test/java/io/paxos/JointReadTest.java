// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.routed.JointReadPort;
import io.paxos.internal.group.sender.JointReadRun;
import io.paxos.internal.model.CommitTimes;
import io.paxos.model.HashSlotRange;
import io.paxos.testing.TestHostCluster;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.Transition;
import io.paxos.typed.ValueMachine;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Reads of several groups at one time, and the order of commit times across groups. */
@Tag("slow")
@Timeout(120)
class JointReadTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String ANN = Accounts.nameIn("ann", new HashSlotRange(0, 2_000));
    private static final String BOB = Accounts.nameIn("bob", new HashSlotRange(12_000, 4_000));
    private static final Codecs<String, String, String, Long> VISITS =
            new Codecs<>(Codec.STRING, Codec.STRING, Codec.STRING, Codec.LONG);

    private static long totalOf(CompletableFuture<JointRead.Answers> read) {
        return read.join().values().stream().mapToLong(Accounts::balanceIn).sum();
    }

    /** Counts the visits of each key, and returns each command's commit time. */
    private static StateMachine visits() {
        return ValueMachine.of(
                        VISITS,
                        0L,
                        Codec.LONG,
                        (count, key, entry) ->
                                new Transition<>(count + 1, entry.commitTime().toString()))
                .withQueries((count, key) -> count)
                .withHistory(Duration.ofMinutes(1))
                .perKey(key -> key, key -> key);
    }

    @Test
    void auditsBalanceUnderTransfersAndThroughASplit() {
        try (var hosts = TestHostCluster.<Accounts>builder(group -> new Accounts())
                        .hosts(3)
                        .groups(2)
                        .start();
                var transfers = new Transfers(hosts.host(1), false)) {
            PaxosHost<Accounts> auditor = hosts.host(2);
            hosts.await("commit time is on", () -> auditor.presentTime().isAfter(Instant.EPOCH));
            CompletableFuture<?> split = CompletableFuture.runAsync(
                    () -> assertDoesNotThrow(() -> auditor.splitGroup(1, TIMEOUT)), task -> new Thread(task).start());
            for (int audits = 0; audits < 4 || !split.isDone(); audits++) {
                JointRead byKey = auditor.jointRead();
                Transfers.ACCOUNTS.forEach(account -> byKey.add(account, Accounts.get(account)));

                assertEquals(Transfers.TOTAL, totalOf(byKey.run(TIMEOUT)));
                assertEquals(Transfers.TOTAL, totalOf(auditor.queryAll(Accounts.sum(), TIMEOUT)));
            }
            split.join();
            assertTrue(transfers.count() > 0);
        }
    }

    @Test
    void aLockAtTheTimeFailsAPlainReadAndDelaysAJointOne() {
        CompletableFuture<Boolean> mayVote = new CompletableFuture<>();
        IntFunction<Accounts> machines = group -> new Accounts() {
            @Override
            public Optional<String> check(List<byte[]> commands) {
                return group == 2 && mayVote.join() ? Optional.empty() : super.check(commands);
            }
        };
        try (var hosts = TestHostCluster.builder(machines)
                .hosts(1)
                .groups(2)
                .configure(builder -> builder.commitTime(true)
                        .eachReplica(replica -> replica.electionTimeout(Duration.ofMillis(300), Duration.ofSeconds(2))))
                .start()) {
            PaxosHost<Accounts> host = hosts.host(1);
            try {
                var payment = host.transaction()
                        .add(Accounts.add(ANN, 1))
                        .add(Accounts.add(BOB, 1))
                        .commit(TIMEOUT);
                hosts.await(
                        "the lock is taken",
                        () -> Internals.rulesOf(hosts.leader(1).node())
                                .exchange()
                                .reads()
                                .hasLocks());
                var plain = host.query(ReadLevel.at(host.presentTime().plusSeconds(1)), Accounts.get(ANN));
                var brief = host.jointRead().add(ANN, Accounts.get(ANN)).run(Duration.ofSeconds(1));
                var patient = host.jointRead().add(ANN, Accounts.get(ANN)).run(TIMEOUT);
                var pauses = new AtomicInteger();
                var counted = new CompletableFuture<JointReadRun.Result<byte[]>>();
                JointReadPort.Query ofGroup = (level, left) -> {
                    pauses.addAndGet(level.pausesLocks() ? 1 : 0);
                    return host.log(1).query(level, Accounts.sum(), left);
                };
                var port = new JointReadPort(host::presentTime, host::groupNumbers, ReadTimedOutException::new);
                new JointReadRun<byte[]>(port, TIMEOUT.toMillis(), counted::complete, counted::completeExceptionally)
                        .read(port.queriesOf(List.of(ofGroup), ReadResult::value));

                Throwable refusal =
                        assertThrows(CompletionException.class, plain::join).getCause();
                assertEquals(ReadRefusal.LOCKED_AT_TIME, ((ReadAtTimeException) refusal).reason());
                assertInstanceOf(
                        ReadTimedOutException.class,
                        assertThrows(CompletionException.class, brief::join).getCause());
                assertEquals(0, pauses.get(), "a read that cannot succeed must pause nothing");
                mayVote.complete(true);
                assertTrue(payment.join().isCommitted());
                assertEquals(1, totalOf(patient));
                assertEquals(1, Accounts.balanceIn(counted.join().values().get(0)));
            } finally {
                mayVote.complete(true);
            }
        }
    }

    @Test
    void aLaterCommandOfAHostGetsAHigherTimeFromALeaderWithASlowClock() {
        try (var hosts = TestHostCluster.builder(group -> visits())
                .hosts(3)
                .groups(2)
                .configure(builder -> builder.commitTime(true))
                .build()) {
            for (int number = 1; number <= 3; number++) {
                SkewedClock clock = new SkewedClock();
                clock.setSkew(Duration.ofMillis(200L * (2 - number)));
                hosts.start(number, clock::installIn);
            }
            hosts.awaitSettled();
            hosts.move(1, 1, 2, 3);
            hosts.move(2, 3, 2, 1);
            var log = VISITS.on(hosts.host(2), key -> key);

            List<Instant> times = Stream.of(ANN, BOB, ANN, BOB, ANN)
                    .map(key -> Instant.parse(log.submit(key).join()))
                    .toList();

            assertEquals(List.copyOf(new TreeSet<>(times)), times);
            assertEquals(
                    Map.of(ANN, 3L, BOB, 2L),
                    log.queryTogether(Map.of(ANN, ANN, BOB, BOB)).join());
            for (int index : List.of(0, 2, 0, 4, 3)) {
                assertEquals(
                        index / 2 + 1,
                        log.forKey(ANN)
                                .query(ReadLevel.at(times.get(index)), ANN)
                                .join()
                                .value());
            }
        }
    }

    /** A split makes a joint read ask for a pause. A later restore must not mistake that for a transaction. */
    @Test
    void aPauseLeavesNoTraceInAGroupWithoutTransactions() {
        try (var hosts = TestHostCluster.builder(group -> visits())
                .hosts(1)
                .groups(1)
                .configure(builder -> builder.commitTime(true))
                .start()) {
            PaxosHost<?> host = hosts.host(1);
            var log = VISITS.on(host, key -> key);
            log.submit(ANN).join();
            long soon = CommitTimes.toMicros(host.presentTime().plusMillis(500));

            host.log(1)
                    .query(new ReadLevel(ReadLevel.Kind.LINEARIZABLE, 0, 0, soon, true), Codec.STRING.encode(ANN))
                    .join();

            assertNull(Internals.rulesOf(hosts.leader(1).node()).exchange().tables());
        }
    }

    @Test
    void aJointReadSucceedsWhileCommitTimeIsAheadOfTheClocks() {
        SkewedClock clock = new SkewedClock();
        clock.setSkew(Duration.ofDays(1));
        try (var hosts = TestHostCluster.builder(group -> visits())
                .hosts(1)
                .groups(2)
                .configure(builder -> clock.installIn(builder.commitTime(true)))
                .start()) {
            PaxosHost<?> host = hosts.host(1);
            var log = VISITS.on(host, key -> key);
            log.submit(ANN).join();
            clock.setSkew(Duration.ZERO);
            Instant before = Instant.parse(log.submit(BOB).join());
            long beganNanos = System.nanoTime();

            assertEquals(
                    Map.of(ANN, 1L, BOB, 1L),
                    log.queryTogether(Map.of(ANN, ANN, BOB, BOB)).join());

            Duration advance = Duration.between(before, host.presentTime());
            assertTrue(advance.toNanos() < System.nanoTime() - beganNanos, "the clocks must catch up: " + advance);
        }
    }

    @Test
    void aRelayedCommandGetsAHigherTimeThanItsHostHasSeen() {
        try (var hosts = TestHostCluster.builder(group -> visits())
                .hosts(4)
                .groups(1)
                .configure(builder -> builder.commitTime(true))
                .start()) {
            hosts.move(1, 1, 2, 3);
            Instant seen = Instant.now().plus(Duration.ofHours(1));
            Internals.runtimeOf(hosts.host(4)).core.commitClock().observe(CommitTimes.toMicros(seen));

            String time = VISITS.on(hosts.host(4), key -> key).submit(ANN).join();

            assertTrue(Instant.parse(time).isAfter(seen), time);
        }
    }

    @Test
    void aReadOfAllGroupsIncludesOneThatAppearsMeanwhile() {
        try (var hosts = TestHostCluster.<Accounts>builder(group -> new Accounts())
                .hosts(1)
                .groups(2)
                .configure(builder -> builder.commitTime(true))
                .start()) {
            PaxosHost<Accounts> host = hosts.host(1);
            host.submit(Accounts.add(BOB, 5)).join();
            var growing = new ReplicatedGroups() {
                private final AtomicBoolean isFirst = new AtomicBoolean(true);

                @Override
                public ReplicatedLog forKey(byte[] key) {
                    return host.forKey(key);
                }

                @Override
                public ReplicatedLog log(int group) {
                    return host.log(group);
                }

                @Override
                public CompletableFuture<List<Integer>> groupNumbers() {
                    return CompletableFuture.completedFuture(isFirst.getAndSet(false) ? List.of(1) : List.of(1, 2));
                }

                @Override
                public Instant presentTime() {
                    return host.presentTime();
                }
            };

            assertEquals(5, totalOf(growing.queryAll(Accounts.sum(), TIMEOUT)));
        }
    }

    @Test
    void withoutCommitTimeTheReadNamesTheSetting() {
        try (var hosts = TestHostCluster.<Accounts>builder(group -> new Accounts())
                .hosts(1)
                .groups(2)
                .start()) {
            var read = hosts.host(1).queryAll(Accounts.sum(), TIMEOUT);

            Throwable refusal =
                    assertThrows(CompletionException.class, read::join).getCause();

            assertEquals(ReadRefusal.NO_COMMIT_TIME, ((ReadAtTimeException) refusal).reason());
            assertThrows(
                    IllegalStateException.class, () -> hosts.host(1).jointRead().run());
        }
    }
}
