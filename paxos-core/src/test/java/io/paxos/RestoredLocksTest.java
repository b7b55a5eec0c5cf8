// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Accounts.add;
import static io.paxos.Accounts.balanceIn;
import static io.paxos.Accounts.get;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.routed.TransactionListing;
import io.paxos.model.HashSlotRange;
import io.paxos.testing.TestHostCluster;
import io.paxos.transaction.TransactionOutcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Forced restores on a real host, of a lock that awaits the decision of group 2, and of the queue behind it. */
@Tag("slow")
@Timeout(120)
class RestoredLocksTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final BackupListener LISTENER = new BackupListener() {};
    private static final String ANN = Accounts.nameIn("ann", new HashSlotRange(0, 2_000));
    private static final String BOB = Accounts.nameIn("bob", new HashSlotRange(12_000, 4_000));

    private final CompletableFuture<Boolean> isDeciding = new CompletableFuture<>();
    private final CompletableFuture<Boolean> mayDecide = new CompletableFuture<>();

    @TempDir
    Path backups;

    private static CompletableFuture<TransactionOutcome> deposit(PaxosHost<?> host, long amount) {
        return host.transaction().add(add(ANN, amount)).add(add(BOB, amount)).commit(TIMEOUT);
    }

    private static void awaitNothingOpen(TestHostCluster<?> hosts) {
        hosts.await("all transactions and locks end", () -> {
            TransactionListing all =
                    RunningServers.of(hosts.host(1)).listTransactions(TIMEOUT).join();
            return all.uncoveredGroups().isEmpty()
                    && all.transactions().isEmpty()
                    && hosts.host(1).groups().stream().noneMatch(HostedGroup::hasLocks);
        });
    }

    @Test
    void aRestoredLockAndItsQueueEndAlthoughTheDecidingGroupIsOlderOrNewer() throws Exception {
        IntFunction<Accounts> machines = group -> new Accounts() {
            @Override
            public Optional<String> check(List<byte[]> commands) {
                if (Arrays.equals(commands.get(0), add(BOB, 10))) {
                    isDeciding.complete(true);
                    mayDecide.join();
                }
                return super.check(commands);
            }
        };
        try (var hosts = TestHostCluster.builder(machines).hosts(1).groups(2).start()) {
            PaxosHost<Accounts> host = hosts.host(1);
            assertTrue(deposit(host, 0).join().isCommitted());
            awaitNothingOpen(hosts);
            host.backup(backups);
            try {
                CompletableFuture<TransactionOutcome> locking = deposit(host, 10);
                isDeciding.join();
                PaxosNode first = hosts.leader(1).node();
                long slot = first.status().applied();
                CompletableFuture<TransactionOutcome> waiting = deposit(host, 1);
                hosts.await("the second transaction waits", () -> first.status().applied() > slot);
                first.backup(backups.resolve("group-1-n1.backup"));
                mayDecide.complete(true);
                assertTrue(locking.join().isCommitted() && waiting.join().isCommitted());
            } finally {
                mayDecide.complete(true);
            }

            host.restoreGroup(1, backups, LISTENER, TIMEOUT, true);
            awaitNothingOpen(hosts);

            host.restoreGroup(2, backups, LISTENER, TIMEOUT, true);
            host.restoreGroup(1, backups, LISTENER, TIMEOUT, true);
            awaitNothingOpen(hosts);
            assertTrue(deposit(host, 100).join().isCommitted());
            long balance = balanceIn(host.submit(get(ANN)).join());
            assertEquals(balance, balanceIn(host.submit(get(BOB)).join()));
            assertTrue(balance >= 110, "the restored lock commits");
        }
    }
}
