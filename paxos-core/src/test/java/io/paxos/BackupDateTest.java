// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.tables.Table;
import io.paxos.tables.TableMachine;
import io.paxos.tables.Tables;
import io.paxos.testing.TableCheck;
import io.paxos.testing.TestCluster;
import io.paxos.typed.Codec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restore to a time relies on the date of a backup. */
final class BackupDateTest {
    private static final Table<Integer, Long> TIMES = Table.of("times", Integer.class, Codec.LONG);
    private static final Table<Integer, byte[]> BLOBS = Table.of("blobs", Integer.class, Codec.BYTES);

    /** Each update stores the time at which its function ran, which precedes its slot. */
    @Test
    void aBackupOfARunningNodeHoldsNoCommandFromAfterItsDate(@TempDir Path home) throws Exception {
        Path backup = home.resolve("backup");
        try (var cluster = TestCluster.of(1, TableMachine::new)) {
            Tables tables = cluster.machine(cluster.leader()).tables().withTimeout(Duration.ofMinutes(1));
            for (int i = 0; i < 100; i++) { // The backup needs some time to read this log.
                tables.update(rows -> rows.put(BLOBS, 1, new byte[200_000]));
            }
            Runnable update = () -> tables.update(rows -> rows.put(TIMES, 1, System.currentTimeMillis()));
            update.run();
            var isDone = new AtomicBoolean();
            var load = CompletableFuture.runAsync(() -> {
                while (!isDone.get()) {
                    update.run();
                }
            });
            Backup.copy(cluster.directory(1), backup);
            isDone.set(true);
            load.join();
        }

        PastState past = PastState.of(backup);
        long dateMillis = past.timeOf(past.lastSlot()).orElseThrow().toEpochMilli();
        try (TableCheck copy = TableCheck.of(backup)) {
            long writtenMillis = copy.tables().read(rows -> rows.get(TIMES, 1)).orElse(0L);
            assertTrue(writtenMillis <= dateMillis, () -> writtenMillis - dateMillis + " ms after the date");
        }
    }
}
