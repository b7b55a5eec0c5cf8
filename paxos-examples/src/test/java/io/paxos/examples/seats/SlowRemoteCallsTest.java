// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.seats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.internal.facade.ClusterLink;
import io.paxos.internal.facade.MemberLink;
import io.paxos.internal.tables.remote.TableQuery;
import io.paxos.tables.Rows;
import io.paxos.tables.Table;
import io.paxos.tables.TableException;
import io.paxos.tables.TableMachine;
import io.paxos.tables.Tables;
import io.paxos.tables.WorkQueue;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.typed.Codec;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Remote functions, members and builds that are slow or wrong harm no other call. */
class SlowRemoteCallsTest {
    record Price(long cents) {}

    record PriceAsText(String cents) {}

    private static final Table<Integer, Long> CENTS = Table.of("cents", Integer.class, Codec.LONG);

    private final CompletableFuture<Long> release = new CompletableFuture<>();
    private ServedTables served;
    private Tables remote;
    private Tables member;

    @BeforeEach
    void start() throws IOException {
        served = new ServedTables(TableMachine::new);
        remote = Tables.on(served.connect("writer"));
        member = served.ofMember(served.cluster.leader());
        remote.update(rows -> rows.put(CENTS, 1, 0L) + rows.put(CENTS, 2, 0L));
    }

    @AfterEach
    void stop() {
        release.complete(0L);
        served.close();
    }

    private static long add(Rows rows) {
        return rows.put(CENTS, 1, rows.get(CENTS, 1).orElseThrow() + 1);
    }

    @Test
    void aHangingFunctionEndsAtItsTimeoutAndNeverCommits() {
        Tables impatient = remote.withTimeout(Duration.ofMillis(500));

        TableException late =
                assertThrows(TableException.class, () -> impatient.update(rows -> add(rows) + release.join()));
        release.complete(0L);

        assertFalse(late.mayHaveBeenApplied());
        assertEquals(1, remote.update(SlowRemoteCallsTest::add));
    }

    @Test
    void anInterruptEndsTheCallAndStays() {
        Thread caller = Thread.currentThread();

        TableException ended = assertThrows(
                TableException.class,
                () -> remote.update(_ -> {
                    caller.interrupt();
                    return release.join();
                }));

        assertTrue(Thread.interrupted());
        assertTrue(ended.getMessage().contains("the caller was interrupted"), ended.getMessage());
    }

    @Test
    void hangingFunctionsBlockNeitherTheirRowNorTheClient() {
        var runs = new AtomicInteger();
        var _ = remote.updateAsync(rows -> {
            long result = add(rows);
            if (runs.incrementAndGet() > 1) {
                return release.join();
            }
            CompletableFuture.runAsync(() -> member.update(SlowRemoteCallsTest::add))
                    .join();
            return result;
        });
        served.cluster.await("the second run", () -> runs.get() == 2);
        for (int i = 0; i < 300; i++) {
            var _ = remote.updateAsync(_ -> release.join());
        }

        assertEquals(2, remote.withTimeout(Duration.ofSeconds(30)).update(SlowRemoteCallsTest::add));
    }

    @Test
    void aClientAtItsLimitOfReadsStillEndsItsCaptures() throws Exception {
        var link = (ClusterLink)
                served.connect(PaxosClient.builder().login("writer", "password").inFlightReadsMax(1));
        MemberLink.MemberQueries queries = link.toOneMember();
        Duration timeout = Duration.ofSeconds(30);
        byte[] end = new TableQuery.EndReads(List.of(1L)).encode();
        var waiting = link.toOneMember().query(ReadLevel.atLeast(1_000_000), end, timeout);
        assertTrue(queries.query(ReadLevel.LOCAL, end, timeout).isCompletedExceptionally());
        int unknownMember = queries.member();

        queries.release(end, timeout).get();

        assertFalse(waiting.isDone());
        assertNotEquals(unknownMember, queries.member());
    }

    @Test
    void aReadSurvivesAPauseOfItsMember() {
        Optional<Long> second = remote.read(rows -> {
            var _ = rows.get(CENTS, 1);
            var paused = new CountDownLatch(3);
            for (PaxosNode node : served.cluster.nodes()) {
                var _ = node.read(ReadLevel.LOCAL, () -> {
                    paused.countDown();
                    return new CompletableFuture<>()
                            .completeOnTimeout(0, 1_800, TimeUnit.MILLISECONDS)
                            .join();
                });
            }
            served.cluster.await("the pause", () -> paused.getCount() == 0);
            return rows.get(CENTS, 2);
        });

        assertEquals(Optional.of(0L), second);
    }

    @Test
    void theRunsForOneRowDoNotGrowWithTheClients() {
        var runs = new AtomicInteger();
        List<Tables> clients = Stream.generate(() -> Tables.on(served.connect("writer")))
                .limit(10)
                .toList();

        IntStream.range(0, 200)
                .mapToObj(i -> clients.get(i % clients.size()).updateAsync(rows -> {
                    runs.incrementAndGet();
                    return add(rows);
                }))
                .toList()
                .forEach(CompletableFuture::join);

        assertEquals(Optional.of(200L), member.read(rows -> rows.get(CENTS, 1)));
        assertTrue(runs.get() <= 8 * 200, runs::toString);
    }

    @Test
    void slowFunctionsOnOneRowAllCommit() {
        Function<Rows, Long> slow = rows -> new CompletableFuture<Long>()
                .completeOnTimeout(add(rows), 250, TimeUnit.MILLISECONDS)
                .join();

        Stream.generate(() -> remote.updateAsync(slow)).limit(8).toList().forEach(CompletableFuture::join);

        assertEquals(Optional.of(8L), member.read(rows -> rows.get(CENTS, 1)));
    }

    @Test
    void aWatchShowsAChangeWhoseFirstReadHasFailed() {
        var shown = new CompletableFuture<Long>();
        var runs = new AtomicInteger();
        PaxosNode leader = served.cluster.leader();
        assertEquals(Optional.of(0L), remote.read(rows -> rows.get(CENTS, 1)));

        var _ = remote.watch(CENTS, rows -> {
            var _ = rows.get(CENTS, 1);
            if (runs.incrementAndGet() == 1) {
                served.kill(leader);
            }
            shown.complete(rows.get(CENTS, 2).orElseThrow());
        });

        served.cluster.await("the rows", shown::isDone);
    }

    @Test
    void theWorkersOfARefusedBuildLeaveTheItemsTheirAttempts() {
        Table<Integer, Price> prices = Table.of("prices", Integer.class, Price.class);
        Table<Integer, PriceAsText> misfit = Table.of("prices", Integer.class, PriceAsText.class);
        WorkQueue<Long> jobs = WorkQueue.of("jobs", Codec.LONG).attempts(1);
        member.update(rows -> rows.put(prices, 1, new Price(5)));
        var _ = remote.work(jobs, 1, _ -> remote.read(rows -> rows.get(misfit, 1)));
        member.update(rows -> rows.enqueue(jobs, 0L));
        served.cluster.await(
                "the first failure",
                () -> member.read(rows -> rows.failed(jobs, 9)).size() == 1);

        member.update(rows -> rows.enqueue(jobs, 1L, Instant.now()));
        var handled = new CompletableFuture<Long>();
        var _ = CompletableFuture.runAsync(
                () -> member.work(jobs, 1, item -> handled.complete(item.value())),
                CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS));

        served.cluster.await("the other worker", handled::isDone);
        assertEquals(1, handled.join());
    }
}
