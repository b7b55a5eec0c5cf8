// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static io.paxos.GroupCounters.increment;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.backup.GroupBackups;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.internal.host.placement.PlacementCodec;
import io.paxos.internal.host.placement.Plan;
import io.paxos.internal.host.runtime.HostFiles;
import io.paxos.internal.journal.InspectedJournal;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups of running nodes and hosts, and restores from them. */
@Tag("slow")
@Timeout(120)
class ServerBackupTest {
    private static final BackupListener LISTENER = new BackupListener() {};

    @TempDir
    Path root;

    private static StateMachine machine(String kind) {
        StateMachine sums = new SumStore.InMemory();
        return switch (kind) {
            case "store" -> new SumStore();
            case "memory" -> sums;
            default -> entry -> sums.apply(entry); // hides its snapshots
        };
    }

    private static long add(PaxosNode node, int amount) {
        return SumStore.sumOf(node.submitAndWait(new byte[amount], TIMEOUT));
    }

    private static void assertRefused(String part, Executable call) {
        String message = assertThrows(IOException.class, call).getMessage();
        assertTrue(message.contains(part), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"memory", "store", "without snapshots"})
    void theBackupOfAFollowerHoldsEveryAcknowledgedCommand(String kind) throws Exception {
        Path file = root.resolve("backup");
        try (var cluster = TestCluster.of(3, () -> machine(kind))) {
            PaxosNode leader = cluster.leader();
            PaxosServer follower = cluster.node(leader.node().number() % 3 + 1);
            add(leader, 3);
            follower.backup(file);
            add(leader, 4);

            BackupReport report = follower.backup(file);

            assertEquals(new BackupReport(Map.of(file, Backup.verify(file)), List.of(), List.of()), report);
        }
        Path restored = root.resolve("restored");
        Backup.restore(file, restored, new ClusterId("restored"), new NodeId(1));
        try (var cluster = TestCluster.builder(() -> machine(kind))
                .voters(1)
                .configure(node -> node.cluster("restored").directory(restored))
                .start()) {
            assertEquals(8, add(cluster.leader(), 1));
        }
    }

