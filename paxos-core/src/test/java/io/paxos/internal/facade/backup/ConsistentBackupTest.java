// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.backup;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Accounts;
import io.paxos.Backup;
import io.paxos.BackupListener;
import io.paxos.BackupReport;
import io.paxos.Internals;
import io.paxos.NodeStatus;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.StoredAccounts;
import io.paxos.Transfers;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.internal.facade.routed.TransactionListing;
import io.paxos.internal.host.backup.BackupManifest;
import io.paxos.internal.host.placement.PlacementCodec;
import io.paxos.internal.host.placement.PlacementPlanner;
import io.paxos.internal.host.placement.Plan;
import io.paxos.model.HashSlotRange;
import io.paxos.testing.TestHostCluster;
import io.paxos.testing.TestHostClusterBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Backups of all groups at one time, and the clusters that are restored from them. */
@Tag("slow")
@Timeout(180)
class ConsistentBackupTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final BackupListener LISTENER = new BackupListener() {};
    private static final String ANN = Accounts.nameIn("ann", new HashSlotRange(0, 2_000));
    private static final String BOB = Accounts.nameIn("bob", new HashSlotRange(12_000, 4_000));

    @TempDir
    Path home;

    private static <M extends StateMachine> TestHostClusterBuilder<M> twoGroups(IntFunction<M> machines) {
        return TestHostCluster.builder(machines).hosts(1).groups(2).configure(builder -> builder.commitTime(true));
    }

    private static <M extends StateMachine> TestHostCluster<M> restoring(IntFunction<M> machines) {
        TestHostCluster<M> next = TestHostCluster.builder(machines)
                .hosts(1)
                .groups(2)
                .configure(builder -> builder.restoring(true))
                .build();
        PaxosHost<M> host = next.start(1);
        next.await("the groups are planned", () -> !host.layout().groups().isEmpty());
        return next;
    }

    /** Restores without force, and returns once all transactions and messages have ended. */
    private static <M extends StateMachine> TestHostCluster<M> restore(Path backup, IntFunction<M> machines)
            throws Exception {
        TestHostCluster<M> next = restoring(machines);
        next.host(1).restoreStoppedGroups(backup, LISTENER, TIMEOUT);
        next.await("all transactions and messages end", () -> {
            TransactionListing all =
                    RunningServers.of(next.host(1)).listTransactions(TIMEOUT).join();
            return all.uncoveredGroups().isEmpty()
                    && all.transactions().isEmpty()
                    && all.outboxes().isEmpty();
        });
        return next;
    }

    private static long totalOf(PaxosHost<?> host) {
        return host.queryAll(Accounts.sum(), TIMEOUT).join().values().stream()
                .mapToLong(Accounts::balanceIn)
                .sum();
    }

    @Test
    void oneHostBacksUpAllGroupsUnderLoadAfterASplitAndThroughAKill() throws Exception {
        try (var hosts = twoGroups(group -> new Accounts()).hosts(5).start();
                var transfers = new Transfers(hosts.host(1), true)) {
            PaxosHost<Accounts> host = hosts.host(1);
            host.splitGroup(1, TIMEOUT);
            hosts.move(2, 3, 4, 5);
            List<String> warnings = new ArrayList<>();
            host.backupConsistently(home.resolve("first"), LISTENER);
            BackupReport second = host.backupConsistently(home.resolve("second"), new BackupListener() {
                @Override
                public void groupBegins(int group) {
                    if (group == 2 && warnings.isEmpty()) {
                        hosts.kill(hosts.host(3));
                    }
                }

                @Override
                public void warning(String text) {
                    warnings.add(text);
                }
            });

            assertEquals(List.of(1, 2, 3), second.coveredGroups());
            assertTrue(warnings.get(0).contains("cannot back up group 2 on n3"), warnings::toString);
            assertEquals(
                    second.files(), Backup.verifyGroups(home.resolve("second")).files());
            assertTrue(transfers.count() > 0);
        }
        for (String name : List.of("first", "second")) {
            try (var next = restore(home.resolve(name), group -> new Accounts())) {
                assertEquals(Transfers.TOTAL, totalOf(next.host(1)));
            }
        }
    }

    @Test
    void transactionsAuditsAndBackupsWorkThroughAWitnessWhileAFullHostIsDown() throws Exception {
        Path backup = home.resolve("backup");
        try (var hosts = twoGroups(group -> new Accounts()).hosts(3).witness(3).start();
                var transfers = new Transfers(hosts.host(3), false)) {
            PaxosHost<Accounts> witness = hosts.host(3);
            witness.splitGroup(1, TIMEOUT);
            assertEquals(Transfers.TOTAL, totalOf(witness));

            hosts.kill(hosts.host(2));
            long before = transfers.count();
            hosts.await("the transfers continue", () -> transfers.count() > before + 10);
            assertEquals(Transfers.TOTAL, totalOf(witness));
            witness.backupConsistently(backup, LISTENER);
        }
        try (var next = restore(backup, group -> new Accounts())) {
            assertEquals(Transfers.TOTAL, totalOf(next.host(1)));
        }
    }

    @Test
    void theFilesEndAtTheTimeAlthoughSnapshotsAreDueMeanwhile() throws Exception {
        Path backup = home.resolve("backup");
        try (var hosts = twoGroups(group -> new Accounts())
                .configure(builder -> builder.eachReplica(replica -> replica.snapshotEveryBytes(1 << 10)))
                .start()) {
            PaxosHost<Accounts> host = hosts.host(1);
            host.submit(Accounts.add(BOB, 5)).join();
            host.backupConsistently(backup, new BackupListener() {
                @Override
                public void groupBegins(int group) {
                    IntStream.range(0, 200)
                            .forEach(later -> host.submit(Accounts.add(BOB, 1)).join());
                }
            });
            NodeStatus after = hosts.leader(2).node().status();
            hosts.await(
                    "snapshots resume",
                    () -> DetailedStatus.of(hosts.leader(2).node().status()).snapshotSlot() >= after.applied() - 100);
        }
        try (var next = restore(backup, group -> new Accounts())) {
            assertEquals(5, totalOf(next.host(1)));
        }
    }

    @Test
    void groupsThatHaveNeverHadACommandAreBackedUpAtTheFirstAttempt() throws Exception {
        Path backup = home.resolve("backup");
        List<String> warnings = new ArrayList<>();
        try (var hosts = twoGroups(group -> new Accounts()).start()) {
            PaxosHost<Accounts> host = hosts.host(1);
            host.submit(Accounts.add(BOB, 5)).join();
            host.createGroupIfAbsent(7, TIMEOUT).join();
            host.splitGroup(2, 11_000, TIMEOUT);

            host.backupConsistently(backup, new BackupListener() {
                @Override
                public void warning(String text) {
                    warnings.add(text);
                }
            });
        }

        assertEquals(List.of(), warnings);
        try (var next = restore(backup, group -> new Accounts())) {
            assertEquals(5, totalOf(next.host(1)));
        }
    }

    @Test
    void aSplitAndATenantThatWaitForADeadHostAreLeftOut() throws Exception {
        Path backup = home.resolve("backup");
        try (var hosts = twoGroups(group -> new Accounts()).hosts(3).start()) {
            PaxosHost<Accounts> host = hosts.host(1);
            host.submit(Accounts.add(BOB, 5)).join();
            Plan split = new PlacementPlanner(Internals.runtimeOf(host).placement()).splitGroup(2, 11_000);
            hosts.kill(hosts.host(3));
            order(host, split);
            order(host, new PlacementPlanner(Internals.runtimeOf(host).placement()).createGroup(7));

            assertEquals(
                    List.of(1, 2), host.backupConsistently(backup, LISTENER).coveredGroups());
            assertEquals(
                    Set.of(1, 2, 3, 7),
                    Internals.runtimeOf(host).placement().groups().keySet());
            hosts.await(
                    "the health names the way out",
                    () -> host.health().reasons().stream()
                            .anyMatch(reason -> reason.endsWith(
                                    "on [n3]; start the hosts that are down, or run group split with --cancel")));
        }
        try (var next = restore(backup, group -> new Accounts())) {
            assertEquals(5, totalOf(next.host(1)));
        }
    }

    /** Stores a plan that was made while all hosts seemed to run. */
    private static void order(PaxosHost<?> host, Plan plan) throws InterruptedException {
        RunningServers.of(host).placementNode().submitAndWait(PlacementCodec.encode(plan), TIMEOUT);
    }

    @Test
    void keysThatASplitHasPausedAreRestoredWithTheParent() throws Exception {
        Path backup = home.resolve("backup");
        AtomicBoolean isFork = new AtomicBoolean();
        CompletableFuture<Boolean> isForking = new CompletableFuture<>();
        CompletableFuture<Boolean> isBackedUp = new CompletableFuture<>();
        IntFunction<Accounts> machines = group -> new Accounts() {
            @Override
            public Snapshot snapshot() {
                Snapshot captured = super.snapshot();
                return !isFork.get()
                        ? captured
                        : out -> {
                            isForking.complete(true);
                            isBackedUp.join();
                            captured.writeTo(out);
                        };
            }
        };
        try (var hosts = twoGroups(machines).start()) {
            PaxosHost<Accounts> host = hosts.host(1);
            host.submit(Accounts.add(BOB, 5)).join();
            isFork.set(true);
            order(host, new PlacementPlanner(Internals.runtimeOf(host).placement()).splitGroup(2, 11_000));
            try {
                isForking.join();
                isFork.set(false);
                assertTrue(Internals.rulesOf(hosts.leader(2).node())
                        .ranges()
                        .range()
                        .isSplitting());
                assertEquals(
                        List.of(1, 2), host.backupConsistently(backup, LISTENER).coveredGroups());
            } finally {
                isBackedUp.complete(true);
            }
        }
        try (var next = restore(backup, group -> new Accounts())) {
            next.host(1).submit(Accounts.add(BOB, 1)).join();
            assertEquals(6, totalOf(next.host(1)));
        }
    }

    @Test
    void aChildThatIsFoundedMeanwhileJoinsTheSameAttempt() throws Exception {
        Path backup = home.resolve("backup");
        AtomicReference<Runnable> duringSnapshot = new AtomicReference<>(() -> {});
        try (var hosts = ConsistentBackupTest.<Accounts>twoGroups(group -> new Accounts() {
                    @Override
                    public Snapshot snapshot() {
                        Snapshot captured = super.snapshot();
                        return out -> {
                            if (group == 1) {
                                duringSnapshot.get().run();
                            }
                            captured.writeTo(out);
                        };
                    }
                })
                .start()) {
            PaxosHost<Accounts> host = hosts.host(1);
            host.submit(Accounts.add(BOB, 5)).join();
            duringSnapshot.set(() -> assertDoesNotThrow(() -> host.splitGroup(2, TIMEOUT)));
            backUpInOneAttempt(host, TIMEOUT, () -> {});
        }
        try (var next = restore(backup, group -> new Accounts())) {
            assertEquals(List.of(1, 2, 3), next.host(1).groupNumbers().join());
            assertEquals(5, totalOf(next.host(1)));
        }
    }

    @Test
    void aGroupThatIsCreatedBeforeTheTimeIsNotLeftOut() throws Exception {
        CompletableFuture<Boolean> isPreparing = new CompletableFuture<>();
        CompletableFuture<Boolean> isCreated = new CompletableFuture<>();
        IntFunction<Accounts> machines = group -> new Accounts() {
            @Override
            public Snapshot snapshot() {
                Snapshot captured = super.snapshot();
                return out -> {
                    isPreparing.complete(true);
                    isCreated.join();
                    captured.writeTo(out);
                };
            }
        };
        try (var hosts = twoGroups(machines).start()) {
            PaxosHost<Accounts> host = hosts.host(1);
            host.submit(Accounts.add(ANN, 10)).join();
            var creation = isPreparing
                    .thenCompose(began -> host.createGroupIfAbsent(7, TIMEOUT))
                    .whenComplete((created, failed) -> isCreated.complete(true));

            BackupReport report = host.backupConsistently(home.resolve("backup"), LISTENER);

            creation.join();
            assertEquals(List.of(1, 2, 7), report.coveredGroups());
        }
    }

    @Test
    void aBackupThatOverlapsAnotherOneDoesNotDisturbIt() throws Exception {
        try (var hosts =
                twoGroups(group -> StoredAccounts.ROCKS.create(() -> {})).start()) {
            PaxosHost<?> host = hosts.host(1);
            var bank = StoredAccounts.CODECS.on(host, StoredAccounts::accountOf);
            bank.submit(BOB + " 5").join();
            backUpInOneAttempt(host, TIMEOUT, () -> {
                bank.submit(BOB + " 1").join();
                assertFails("holds an unfinished", () -> host.backupConsistently(home.resolve("backup"), LISTENER));
                assertDoesNotThrow(() -> host.backupConsistently(home.resolve("other"), LISTENER));
            });
        }
    }

    @Test
    void aReplicaKeepsItsSnapshotOnlyWhileTheLeaseIsRenewed() throws Exception {
        try (var hosts = twoGroups(group -> new Accounts())
                .configure(builder -> builder.eachReplica(replica -> replica.snapshotEveryBytes(1 << 10)))
                .start()) {
            PaxosHost<Accounts> host = hosts.host(1);
            PaxosNode replica = hosts.leader(2).node();
            Duration lease = Duration.ofSeconds(2);
            backUpInOneAttempt(host, lease, () -> {
                long kept = DetailedStatus.of(replica.status()).snapshotSlot();
                long endNanos = System.nanoTime() + lease.toNanos() * 3 / 2;
                while (System.nanoTime() - endNanos < 0) {
                    host.submit(Accounts.add(BOB, 1)).join();
                }
                assertEquals(kept, DetailedStatus.of(replica.status()).snapshotSlot());
            });

            Internals.localOf(replica)
                    .servedBackup
                    .prepare(7, Duration.ofMillis(200), TIMEOUT)
                    .join(); // Its host never calls again.
            long abandoned = replica.status().applied();
            hosts.await("snapshots resume", () -> {
                host.submit(Accounts.add(BOB, 1)).join();
                return DetailedStatus.of(replica.status()).snapshotSlot() > abandoned;
            });
        }
    }

    private void backUpInOneAttempt(PaxosHost<?> host, Duration lease, Runnable beforeGroupTwo) throws Exception {
        var listener = new BackupListener() {
            @Override
            public void groupBegins(int group) {
                if (group == 2) {
                    beforeGroupTwo.run();
                }
            }

            @Override
            public void warning(String text) {
                throw new AssertionError(text);
            }
        };
        BackupReport report =
                new ConsistentBackup(Internals.runtimeOf(host), listener, lease).write(home.resolve("backup"));
        assertEquals(report.files(), Backup.verifyGroups(home.resolve("backup")).files());
    }

    @Test
    void tenantsAreRestoredAndDeletedNumbersStayRetired() throws Exception {
        Path backup = home.resolve("backup");
        try (var hosts = twoGroups(group -> new Accounts()).start()) {
            PaxosHost<Accounts> host = hosts.host(1);
            host.createGroupIfAbsent(7, TIMEOUT).join();
            host.createGroupIfAbsent(8, TIMEOUT).join();
            host.deleteGroup(8, TIMEOUT).join();
            host.submit(Accounts.add(ANN, 10)).join();
            host.log(7).submit(Accounts.add("treasury", 1), TIMEOUT).join();
            host.submit(Accounts.send(ANN, 3, "7")).join();
            host.backupConsistently(backup, LISTENER);
        }
        try (var next = restore(backup, group -> new Accounts())) {
            PaxosHost<Accounts> host = next.host(1);
            assertEquals(List.of(1, 2, 7), host.groupNumbers().join());
            assertEquals(
                    4,
                    Accounts.balanceIn(host.log(7)
                            .query(ReadLevel.LINEARIZABLE, Accounts.sum())
                            .join()
                            .value()));
            assertThrows(
                    CompletionException.class,
                    () -> host.createGroupIfAbsent(8, TIMEOUT).join());
        }
    }

    @ParameterizedTest
    @EnumSource(StoredAccounts.class)
    void storesAreBackedUpWithTheirLogUpToTheTime(StoredAccounts store) throws Exception {
        Path backup = home.resolve("backup");
        Instant before;
        try (var hosts = twoGroups(group -> store.create(() -> {})).start()) {
            var bank = StoredAccounts.CODECS.on(hosts.host(1), StoredAccounts::accountOf);
            assertTrue(bank.transaction()
                    .add(ANN + " 7")
                    .add(BOB + " 3")
                    .commit(TIMEOUT)
                    .join()
                    .isCommitted());
            hosts.host(1).backupConsistently(backup, new BackupListener() {
                @Override
                public void groupBegins(int group) {
                    bank.submit(BOB + " 100").join();
                }
            });
            before = BackupManifest.in(backup).time();
        }
        try (var next = restore(backup, group -> store.create(() -> {}))) {
            var bank = StoredAccounts.CODECS.on(next.host(1), StoredAccounts::accountOf);
            assertEquals(
                    List.of(7L, 3L),
                    List.of(
                            bank.submit(ANN + " 0").join(),
                            bank.submit(BOB + " 0").join()));
            assertTrue(next.host(1).presentTime().isAfter(before));
        }
    }

    @Test
    void mixedIncompleteOrDamagedDirectoriesAreRefusedBeforeAnyGroupIsRestored() throws Exception {
        Path first = home.resolve("first");
        Path second = home.resolve("second");
        try (var hosts = twoGroups(group -> new Accounts()).start();
                var next = restoring(group -> new Accounts())) {
            PaxosHost<Accounts> host = hosts.host(1);
            assertTrue(host.transaction()
                    .add(Accounts.add(ANN, 1))
                    .add(Accounts.add(BOB, 1))
                    .commit(TIMEOUT)
                    .join()
                    .isCommitted());
            host.backupConsistently(first, LISTENER);
            host.backupConsistently(second, LISTENER);
            assertFails("is not empty", () -> host.backupConsistently(home, LISTENER));
            assertFails("holds a consistent backup", () -> host.backupConsistently(first, LISTENER));
            assertFails("holds a consistent backup", () -> host.backup(first));
            assertFails("--force", () -> host.restoreGroup(1, first, LISTENER, TIMEOUT));
            assertFails("contains the consistent backup " + first, () -> Backup.verifyGroups(home));
            assertFails(
                    "contains the consistent backup",
                    () -> next.host(1).restoreStoppedGroups(home, LISTENER, TIMEOUT, true));

            Executable restoreFirst = () -> next.host(1).restoreStoppedGroups(first, LISTENER, TIMEOUT);

            Path file = first.resolve("group-2-n1.backup");
            Files.delete(file);
            assertFails("lacks the file of group 2", restoreFirst);
            Files.copy(second.resolve(file.getFileName()), file);
            assertFails("does not belong to the consistent backup", restoreFirst);
            assertFails("does not belong to the consistent backup", () -> Backup.verifyGroups(first));
            Files.writeString(first.resolve("manifest"), "deleted 9\n", StandardOpenOption.APPEND);
            assertFails("is damaged", restoreFirst);
            Files.move(first.resolve("manifest"), first.resolve("manifest.new"));
            assertFails("holds an unfinished", () -> Backup.verifyGroups(first));
            assertFails("holds an unfinished", restoreFirst);
            Files.delete(first.resolve("manifest.new"));
            assertFails("has no manifest", restoreFirst);
            assertFails("--force", restoreFirst);

            next.host(1).restoreGroup(1, first, LISTENER, TIMEOUT, true);
            assertFails("--force", () -> next.host(1).restoreStoppedGroups(second, LISTENER, TIMEOUT));
        }
    }

    @Test
    void withoutCommitTimeTheBackupNamesTheSetting() {
        try (var hosts = TestHostCluster.<Accounts>builder(group -> new Accounts())
                .hosts(1)
                .groups(2)
                .start()) {
            assertFails("commitTime(true)", () -> hosts.host(1).backupConsistently(home.resolve("backup"), LISTENER));
            assertFalse(Files.exists(home.resolve("backup")));
        }
    }

    private static void assertFails(String text, Executable call) {
        String message = assertThrows(Exception.class, call).getMessage();
        assertTrue(message.contains(text), message);
    }
}
