// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static io.paxos.GroupCounters.hangCommand;
import static io.paxos.GroupCounters.increment;
import static io.paxos.GroupCounters.nodes;
import static io.paxos.GroupCounters.replicaDirectories;
import static io.paxos.GroupCounters.replicaDirectory;
import static io.paxos.GroupCounters.throwCommand;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.GroupCounters.Counter;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.testing.TestHostCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Runs real hosts in one process, through the public API. */
@Tag("slow")
@Timeout(120)
class PaxosHostTest {
    private static final NodeId N1 = new NodeId(1);
    private static final NodeId N2 = new NodeId(2);
    private static final NodeId N3 = new NodeId(3);
    private static final NodeId N4 = new NodeId(4);

    @TempDir
    Path root;

    private final GroupCounters counters = new GroupCounters();

    private static String refusalOf(CompletableFuture<?> change) {
        Throwable cause = assertThrows(CompletionException.class, change::join).getCause();
        return assertInstanceOf(IllegalArgumentException.class, cause).getMessage();
    }

    private static List<Long> leaderCounts(TestHostCluster<Counter> hosts) {
        return hosts.hosts().stream()
                .map(host -> host.groups().stream()
                        .filter(group -> group.node().isLeader())
                        .count())
                .toList();
    }

    @Test
    void groupsSpreadOverAnAddedHostAndLeaveADrainedOne() throws Exception {
        try (var hosts = counters.on(root, 3, 4).start()) {
            IntStream.rangeClosed(1, 4).forEach(group -> assertEquals(1, increment(hosts, group)));
            assertEquals(3, hosts.host(1).groupOf("foo"));
            assertEquals(
                    "cannot drain n2: 2 hosts would remain for 3 replicas; add a host first",
                    refusalOf(hosts.host(1).drainHost(N2, TIMEOUT)));

            hosts.start(4).advertise("redis", "127.0.0.1:7204");
            hosts.host(1).addHost(N4, "", "", TIMEOUT).join();
            hosts.awaitSettled();
            eventually("each host leads one group", () -> leaderCounts(hosts).equals(List.of(1L, 1L, 1L, 1L)));
            eventually(
                    "three replicas on each host",
                    () -> IntStream.rangeClosed(1, 4)
                            .allMatch(host -> replicaDirectories(hosts, host).size() == 3));
            assertEquals(
                    Map.of("redis", "127.0.0.1:7204"),
                    hosts.host(1).layout().host(N4).orElseThrow().addresses());

            hosts.host(2).drainHost(N1, TIMEOUT).join();
            hosts.awaitSettled();
            assertEquals(Optional.empty(), hosts.host(2).layout().host(N1));
            eventually(
                    "n1 has deleted its replicas",
                    () -> replicaDirectories(hosts, 1).isEmpty());
            eventually(
                    "n1 knows",
                    () -> hosts.host(1)
                            .health()
                            .reasons()
                            .contains("n1 is drained. Stop it, and delete its directory"));
            hosts.stop(hosts.host(1));
            IntStream.rangeClosed(1, 4).forEach(group -> assertEquals(2, increment(hosts, group)));
        }
    }

    @Test
    void aMoveWaitsForTheLastReplicaWithAHold() throws Exception {
        try (var hosts = counters.on(root, 4, 1).start()) {
            PaxosHost<?> first = hosts.host(1);
            first.moveGroup(1, nodes(1, 2, 3), TIMEOUT).join();
            hosts.awaitSettled();
            assertEquals(1, increment(hosts, 1));
            LogReader reader = hosts.host(3).group(1).orElseThrow().node().reader();
            long revision = first.layout().revision();
            reader.hold("audit", reader.end().join()).join();
            eventually("the placement has changed", () -> first.layout().revision() > revision);
            LogReader other = hosts.host(2).group(1).orElseThrow().node().reader();
            other.hold("cdc", other.end().join()).join();

            first.moveGroup(1, nodes(1, 2, 4), TIMEOUT).join();
            eventually(
                    "n4 has caught up",
                    () -> hosts.host(4)
                            .group(1)
                            .filter(group -> group.node().status().isReady())
                            .isPresent());
            assertFalse(first.awaitSettled(Duration.ofSeconds(1)));
            assertEquals(
                    List.of("group 1 moves from [n1, n2, n3] to [n1, n2, n4], and waits for the holds [audit] on n3"),
                    first.layout().pendingWork());

            reader.release("audit").join();
            hosts.awaitSettled();
            eventually("the old replica has ended", () -> hosts.host(3).group(1).isEmpty());
            assertEquals(2, increment(hosts, 1));
            assertTrue(first.layout().revision() < revision + 20, "an unchanged hold is reported once");
        }
    }

