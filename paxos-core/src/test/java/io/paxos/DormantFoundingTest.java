// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.DormantRestartsTest.start;
import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.HashSlotRange;
import io.paxos.model.NodeId;
import io.paxos.storage.FileTree;
import io.paxos.testing.TestHostCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real hosts with {@link HostBuilder#dormantAtFounding}. */
@Timeout(180)
class DormantFoundingTest {
    private static final int GROUPS = 4;

    @TempDir
    Path home;

    private final Set<Integer> created = ConcurrentHashMap.newKeySet();

    private Accounts newMachine(int group) {
        created.add(group);
        return new Accounts();
    }

    private HostBuilder<Accounts> oneHost() {
        created.clear();
        return DormantRestartsTest.builder(home.resolve("n1"), this::newMachine)
                .groups(GROUPS)
                .dormantAtFounding(true);
    }

    private TestHostCluster<Accounts> threeHosts() {
        return TestHostCluster.builder(this::newMachine)
                .groups(GROUPS)
                .configure(host -> host.dormantAtFounding(true))
                .start();
    }

    private static long add(PaxosHost<?> host, int group, long amount) {
        int hashSlots = 16_384 / GROUPS;
        String account = Accounts.nameIn("a", new HashSlotRange((group - 1) * hashSlots, hashSlots));
        return Accounts.balanceIn(
                host.log(group).submit(Accounts.add(account, amount), TIMEOUT).join());
    }

    private static List<Path> reservationsIn(Path host) throws IOException {
        try (Stream<Path> entries = Files.list(host.resolve("groups"))) {
            return entries.filter(entry -> entry.toString().endsWith(".reserved"))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void aGroupStartsAtItsFirstRequestAlsoAfterARestart() throws IOException {
        try (PaxosHost<?> host = start(oneHost())) {
            assertEquals(Set.of(1), created);
            assertEquals(List.of(), host.health().reasons());
            assertEquals(Optional.empty(), host.layout().group(2).orElseThrow().leader());
            assertEquals(5, add(host, 2, 5));
        }
        assertEquals(2, reservationsIn(home.resolve("n1")).size());

        try (PaxosHost<?> host = start(oneHost())) {
            assertEquals(Set.of(1, 2), created);
            assertEquals(6, add(host, 2, 1));
            assertEquals(1, add(host, 4, 1));
            assertEquals(Set.of(1, 2, 4), created);
        }
    }

    @Test
    void aStartWithoutTheSettingStartsAllGroups() throws IOException {
        start(oneHost()).close();

        try (PaxosHost<?> host = start(oneHost().dormantAtFounding(false))) {
            assertEquals(GROUPS, host.runningGroups().size());
        }
        assertEquals(List.of(), reservationsIn(home.resolve("n1")));
    }

    @Test
    void settlingGivesEachReplicaAnOrdinaryDirectory() throws IOException {
        start(oneHost()).close();

        PaxosHost.settle(home.resolve("n1"));

        assertEquals(List.of(), reservationsIn(home.resolve("n1")));
        assertEquals(
                Set.of(0, 1, 2, 3, 4),
                PaxosHost.logDirectories(home.resolve("n1")).keySet());
        try (PaxosHost<?> host = start(oneHost())) {
            assertEquals(1, add(host, 3, 1));
        }
    }

    @Test
    void onlyTheRunningHostBacksUpAGroupThatHasNeverStarted() throws Exception {
        start(oneHost()).close();

        IOException refusal =
                assertThrows(IOException.class, () -> Backup.copyGroups(home.resolve("n1"), home.resolve("stopped")));
        assertTrue(refusal.getMessage().contains("only the running host can back it up"), refusal.getMessage());
        try (PaxosHost<?> host = start(oneHost())) {
            assertEquals(
                    GROUPS, host.backup(home.resolve("running")).coveredGroups().size());
        }
    }

    @Test
    void aReservationThatACopyBringsBackIsDeleted() throws IOException {
        Path reservation;
        try (PaxosHost<?> host = start(oneHost())) {
            reservation = reservationsIn(home.resolve("n1")).get(0);
            assertEquals(5, add(host, 2, 5));
        }
        Files.createDirectory(reservation);

        try (PaxosHost<?> host = start(oneHost())) {
            assertFalse(Files.exists(reservation));
            assertEquals(6, add(host, 2, 1));
        }
    }

    @Test
    void aLostDirectoryOrReservationIsALostVote() throws IOException {
        try (PaxosHost<?> host = start(oneHost())) {
            assertEquals(5, add(host, 2, 5));
        }
        new FileTree(PaxosHost.logDirectories(home.resolve("n1")).get(2)).delete("");
        Files.delete(reservationsIn(home.resolve("n1")).get(0));

        try (PaxosHost<?> host = oneHost().start()) {
            eventually("both votes are lost", () -> host.layout().groups().stream()
                    .filter(group -> !group.lostVotes().isEmpty())
                    .map(GroupLayout::number)
                    .toList()
                    .equals(List.of(2, 3)));
        }
    }

    @Test
    void aMajorityStartsAGroupAndTheAbsentHostCatchesUp() {
        try (TestHostCluster<Accounts> hosts = threeHosts()) {
            NodeId planned =
                    hosts.host(1).layout().group(3).orElseThrow().target().get(0);
            hosts.kill(hosts.host(planned.number()));
            assertEquals(5, add(hosts.hosts().get(0), 3, 5));

            PaxosHost<Accounts> returned = hosts.start(planned.number());

            eventually("it has the command", () -> returned.runningGroups().stream()
                    .anyMatch(replica -> replica.number() == 3
                            && Internals.runtimeOf(replica.node()).instruments().appliedCommands() == 1));
            assertEquals(Set.of(1, 3), created);
        }
    }

    @Test
    void groupsThatHaveNeverStartedMoveAndSplit() throws InterruptedException {
        try (TestHostCluster<Accounts> hosts = threeHosts()) {
            int child = hosts.host(2).splitGroup(2, TIMEOUT);
            assertEquals(Set.of(1, 2, child), created);

            PaxosHost<Accounts> added = hosts.add();
            hosts.drain(hosts.host(1));

            assertEquals(1, add(added, 4, 1));
        }
    }

    @Test
    void theSettingNeedsDormancy() {
        HostBuilder<Accounts> builder = oneHost().dormantAfter(Duration.ZERO);

        String message =
                assertThrows(IllegalArgumentException.class, builder::start).getMessage();

        assertTrue(message.startsWith("dormantAtFounding: "), message);
    }
}
