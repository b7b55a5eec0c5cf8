// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Accounts.add;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.Entry;
import io.paxos.model.HashSlotRange;
import io.paxos.testing.TestHostCluster;
import io.paxos.transaction.Transaction;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three real hosts whose replicas are dormant, and would keep running for ten minutes after a wake. */
@Tag("slow")
@Timeout(240)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DormantScansTest {
    private static final int GROUPS = 32;
    private static final int HASH_SLOTS_PER_GROUP = 16_384 / GROUPS;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** The first group starts with its host, and the slow check starts one more from time to time. */
    private static final int RUNNING_MAX = GROUPS / 4;

    private final Set<Integer> applied = ConcurrentHashMap.newKeySet();
    private volatile Duration dormantAfter = Duration.ofMillis(500);
    private volatile IntFunction<Accounts> machines = group -> new Accounts();
    private TestHostCluster<Accounts> hosts;

    @BeforeAll
    void start() {
        hosts = TestHostCluster.<Accounts>builder(group -> machines.apply(group))
                .groups(GROUPS)
                .timeout(TIMEOUT)
                .configure(host -> host.dormantAfter(dormantAfter).commitTime(true))
                .start();
        Transaction first = hosts.host(1).transaction().add(add(accountIn(2), 9));
        assertTrue(first.add(add(accountIn(3), 9)).commit(TIMEOUT).join().isCommitted());
        awaitRunningAtMost(0);
        restartAll(Duration.ofMinutes(10));
    }

    @AfterAll
    void close() {
        hosts.close();
    }

    private void awaitRunningAtMost(int replicas) {
        hosts.await(
                "the replicas are dormant",
                () -> hosts.hosts().stream()
                        .allMatch(host -> Internals.dormantGroupsOf(host).size() >= GROUPS - replicas
                                && host.runningGroups().size() <= replicas));
    }

    private static String accountIn(int group) {
        return Accounts.nameIn("a", new HashSlotRange((group - 1) * HASH_SLOTS_PER_GROUP, HASH_SLOTS_PER_GROUP));
    }

    @Test
    @Order(1)
    void aBackupClosesItsReplicasAgainOnAllHosts(@TempDir Path target) throws Exception {
        assertEquals(
                GROUPS,
                hosts.host(1).backup(target.resolve("backup")).coveredGroups().size());

        awaitRunningAtMost(RUNNING_MAX);
    }

    @Test
    @Order(2)
    void aTransactionTakesNoLockBeforeItsGroupsRun() {
        int payee = Internals.dormantGroupsOf(hosts.host(1)).stream()
                .filter(group -> group > 2 && isDormantEverywhere(group))
                .findFirst()
                .orElseThrow();
        var isStarting = new CompletableFuture<Boolean>();
        var mayStart = new CompletableFuture<Boolean>();
        machines = group -> {
            if (group == payee) {
                isStarting.complete(true);
                mayStart.join();
            }
            return new Accounts();
        };
        Transaction transfer = hosts.host(1).transaction().add(add(accountIn(2), -1));
        var outcome = transfer.add(add(accountIn(payee), 1)).commit(TIMEOUT);
        try {
            isStarting.join();
            for (int i = 0; i < 3; i++) { // A lock would delay or refuse these commands.
                hosts.host(1).submit(add(accountIn(2), 1)).join();
            }
            assertEquals(
                    12,
                    Accounts.balanceIn(
                            hosts.host(1).submit(add(accountIn(2), 0)).join()));
        } finally {
            mayStart.complete(true);
        }

        assertTrue(outcome.join().isCommitted());
    }

    private boolean isDormantEverywhere(int group) {
        return hosts.hosts().stream()
                .allMatch(host -> Internals.dormantGroupsOf(host).contains(group));
    }

    @Test
    @Order(3)
    void aReadOfAllGroupsPassesAlthoughItsWakesAddSlots() {
        assertEquals(
                GROUPS,
                hosts.host(2).queryAll(Accounts.sum(), TIMEOUT).join().values().size());
    }

    private void restartAll(Duration unused) {
        hosts.hosts().forEach(hosts::stop);
        machines = group -> new Accounts();
        dormantAfter = unused;
        hosts.startAll();
    }

    @Test
    @Order(4)
    void aWriteToEachGroupIsNoScanEvenForAFollowerThatStartsLate() throws InterruptedException {
        makeAllDormant();

        IntStream.rangeClosed(1, GROUPS)
                .mapToObj(group -> hosts.host(1).log(group).submit(add(accountIn(group), 1), TIMEOUT))
                .toList()
                .forEach(CompletableFuture::join);

        assertAllKeepRunning();
    }

    /** The payer's group refuses each transfer. So the other groups get no part, as while the transfers wait. */
    @Test
    @Order(5)
    void groupsThatWakeForTransactionsAreNoScan() throws InterruptedException {
        makeAllDormant();
        hosts.host(1).log(1).submit(add(accountIn(1), 1), TIMEOUT).join();

        var outcomes = IntStream.rangeClosed(2, GROUPS)
                .mapToObj(group -> hosts.host(1)
                        .transaction()
                        .add(add(accountIn(1), -1_000))
                        .add(add(accountIn(group), 1_000))
                        .commit(TIMEOUT))
                .toList();

        outcomes.forEach(outcome -> assertFalse(outcome.join().isCommitted()));
        assertAllKeepRunning();
    }

    private void makeAllDormant() {
        restartAll(Duration.ofMillis(500));
        awaitRunningAtMost(0);
        restartAll(Duration.ofMinutes(10));
    }

    private void assertAllKeepRunning() throws InterruptedException {
        BooleanSupplier allRun = () ->
                hosts.hosts().stream().allMatch(host -> host.runningGroups().size() == GROUPS);
        hosts.await("all replicas run", allRun);

        TimeUnit.SECONDS.sleep(2); // The replicas of a scan close after two election timeouts.
        assertTrue(allRun.getAsBoolean());
    }

    @Test
    @Order(6)
    void theFirstUpgradedHostReportsATenantWhoseNewReleaseFails() {
        restartAll(Duration.ofMillis(500));
        awaitRunningAtMost(0);
        hosts.stop(hosts.host(3));

        PaxosHost<Accounts> upgraded = hosts.start(3, group -> group == 1 ? new Accounts() : tenant(group), host -> {});
        upgraded.awaitReady(TIMEOUT);

        assertTrue(applied.contains(2), "the replay has preceded the readiness: " + applied);
        hosts.await("n3 reports group 2", () -> upgraded.failedGroups().containsKey(2));
    }

    private Accounts tenant(int group) {
        return new Accounts() {
            @Override
            public int release() {
                return 2;
            }

            @Override
            public byte[] apply(Entry entry) {
                applied.add(group);
                throw new IllegalStateException("unknown field");
            }
        };
    }
}
