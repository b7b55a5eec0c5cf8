// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.eventually;
import static io.paxos.TestHosts.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.NodeId;
import io.paxos.transport.InProcessNetwork;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A restore that cannot succeed leaves its group running, and backups continue after one that does. */
@Timeout(120)
class GroupRestoreTest {
    private static final BackupListener LISTENER = new BackupListener() {};

    @TempDir
    Path root;

    private static String refusalOf(PaxosHost<?> host, Path source, Duration timeout) {
        return assertThrows(IOException.class, () -> host.restoreGroup(1, source, LISTENER, timeout))
                .getMessage();
    }

    @Test
    void emptyOrDamagedOwnReplicaAndSilentHostLeaveTheGroupRunning() throws Exception {
        try (TestHosts hosts = new TestHosts(root, 3, 1).startAll()) {
            assertEquals(1, hosts.increment(1));
            PaxosHost<?> first = hosts.host(1);
            PaxosHost<?> added = hosts.start(hosts.builder(4, group -> {
                        throw new IllegalStateException("planted");
                    })
                    .join(true));
            first.addHost(new NodeId(4), "", "", TIMEOUT).join();
            first.moveGroup(1, TestHosts.nodes(1, 2, 4), TIMEOUT).join();
            eventually("the new replica has failed", () -> added.failedGroups().containsKey(1));
            Path empty = hosts.directory(4)
                    .resolve("groups")
                    .resolve(hosts.replicaDirectories(4).get(0));
            assertEquals(
                    empty + " holds no data, because its node never joined a cluster",
                    refusalOf(added, empty, TIMEOUT));

            Path intact = hosts.replicaDirectory(1, 1);
            PaxosNode node = first.group(1).orElseThrow().node();
            node.read(ReadLevel.LINEARIZABLE, () -> 0).join();
            node.snapshot().join();
            Path backup = root.resolve("backup");
            Backup.copy(intact, backup);
            assertEquals(
                    "n4 cannot create a state machine for group 1: java.lang.IllegalStateException: planted",
                    refusalOf(added, backup, TIMEOUT));

            Path damaged = hosts.replicaDirectory(2, 1);
            for (File segment : damaged.toFile().listFiles((directory, name) -> name.startsWith("segment-"))) {
                Files.move(segment.toPath(), root.resolve(segment.getName()));
            }
            String refusal = refusalOf(hosts.host(2), damaged, TIMEOUT);
            assertTrue(refusal.startsWith(damaged + " holds neither an intact snapshot nor the start"), refusal);

            hosts.stop(4);
            eventually("n4 is silent", () -> !first.isReachable(new NodeId(4)));
            refusal = refusalOf(first, intact, Duration.ofSeconds(1));
            assertTrue(refusal.startsWith("group 1 is unchanged, because [n4] cannot be reached"), refusal);
            assertEquals(2, hosts.increment(1));
            assertEquals(List.of("1-1"), hosts.replicaDirectories(1));
        }
    }

    @Test
    void ownReplicaThatHasNotCaughtUpIsRefused() {
        try (TestHosts hosts = new TestHosts(root, 1, 1)) {
            hosts.start(hosts.builder(1).replicas(1));
            PaxosNode node = hosts.replicaOf(1).node();
            assertEquals(1, hosts.increment(1));
            var unused = node.execute(TestHosts.HANG);
            eventually("apply is busy", () -> node.status().applyStalledMillis() > 20);
            Path replica = hosts.replicaDirectory(1, 1);
            assertEquals(
                    replica + " has not caught up with group 1; use a voter or a backup",
                    refusalOf(hosts.host(1), replica, Duration.ofMillis(500)));
        }
    }

    @Test
    void hostInMemoryRefusesTheBackupOfAStore() throws Exception {
        Path backup = root.resolve("backup");
        try (PaxosHost<?> onDisk = PaxosHost.builder(group -> new SumStore())
                .cluster("test")
                .node("n1")
                .hosts("n1")
                .groups(1)
                .replicas(1)
                .directory(root.resolve("disk"))
                .formatIfEmpty(true)
                .transport(new InProcessNetwork().transport(new NodeId(1)))
                .start()) {
            onDisk.awaitReady(TIMEOUT);
            PaxosNode node = onDisk.group(1).orElseThrow().node();
            node.snapshot().join();
            Backup.copy(node.configuration().directory(), backup);
        }
        try (TestHosts hosts = new TestHosts(root, 1, 1)) {
            PaxosHost<?> host = hosts.start(hosts.builder(1).replicas(1));
            assertEquals(1, hosts.increment(1));
            assertEquals(
                    "the source holds a store, but n1 keeps its state in memory; start the hosts with --store disk, or"
                            + " with a DiskStateMachine",
                    assertThrows(IllegalArgumentException.class, () -> host.restoreGroup(1, backup, LISTENER, TIMEOUT))
                            .getMessage());
            assertEquals(2, hosts.increment(1));
            assertEquals(List.of("1-1"), hosts.replicaDirectories(1));
        }
    }

    @Test
    void backupAfterARestoreTakesTheNameAndKeepsTheEarlierFile() throws Exception {
        try (TestHosts hosts = new TestHosts(root, 1, 1)) {
            PaxosHost<?> host = hosts.start(hosts.builder(1).replicas(1));
            assertEquals(1, hosts.increment(1));
            Path backup = root.resolve("backup");
            hosts.replicaOf(1).node().snapshot().join();
            long slot = Backup.copy(hosts.replicaDirectory(1, 1), backup).slot();
            byte[] earlier = Files.readAllBytes(backup);
            host.restoreGroup(1, backup, LISTENER, TIMEOUT);
            assertEquals(2, hosts.increment(1));

            assertEquals(Backup.copy(hosts.replicaDirectory(1, 1), backup), Backup.verify(backup));
            assertArrayEquals(earlier, Files.readAllBytes(root.resolve("backup." + slot + ".kept")));
            Path ended = hosts.directory(1).resolve("groups/1-1.kept");
            String refusal = assertThrows(IOException.class, () -> Backup.copy(ended, backup))
                    .getMessage();
            assertTrue(refusal.startsWith(backup + " holds a newer backup"), refusal);

            assertEquals(
                    hosts.directory(1) + " is the directory of a host with groups. Copy each replica, whose directory"
                            + " is group.node().configuration().directory()",
                    assertThrows(IOException.class, () -> Backup.copy(hosts.directory(1), backup))
                            .getMessage());
        }
    }
}
