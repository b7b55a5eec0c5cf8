// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.backup;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static io.paxos.GroupCounters.hangCommand;
import static io.paxos.GroupCounters.increment;
import static io.paxos.GroupCounters.incrementCommand;
import static io.paxos.GroupCounters.nodes;
import static io.paxos.GroupCounters.replicaDirectories;
import static io.paxos.GroupCounters.replicaDirectory;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Backup;
import io.paxos.BackupListener;
import io.paxos.GroupCounters;
import io.paxos.GroupCounters.Counter;
import io.paxos.NoLeaderException;
import io.paxos.NodeStartException;
import io.paxos.Outcome;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Lineage;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Membership;
import io.paxos.internal.storage.FileStorage;
import io.paxos.model.FoundingId;
import io.paxos.model.HashSlotRange;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import io.paxos.testing.TestHostCluster;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One group's failure stays within the group, and an operator can repair it. */
@Tag("slow")
@Timeout(120)
class HostFailuresTest {
    private static final NodeId N3 = new NodeId(3);
    private static final BackupListener LISTENER = new BackupListener() {};

    @TempDir
    Path root;

    private final GroupCounters counters = new GroupCounters();

    private static PaxosHost<Counter> startAlone(TestHostCluster<Counter> hosts) {
        PaxosHost<Counter> host = hosts.start(1);
        host.awaitReady(TIMEOUT);
        return host;
    }

    private Path backUp(TestHostCluster<Counter> hosts, int group) throws IOException {
        increment(hosts, group);
        hosts.replica(group).node().snapshot().join();
        Backup.copy(replicaDirectory(hosts, 1, group), root.resolve("backup"));
        return root.resolve("backup");
    }

    @Test
    void aReplacementEndsOnlyAfterAReplicaThatWasJustMovedAwayVotes() throws Exception {
        try (var hosts = counters.on(root, 3, 1).start()) {
            Incarnation old = DetailedStatus.of(
                            hosts.host(3).group(1).orElseThrow().node().status())
                    .incarnation();
            Files.move(replicaDirectory(hosts, 3, 1), root.resolve("damaged"));
            hosts.host(3).replaceHost(N3, TIMEOUT).join();
            hosts.awaitSettled();
            assertNotEquals(
                    old,
                    DetailedStatus.of(
                                    hosts.host(3).group(1).orElseThrow().node().status())
                            .incarnation());
            assertEquals(
                    List.of(), hosts.host(3).layout().group(1).orElseThrow().lostVotes());
        }
    }

    /** Restarts the host with a damaged identity in group 1, and without the segments of group 2. */
    private static void restartWithDamage(TestHostCluster<Counter> hosts, int host) throws IOException {
        hosts.stop(hosts.host(host));
        Path groups = hosts.directory(host).resolve("groups");
        Files.writeString(groups.resolve("1-1/identity"), "damaged");
        for (File segment : groups.resolve("2-1").toFile().listFiles((parent, name) -> name.startsWith("segment-"))) {
            Files.delete(segment.toPath());
        }
        hosts.start(host);
        eventually(
                "n1 knows the failures",
                () -> hosts.host(1).layout().failedGroupsOn(new NodeId(host)).equals(List.of(1, 2)));
    }

    @Test
    void aReplacementKeepsRefusedReplicasAndReturnsTheirVotes() throws Exception {
        try (var hosts = counters.on(root, 3, 2).start()) {
            assertEquals(List.of(1L, 1L), List.of(increment(hosts, 1), increment(hosts, 2)));
            restartWithDamage(hosts, 3);

            hosts.host(1).replaceHost(N3, TIMEOUT).join();
            hosts.awaitSettled();
            assertEquals(List.of("1-1", "1-1.kept", "2-1", "2-1.kept"), replicaDirectories(hosts, 3));
            assertEquals(0, hosts.host(1).layout().failureCountOn(N3));
            hosts.stop(hosts.host(2));
            assertEquals(List.of(2L, 2L), List.of(increment(hosts, 1), increment(hosts, 2)));

            restartWithDamage(hosts, 3);
            hosts.host(1).replaceHost(N3, TIMEOUT).join();
            assertFalse(hosts.host(1).awaitSettled(Duration.ofSeconds(1)));
            assertEquals(
                    List.of("n3 is getting its votes back, but has failed in groups 1, 2"),
                    hosts.host(1).layout().pendingWork());
            assertEquals(List.of("1-1", "1-1.kept", "2-1", "2-1.kept"), replicaDirectories(hosts, 3));
        }
    }

