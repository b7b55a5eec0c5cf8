// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.backup;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static io.paxos.GroupCounters.hangCommand;
import static io.paxos.GroupCounters.increment;
import static io.paxos.GroupCounters.nodes;
import static io.paxos.GroupCounters.replicaDirectories;
import static io.paxos.GroupCounters.replicaDirectory;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Backup;
import io.paxos.BackupListener;
import io.paxos.GroupCounters;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.SumStore;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.model.NodeId;
import io.paxos.testing.TestHostCluster;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A restore that cannot succeed leaves its group running, and backups continue after one that does. */
@Tag("slow")
@Timeout(120)
class GroupRestoreTest {
    private static final BackupListener LISTENER = new BackupListener() {};

    @TempDir
    Path root;

    private final GroupCounters counters = new GroupCounters();

    private static String refusalOf(PaxosHost<?> host, Path source, Duration timeout) {
        return assertThrows(IOException.class, () -> host.restoreGroup(1, source, LISTENER, timeout))
                .getMessage();
    }

    @Test
    void emptyOrDamagedOwnReplicaAndSilentHostLeaveTheGroupRunning() throws Exception {
        try (var hosts = counters.on(root, 3, 1).start()) {
            assertEquals(1, increment(hosts, 1));
            PaxosHost<?> first = hosts.host(1);
            PaxosHost<?> added = hosts.start(
                    4,
                    group -> {
                        throw new IllegalStateException("planted");
                    },
                    builder -> {});
            first.addHost(new NodeId(4), "", "", TIMEOUT).join();
            first.moveGroup(1, nodes(1, 2, 4), TIMEOUT).join();
            eventually("the new replica has failed", () -> added.failedGroups().containsKey(1));
            Path empty = hosts.directory(4)
                    .resolve("groups")
                    .resolve(replicaDirectories(hosts, 4).get(0));
            assertEquals(
                    empty + " holds no data, because its node never joined a cluster",
                    refusalOf(added, empty, TIMEOUT));

            Path intact = replicaDirectory(hosts, 1, 1);
            PaxosNode node = first.group(1).orElseThrow().node();
            node.read(ReadLevel.LINEARIZABLE, () -> 0).join();
            node.snapshot().join();
            Path backup = root.resolve("backup");
            Backup.copy(intact, backup);
            assertEquals(
                    "n4 cannot create a state machine for group 1: java.lang.IllegalStateException: planted",
                    refusalOf(added, backup, TIMEOUT));

            Path damaged = replicaDirectory(hosts, 2, 1);
            for (File segment : damaged.toFile().listFiles((directory, name) -> name.startsWith("segment-"))) {
                Files.move(segment.toPath(), root.resolve(segment.getName()));
            }
            String refusal = refusalOf(hosts.host(2), damaged, TIMEOUT);
            assertTrue(refusal.startsWith(damaged + " holds neither an intact snapshot nor the start"), refusal);

            hosts.stop(hosts.host(4));
            eventually("n4 is silent", () -> !first.isReachable(new NodeId(4)));
            refusal = refusalOf(first, intact, Duration.ofSeconds(1));
            assertTrue(refusal.startsWith("group 1 is unchanged, because [n4] cannot be reached"), refusal);
            assertEquals(2, increment(hosts, 1));
            assertEquals(List.of("1-1"), replicaDirectories(hosts, 1));
        }
    }

    @Test
    void ownReplicaThatHasNotCaughtUpIsRefused() {
        try (var hosts = counters.on(root, 1, 1).build();
                counters) {
            hosts.start(1);
            PaxosNode node = hosts.replica(1).node();
            assertEquals(1, increment(hosts, 1));
            var _ = node.execute(hangCommand());
            eventually("apply is busy", () -> DetailedStatus.of(node.status()).applyStalledMillis() > 20);
            Path replica = replicaDirectory(hosts, 1, 1);
            assertEquals(
                    replica + " has not caught up with group 1; use a voter or a backup",
                    refusalOf(hosts.host(1), replica, Duration.ofMillis(500)));
        }
    }

    @Test
    void hostInMemoryRefusesTheBackupOfAStore() throws Exception {
        Path backup = root.resolve("backup");
        try (var onDisk = TestHostCluster.of(1, 1, group -> new SumStore())) {
            PaxosNode node = onDisk.replica(1).node();
            node.snapshot().join();
            Backup.copy(RunningServers.of(node).configuration().directory(), backup);
        }
        try (var hosts = counters.on(root, 1, 1).build()) {
            PaxosHost<?> host = hosts.start(1);
            assertEquals(1, increment(hosts, 1));
            assertEquals(
                    "the source holds a store, but n1 keeps its state in memory; start the hosts with --store disk, or"
                            + " with a DiskStateMachine",
                    assertThrows(IllegalArgumentException.class, () -> host.restoreGroup(1, backup, LISTENER, TIMEOUT))
                            .getMessage());
            assertEquals(2, increment(hosts, 1));
            assertEquals(List.of("1-1"), replicaDirectories(hosts, 1));
        }
    }

    @Test
    void backupAfterARestoreTakesTheNameAndKeepsTheEarlierFile() throws Exception {
        try (var hosts = counters.on(root, 1, 1).build()) {
            PaxosHost<?> host = hosts.start(1);
            assertEquals(1, increment(hosts, 1));
            Path backup = root.resolve("backup");
            hosts.replica(1).node().snapshot().join();
            long slot = Backup.copy(replicaDirectory(hosts, 1, 1), backup).slot();
            byte[] earlier = Files.readAllBytes(backup);
            host.restoreGroup(1, backup, LISTENER, TIMEOUT);
            assertEquals(2, increment(hosts, 1));

            assertEquals(Backup.copy(replicaDirectory(hosts, 1, 1), backup), Backup.verify(backup));
            assertArrayEquals(earlier, Files.readAllBytes(root.resolve("backup." + slot + ".kept")));
            Path ended = hosts.directory(1).resolve("groups/1-1.kept");
            String refusal = assertThrows(IOException.class, () -> Backup.copy(ended, backup))
                    .getMessage();
            assertTrue(refusal.startsWith(backup + " holds a newer backup"), refusal);

            assertEquals(
                    hosts.directory(1) + " is the directory of a host with groups. Use PaxosHost.backup, or"
                            + " the command backup",
                    assertThrows(IOException.class, () -> Backup.copy(hosts.directory(1), backup))
                            .getMessage());
        }
    }
}
