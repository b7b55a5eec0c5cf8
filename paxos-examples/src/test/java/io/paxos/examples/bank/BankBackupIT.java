// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bank;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.BackupListener;
import io.paxos.Eventually;
import io.paxos.PaxosHost;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.routed.TransactionListing;
import io.paxos.testing.TestHostCluster;
import io.paxos.transport.netty.client.PaxosClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Real processes write consistent backups under transfers. Each reported backup must restore balanced. */
@Tag("slow")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class BankBackupIT {
    private static final int KILL_EVERY = 3;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void aBackupDuringAKillRestoresBalanced() throws Exception {
        run(1);
    }

    @Test
    @Tag("thorough")
    void twentyBackupsRestoreBalanced() throws Exception {
        run(20);
    }

    private void run(int wanted) throws Exception {
        List<Path> reported = new ArrayList<>();
        try (BankCluster cluster = new BankCluster(directory, BankIT.JVM_OPTIONS)) {
            cluster.startClient("client");
            cluster.startHosts();
            cluster.awaitReady("client");
            try (PaxosClient auditor = cluster.connect()) {
                for (int round = 0; reported.size() < wanted; round++) {
                    assertTrue(round < 2 * wanted, "most backups fail");
                    assertEquals(0, BankCluster.auditAtOneTime(auditor, false).additions() % 2);
                    Path target = directory.resolve("backup-" + round);
                    CompletableFuture<String> reply = cluster.backUp("n1", target);
                    int victim = round % KILL_EVERY == 0 ? 3 - round / KILL_EVERY % 3 : 0;
                    if (victim > 0) {
                        Eventually.eventually("the backup begins", () -> Files.exists(target));
                        cluster.kill("n" + victim);
                    }
                    if (String.valueOf(reply.join()).startsWith(BankProcess.BACKED_UP)) {
                        reported.add(target);
                    } else {
                        assertEquals(1, victim, reply.join());
                    }
                    if (victim > 0 && reported.size() < wanted) {
                        cluster.startHost(victim);
                        cluster.awaitReady("n" + victim);
                    }
                }
            }
        }
        for (Path backup : reported) {
            System.out.println(backup.getFileName() + " restores to " + restore(backup));
        }
    }

    private static Bank.Totals restore(Path backup) throws Exception {
        try (var hosts = TestHostCluster.<Bank>builder(group -> new Bank())
                .hosts(1)
                .groups(Bank.GROUPS)
                .configure(builder -> builder.restoring(true))
                .build()) {
            PaxosHost<Bank> host = hosts.start(1);
            hosts.await("the groups are planned", () -> !host.layout().groups().isEmpty());
            host.restoreStoppedGroups(backup, new BackupListener() {}, BankCluster.TIMEOUT);
            hosts.await("all transactions and messages end", () -> {
                TransactionListing all = RunningServers.of(host)
                        .listTransactions(BankCluster.TIMEOUT)
                        .join();
                return all.uncoveredGroups().isEmpty()
                        && all.transactions().isEmpty()
                        && all.outboxes().isEmpty();
            });
            Bank.Totals totals = BankCluster.auditAtOneTime(host, false);
            assertEquals(List.of(0L, 0L, 0L), List.of(totals.gain(), totals.inTransit(), totals.additions() % 2));
            assertTrue(totals.additions() > 0);
            return totals;
        }
    }
}
