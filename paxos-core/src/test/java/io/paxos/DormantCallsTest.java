// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.model.Position;
import io.paxos.testing.TestHostCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Calls that need several replicas of a group find them dormant on all three hosts. */
@Tag("slow")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DormantCallsTest {
    private static final int GROUPS = 32;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private volatile int release = 1;
    private TestHostCluster<Accounts> hosts;

    @BeforeAll
    void start() {
        hosts = TestHostCluster.<Accounts>builder(group -> new Accounts() {
                    @Override
                    public int release() {
                        return release;
                    }
                })
                .groups(GROUPS)
                .timeout(Duration.ofMinutes(2))
                .configure(host -> host.commitTime(true).dormantAfter(Duration.ofSeconds(1)))
                .start();
    }

    @AfterAll
    void close() {
        hosts.close();
    }

    @BeforeEach
    void awaitDormancy() {
        eventually(
                "all replicas are dormant",
                () -> hosts.hosts().stream()
                        .allMatch(host -> Internals.dormantGroupsOf(host).size() == GROUPS));
    }

    @Test
    void aHoldAndItsReleaseReachAllReplicas() {
        LogReader reader = hosts.host(1).log(3).reader();
        Position end = reader.end().join();
        awaitDormancy();

        assertEquals(List.of(), reader.hold("export", end).join().missed());
        assertEquals(List.of(), reader.release("export").join().missed());
        awaitDormancy();
        assertEquals(List.of(), reader.release("export").join().missed());
    }

    @Test
    void aReleaseIsConfirmed() {
        hosts.hosts().forEach(hosts::stop);
        release = 2;
        hosts.startAll();
        awaitDormancy();

        hosts.host(2).confirmRelease(2, TIMEOUT).join();

        assertEquals(2, hosts.host(1).log(GROUPS).agreedRelease().join());
    }

    @Test
    void aConsistentBackupNeedsOneAttempt(@TempDir Path backups) throws Exception {
        List<String> warnings = new ArrayList<>();

        BackupReport report = hosts.host(3).backupConsistently(backups.resolve("all"), new BackupListener() {
            @Override
            public void warning(String text) {
                warnings.add(text);
            }
        });

        assertEquals(List.of(), warnings);
        assertEquals(GROUPS, report.coveredGroups().size());
    }
}
