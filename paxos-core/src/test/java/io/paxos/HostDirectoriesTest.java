// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.eventually;
import static io.paxos.TestHosts.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An operator exchanges parts of a host's directory. No acknowledged command is deleted. */
@Timeout(120)
class HostDirectoriesTest {
    private static final BackupListener LISTENER = new BackupListener() {};

    @TempDir
    Path root;

    private static PaxosHost<?> startAlone(TestHosts hosts) {
        PaxosHost<?> host = hosts.start(hosts.builder(1).replicas(1));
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
        try (TestHosts hosts = new TestHosts(root, 1, 0)) {
            startAlone(hosts);
            hosts.stop(1);
            Path placement = hosts.directory(1).resolve("placement");
            Path older = copyOf(placement);
            startAlone(hosts).createGroup(100, TIMEOUT).join();
            assertEquals(1, hosts.increment(100));
            Path replica = hosts.replicaDirectory(1, 100);
            hosts.stop(1);
            Files.move(placement, root.resolve("newer"));
            Files.move(older, placement);

            PaxosHost<?> host = startAlone(hosts);
            host.createGroup(5, TIMEOUT).join();
            List<String> expected = List.of(replica + " holds a replica of group 100 that the placement does not list."
                    + " The placement may be an older copy. Bring back the newest one, or move the replica away");
            eventually("the report", () -> host.health().reasons().equals(expected));
            assertEquals(2, hosts.increment(100));

            host.createGroup(100, TIMEOUT).join();
            Path kept = Path.of(replica + ".kept");
            eventually("the files are kept", () -> Files.exists(kept));
            host.restoreGroup(100, kept, LISTENER, TIMEOUT);
            assertEquals(3, hosts.increment(100));
        }
    }

    @Test
    void unmountedGroupsStopTheHostAndAreKeptWhenTheyReturnAfterARestore() throws Exception {
        try (TestHosts hosts = new TestHosts(root, 1, 1)) {
            startAlone(hosts);
            assertEquals(1, hosts.increment(1));
            hosts.stop(1);
            Path groups = hosts.directory(1).resolve("groups");
            Path disk = Files.move(groups, root.resolve("disk"));
            Files.createDirectories(groups.resolve("lost+found"));

            PaxosHost<?> refused = hosts.start(hosts.builder(1).replicas(1));
            assertEquals(
                    "the host stopped permanently: its subdirectory groups is empty, but held group 1. Mount it, or"
                            + " start with --rejoin or join(true), and run host replace n1",
                    refused.awaitEnd().reason());
            assertTrue(refused.needsOperator());
            assertEquals(List.of("lost+found"), hosts.replicaDirectories(1));

            hosts.start(hosts.builder(1).replicas(1).join(true))
                    .restoreGroup(1, disk.resolve("1-1"), LISTENER, TIMEOUT);
            assertEquals(2, hosts.increment(1));
            hosts.stop(1);
            Files.move(groups, root.resolve("hidden"));
            Files.move(disk, groups);

            AtomicInteger startsOfOldReplica = new AtomicInteger();
            PaxosHost<?> host = hosts.start(hosts.builder(1, group -> {
                        startsOfOldReplica.addAndGet(Files.exists(groups.resolve("1-1")) ? 1 : 0);
                        return hosts.new Counter();
                    })
                    .replicas(1));
            String report = groups.resolve("1-1.kept") + " is not part of the current log of group 1, but may hold"
                    + " acknowledged commands. Restore the group from it, or delete it";
            eventually("the report", () -> host.health().reasons().contains(report));
            assertEquals(0, startsOfOldReplica.get());
        }
    }

    @Test
    void hostWhoseOnlyReplicaWasMovedAwayStartsAndGetsItsVoteBack() throws Exception {
        try (TestHosts hosts = new TestHosts(root, 3, 1).startAll()) {
            assertEquals(1, hosts.increment(1));
            Path replica = hosts.replicaDirectory(3, 1);
            hosts.stop(3);
            Files.move(replica, root.resolve("damaged"));

            hosts.start(hosts.builder(3));
            eventually("n3 has lost its vote", () -> !hosts.host(1)
                    .layout()
                    .group(1)
                    .orElseThrow()
                    .lostVotes()
                    .isEmpty());
            hosts.host(1).replaceHost(hosts.host(3).node(), TIMEOUT).join();
            hosts.awaitSettled(1);
            assertEquals(
                    List.of(), hosts.host(1).layout().group(1).orElseThrow().lostVotes());
        }
    }
}