    @Test
    void aWipedHostVotesAgainOnlyAfterItIsReplaced() throws Exception {
        try (var hosts = counters.on(root, 3, 2).start()) {
            assertEquals(1, increment(hosts, 1));
            hosts.stop(hosts.host(3));
            Files.move(hosts.directory(3), root.resolve("lost"));
            hosts.start(3, builder -> builder.join(true));
            eventually(
                    "the lost votes are known",
                    () -> hosts.host(1)
                            .health()
                            .reasons()
                            .contains("groups 1, 2: n3 has lost its vote with its directory; run host replace n3"));

            hosts.host(1).replaceHost(N3, TIMEOUT).join();
            hosts.awaitSettled();
            hosts.stop(hosts.host(2));
            assertEquals(2, increment(hosts, 1));
            assertEquals(1, increment(hosts, 2));
            hosts.host(3).createGroupIfAbsent(9, TIMEOUT).join();
        }
    }

    @Test
    void aStateMachineThatThrowsOrHangsStopsOnlyItsGroup() {
        try (var hosts = counters.on(root, 3, 3).start();
                counters) {
            var unusedThrow = hosts.replica(1).node().execute(throwCommand());
            var unusedHang = hosts.replica(2).node().execute(hangCommand());
            eventually(
                    "group 1 has stopped",
                    () -> hosts.hosts().stream()
                            .anyMatch(host -> host.failedGroups().containsKey(1)));
            for (long expected = 1; expected <= 20; expected++) {
                assertEquals(expected, increment(hosts, 3));
            }
            PaxosHost<?> failed = hosts.hosts().stream()
                    .filter(host -> host.failedGroups().containsKey(1))
                    .findFirst()
                    .orElseThrow();
            eventually("the advice", () -> failed.failedGroups().get(1).contains("All voters have failed there"));
            String reason = failed.failedGroups().get(1);
            assertTrue(reason.contains("IllegalStateException") && reason.contains(" --group 1`"), reason);
            assertTrue(failed.health().isReady() && failed.health().reasons().contains(reason));
            assertEquals(Optional.empty(), failed.group(1));
        }
    }

    @Test
    void groupsRestartWhileThePlacementHasNoQuorum() throws Exception {
        try (var hosts = counters.on(root, 5, 1).start()) {
            hosts.host(1).moveGroup(1, nodes(2, 1, 4), TIMEOUT).join();
            hosts.awaitSettled();
            eventually(
                    "n2 leads",
                    () -> hosts.host(2).group(1).orElseThrow().node().isLeader());
            assertEquals(1, increment(hosts, 1));
            hosts.hosts().forEach(hosts::stop);

            hosts.start(1);
            hosts.start(2);
            assertEquals(2, increment(hosts, 1));
            eventually("n1 is ready", () -> hosts.host(1).health().isReady());
        }
    }

    @Test
    void aTenantsGroupIsCreatedAndDeletedOnce() throws Exception {
        try (var hosts = counters.on(root, 3, 1).start()) {
            PaxosHost<?> host = hosts.host(1);
            host.createGroupIfAbsent(70, TIMEOUT).join();
            assertEquals(1, increment(hosts, 70));
            host.createGroupIfAbsent(70, TIMEOUT).join();
            assertEquals(2, increment(hosts, 70));
            PaxosNode node = hosts.replica(70).node();
            assertThrows(UnsupportedOperationException.class, node::close);

            assertEquals("cannot delete group 1: it owns hash slots", refusalOf(host.deleteGroup(1, TIMEOUT)));
            host.deleteGroup(70, TIMEOUT).join();
            eventually(
                    "the directories are deleted",
                    () -> IntStream.rangeClosed(1, 3)
                            .allMatch(each -> replicaDirectories(hosts, each).size() == 1));
            assertEquals("group 70 was deleted; use another number", refusalOf(host.createGroupIfAbsent(70, TIMEOUT)));
        }
    }