    @Test
    void aReplacementLeavesAReplicaInPlaceIfANewOneCouldNotVote() throws Exception {
        try (var hosts = counters.on(root, 3, 2).start()) {
            assertEquals(List.of(1L, 1L), List.of(increment(hosts, 1), increment(hosts, 2)));
            hosts.stop(hosts.host(3));
            hosts.start(
                    3,
                    group -> {
                        throw new IllegalStateException("planted");
                    },
                    builder -> {});
            eventually("n3 has failed", () -> hosts.host(1).layout().failureCountOn(N3) == 2);
            hosts.host(1).replaceHost(N3, TIMEOUT).join();
            assertFalse(hosts.host(1).awaitSettled(Duration.ofSeconds(1)));
            assertEquals(List.of("1-1", "2-1"), replicaDirectories(hosts, 3));

            restartWithDamage(hosts, 2);
            hosts.host(1).replaceHost(new NodeId(2), TIMEOUT).join();
            assertFalse(hosts.host(1).awaitSettled(Duration.ofSeconds(1)));
            assertEquals(List.of("1-1", "2-1"), replicaDirectories(hosts, 2));
        }
    }

    @Test
    @Tag("thorough")
    void hangingGroupsKeepNeitherARestartedHostNorANewOneFromServing() throws Exception {
        try (var hosts = counters.on(root, 3, 3).start();
                counters) {
            for (int group : List.of(1, 2)) {
                var _ = hosts.replica(group).node().execute(hangCommand());
                eventually(
                        "the state machine hangs",
                        () -> DetailedStatus.of(hosts.host(3)
                                                .group(group)
                                                .orElseThrow()
                                                .node()
                                                .status())
                                        .applyStalledMillis()
                                > 0);
            }
            hosts.stop(hosts.host(3));
            hosts.start(3).awaitReady(TIMEOUT);
            assertTrue(hosts.host(3).health().isReady());

            hosts.start(4);
            hosts.host(1).replaceHost(N3, new NodeId(4), "", "", TIMEOUT).join();
            eventually(
                    "group 3 has moved",
                    () -> hosts.host(1).layout().group(3).orElseThrow().voters().equals(nodes(1, 2, 4)));
        }
    }

    @Test
    @Tag("thorough")
    void startsThatHangOrFailBlockNoOtherGroup() {
        try (var hosts = counters.on(root, 1, 7).build();
                counters) {
            PaxosHost<?> host = hosts.start(
                    1,
                    group -> {
                        if (group <= 5) {
                            counters.release.join();
                        } else if (group == 6) {
                            throw new AssertionError("planted");
                        }
                        return counters.new Counter();
                    },
                    builder -> {});
            assertEquals(1, increment(hosts, 7));
            eventually("group 6 has failed", () -> host.failedGroups().keySet().equals(Set.of(6)));
            assertTrue(
                    host.health().reasons().contains("groups 1, 2, 3, 4, 5: the replica is starting"),
                    host.health()::toString);
            assertThrows(NoLeaderException.class, () -> host.awaitReady(Duration.ofSeconds(2)));
        }
    }

    @Test
    @Tag("thorough")
    void aHostBecomesReadyAlthoughOneGroupHasLostItsMajority() throws Exception {
        try (var hosts = counters.on(root, 5, 2).start()) {
            hosts.host(1).moveGroup(1, nodes(1, 2, 3), TIMEOUT).join();
            hosts.host(1).moveGroup(2, nodes(1, 4, 5), TIMEOUT).join();
            hosts.awaitSettled();
            List.of(1, 4, 5).forEach(number -> hosts.stop(hosts.host(number)));
            hosts.start(1).awaitReady(TIMEOUT);
            assertEquals(1, increment(hosts, 1));
        }
    }

    @Test
    void aFinishedRestoreIsNotRepeatedFromTheKeptReplica() throws Exception {
        try (var hosts = counters.on(root, 1, 1).build()) {
            PaxosHost<?> host = startAlone(hosts);
            assertEquals(1, increment(hosts, 1));
            Path first = replicaDirectory(hosts, 1, 1);
            host.restoreGroup(1, first, LISTENER, TIMEOUT);
            assertEquals(2, increment(hosts, 1));
            assertThrows(IOException.class, () -> host.restoreGroup(1, first, LISTENER, TIMEOUT));
            assertEquals(3, increment(hosts, 1));
        }
    }

    @Test
    void aRestoreWaitsForALockedReplicaAndCanBeRepeated() throws Exception {
        try (var hosts = counters.on(root, 1, 1).build()) {
            startAlone(hosts);
            Path backup = backUp(hosts, 1);
            Path replica = replicaDirectory(hosts, 1, 1);
            hosts.stop(hosts.host(1));
            Closeable otherProcess = new FileStorage(replica).lock("lock");
            PaxosHost<?> host = hosts.start(1);
            eventually("the replica has failed", () -> host.failedGroups().containsKey(1));
            try (otherProcess) {
                String message = assertThrows(
                                IOException.class, () -> host.restoreGroup(1, backup, LISTENER, Duration.ofSeconds(1)))
                        .getMessage();
                assertTrue(message.contains("[n1] did not confirm"), message);
                assertEquals(List.of("1-1"), replicaDirectories(hosts, 1));
            }
            host.restoreGroup(1, backup, LISTENER, TIMEOUT);
            assertEquals(2, increment(hosts, 1));
        }
    }

