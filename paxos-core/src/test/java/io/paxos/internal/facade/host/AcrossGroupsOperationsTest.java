// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import static io.paxos.Accounts.add;
import static io.paxos.Accounts.balanceIn;
import static io.paxos.Accounts.get;
import static io.paxos.Accounts.send;
import static io.paxos.Accounts.sum;
import static io.paxos.internal.group.exchange.ExchangeLimits.STANDARD;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Accounts;
import io.paxos.BackupListener;
import io.paxos.GroupLayout;
import io.paxos.Internals;
import io.paxos.Metric;
import io.paxos.PaxosHost;
import io.paxos.ReadLevel;
import io.paxos.SumStore;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.routed.TransactionListing;
import io.paxos.internal.facade.routed.TransactionListing.CoordinatorState;
import io.paxos.internal.facade.routed.TransactionListing.ListedLock;
import io.paxos.internal.host.agent.DormantReplicas;
import io.paxos.internal.host.backup.RestoreSource;
import io.paxos.model.Entry;
import io.paxos.model.GroupMessage;
import io.paxos.model.HashSlotRange;
import io.paxos.model.HashSlots;
import io.paxos.testing.TestHostCluster;
import io.paxos.testing.TestHostClusterBuilder;
import io.paxos.transaction.Transaction;
import io.paxos.transaction.TransactionOutcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** What operators see of transactions and messages, and what restores do to them. */
@Tag("slow")
@Timeout(120)
class AcrossGroupsOperationsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final BackupListener LISTENER = new BackupListener() {};
    private static final String ANN = Accounts.nameIn("ann", new HashSlotRange(0, 2_000));
    private static final String AMY = Accounts.nameIn("amy", new HashSlotRange(2_000, 500));
    private static final String BOB = Accounts.nameIn("bob", new HashSlotRange(6_000, 4_000));
    private static final String CAT = Accounts.nameIn("cat", new HashSlotRange(12_000, 4_000));

    /** Group 3 hangs in its check until this is complete. */
    private final CompletableFuture<Boolean> mayVote = new CompletableFuture<>();

    @TempDir
    Path home;

    /** The long election timeout lets a coordinator wait ten seconds for a vote. */
    private TestHostClusterBuilder<Accounts> threeGroups() {
        IntFunction<Accounts> machines = group -> new Accounts() {
            @Override
            public Optional<String> check(List<byte[]> commands) {
                if (group == 3) {
                    mayVote.join();
                }
                return super.check(commands);
            }
        };
        return TestHostCluster.builder(machines)
                .hosts(1)
                .groups(3)
                .configure(builder -> builder.eachReplica(
                        replica -> replica.electionTimeout(Duration.ofMillis(300), Duration.ofSeconds(2))));
    }

    private static long balance(PaxosHost<?> host, String account) {
        return balanceIn(host.query(ReadLevel.LINEARIZABLE, get(account)).join().value());
    }

    private static double metric(PaxosHost<?> host, String key) {
        return host.metrics().all().stream()
                .filter(metric -> metric.key().equals("paxos." + key))
                .mapToDouble(Metric::value)
                .findFirst()
                .orElse(Double.NaN);
    }

    private static List<ListedLock> oldLocks(PaxosHost<?> host) {
        return RunningServers.of(host).listTransactions(TIMEOUT).join().locks();
    }

    private static void awaitNothingOpen(TestHostCluster<?> hosts) {
        hosts.await("all transactions and messages end", () -> {
            TransactionListing all =
                    RunningServers.of(hosts.host(1)).listTransactions(TIMEOUT).join();
            return all.transactions().isEmpty() && all.outboxes().isEmpty();
        });
    }

    private static void assertNeedsForce(Executable restore) {
        String message = assertThrows(IllegalArgumentException.class, restore).getMessage();
        assertTrue(message.contains("applied in only some groups") && message.contains("--force"), message);
    }

    /** Returns once groups 1 and 2 have locks, and a message to group 3 waits in group 1. */
    private static CompletableFuture<TransactionOutcome> beginPayment(TestHostCluster<Accounts> hosts) {
        PaxosHost<Accounts> host = hosts.host(1);
        host.submit(add(ANN, 10)).join();
        CompletableFuture<TransactionOutcome> payment = host.transaction()
                .add(add(ANN, -3))
                .add(add(BOB, 1))
                .add(add(CAT, 2))
                .commit(TIMEOUT);
        hosts.await("both groups have a lock", () -> metric(host, "groups.locks") == 2);
        host.submit(send(AMY, 5, CAT)).join();
        return payment;
    }

    /** Backs up groups 1 and 2 during a payment, and group 3 before it. The payment then commits. */
    private Path backUpDuringPayment(TestHostCluster<Accounts> hosts) throws Exception {
        Path backups = home.resolve("backups");
        hosts.host(1).submit(get(CAT)).join();
        hosts.host(1).backup(backups);
        try {
            CompletableFuture<TransactionOutcome> payment = beginPayment(hosts);
            for (int group : List.of(1, 2)) {
                hosts.leader(group).node().backup(backups.resolve("group-" + group + "-n1.backup"));
            }
            mayVote.complete(true);
            assertTrue(payment.join().isCommitted());
        } finally {
            mayVote.complete(true);
        }
        hosts.await("the message arrives", () -> balance(hosts.host(1), CAT) == 7);
        return backups;
    }

    @Test
    void aHangingGroupShowsInMetricsHealthAndTheListing() {
        try (var hosts = threeGroups().start()) {
            PaxosHost<Accounts> host = hosts.host(1);
            assertEquals(List.of(), HostMetrics.of(host.metrics()).acrossGroups());
            assertEquals(Double.NaN, metric(host, "group.locks.1"));
            assertEquals(
                    0,
                    RunningServers.of(host).resolveTransactions(1, 2, TIMEOUT).join());
            assertEquals(Optional.empty(), RunningServers.of(host).restoreRisk());
            try {
                CompletableFuture<TransactionOutcome> payment = beginPayment(hosts);
                hosts.await("the idle group's lock ages", () -> metric(host, "group.lock.age.2") >= 2);
                hosts.await("the coordinator's lock ages", () -> metric(host, "group.lock.age.1") >= 2);
                hosts.await("the message ages", () -> metric(host, "group.outbox.age.1") >= 1);

                TransactionListing listing = RunningServers.of(host)
                        .listTransactions(Duration.ofMillis(500))
                        .join();
                assertEquals(Set.of(3), listing.uncoveredGroups().keySet());
                assertEquals(
                        Set.of(
                                "1 " + List.of(HashSlots.of(ANN.getBytes(UTF_8))) + " 1 WAITING",
                                "2 " + List.of(HashSlots.of(BOB.getBytes(UTF_8))) + " 1 WAITING"),
                        listing.locks().stream()
                                .map(lock -> lock.group() + " " + lock.hashSlots() + " " + lock.coordinator() + " "
                                        + lock.coordinatorState())
                                .collect(Collectors.toSet()));
                assertEquals(List.of(3), listing.transactions().get(0).awaitedGroups());
                assertEquals(1, listing.outboxes().get(0).messages());
                assertEquals(1, metric(host, "group.transactions.open.1"));
                assertTrue(host.health().isReady());
                assertTrue(host.health().toString().contains("groups 1, 2: an old lock"), host.health()::toString);

                mayVote.complete(true);
                assertTrue(payment.join().isCommitted());
            } finally {
                mayVote.complete(true);
            }
            hosts.await(
                    "the figures return to 0",
                    () -> HostMetrics.of(host.metrics()).acrossGroups().stream()
                            .allMatch(each -> each.value() == (each.name().endsWith("committed") ? 1 : 0)));
        }
    }

    @Test
    void aStoppedTargetFillsTheOutbox() {
        try (var hosts = TestHostCluster.<Accounts>builder(group -> new Accounts())
                .hosts(3)
                .groups(2)
                .configure(builder -> builder.replicas(1).meteredGroupsMax(1))
                .start()) {
            PaxosHost<Accounts> host = hosts.host(2);
            hosts.stop(hosts.host(1));
            for (int sent = 0; sent < STANDARD.outboxMessagesMax(); sent += 1_024) {
                Stream.generate(() -> host.submit(send(CAT, 1, ANN)))
                        .limit(1_024)
                        .toList()
                        .forEach(CompletableFuture::join);
            }

            hosts.await("the outbox is full", () -> metric(host, "group.outbox.full.other") == 1);
            String health = host.health().toString();
            assertTrue(health.contains("group 2: the outbox is full"), health);
            assertTrue(host.isReady());
            assertTrue(RunningServers.of(host)
                    .listTransactions(TIMEOUT)
                    .join()
                    .outboxes()
                    .get(0)
                    .isFull());
        }
    }

    @Test
    void anOldMessageIsAReason() {
        var figures =
                new ExchangeFigures(0, 0, 0, 0, 1, ExchangeFigures.STUCK_MILLIS, 0, ExchangeFigures.NONE.totals());

        assertEquals(List.of("a message is stuck in the outbox; run transaction list"), figures.reasons());
    }

    @Test
    void aRestoreNeedsForceAndItsLocksEndOrCanBeResolved() throws Exception {
        try (var hosts = threeGroups().start()) {
            PaxosHost<Accounts> host = hosts.host(1);
            Path backups = backUpDuringPayment(hosts);
            assertNeedsForce(() -> host.restoreGroup(2, backups, LISTENER, TIMEOUT));
            assertEquals(1, balance(host, BOB));

            host.restoreGroup(2, backups, LISTENER, TIMEOUT, true);
            hosts.await("the lock is old", () -> !oldLocks(host).isEmpty());
            assertEquals(CoordinatorState.FORGOTTEN, oldLocks(host).get(0).coordinatorState());
            assertThrows(
                    IllegalArgumentException.class,
                    () -> RunningServers.of(host).resolveTransactions(2, 2, TIMEOUT));
            assertEquals(
                    1,
                    RunningServers.of(host).resolveTransactions(2, 1, TIMEOUT).join());
            assertEquals(0, balance(host, BOB));

            host.restoreGroup(2, backups, LISTENER, TIMEOUT, true);
            Transaction next = host.transaction().add(add(ANN, -4)).add(add(BOB, 4));
            assertTrue(next.commit(TIMEOUT).join().isCommitted());
            assertEquals(4, balance(host, BOB));

            host.restoreGroup(1, backups, LISTENER, TIMEOUT, true);
            awaitNothingOpen(hosts);
            assertEquals(7, balance(host, CAT));
        }
    }

    @Test
    void aDormantCoordinatorIsNotMissing() throws Exception {
        try (var hosts = threeGroups()
                .configure(builder -> builder.dormantAfter(Duration.ofMillis(1)))
                .start()) {
            PaxosHost<Accounts> host = hosts.host(1);
            host.restoreGroup(2, backUpDuringPayment(hosts), LISTENER, TIMEOUT, true);
            hosts.await("the lock is old", () -> !oldLocks(host).isEmpty());
            for (int group = 4; group <= 32; group++) { // With fewer groups, no replica becomes dormant.
                host.createGroupIfAbsent(group, TIMEOUT).join();
            }
            PaxosHost<Accounts> restarted = hosts.restart(host); // The backup has asked to keep group 1 running.
            DormantReplicas dormant = Internals.runtimeOf(restarted).core.dormant();
            hosts.await("the coordinator is dormant", () -> dormant.isUnusedEverywhere(1));

            assertEquals(CoordinatorState.FORGOTTEN, oldLocks(restarted).get(0).coordinatorState());
        }
    }

    @Test
    void aGroupFromABackupWithoutDataSendsNewMessages() throws Exception {
        mayVote.complete(true);
        try (var hosts = threeGroups().start()) {
            PaxosHost<Accounts> host = hosts.host(1);
            host.submit(get(ANN)).join();
            hosts.leader(1).node().backup(home.resolve("empty"));
            for (int i = 0; i < 20; i++) {
                host.submit(send(ANN, 1, BOB)).join();
            }
            hosts.await("the messages arrive", () -> balance(host, BOB) == 20);

            host.restoreGroup(1, home.resolve("empty"), LISTENER, TIMEOUT, true);
            host.submit(send(ANN, 1, BOB)).join();

            hosts.await("the next message arrives", () -> balance(host, BOB) == 21);
        }
    }

    @Test
    void aNewClusterNeedsForceAndContinuesTransactionsAndMessages() throws Exception {
        try (var old = threeGroups().start();
                var next = threeGroups()
                        .configure(builder -> builder.restoring(true))
                        .build()) {
            Path backups = backUpDuringPayment(old);
            old.kill(old.host(1));
            PaxosHost<Accounts> host = next.start(1);
            next.await("the groups are stopped", () -> host.layout().groups().size() == 3);

            assertNeedsForce(() -> host.restoreStoppedGroups(backups, LISTENER, TIMEOUT));
            assertNeedsForce(() -> host.restoreStoppedGroups(old.directory(1), LISTENER, TIMEOUT));
            assertNeedsForce(() -> host.restoreGroup(3, old.directory(1), LISTENER, TIMEOUT));
            assertNeedsForce(() -> host.restoreGroup(2, backups.resolve("group-2-n1.backup"), LISTENER, TIMEOUT));
            assertTrue(host.layout().groups().stream().allMatch(group -> group.state() == GroupLayout.State.STOPPED));
            host.restoreStoppedGroups(backups, LISTENER, TIMEOUT, true);

            next.await("the payment and the message arrive", () -> balance(host, CAT) == 7);
            assertEquals(List.of(7L, 1L), List.of(balance(host, ANN), balance(host, BOB)));
        }
    }

    @Test
    void theBackupOfAStoreShowsItsMessages() throws Exception {
        IntFunction<SumStore> machines = group -> new SumStore() {
            @Override
            public byte[] apply(Entry entry) {
                if (entry.command().length == 1) {
                    entry.send(GroupMessage.toGroup(2, new byte[2]));
                }
                return super.apply(entry);
            }
        };
        try (var hosts = TestHostCluster.builder(machines).hosts(1).groups(2).start()) {
            PaxosHost<SumStore> host = hosts.host(1);
            host.log(1).submit(new byte[2]).join();
            hosts.leader(1).node().backup(home.resolve("before"));
            host.log(1).submit(new byte[1]).join();
            hosts.await(
                    "the outbox is empty",
                    () -> !Internals.rulesOf(hosts.leader(1).node()).exchange().hasWork());
            hosts.leader(1).node().backup(home.resolve("after"));

            assertFalse(new RestoreSource(home.resolve("before")).usesExchange(1, warning -> {}));
            assertTrue(new RestoreSource(home.resolve("after")).usesExchange(1, warning -> {}));
            host.restoreGroup(1, home.resolve("after"), LISTENER, TIMEOUT, true);
            host.log(1).submit(new byte[1]).join();
            hosts.await(
                    "both messages arrive", () -> hosts.leader(2).stateMachine().sum() == 4);
        }
    }

    @Test
    void theLocksOfADeletedCoordinatorEndByThemselves() {
        try (var hosts = threeGroups().start()) {
            PaxosHost<Accounts> host = hosts.host(1);
            host.createGroupIfAbsent(7, TIMEOUT).join();
            host.log(7).submit(sum()).join();
            try {
                var _ = host.transaction()
                        .add(7, sum())
                        .add(2, sum())
                        .add(3, sum())
                        .commit(TIMEOUT);
                hosts.await("group 2 is locked", () -> metric(host, "group.locks.2") == 1);
                host.deleteGroup(7, TIMEOUT).join();
                hosts.await("the coordinator has stopped", () -> host.group(7).isEmpty());
            } finally {
                mayVote.complete(true);
            }

            hosts.await("the locks end", () -> metric(host, "group.locks.2") + metric(host, "group.locks.3") == 0);
            assertTrue(host.transaction()
                    .add(2, sum())
                    .add(3, sum())
                    .commit(TIMEOUT)
                    .join()
                    .isCommitted());
        }
    }

    /** Otherwise both groups would own the outbox, and each message would arrive twice. */
    @Test
    void onlyTheParentTakesABackupFromBeforeItsSplit() throws Exception {
        try (var hosts = threeGroups().start()) {
            PaxosHost<Accounts> host = hosts.host(1);
            Path backups = backUpDuringPayment(hosts);
            Path ofParent = backups.resolve("group-1-n1.backup");
            int child = host.splitGroup(1, 2_000, TIMEOUT);

            String refusal = assertThrows(
                            IllegalArgumentException.class,
                            () -> host.restoreGroup(child, ofParent, LISTENER, TIMEOUT, true))
                    .getMessage();
            assertEquals("the source holds group 1 of 3, not group 4 of 3", refusal);

            // Group 3 loses the message, so that only the restored parent has it.
            host.restoreGroup(3, backups, LISTENER, TIMEOUT, true);
            host.restoreGroup(1, ofParent, LISTENER, TIMEOUT, true);
            awaitNothingOpen(hosts);
            long payment = balance(host, ANN) == 7 ? 2 : 0; // It commits again if the backup has the vote of group 2.
            assertEquals(5 + payment, balance(host, CAT));
        }
    }
}
