// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Accounts.add;
import static io.paxos.Accounts.balanceIn;
import static io.paxos.Accounts.get;
import static io.paxos.Accounts.send;
import static io.paxos.Accounts.sum;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.HashSlotRange;
import io.paxos.model.Position;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import io.paxos.transaction.Transaction;
import io.paxos.transaction.TransactionOutcome;
import io.paxos.transaction.TransactionOutcome.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
@Timeout(120)
class AcrossGroupsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final HashSlotRange LOW = new HashSlotRange(0, 4_096);
    private static final HashSlotRange HIGH = new HashSlotRange(12_288, 4_096);
    private static final String ANN = Accounts.nameIn("ann", LOW);
    private static final String AMY = Accounts.nameIn("amy", LOW);
    private static final String BOB = Accounts.nameIn("bob", HIGH);

    private static TestHostCluster<Accounts> start(int hosts) {
        return TestHostCluster.<Accounts>builder(group -> new Accounts())
                .hosts(hosts)
                .groups(2)
                .start();
    }

    private static long balance(PaxosHost<?> host, String account) {
        return balanceIn(host.query(ReadLevel.LINEARIZABLE, get(account)).join().value());
    }

    private static Transaction transfer(PaxosHost<?> host, String from, String to, long amount) {
        return host.transaction().add(add(from, -amount)).add(add(to, amount));
    }

    private static List<Long> balancesIn(TransactionOutcome outcome) {
        return assertInstanceOf(TransactionOutcome.Committed.class, outcome).results().stream()
                .map(Accounts::balanceIn)
                .toList();
    }

    private static void assertRefused(Reason reason, String detail, Transaction transaction) {
        var refused = assertInstanceOf(
                TransactionOutcome.Refused.class, transaction.commit(TIMEOUT).join());
        assertEquals(reason, refused.reason(), refused.detail());
        assertTrue(refused.detail().contains(detail), refused.detail());
    }

    private static List<String> entriesOf(PaxosHost<?> host, int group) {
        LogReader reader = host.log(group).reader();
        Position end = reader.end().join();
        List<String> commands = new ArrayList<>();
        for (Position next = Position.FIRST; next.compareTo(end) < 0; ) {
            LogPage page = reader.read(next, Duration.ZERO).join();
            page.entries().forEach(entry -> commands.add(new String(entry.command(), UTF_8)));
            next = page.next();
        }
        return commands;
    }

    @Test
    void aTransactionTakesEffectInAllGroupsOrInNone() {
        try (var hosts = start(3)) {
            PaxosHost<Accounts> host = hosts.host(2);
            host.submit(add(ANN, 10)).join();
            assertNull(Internals.rulesOf(hosts.leader(1).node()).exchange().tables());

            Transaction payment = transfer(host, ANN, BOB, 3).add(add(AMY, 1)).add(get(BOB));
            assertEquals(
                    List.of(7L, 3L, 1L, 3L), balancesIn(payment.commit(TIMEOUT).join()));
            assertEquals(List.of(7L, 3L, 1L, 3L), balancesIn(payment.commit().join()));
            assertThrows(IllegalStateException.class, () -> payment.add(get(ANN)));
            assertEquals(
                    List.of(5L, 3L),
                    balancesIn(transfer(host, ANN, AMY, 2).commit().join()));
            assertRefused(Reason.CHECK, ANN + " lacks funds", transfer(host, ANN, BOB, 6));
            assertRefused(Reason.CHECK, BOB + " lacks funds", transfer(host, ANN, BOB, -4));
            assertRefused(Reason.CHECK, ANN + " lacks funds", transfer(host, ANN, AMY, 6));

            assertEquals(
                    List.of(
                            "add " + ANN + " 10",
                            "add " + ANN + " -3",
                            "add " + AMY + " 1",
                            "add " + ANN + " -2",
                            "add " + AMY + " 2"),
                    entriesOf(host, 1));
            assertEquals(List.of("add " + BOB + " 3", "get " + BOB), entriesOf(host, 2));
            assertEquals(
                    List.of(8L, 3L),
                    balancesIn(host.transaction()
                            .add(1, sum())
                            .add(2, sum())
                            .commit()
                            .join()));
        }
    }

    @Test
    void anImpossibleTransactionIsRefusedWithItsCause() {
        try (var hosts = start(1)) {
            PaxosHost<Accounts> host = hosts.host(1);
            host.submit(add(ANN, 10)).join();
            Transaction many = host.transaction();
            IntStream.rangeClosed(0, Transaction.COMMANDS_MAX).forEach(i -> many.add(get(ANN)));

            assertRefused(Reason.INVALID, "no command", host.transaction());
            assertRefused(
                    Reason.INVALID,
                    "group 9 does not exist",
                    host.transaction().add(get(ANN)).add(9, sum()));
            assertRefused(Reason.TOO_LARGE, "16385 commands", many);
            assertRefused(
                    Reason.TOO_LARGE, "bytes", host.transaction().add(get(ANN)).add(2, new byte[2 << 20]));
            assertRefused(Reason.INVALID, "is invalid", transfer(host, ANN, Accounts.nameIn("invalid", HIGH), 1));
            assertRefused(Reason.INVALID, "is invalid", transfer(host, ANN, Accounts.nameIn("invalid", LOW), 1));
            assertRefused(
                    Reason.INVALID,
                    "another group",
                    host.transaction().add(get(ANN)).add(2, get(AMY)));
            assertThrows(
                    IllegalArgumentException.class, () -> host.transaction().add(sum()));
            assertEquals(10, balance(host, ANN));
        }
    }

    @Test
    void aMachineWithoutACheckRefusesTransactions() {
        try (var hosts = TestHostCluster.builder(group -> new KeyedCounters())
                .hosts(1)
                .groups(2)
                .start()) {
            assertRefused(
                    Reason.INVALID,
                    "TransactionalStateMachine",
                    hosts.host(1).transaction().add(1, sum()));
        }
    }

    @Test
    void aMessageArrivesOnceAndARefusedOneReturns() throws Exception {
        try (var hosts = start(3)) {
            PaxosHost<Accounts> host = hosts.host(1);
            host.createGroupIfAbsent(7, TIMEOUT).join();
            host.submit(add(ANN, 1_000)).join();
            List<String> targets =
                    List.of(BOB, AMY, "7", "8", Accounts.nameIn("closed", HIGH), Accounts.nameIn("invalid", HIGH));
            for (int i = 0; i < 20; i++) {
                targets.forEach(target -> host.submit(send(ANN, 1, target)).join());
            }

            hosts.await("all messages end", () -> balance(host, ANN) == 940 && balance(host, BOB) == 20);
            hosts.await(
                    "the outboxes are empty",
                    () -> host.groups().stream()
                            .noneMatch(group ->
                                    Internals.rulesOf(group.node()).exchange().hasWork()));
            assertEquals(
                    List.of(940L, 20L, 20L),
                    Stream.of(ANN, AMY, BOB).map(name -> balance(host, name)).toList());
            assertEquals(Collections.nCopies(20, "add treasury 1"), entriesOf(host, 7));
            assertEquals(Collections.nCopies(20, "add " + BOB + " 1"), entriesOf(host, 2));
        }
    }

    @Test
    void aGroupWithoutHashSlotsGetsItsRefundsItself() {
        for (int groupsWithKeys : List.of(0, 1)) {
            try (var hosts = TestHostCluster.builder(group -> new Accounts())
                    .hosts(1)
                    .groups(groupsWithKeys)
                    .start()) {
                hosts.host(1).createGroupIfAbsent(7, TIMEOUT).join();
                ReplicatedLog tenant = hosts.host(1).log(7);
                tenant.submit(add(ANN, 10)).join();

                assertEquals(7, balanceIn(tenant.submit(send(ANN, 3, "closed")).join()));
                hosts.await(
                        "the refund", () -> balanceIn(tenant.submit(get(ANN)).join()) == 10);
            }
        }
    }

    @Test
    void oneLogDeliversItsOwnMessages() {
        try (var cluster = TestCluster.of(3, Accounts::new)) {
            PaxosNode node = cluster.leader();
            node.submit(add(ANN, 10)).join();
            for (String target : List.of(BOB, "closed", "invalid", "1", "2", BOB)) {
                node.submit(send(ANN, 1, target)).join();
            }

            cluster.await(
                    "the outbox is empty",
                    () -> !Internals.rulesOf(node).exchange().hasWork());
            assertEquals(
                    List.of(7L, 2L, 1L),
                    Stream.of(ANN, BOB, "treasury")
                            .map(name -> balanceIn(node.submit(get(name)).join()))
                            .toList());
        }
    }

    /** Group 2 hangs in its check, so the coordinator keeps its lock. */
    @Test
    void aCommandAndAReadWaitForALockAndKeepTheirOrder() throws Exception {
        CountDownLatch isChecking = new CountDownLatch(1);
        CountDownLatch mayVote = new CountDownLatch(1);
        IntFunction<Accounts> machines = group -> new Accounts() {
            @Override
            public Optional<String> check(List<byte[]> commands) {
                if (group == 2) {
                    isChecking.countDown();
                    awaitUninterruptibly(mayVote);
                }
                return super.check(commands);
            }
        };
        try (var hosts = TestHostCluster.builder(machines).hosts(1).groups(2).start()) {
            PaxosHost<Accounts> host = hosts.host(1);
            host.submit(add(ANN, 10)).join();
            CompletableFuture<TransactionOutcome> payment =
                    transfer(host, ANN, BOB, 10).commit(TIMEOUT);
            isChecking.await();

            PaxosNode node = hosts.leader(1).node();
            long slot = node.status().applied();
            CompletableFuture<ReadResult<byte[]>> read = host.query(ReadLevel.LINEARIZABLE, get(ANN));
            CompletableFuture<ReadResult<byte[]>> total = host.log(1).query(ReadLevel.LINEARIZABLE, sum());
            List<CompletableFuture<byte[]>> later =
                    List.of(host.submit(add(ANN, 1)), host.submit(get(ANN)), node.submit(get(ANN)));
            hosts.await("the commands meet the lock", () -> node.status().applied() > slot);
            assertEquals(0, balance(host, AMY));
            assertTrue(node.catchUp().join().slot() > slot);
            assertTrue(node.reader().end().join().slot() > slot);
            assertEquals(
                    10, balanceIn(host.query(ReadLevel.LOCAL, get(ANN)).join().value()));
            assertFalse(read.isDone() || total.isDone() || later.stream().anyMatch(CompletableFuture::isDone));
            mayVote.countDown();

            assertTrue(payment.join().isCommitted());
            assertEquals(balanceIn(later.get(0).join()), balanceIn(later.get(1).join()));
            assertEquals(1, balance(host, ANN));
            assertTrue(Stream.of(
                            read.join().value(),
                            total.join().value(),
                            later.get(2).join())
                    .allMatch(result -> balanceIn(result) >= 0));
        }
    }

    /** A {@link ReplicatedLog} promises the order of its calls, so only the commands of a key may overtake. */
    @Test
    void aNumberedGroupAndALocalReplicaKeepTheOrderOfAllKeysBehindALock() throws Exception {
        CountDownLatch isChecking = new CountDownLatch(1);
        CountDownLatch mayDecide = new CountDownLatch(1);
        IntFunction<Accounts> machines = group -> new Accounts() {
            @Override
            public Optional<String> check(List<byte[]> commands) {
                if (Arrays.equals(commands.get(0), add(BOB, 10))) {
                    isChecking.countDown();
                    awaitUninterruptibly(mayDecide);
                }
                return super.check(commands);
            }
        };
        try (var hosts = TestHostCluster.builder(machines).hosts(1).groups(2).start()) {
            PaxosHost<Accounts> host = hosts.host(1);
            PaxosNode node = hosts.leader(1).node();
            host.submit(add(ANN, 10)).join();
            assertEquals(
                    List.of(10L, 0L),
                    balancesIn(transfer(host, ANN, BOB, 0).commit().join()));
            CompletableFuture<TransactionOutcome> payment =
                    transfer(host, ANN, BOB, 10).commit(TIMEOUT);
            isChecking.await();

            List<CompletableFuture<byte[]>> waiting = new ArrayList<>();
            try {
                waiting.add(host.submit(add(ANN, 1)));
                assertEquals(5, balanceIn(host.submit(add(AMY, 5)).join()));
                for (ReplicatedLog log : List.of(host.log(1), node)) {
                    long slot = node.status().applied();
                    waiting.addAll(List.of(log.submit(add(ANN, 1)), log.submit(add(AMY, 1))));
                    hosts.await(
                            "the commands reach the log", () -> node.status().applied() > slot);
                }
                assertEquals(5, balance(host, AMY));
                assertFalse(waiting.stream().anyMatch(CompletableFuture::isDone));
            } finally {
                mayDecide.countDown();
            }

            assertTrue(payment.join().isCommitted());
            waiting.forEach(CompletableFuture::join);
            assertEquals(List.of(3L, 7L), List.of(balance(host, ANN), balance(host, AMY)));
        }
    }

    private static void awaitUninterruptibly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void moneyIsKeptThroughConflictsSplitsAndKills() throws Exception {
        try (var hosts = start(3)) {
            PaxosHost<Accounts> host = hosts.host(1);
            List<String> accounts = IntStream.range(0, 8)
                    .mapToObj(eighth -> Accounts.nameIn("a", new HashSlotRange(2_048 * eighth, 2_048)))
                    .toList();
            accounts.forEach(account -> host.submit(add(account, 10_000)).join());
            AtomicBoolean isDone = new AtomicBoolean();
            List<CompletableFuture<Void>> clients = IntStream.range(0, 3)
                    .mapToObj(seed -> CompletableFuture.runAsync(
                            () -> pay(host, accounts, new SplittableRandom(seed), isDone),
                            task -> new Thread(task).start()))
                    .toList();

            hosts.host(2).splitUntil(4, TIMEOUT);
            for (int victim : List.of(2, 3)) {
                hosts.kill(hosts.host(victim));
                assertTrue(transfer(host, accounts.get(0), accounts.get(7), 1)
                        .commit(TIMEOUT)
                        .join()
                        .isCommitted());
                hosts.start(victim).awaitReady(TIMEOUT);
            }
            isDone.set(true);
            clients.forEach(CompletableFuture::join);

            hosts.await("all messages arrive", () -> {
                Transaction audit = host.transaction();
                accounts.forEach(account -> audit.add(get(account)));
                return balancesIn(audit.commit(TIMEOUT).join()).stream()
                                .mapToLong(Long::longValue)
                                .sum()
                        == 80_000;
            });
            hosts.awaitEqualState();
        }
    }

    private static void pay(PaxosHost<?> host, List<String> accounts, SplittableRandom random, AtomicBoolean isDone) {
        while (!isDone.get()) {
            String from = accounts.get(random.nextInt(accounts.size()));
            String to = accounts.get(random.nextInt(accounts.size()));
            if (random.nextBoolean()) {
                TransactionOutcome outcome =
                        transfer(host, from, to, 1).commit(TIMEOUT).join();
                assertTrue(outcome.isCommitted(), outcome.toString());
            } else {
                var _ = host.forKey(from).execute(send(from, 1, to), TIMEOUT).join();
            }
        }
    }
}
