// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.backup.GroupBackups;
import io.paxos.internal.host.runtime.HostFiles;
import io.paxos.testing.TestHostCluster;
import io.paxos.testing.TestHostClusterBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The check of a backup knows every tenant's group, and a restore of all groups creates them. */
@Tag("slow")
@Timeout(120)
class TenantBackupTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final List<String> warnings = new ArrayList<>();
    private final List<Duration> ages = new ArrayList<>();
    private final BackupListener listener = new BackupListener() {
        @Override
        public void warning(String text) {
            warnings.add(text);
        }

        @Override
        public void backupAge(Duration age) {
            ages.add(age);
        }
    };

    @TempDir
    Path backups;

    private static TestHostClusterBuilder<Echo> hosts(int count) {
        return TestHostCluster.builder(group -> new Echo()).hosts(count).groups(1);
    }

    private static TestHostCluster<Echo> newCluster() {
        return hosts(1).configure(builder -> builder.restoring(true)).start();
    }

    private static long increment(PaxosHost<?> host, int group) {
        return Echo.countOf(host.log(group).submitAndWait(new byte[0], TIMEOUT));
    }

    private static void addTenants(PaxosHost<?> host, int... groups) {
        for (int group : groups) {
            host.createGroupIfAbsent(group, TIMEOUT).join();
            increment(host, group);
        }
    }

    @Test
    void theCheckNamesTheTenantsOfHostsWithoutABackup() throws Exception {
        try (var cluster = hosts(4).start()) {
            addTenants(cluster.host(1), 101, 102, 103, 104);
            List<Integer> all = List.of(1, 101, 102, 103, 104);
            int partial = IntStream.rangeClosed(1, 4)
                    .filter(number -> cluster.host(number).layout().groups().stream()
                            .anyMatch(group -> group.number() > 1
                                    && !group.voters()
                                            .contains(cluster.host(number).node())))
                    .findFirst()
                    .orElseThrow();

            BackupReport written = cluster.host(partial).backup(backups);

            List<Integer> others = all.stream()
                    .filter(group -> !written.coveredGroups().contains(group))
                    .toList();
            assertTrue(others.getLast() > 100, others::toString);
            assertEquals(others, Backup.verifyGroups(backups).lackingGroups());
            for (PaxosHost<?> host : cluster.hosts()) {
                host.backup(backups);
            }
            assertEquals(all, Backup.verifyGroups(backups).coveredGroups());
            assertEquals(List.of(), Backup.verifyGroups(backups).lackingGroups());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"running host", "files of a running host", "files of a stopped host", "directory"})
    void aRestoreCreatesTheTenantsButNoDeletedOne(String kind) throws Exception {
        try (var old = hosts(1).start();
                var next = newCluster()) {
            addTenants(old.host(1), 101, 102, 103);
            old.host(1).backup(backups); // leaves a file of the deleted group
            Path replica =
                    Objects.requireNonNull(HostFiles.require(old.directory(1)).directoryOf(102));
            old.host(1).deleteGroup(102, TIMEOUT).join();
            old.await("the replica is deleted", () -> Files.notExists(replica));
            increment(old.host(1), 103);
            switch (kind) {
                case "running host" -> old.host(1).backup(backups);
                case "files of a running host" -> new GroupBackups().copy(old.directory(1), backups);
                default -> {
                    old.stop(old.host(1));
                    new GroupBackups().copy(old.directory(1), backups);
                }
            }
            assertEquals(
                    "3 files with groups 1, 101, 103",
                    Backup.verifyGroups(backups).toString());

            Path source = kind.equals("directory") ? old.directory(1) : backups;
            var reports = next.host(1).restoreStoppedGroups(source, listener, TIMEOUT);

            assertEquals(Set.of(1, 101, 103), reports.keySet());
            assertEquals(2, increment(next.host(1), 101));
            assertEquals(3, increment(next.host(1), 103));
            assertTrue(next.host(1).layout().group(102).isEmpty());
            assertEquals(kind.equals("directory") ? 0 : 3, ages.size());
        }
    }

    @Test
    void aTenantWithoutAFileStaysStoppedUntilAnotherSourceHasIt(@TempDir Path other) throws Exception {
        try (var old = hosts(1).start();
                var next = newCluster()) {
            addTenants(old.host(1), 101);
            old.host(1).backup(backups);
            Files.move(backups.resolve("group-101-n1.backup"), other.resolve("group-101-n1.backup"));
            PaxosHost<Echo> host = next.host(1);

            String failure = assertThrows(
                            IOException.class, () -> host.restoreStoppedGroups(backups, listener, TIMEOUT))
                    .getMessage();

            assertEquals("restored group 1, but " + backups + " lacks group 101", failure);
            assertEquals(
                    GroupLayout.State.STOPPED,
                    host.layout().group(101).orElseThrow().state());
            host.restoreStoppedGroups(other, listener, TIMEOUT);
            assertEquals(2, increment(host, 101));
        }
    }

    @Test
    void aBackupOfAnEarlierReleaseRestoresEachTenantThatHasAFile() throws Exception {
        try (var old = hosts(1).start();
                var next = newCluster()) {
            addTenants(old.host(1), 101);
            old.host(1).backup(backups);
            Files.delete(backups.resolve("tenants-n1.list"));

            next.host(1).restoreStoppedGroups(backups, listener, TIMEOUT);

            assertEquals(2, increment(next.host(1), 101));
            assertTrue(warnings.getFirst().startsWith("the backup has no list of tenants"), warnings::toString);
        }
    }

    @Test
    void aDamagedListFailsTheCheckAndAForeignFileStays() throws Exception {
        try (var cluster = hosts(1).start()) {
            PaxosHost<Echo> host = cluster.host(1);
            addTenants(host, 101);
            host.backup(backups);
            Path list = backups.resolve("tenants-n1.list");
            Files.writeString(list, Files.readString(list).replace("group 101\n", ""));

            String damage = assertThrows(IOException.class, () -> Backup.verifyGroups(backups))
                    .getMessage();
            assertTrue(damage.startsWith(list + " is damaged"), damage);
            host.backup(backups);
            assertEquals(List.of(1, 101), Backup.verifyGroups(backups).coveredGroups());

            Files.writeString(list, "my notes");
            assertEquals(
                    "wrote 2 backups, but no list of tenants: " + list + " is no list of tenants; move it away",
                    assertThrows(IOException.class, () -> host.backup(backups)).getMessage());
            assertEquals("my notes", Files.readString(list));
        }
    }
}