    @Test
    void aGroupIsRestoredFromABackupAndFromASurvivor() throws Exception {
        BackupListener listener = new BackupListener() {};
        try (var hosts = counters.on(root, 3, 2).start()) {
            PaxosHost<Counter> host = hosts.host(1);
            assertEquals(1, increment(hosts, 1));
            HostedGroup<Counter> replica = host.group(1).orElseThrow();
            replica.node().read(ReadLevel.LINEARIZABLE, () -> 0).join();
            replica.node().snapshot().join();
            Path backup = root.resolve("backup");
            Backup.copy(replicaDirectory(hosts, 1, 1), backup);
            assertEquals(2, increment(hosts, 1));

            assertEquals(
                    "the source holds group 1 of 2, not group 2 of 2",
                    assertThrows(IllegalArgumentException.class, () -> host.restoreGroup(2, backup, listener, TIMEOUT))
                            .getMessage());
            assertEquals(1, increment(hosts, 2));

            host.restoreGroup(1, backup, listener, TIMEOUT);
            hosts.awaitSettled();
            assertEquals(2, increment(hosts, 1));
            assertTrue(replicaDirectories(hosts, 2).contains("1-1.kept"));

            host.group(1)
                    .orElseThrow()
                    .node()
                    .read(ReadLevel.LINEARIZABLE, () -> 0)
                    .join();
            host.restoreGroup(1, replicaDirectory(hosts, 1, 1), listener, TIMEOUT);
            hosts.awaitSettled();
            hosts.stop(hosts.host(1));
            assertEquals(3, increment(hosts, 1));
        }
    }

    @Test
    void hostsAndNodesRefuseEachOthersDirectories() {
        try (var hosts = counters.on(root, 1, 1).build()) {
            hosts.start(1).awaitReady(TIMEOUT);
            assertEquals(1, increment(hosts, 1));
            hosts.stop(hosts.host(1));
            NodeBuilder node = PaxosNode.builder()
                    .cluster("test")
                    .node(N1)
                    .voters(N1)
                    .directory(hosts.directory(1))
                    .formatIfEmpty(true)
                    .transport(hosts.network().transport(N1))
                    .stateMachine(Entry::command);
            String ofNode = assertThrows(NodeStartException.class, node::start).getMessage();
            assertTrue(ofNode.contains("holds groups; start with --groups"), ofNode);

            node.directory(root.resolve("log")).start().close();
            Executable start = () -> hosts.start(1, builder -> builder.directory(root.resolve("log")));
            String ofHost = assertThrows(NodeStartException.class, start).getMessage();
            assertTrue(ofHost.contains("holds one log; start without --groups"), ofHost);
        }
    }

    @Test
    void aHostNeverJudgesItsReplicasByThePlacementOfAnotherCluster() throws Exception {
        try (var hosts = counters.on(root, 1, 1).build()) {
            hosts.start(1, builder -> builder.groups(0).directory(root.resolve("other")))
                    .awaitReady(TIMEOUT);
            hosts.stop(hosts.host(1));
            hosts.start(1).awaitReady(TIMEOUT);
            hosts.stop(hosts.host(1));
            Files.move(hosts.directory(1).resolve("placement"), root.resolve("lost"));
            String missing =
                    assertThrows(NodeStartException.class, () -> hosts.start(1)).getMessage();
            assertTrue(missing.contains("placement holds no log"), missing);

            Files.move(root.resolve("other/placement"), hosts.directory(1).resolve("placement"));
            PaxosHost<?> host = hosts.start(1);
            NodeEnd end = host.awaitEnd();
            assertTrue(end.failed() && host.needsOperator() && end.reason().contains("founded again"), end::reason);
            assertEquals(List.of("1-1"), replicaDirectories(hosts, 1));
        }
    }
}
