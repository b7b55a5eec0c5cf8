// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.seats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Metric;
import io.paxos.NodeClosedException;
import io.paxos.Outcome;
import io.paxos.PaxosException;
import io.paxos.ReadLevel;
import io.paxos.Watch;
import io.paxos.internal.tables.state.BatchSender;
import io.paxos.internal.tables.state.UpdateBatch;
import io.paxos.internal.tables.state.UpdateBatchCodec;
import io.paxos.tables.Index;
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
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tables through a client, over sockets. */
class RemoteTablesTest {
    record Account(String owner, long cents) {}

    record OnlyCents(long cents) {}

    record OtherCents(String owner, String cents) {}

    private static final Table<Integer, Account> ACCOUNTS = Table.of("accounts", Integer.class, Account.class);

    private ServedTables served;
    private PaxosClient client;
    private Tables remote;
    private Tables member;

    @BeforeEach
    void start() throws IOException {
        served = new ServedTables(() -> new TableMachine().bytesMax(4 << 20));
        client = served.connect("writer");
        remote = Tables.on(client);
        member = served.ofMember(served.cluster.leader());
        member.update(rows -> {
            IntStream.range(0, 500).forEach(id -> rows.put(ACCOUNTS, id, new Account("owner " + id, 100)));
            return null;
        });
    }

    @AfterEach
    void stop() {
        served.close();
    }

    private static Account add(Rows rows, int id, long cents) {
        Account account = rows.get(ACCOUNTS, id).orElseThrow();
        return rows.put(ACCOUNTS, id, new Account(account.owner(), account.cents() + cents));
    }

    private static long centsOf(Tables tables, int id) {
        return tables.read(rows -> rows.get(ACCOUNTS, id)).orElseThrow().cents();
    }

    @Test
    void aClientUpdatesReadsAndScansLikeAMember() {
        assertEquals(new Account("owner 1", 130), remote.update(rows -> add(rows, 1, 30)));
        var own = new IllegalStateException("overdraft");
        assertSame(
                own,
                assertThrows(
                        IllegalStateException.class,
                        () -> remote.update(rows -> {
                            add(rows, 1, 5);
                            throw own;
                        })));
        assertTrue(remote.updateAsync(rows -> rows.delete(ACCOUNTS, 498)).join());

        assertEquals(130, centsOf(member, 1));
        assertEquals(
                List.of(499, 497),
                remote.read(rows -> rows.scan(ACCOUNTS).descending().limit(2).keys()));
        assertEquals(
                List.of(7, 1),
                List.copyOf(remote.read(rows -> rows.getAll(ACCOUNTS, List.of(7, 498, 1)))
                        .keySet()));
        assertEquals(499, remote.check(ACCOUNTS));
        assertEquals(
                130,
                member.read(ReadLevel.atLeast(remote.<Long>read(Rows::slot)), rows -> rows.get(ACCOUNTS, 1))
                        .orElseThrow()
                        .cents());
        assertSame(remote, Tables.on(client));
        assertThrows(IllegalArgumentException.class, () -> Tables.on(served.cluster.leader()));
    }

    @Test
    void aRequestIdCountsForClientsAndMembersAlike() {
        Function<Rows, Long> pay = rows -> add(rows, 1, 1).cents();

        assertEquals(101, remote.updateOnce("first", "pay", Long.class, pay));
        assertEquals(101, member.updateOnce("first", "pay", Long.class, pay));
        assertEquals(102, member.updateOnce("second", "pay", Long.class, pay));
        assertEquals(102, remote.updateOnce("second", "pay", Long.class, pay));
        assertEquals(102, centsOf(remote, 1));
    }

    @Test
    void aReadRunsOnceAndSeesOneStateWhileTheRowsChange() {
        var runs = new AtomicInteger();

        long sum = remote.read(ReadLevel.LOCAL, rows -> {
            runs.incrementAndGet();
            long cents = 0;
            for (int id = 0; id < 20; id++) {
                cents += rows.get(ACCOUNTS, id).orElseThrow().cents();
                int next = id + 1;
                CompletableFuture.runAsync(() -> member.update(others -> add(others, next, 1)))
                        .join();
            }
            return cents;
        });

        assertEquals(List.of(1, 2_000L), List.of(runs.get(), sum));
    }

    @Test
    void whenItsMemberDiesAnUpdateRunsAgainAndAReadFails() {
        var runs = new AtomicInteger();
        var read = new CompletableFuture<Boolean>();
        var killed = new CompletableFuture<Boolean>();
        assertEquals(100, centsOf(remote, 1));
        CompletableFuture<Account> update = remote.updateAsync(rows -> {
            runs.incrementAndGet();
            add(rows, 1, -10);
            read.complete(true);
            killed.join();
            try {
                return add(rows, 2, 10);
            } catch (PaxosException swallowed) {
                return null;
            }
        });
        read.join();

        PaxosException failed = assertThrows(
                PaxosException.class,
                () -> remote.read(rows -> {
                    var _ = rows.get(ACCOUNTS, 1);
                    CompletableFuture.runAsync(() -> served.kill(served.cluster.leader()))
                            .join();
                    return rows.get(ACCOUNTS, 2);
                }));
        killed.complete(true);

        assertTrue(failed.isTransient(), failed::toString);
        assertEquals(new Account("owner 2", 110), update.join());
        assertEquals(90, centsOf(remote, 1));
        assertTrue(runs.get() >= 2);
    }

