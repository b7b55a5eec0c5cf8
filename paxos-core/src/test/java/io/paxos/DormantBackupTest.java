// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.DormantRestartsTest.GROUPS;
import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Only a running store can make the checkpoint that its backup needs. */
@Timeout(180)
class DormantBackupTest {
    private volatile PaxosHost<SumStore> host;
    private final Set<Integer> checkpointed = ConcurrentHashMap.newKeySet();

    private SumStore newStore(int group) {
        return new SumStore() {
            @Override
            public synchronized void checkpoint(Path emptyDirectory) throws IOException {
                if (group == 1) {
                    eventually(
                            "only group 1 runs",
                            () -> Internals.dormantGroupsOf(host).size() == GROUPS - 1);
                }
                super.checkpoint(emptyDirectory);
                checkpointed.add(group);
            }
        };
    }

    @Test
    void replicasThatBecomeDormantDuringASlowCopyAreCopiedToo(@TempDir Path home) throws Exception {
        HostBuilder<SumStore> builder =
                DormantRestartsTest.builder(home.resolve("n1"), this::newStore).dormantAfter(Duration.ofSeconds(1));
        try (PaxosHost<SumStore> started = DormantRestartsTest.start(builder)) {
            host = started;

            BackupReport report = started.backup(home.resolve("backup"));

            assertEquals(GROUPS, report.coveredGroups().size());
            assertEquals(GROUPS, checkpointed.size());
        }
    }
}
