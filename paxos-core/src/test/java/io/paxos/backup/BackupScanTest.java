// SPDX-License-Identifier: Apache-2.0
package io.paxos.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.Backup;
import io.paxos.KeyedCounters;
import io.paxos.PaxosHost;
import io.paxos.RestoreReport;
import io.paxos.model.ClusterId;
import io.paxos.model.HashSlotRange;
import io.paxos.model.NodeId;
import io.paxos.snapshot.SnapshotSource;
import io.paxos.testing.TestHostCluster;
import java.nio.file.Path;
import java.time.Duration;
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
                        BackupScan.verify(file, bytes -> {}).hashSlots());
            }
        }
    }
}
