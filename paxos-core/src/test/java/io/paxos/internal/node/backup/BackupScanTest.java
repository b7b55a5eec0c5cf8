// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Backup;
import io.paxos.KeyedCounters;
import io.paxos.PaxosHost;
import io.paxos.RestoreReport;
import io.paxos.internal.host.backup.RestoreSource;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.model.ClusterId;
import io.paxos.model.HashSlotRange;
import io.paxos.model.NodeId;
import io.paxos.testing.TestHostCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class BackupScanTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Test
    void aSplitCountsAlthoughOnlyTheLogHoldsIt(@TempDir Path copy) throws Exception {
        try (var hosts = TestHostCluster.builder(group -> new KeyedCounters())
                .hosts(1)
                .groups(1)
                .start()) {
            PaxosHost<KeyedCounters> host = hosts.host(1);
            host.splitGroup(1, TIMEOUT);
            host.log(1).submitAndWait(new byte[0], TIMEOUT); // waits until the parent has ended its split
            hosts.kill(host);

            // The replica has no snapshot, so the restored file has only its log.
            Path replica = new RestoreSource(hosts.directory(1)).pathOf(1, warning -> {});
            RestoreReport report = Backup.restore(replica, copy, new ClusterId("copy"), new NodeId(1));

            try (SnapshotSource file =
                    BackupFile.open(copy.resolve(SnapshotSource.fileOf(report.firstNewSlot() - 1)))) {
                assertEquals(
                        new HashSlotRange(0, 8_192),
                        BackupScan.verify(file, bytes -> {}, entry -> {}).hashSlots());
            }
        }
    }

    @Test
    void aGroupsBackupWithSurplusOrMissingBytesIsDamaged(@TempDir Path directory) throws Exception {
        try (var hosts = TestHostCluster.builder(group -> new KeyedCounters())
                .hosts(1)
                .groups(1)
                .start()) {
            hosts.host(1).log(1).submitAndWait(new byte[0], TIMEOUT);
            hosts.kill(hosts.host(1));
            Path file = directory.resolve("group.backup");
            Backup.copy(new RestoreSource(hosts.directory(1)).pathOf(1, warning -> {}), file);
            byte[] intact = Files.readAllBytes(file);
            assertEquals(intact.length, Backup.verify(file).bytes());

            Files.write(file, Arrays.copyOf(intact, intact.length + 1));
            String surplus =
                    assertThrows(IOException.class, () -> Backup.verify(file)).getMessage();
            assertTrue(surplus.contains("bytes, and should have " + intact.length), surplus);

            Files.write(file, Arrays.copyOf(intact, intact.length - 1));
            String missing =
                    assertThrows(IOException.class, () -> Backup.verify(file)).getMessage();
            assertTrue(missing.contains("it is cut short"), missing);
        }
    }
}