    @Test
    void aBadTargetAndAStoppedNodeAreRefused() {
        try (var cluster = TestCluster.of(1, () -> machine("memory"))) {
            PaxosNode node = cluster.leader();
            assertRefused("is not a regular file", () -> node.backup(root));
            assertRefused(
                    "is in the node's directory",
                    () -> node.backup(cluster.directory(1).resolve("backup")));
            assertEquals(0, DetailedStatus.of(node.status()).snapshotSlot());

            node.close();
            assertRefused("n1 cannot confirm that it is up to date", () -> node.backup(root.resolve("backup")));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"memory", "store"})
    void theBackupsOfAllHostsRestoreANewCluster(String kind) throws Exception {
        Path backups = root.resolve("backups");
        try (var old = TestHostCluster.of(2, 2, group -> machine(kind))) {
            old.move(1, 1);
            old.move(2, 2);
            add(old.replica(1).node(), 10);
            add(old.replica(2).node(), 20);

            BackupReport report = old.host(1).backup(backups);

            Path file = backups.resolve("group-1-n1.backup");
            assertEquals(new BackupReport(Map.of(file, Backup.verify(file)), List.of(1), List.of(2)), report);
            assertEquals("1 file with group 1, without group 2", report.toString());
            assertEquals(report, Backup.verifyGroups(backups));

            try (var next = TestHostCluster.builder(group -> machine(kind))
                    .hosts(1)
                    .configure(host -> host.cluster("next").restoring(true))
                    .start()) {
                PaxosHost<?> host = next.host(1);
                assertRefused(
                        "restored group 1, but " + backups + " lacks group 2",
                        () -> host.restoreStoppedGroups(backups, LISTENER, TIMEOUT));
                assertRefused("holds backups of the cluster test", () -> host.backup(backups));

                assertEquals(List.of(2), old.host(2).backup(backups).coveredGroups());
                assertEquals(List.of(), Backup.verifyGroups(backups).lackingGroups());
                assertEquals(
                        Set.of(2),
                        host.restoreStoppedGroups(backups, LISTENER, TIMEOUT).keySet());

                assertEquals(11, add(next.replica(1).node(), 1));
                assertEquals(21, add(next.replica(2).node(), 1));
                assertThrows(
                        IllegalArgumentException.class, () -> host.restoreStoppedGroups(backups, LISTENER, TIMEOUT));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"consistent", "ordinary", "old/n1"})
    void aRestoreOfAllGroupsNamesATenantThatWasCreatedBeforeIt(String name) throws Exception {
        var counters = new GroupCounters();
        try (var old = counters.on(root.resolve("old"), 1, 1)
                .configure(host -> host.commitTime(true))
                .start()) {
            old.host(1).createGroupIfAbsent(1001, TIMEOUT).join();
            assertEquals(1, increment(old, 1001));
            old.host(1).backup(root.resolve("ordinary"));
            old.host(1).backupConsistently(root.resolve("consistent"), LISTENER);
        }
        Path source = root.resolve(name);
        try (var next = counters.on(root.resolve("next"), 1, 1)
                .configure(host -> host.cluster("next").restoring(true))
                .start()) {
            PaxosHost<?> host = next.host(1);
            assertTrue(host.createGroupIfAbsent(1001, TIMEOUT).join());
            next.awaitSettled();
            assertRefused(
                    "restored no group, but this cluster has created group 1001 without the data of the source",
                    () -> host.restoreStoppedGroups(source, LISTENER, TIMEOUT, true));

            host.restoreGroup(1001, source, LISTENER, TIMEOUT);
            assertEquals(
                    Set.of(1),
                    host.restoreStoppedGroups(source, LISTENER, TIMEOUT).keySet());
            assertEquals(2, increment(next, 1001));
        }
    }

    @Test
    void aRestoreOfAllStoppedGroupsLeavesThoseThatStillRunTheLogOfTheBackup() throws Exception {
        Path backups = root.resolve("backups");
        try (var hosts = new GroupCounters().on(root.resolve("hosts"), 1, 2).start()) {
            PaxosHost<?> host = hosts.host(1);
            assertEquals(List.of(1L, 1L), List.of(increment(hosts, 1), increment(hosts, 2)));
            host.backup(backups);
            assertEquals(2, increment(hosts, 2));
            Plan stop = new Plan(
                    1, null, List.of(), List.of(), List.of(new Plan.GroupEdit(1, Plan.Kind.STOP, List.of())), false);
            RunningServers.of(host).placementNode().submitAndWait(PlacementCodec.encode(stop), TIMEOUT);
            eventually(
                    "group 1 is stopped",
                    () -> host.layout().group(1).orElseThrow().state() == GroupLayout.State.STOPPED);

            assertEquals(
                    Set.of(1),
                    host.restoreStoppedGroups(backups, LISTENER, TIMEOUT).keySet());
            assertEquals(3, increment(hosts, 2));
        }
    }

    @Test
    void aFailedGroupFailsTheBackupAfterTheOthersAreWritten() throws Exception {
        Path backups = root.resolve("backups");
        try (var hosts = new GroupCounters().on(root.resolve("hosts"), 1, 2).start()) {
            PaxosHost<?> host = hosts.host(1);
            assertEquals(1, increment(hosts, 2));
            var _ = hosts.replica(1).node().execute(GroupCounters.throwCommand());
            eventually("the failure", () -> host.failedGroups().containsKey(1));

            assertRefused("but none of group 1. Group 1: group 1 has stopped on n1", () -> host.backup(backups));
            assertRefused(
                    "is in the host's directory",
                    () -> host.backup(hosts.directory(1).resolve("inside")));

            assertEquals(List.of(1), Backup.verifyGroups(backups).lackingGroups());
            assertEquals(2, increment(hosts, 2));
            host.restoreGroup(2, backups, LISTENER, TIMEOUT);
            assertEquals(2, increment(hosts, 2));

            host.close();
            assertRefused("n1 has stopped", () -> host.backup(backups));
        }
    }

    @Test
    void aCutOffHostRefusesABackupButItsFilesCanBeCopiedAndInspected() throws Exception {
        Path backups = root.resolve("backups");
        try (var hosts = new GroupCounters()
                .on(root.resolve("hosts"), 3, 2)
                .configure(host -> host.eachReplica(replica -> replica.submitTimeout(Duration.ofMillis(300))))
                .start()) {
            PaxosHost<?> host = hosts.host(1);
            Path directory = hosts.directory(1);
            assertEquals(Set.of(1, 2), host.snapshot().keySet());
            assertTrue(host.snapshot().get(2).join() > 0);
            hosts.isolate(host);

            assertRefused("none of groups 1-2. Group 1: n1 cannot confirm", () -> host.backup(backups));
            assertRefused("holds no backups of groups", () -> Backup.verifyGroups(backups));
            assertRefused("has it open", () -> PaxosHost.settle(directory));
            assertRefused("is not the directory of a host", () -> PaxosHost.settle(root));

            hosts.kill(host);
            PaxosHost.settle(directory);
            assertEquals(
                    "2 files with groups 1-2",
                    new GroupBackups().copy(directory, backups).toString());
            assertEquals(
                    Set.of(0, 1, 2),
                    HostFiles.require(directory).logDirectories().keySet());
            for (Path log : HostFiles.require(directory).logDirectories().values()) {
                assertEquals(
                        InspectedJournal.Verdict.SOUND, InspectedJournal.of(log).verdict());
            }
        }
    }
}
