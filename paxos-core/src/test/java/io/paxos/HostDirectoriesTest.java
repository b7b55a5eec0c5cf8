// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static io.paxos.GroupCounters.increment;
import static io.paxos.GroupCounters.replicaDirectories;
import static io.paxos.GroupCounters.replicaDirectory;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.GroupCounters.Counter;
import io.paxos.model.NodeId;
import io.paxos.testing.TestHostCluster;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An operator exchanges parts of a host's directory. No acknowledged command is deleted. */
@Tag("slow")
@Timeout(120)
class HostDirectoriesTest {
    private static final BackupListener LISTENER = new BackupListener() {};

    @TempDir
    Path root;

    private final GroupCounters counters = new GroupCounters();

    private static PaxosHost<?> startAlone(TestHostCluster<Counter> hosts) {
        PaxosHost<?> host = hosts.start(1);
        host.awaitReady(TIMEOUT);
        return host;
    }

    private Path copyOf(Path directory) throws IOException {
        Path copy = Files.createTempDirectory(root, "copy");
        for (File file : directory.toFile().listFiles()) {
            Files.copy(file.toPath(), copy.resolve(file.getName()));
        }
        return copy;
    }

    @Test
    void groupThatAnOlderPlacementLacksIsReportedAndCanBeRestored() throws Exception {
        try (var hosts = counters.on(root, 1, 0).build()) {
            startAlone(hosts);
            hosts.stop(hosts.host(1));
            Path placement = hosts.directory(1).resolve("placement");
            Path older = copyOf(placement);
            startAlone(hosts).createGroupIfAbsent(100, TIMEOUT).join();
            assertEquals(1, increment(hosts, 100));
            Path replica = replicaDirectory(hosts, 1, 100);
            hosts.stop(hosts.host(1));
            Files.move(placement, root.resolve("newer"));
            Files.move(older, placement);

            PaxosHost<?> host = startAlone(hosts);
            host.createGroupIfAbsent(5, TIMEOUT).join();
            List<String> expected = List.of(replica + " holds a replica of group 100 that the placement does not list."
                    + " The placement may be an older copy. Bring back the newest one, or move the replica away");
            eventually("the report", () -> host.health().reasons().equals(expected));
            assertEquals(2, increment(hosts, 100));

            host.createGroupIfAbsent(100, TIMEOUT).join();
            Path kept = Path.of(replica + ".kept");
            eventually("the files are kept", () -> Files.exists(kept));
            host.restoreGroup(100, kept, LISTENER, TIMEOUT);
            assertEquals(3, increment(hosts, 100));
        }
    }

    @Test
    void unmountedGroupsStopTheHostAndAreKeptWhenTheyReturnAfterARestore() throws Exception {
        try (var hosts = counters.on(root, 1, 1).build()) {
            startAlone(hosts);
            assertEquals(1, increment(hosts, 1));
            hosts.stop(hosts.host(1));
            Path groups = hosts.directory(1).resolve("groups");
            Path disk = Files.move(groups, root.resolve("disk"));
            Files.createDirectories(groups.resolve("lost+found"));

            PaxosHost<?> refused = hosts.start(1);
            assertEquals(
                    "the host stopped permanently: its subdirectory groups is empty, but held group 1. Mount it, or"
                            + " start with --join or join(true), and run host replace n1",
                    refused.awaitEnd().reason());
            assertTrue(refused.needsOperator());
            assertEquals(List.of("lost+found"), replicaDirectories(hosts, 1));

            hosts.start(1, builder -> builder.join(true)).restoreGroup(1, disk.resolve("1-1"), LISTENER, TIMEOUT);
            assertEquals(2, increment(hosts, 1));
            hosts.stop(hosts.host(1));
            Files.move(groups, root.resolve("hidden"));
            Files.move(disk, groups);

            AtomicInteger startsOfOldReplica = new AtomicInteger();
            PaxosHost<?> host = hosts.start(
                    1,
                    group -> {
                        startsOfOldReplica.addAndGet(Files.exists(groups.resolve("1-1")) ? 1 : 0);
                        return counters.new Counter();
                    },
                    builder -> {});
            String report = groups.resolve("1-1.kept") + " is not part of the current log of group 1, but may hold"
                    + " acknowledged commands. Restore the group from it, or delete it";
            eventually("the report", () -> host.health().reasons().contains(report));
            assertEquals(0, startsOfOldReplica.get());
        }
    }

    @Test
    void hostWhoseOnlyReplicaWasMovedAwayStartsAndGetsItsVoteBack() throws Exception {
        try (var hosts = counters.on(root, 3, 1).start()) {
            assertEquals(1, increment(hosts, 1));
            Path replica = replicaDirectory(hosts, 3, 1);
            hosts.stop(hosts.host(3));
            Files.move(replica, root.resolve("damaged"));

            hosts.start(3);
            eventually(
                    "n3 has lost its vote",
                    () -> !hosts.host(1)
                            .layout()
                            .group(1)
                            .orElseThrow()
                            .lostVotes()
                            .isEmpty());
            hosts.host(1).replaceHost(hosts.host(3).node(), TIMEOUT).join();
            hosts.awaitSettled();
            assertEquals(
                    List.of(), hosts.host(1).layout().group(1).orElseThrow().lostVotes());
        }
    }

    @Test
    void wipedHostWithAnotherListOfHostsKeepsRunningAndAdvisesAReplacement() throws IOException {
        try (var hosts = counters.on(root, 3, 1).start()) {
            hosts.stop(hosts.host(3));
            Files.move(hosts.directory(3), root.resolve("lost"));
            List<NodeId> four =
                    IntStream.rangeClosed(1, 4).mapToObj(NodeId::new).toList();

            PaxosHost<?> wiped = hosts.start(3, builder -> builder.hosts(four).formatIfEmpty(true));

            hosts.await(
                    "the advice",
                    () -> wiped.health().reasons().stream()
                            .anyMatch(reason -> reason.endsWith("start with join, and run `host replace`")));
            assertTrue(wiped.health().isLive());
        }
    }
}