    @Test
    void theCallersOfABusyRowNeedFewRunsAndNoneStarvesBesideTheMembers() {
        var runs = new AtomicInteger();
        long memberUpdates = 0;
        List<CompletableFuture<Account>> calls = IntStream.range(0, 200)
                .mapToObj(_ -> remote.updateAsync(rows -> {
                    runs.incrementAndGet();
                    return add(rows, 1, 1);
                }))
                .toList();

        while (!calls.stream().allMatch(CompletableFuture::isDone)) {
            member.update(rows -> add(rows, 1, 1));
            memberUpdates++;
        }

        calls.forEach(CompletableFuture::join);
        assertEquals(300 + memberUpdates, centsOf(remote, 1));
        assertTrue(runs.get() <= 8 * 200, runs::toString);
    }

    @Test
    void aClientBuildsAndUsesItsOwnUniqueIndex() {
        Table<Integer, Account> indexed = Table.of("accounts", Integer.class, Account.class);
        Index<Integer, Account> byOwner = indexed.unique("owner");

        assertEquals(Optional.of(new Account("owner 77", 100)), remote.read(rows -> rows.get(byOwner, "owner 77")));

        TableException duplicate = assertThrows(
                TableException.class, () -> remote.update(rows -> rows.put(indexed, 900, new Account("owner 7", 0))));
        assertEquals(TableException.Reason.DUPLICATE, duplicate.reason());
        assertEquals(500, remote.read(rows -> rows.scan(byOwner).values()).size());
    }

    @Test
    void aNarrowerRecordReadsButNeitherLosesAFieldNorChangesAType() {
        Table<Integer, OnlyCents> narrower = Table.of("accounts", Integer.class, OnlyCents.class);
        Table<Integer, OtherCents> other = Table.of("accounts", Integer.class, OtherCents.class);

        assertEquals(Optional.of(new OnlyCents(100)), remote.read(rows -> rows.get(narrower, 1)));
        for (Function<Rows, ?> write : List.<Function<Rows, ?>>of(
                rows -> rows.put(narrower, 1, new OnlyCents(5)),
                rows -> rows.put(other, 900, new OtherCents("", "")))) {
            assertEquals(
                    TableException.Reason.INCOMPATIBLE,
                    assertThrows(TableException.class, () -> remote.update(write))
                            .reason());
        }
        assertEquals(500, member.check(ACCOUNTS));
    }

    @Test
    void theRightOfTheLoginAppliesAndNoClientActsAsANode() throws InterruptedException {
        Tables reader = Tables.on(served.connect("reader"));
        Tables stranger = Tables.on(served.connect("stranger"));
        byte[] budget = UpdateBatchCodec.encode(new UpdateBatch(new BatchSender(9, 1, 1), 0, List.of(), List.of()));

        assertEquals(100, centsOf(reader, 1));
        assertFalse(assertThrows(PaxosException.class, () -> reader.update(rows -> add(rows, 1, 1)))
                .isTransient());
        assertFalse(
                assertThrows(PaxosException.class, () -> centsOf(stranger, 1)).isTransient());
        assertFalse(assertThrows(PaxosException.class, () -> stranger.update(rows -> add(rows, 1, 1)))
                .isTransient());
        assertInstanceOf(Outcome.Refused.class, client.executeAndWait(budget, ServedTables.TIMEOUT));

        assertEquals(100, centsOf(member, 1));
        assertEquals(new Account("new", 1), member.update(rows -> rows.put(ACCOUNTS, 900, new Account("new", 1))));
    }

    @Test
    void aFullQuotaIsNamedAndCountedByTheLeader() {
        Table<Integer, byte[]> blobs = Table.of("blobs", Integer.class, Codec.BYTES);

        TableException full = assertThrows(
                TableException.class,
                () -> IntStream.range(0, 30)
                        .forEach(id -> remote.update(rows -> rows.put(blobs, id, new byte[200_000]))));

        assertEquals(TableException.Reason.FULL, full.reason());
        assertTrue(full.getMessage().contains("of the quota of 4194304 bytes"), full.getMessage());
        served.cluster.await(
                "the refusal",
                () -> served.cluster.nodes().stream()
                                .flatMap(node -> node.metrics().all().stream())
                                .filter(metric -> metric.name().equals("paxos.quota.refusals"))
                                .mapToDouble(Metric::value)
                                .sum()
                        == 1);
    }

    @Test
    void aWatchFollowsItsTableThroughTheLossOfAMemberAndEndsWithItsClient() {
        var cents = new AtomicLong();
        Watch watch = remote.watch(
                ACCOUNTS, rows -> cents.set(rows.get(ACCOUNTS, 1).orElseThrow().cents()));
        served.cluster.await("the first rows", () -> cents.get() == 100);

        served.kill(served.cluster.leader());
        served.ofMember(served.cluster.leader()).update(rows -> add(rows, 1, 5));

        served.cluster.await("the change", () -> cents.get() == 105);
        client.close();
        served.cluster.await("the end", watch.ended()::isDone);
        assertThrows(NodeClosedException.class, () -> remote.update(rows -> add(rows, 1, 1)));
    }

    @Test
    void workersInClientsHandleEachItemOnceAndEndWithThem() {
        WorkQueue<Long> mails = WorkQueue.of("mails", Codec.LONG).lease(Duration.ofMinutes(5));
        List<Long> handled = new CopyOnWriteArrayList<>();
        PaxosClient second = served.connect("writer");
        List.of(remote, Tables.on(second)).forEach(tables -> tables.work(mails, 2, item -> handled.add(item.value())));

        remote.update(rows -> LongStream.range(0, 300)
                .mapToObj(mail -> rows.enqueue(mails, mail))
                .toList());

        served.cluster.await(
                "an empty queue",
                () -> member.read(rows -> rows.pending(mails, 1)).isEmpty());
        assertEquals(
                LongStream.range(0, 300).boxed().toList(),
                handled.stream().sorted().toList());
        second.close();
        client.close();
        served.cluster.await(
                "the end of the threads",
                () -> Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().startsWith("paxos-client-queue")));
    }
}