    @Test
    void aRestoreWhoseDirectoryCannotBePublishedIsNotReportedAsDone() throws Exception {
        try (var hosts = counters.on(root, 1, 1).build()) {
            PaxosHost<?> host = startAlone(hosts);
            Path backup = backUp(hosts, 1);
            for (int assignment = 2; assignment < 30; assignment++) { // A file takes the name of the next replica.
                Files.createFile(hosts.directory(1).resolve("groups/1-" + assignment));
            }
            String message = assertThrows(
                            IOException.class, () -> host.restoreGroup(1, backup, LISTENER, Duration.ofSeconds(1)))
                    .getMessage();
            assertTrue(message.startsWith("the restore of group 1 is not confirmed"), message);
        }
    }

    @Test
    void theFoundingOfAnotherRestoreConfirmsNoRestore() {
        List<MemberId> voters = List.of(new MemberId(N3, new Incarnation(3)));
        var membership = new Membership(1, voters, List.of(), new QuorumSystem.Majority(), 8);
        Founding winner = new Founding(new FoundingId(1, 1), membership);
        var log = new GroupRecord.Log(winner, membership, Ballot.NONE, new TreeMap<>());
        var group = new GroupRecord(
                1,
                new HashSlotRange(0, 1),
                GroupRecord.Phase.RUNNING,
                List.of(N3),
                false,
                log,
                new TreeMap<>(),
                Lineage.NONE);

        assertTrue(GroupRestore.runsWith(group, winner));
        assertFalse(GroupRestore.runsWith(group, new Founding(new FoundingId(2, 2), membership)));
    }

    @Test
    void aBackupFitsOnlyAClusterWithAsManyGroups() throws Exception {
        try (var two = counters.on(root.resolve("two"), 1, 2).build();
                var one = counters.on(root.resolve("one"), 1, 1).build()) {
            startAlone(two);
            Path backup = backUp(two, 1);
            PaxosHost<?> host = startAlone(one);
            assertEquals(
                    "the source holds group 1 of 2, not group 1 of 1",
                    assertThrows(IllegalArgumentException.class, () -> host.restoreGroup(1, backup, LISTENER, TIMEOUT))
                            .getMessage());
        }
    }

    @Test
    void replicasWithoutTheHostsIdentityAreRefused() throws IOException {
        try (var hosts = counters.on(root, 1, 1).build()) {
            Files.createDirectories(hosts.directory(1).resolve("groups/1-1"));
            String message = assertThrows(NodeStartException.class, () -> startAlone(hosts))
                    .getMessage();
            assertTrue(message.endsWith("it holds groups, but no identity; move it away"), message);
        }
    }

    @Test
    @Tag("thorough")
    void aReplicaThatProvesToBeACopyStopsAndMarksItsHost() throws Exception {
        try (var hosts = counters.on(root, 3, 1).start()) {
            Path replica = replicaDirectory(hosts, 3, 1);
            increment(hosts, 1);
            hosts.stop(hosts.host(3));
            Path copy = Files.createDirectory(root.resolve("copy"));
            for (File file : replica.toFile().listFiles()) {
                Files.copy(file.toPath(), copy.resolve(file.getName()));
            }
            hosts.start(3).awaitReady(TIMEOUT);
            hosts.host(1).moveGroup(1, nodes(3, 1, 2), TIMEOUT).join();
            eventually(
                    "n3 leads",
                    () -> hosts.host(3).group(1).orElseThrow().node().isLeader());
            increment(hosts, 1);
            hosts.stop(hosts.host(3));
            Files.move(replica, root.resolve("original"));
            Files.move(copy, replica);

            PaxosHost<?> host = hosts.start(3);
            assertTrue(host.awaitEnd().failed() && host.needsOperator());
            assertTrue(Files.exists(hosts.directory(3).resolve("placement/stopped-as-copy")));
        }
    }

    @Test
    void aDeletedGroupLeavesNothingInMemory() {
        try (var hosts = counters.on(root, 1, 0).build()) {
            PaxosHost<Counter> host = startAlone(hosts);
            host.createGroupIfAbsent(5, TIMEOUT).join();
            increment(hosts, 5);
            var stateMachine = new WeakReference<>(hosts.replica(5).stateMachine());
            host.deleteGroup(5, TIMEOUT).join();
            eventually("the state machine is collected", () -> {
                System.gc();
                return stateMachine.refersTo(null);
            });
        }
    }

    @Test
    @Tag("thorough")
    void aHangingReplicaAboveTheHostsBacklogRefusesCommands() {
        try (var hosts = counters.on(root, 1, 2).build();
                counters) {
            PaxosHost<?> host = hosts.start(
                    1,
                    builder -> builder.backlogBytesMax(16 << 20)
                            .eachReplica(replica -> replica.submittedBytesMax(1 << 30)));
            host.awaitReady(TIMEOUT);
            PaxosNode node = host.group(1).orElseThrow().node();
            var unusedHang = node.execute(hangCommand());
            for (int i = 0; i < 40; i++) {
                var _ = node.execute(new byte[500_000], TIMEOUT);
            }
            eventually("a refusal", () -> node.execute(incrementCommand()).getNow(null) instanceof Outcome.Refused);
            assertEquals(1, increment(hosts, 2));
        }
    }
}
