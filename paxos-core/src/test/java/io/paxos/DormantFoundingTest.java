// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.DormantRestartsTest.start;
import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.backup.GroupBackups;
import io.paxos.internal.host.agent.HostIdentity;
import io.paxos.internal.host.runtime.HostFiles;
import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.storage.FileTree;
import io.paxos.model.HashSlotRange;
import io.paxos.model.NodeId;
import io.paxos.testing.TestHostCluster;
import io.paxos.transaction.TransactionOutcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real hosts with {@link HostBuilder#dormantAtFounding}. */
@Tag("slow")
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
        return oneHost(this::newMachine);
    }

    private HostBuilder<Accounts> oneHost(IntFunction<Accounts> machines) {
        created.clear();
        return DormantRestartsTest.builder(home.resolve("n1"), machines)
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
        return Accounts.balanceIn(host.log(group)
                .submit(Accounts.add(accountIn(group), amount), TIMEOUT)
                .join());
    }

    private static String accountIn(int group) {
        int hashSlots = 16_384 / GROUPS;
        return Accounts.nameIn("a", new HashSlotRange((group - 1) * hashSlots, hashSlots));
    }

    private Path copyOfGroup2(Path host) throws IOException {
        Path copy = Files.createDirectory(home.resolve("copy"));
        try (Stream<Path> files =
                Files.list(HostFiles.require(host).logDirectories().get(2))) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(file.getFileName()));
            }
        }
        return copy;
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
    void aLaterStartNeedsNoSettingAndStartsAllGroupsOnlyWithoutDormancy() throws IOException {
        start(oneHost()).close();
        start(oneHost().dormantAtFounding(false)).close();
        assertEquals(Set.of(1), created);

        try (PaxosHost<?> host = start(oneHost().dormantAtFounding(false).dormantAfter(Duration.ZERO))) {
            assertEquals(GROUPS, host.runningGroups().size());
        }
        assertEquals(List.of(), reservationsIn(home.resolve("n1")));
    }

    @Test
    void settlingGivesEachReplicaAnOrdinaryDirectory() throws IOException {
        start(oneHost()).close();

        assertTrue(HostIdentity.read(new FileStorage(home.resolve("n1"))).usesReservations());

        PaxosHost.settle(home.resolve("n1"));

        assertTrue(HostIdentity.read(new FileStorage(home.resolve("n1"))).usesReservations());
        assertEquals(List.of(), reservationsIn(home.resolve("n1")));
        assertEquals(
                Set.of(0, 1, 2, 3, 4),
                HostFiles.require(home.resolve("n1")).logDirectories().keySet());
        try (PaxosHost<?> host = start(oneHost())) {
            assertEquals(1, add(host, 3, 1));
        }
    }

    @Test
    void onlyTheRunningHostBacksUpAGroupThatHasNeverStarted() throws Exception {
        start(oneHost()).close();

        IOException refusal = assertThrows(
                IOException.class, () -> new GroupBackups().copy(home.resolve("n1"), home.resolve("stopped")));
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
    void aCopyWithoutEmptyDirectoriesKeepsAllVotes() throws IOException {
        start(oneHost()).close();
        Path copy = home.resolve("copy");
        try (Stream<Path> entries = Files.walk(home.resolve("n1"))) {
            for (Path file : entries.filter(Files::isRegularFile).toList()) {
                Path target = copy.resolve(home.resolve("n1").relativize(file));
                Files.createDirectories(target.getParent());
                Files.copy(file, target);
            }
        }

        try (PaxosHost<?> host = start(oneHost().directory(copy))) {
            assertEquals(1, add(host, 3, 1));
        }
    }

    @Test
    void aListOfTransactionsStartsAGroupOnlyIfAVoterIsSilent() {
        try (TestHostCluster<Accounts> hosts = threeHosts()) {
            PaxosHost<Accounts> host = hosts.host(1);
            eventually(
                    "all claims have arrived",
                    () -> IntStream.rangeClosed(2, GROUPS)
                            .allMatch(RunningServers.of(host).runtime.core.dormant()::isUnusedEverywhere));

            assertEquals(
                    Map.of(),
                    RunningServers.of(host).listTransactions(TIMEOUT).join().uncoveredGroups());
            assertEquals(Set.of(1), created);

            hosts.kill(hosts.host(2));
            eventually("the list asks all groups", () -> {
                RunningServers.of(host).listTransactions(TIMEOUT).join();
                return created.size() == GROUPS;
            });
        }
    }

    @Test
    void aLostDirectoryOrReservationIsALostVote() throws IOException {
        try (PaxosHost<?> host = start(oneHost())) {
            assertEquals(5, add(host, 2, 5));
        }
        new FileTree(HostFiles.require(home.resolve("n1")).logDirectories().get(2)).delete("");
        new FileTree(reservationsIn(home.resolve("n1")).get(0)).delete("");

        try (PaxosHost<?> host = oneHost().start()) {
            eventually(
                    "both votes are lost",
                    () -> host.layout().groups().stream()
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

            eventually(
                    "it has the command",
                    () -> returned.runningGroups().stream()
                            .anyMatch(replica -> replica.number() == 3
                                    && Internals.runtimeOf(replica.node())
                                                    .instruments()
                                                    .appliedCommands()
                                            == 1));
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
    void aBuildThatStartsNoReplicaIsNotReady() {
        start(oneHost()).close();

        try (PaxosHost<?> host = oneHost(group -> {
                    throw new IllegalStateException("the build is broken");
                })
                .start()) {
            eventually("all replicas have failed", () -> host.failedGroups().size() == GROUPS);

            assertFalse(host.health().isReady());
        }
    }

    @Test
    void aFailureAfterASuccessfulStartLeavesTheOtherGroupsDormant() {
        try (PaxosHost<?> host = start(oneHost(group -> {
            if (group == 2) {
                throw new IllegalStateException("this group is broken");
            }
            return newMachine(group);
        }))) {
            assertEquals(Optional.empty(), host.group(2));
            eventually("it has failed", () -> host.failedGroups().containsKey(2));

            assertEquals(1, add(host, 4, 1));
            assertTrue(created.containsAll(Set.of(1, 4)));
            assertTrue(created.size() <= 3, "one more start shows that the host works: " + created);
            assertTrue(host.health().isReady());
        }
    }

    @Test
    void aRestoreFromTheDirectoryExplainsTheGroupsThatHaveNeverStarted() throws Exception {
        try (TestHostCluster<Accounts> lost = threeHosts();
                PaxosHost<?> host = oneHost().restoring(true).start()) {
            assertEquals(5, add(lost.host(1), 2, 5));
            // The other two hosts can acknowledge the command before the survivor has stored it.
            lost.host(1)
                    .group(2)
                    .orElseThrow()
                    .node()
                    .query(ReadLevel.LINEARIZABLE, Accounts.sum())
                    .join();
            lost.hosts().forEach(lost::kill);
            Path old = lost.directory(1);
            eventually("the groups are planned", () -> host.layout().groups().size() == GROUPS);

            String message = assertThrows(
                            IOException.class, () -> host.restoreStoppedGroups(old, new BackupListener() {}, TIMEOUT))
                    .getMessage();
            assertTrue(message.contains("lacks groups 3, 4"), message);
            assertTrue(message.contains("alone and with a dormantAfter of 0"), message);

            PaxosHost<Accounts> survivor =
                    lost.start(1, builder -> builder.dormantAtFounding(false).dormantAfter(Duration.ZERO));
            eventually("all replicas run", () -> survivor.runningGroups().size() == GROUPS);
            lost.stop(survivor);

            message = assertThrows(
                            IOException.class, () -> host.restoreStoppedGroups(old, new BackupListener() {}, TIMEOUT))
                    .getMessage();
            assertTrue(message.contains("but other voters may have"), message);
            assertEquals(
                    Set.of(3, 4),
                    host.restoreStoppedGroups(old, new BackupListener() {}, TIMEOUT, true)
                            .keySet());
            assertEquals(6, add(host, 2, 1));
            assertEquals(1, add(host, 3, 1));
        }
    }

    @Test
    void theLastVoterRestoresAGroupThatHasNeverStarted() throws Exception {
        try (TestHostCluster<Accounts> hosts = threeHosts()) {
            for (int number : List.of(2, 3)) {
                hosts.stop(hosts.host(number));
                new FileTree(reservationsIn(hosts.directory(number)).get(0)).delete("");
            }
            hosts.start(2);
            hosts.start(3);
            PaxosHost<Accounts> survivor = hosts.host(1);
            eventually(
                    "two votes are lost",
                    () -> survivor.layout().group(2).orElseThrow().lostVotes().size() == 2);
            assertTrue(survivor.group(2).isPresent());
            List<String> warnings = new ArrayList<>();
            BackupListener listener = new BackupListener() {
                @Override
                public void warning(String text) {
                    warnings.add(text);
                }
            };

            Path joiner = hosts.directory(2);
            eventually("the new replica runs", () -> hosts.host(2).group(2).isPresent());
            assertThrows(IOException.class, () -> hosts.host(2).restoreGroup(2, joiner, listener, TIMEOUT));
            hosts.stop(hosts.host(2));
            Path copy = copyOfGroup2(joiner);
            hosts.start(2);
            assertThrows(IOException.class, () -> survivor.restoreGroup(2, copy, listener, TIMEOUT, true));
            survivor.restoreGroup(2, hosts.directory(1), listener, TIMEOUT);

            assertTrue(
                    warnings.stream().anyMatch(text -> text.contains("is empty. Another survivor may")), "" + warnings);
            assertEquals(1, add(survivor, 2, 1));
        }
    }

    @Test
    void anEmptyLogReplacesAcknowledgedCommandsOnlyByForce() throws Exception {
        try (TestHostCluster<Accounts> hosts = threeHosts()) {
            hosts.hosts().forEach(hosts::stop);
            PaxosHost<Accounts> alone =
                    hosts.start(3, builder -> builder.dormantAtFounding(false).dormantAfter(Duration.ZERO));
            eventually("all replicas run", () -> alone.runningGroups().size() == GROUPS);
            hosts.stop(alone);
            Path empty = copyOfGroup2(hosts.directory(3));
            PaxosHost<Accounts> host = hosts.startAll().host(1);
            assertEquals(5, add(host, 2, 5));
            eventually(
                    "it has a leader",
                    () -> host.layout().group(2).orElseThrow().leader().isPresent());
            BackupListener listener = new BackupListener() {};

            String message = assertThrows(IOException.class, () -> host.restoreGroup(2, empty, listener, TIMEOUT))
                    .getMessage();

            assertTrue(message.contains("but other voters may have"), message);
            assertEquals(6, add(host, 2, 1));
            host.restoreGroup(2, empty, listener, TIMEOUT, true);
            assertEquals(1, add(host, 2, 1));
        }
    }

    @Test
    void aRestoreReplacesAGroupThatHasNeverStarted() throws Exception {
        try (PaxosHost<?> host = start(oneHost().directory(home.resolve("old")))) {
            assertEquals(5, add(host, 2, 5));
        }
        try (PaxosHost<?> host = start(oneHost())) {
            host.restoreGroup(2, home.resolve("old"), new BackupListener() {}, TIMEOUT);

            assertEquals(6, add(host, 2, 1));
            assertEquals(2, reservationsIn(home.resolve("n1")).size());
        }
    }

    @Test
    void transactionsMessagesAndAConsistentBackupStartTheirGroups() throws Exception {
        try (PaxosHost<?> host = start(oneHost().commitTime(true))) {
            TransactionOutcome outcome = host.transaction()
                    .add(Accounts.add(accountIn(1), 7))
                    .add(Accounts.add(accountIn(2), 1))
                    .commit(TIMEOUT)
                    .join();
            assertInstanceOf(TransactionOutcome.Committed.class, outcome);

            host.log(1)
                    .submit(Accounts.send(accountIn(1), 3, accountIn(3)), TIMEOUT)
                    .join();
            eventually("the message starts its group", () -> created.contains(3));
            eventually("the message arrives", () -> add(host, 3, 0) == 3);

            BackupReport report = host.backupConsistently(home.resolve("backup"), new BackupListener() {});
            assertEquals(GROUPS, report.coveredGroups().size());
        }
    }

    @Test
    void aWitnessStartsForTheOnlyFullReplicaThatRuns() {
        try (TestHostCluster<Accounts> hosts = TestHostCluster.builder(this::newMachine)
                .groups(GROUPS)
                .witness(3)
                .configure(host -> host.dormantAtFounding(true))
                .start()) {
            hosts.restart(hosts.host(3)).awaitReady(TIMEOUT);
            hosts.kill(hosts.host(1));

            assertEquals(1, add(hosts.host(2), 2, 1));
            assertEquals(1, add(hosts.host(2), 3, 1));
        }
    }

    @Test
    void aWipedHostGetsItsVotesInGroupsThatHaveNeverStarted() {
        try (TestHostCluster<Accounts> hosts = threeHosts()) {
            PaxosHost<Accounts> replacement = hosts.wipe(hosts.host(2));
            hosts.kill(hosts.host(1));

            assertEquals(1, add(replacement, 4, 1));
        }
    }

    @Test
    void oneHostWithoutDormancyStartsAllItsGroups() {
        try (TestHostCluster<Accounts> hosts = threeHosts()) {
            hosts.stop(hosts.host(2));
            hosts.start(2, host -> host.dormantAtFounding(false).dormantAfter(Duration.ZERO));

            eventually(
                    "all replicas run",
                    () -> hosts.hosts().stream()
                            .allMatch(host -> host.runningGroups().size() == GROUPS));
        }
    }

    @Test
    void aHostReportsAndStartsTheDormantGroupsOfOtherHosts() {
        try (TestHostCluster<Accounts> hosts = TestHostCluster.builder(this::newMachine)
                .hosts(2) // Each group then has one replica.
                .groups(GROUPS)
                .configure(host -> host.dormantAtFounding(true))
                .start()) {
            PaxosHost<Accounts> host = hosts.host(1);
            eventually(
                    "two groups are dormant",
                    () -> RunningServers.of(host).dormantGroups().equals(Set.of(3, 4)));

            assertEquals(1, add(host, 3, 1));
            assertEquals(1, add(host, 4, 1));

            eventually(
                    "none is dormant",
                    () -> RunningServers.of(host).dormantGroups().isEmpty());
        }
    }

    @Test
    void anotherReleaseStartsTheGroupsOnlyWhenItIsAwaited() throws InterruptedException {
        start(oneHost()).close();
        HostBuilder<Accounts> upgraded = oneHost(group -> new Accounts() {
                    @Override
                    public int release() {
                        return 2;
                    }
                })
                .eachReplica(replica -> replica.automaticReleaseMax(2));

        try (PaxosHost<?> host = start(upgraded)) {
            assertEquals(1, host.runningGroups().size());
            assertTrue(host.awaitRelease(2, TIMEOUT));
            assertEquals(GROUPS, host.runningGroups().size());
        }
    }

    @Test
    void anUpgradeStartsOnlyTheDormantReplicasThatHaveAState() {
        int groups = DormantRestartsTest.GROUPS; // With fewer, no running replica becomes dormant.
        try (PaxosHost<?> host = start(oneHost().groups(groups).dormantAfter(Duration.ofMillis(1)))) {
            host.log(2).submit(Accounts.sum(), TIMEOUT).join();
            eventually(
                    "both are in the table",
                    () -> Internals.dormantGroupsOf(host).equals(List.of(1, 2)));
        }
        HostBuilder<Accounts> upgraded = oneHost(group -> new Accounts() {
            @Override
            public int release() {
                return 1;
            }
        });

        try (PaxosHost<?> host = start(upgraded.groups(groups))) {
            assertEquals(2, host.runningGroups().size());
        }
    }

    @Test
    void theSlowCheckForDamageSkipsReservations() {
        try (PaxosHost<?> host = start(oneHost())) {
            LockSupport.parkNanos(Duration.ofSeconds(3).toNanos()); // A check is due after each second.

            assertEquals(Set.of(1), created);
            assertEquals(1, add(host, 2, 1));
        }
    }

    @Test
    void aGroupThatIsCreatedLaterStartsAtOnce() {
        try (PaxosHost<?> host = start(oneHost())) {
            host.createGroupIfAbsent(9, TIMEOUT).join();

            eventually("it has started", () -> created.contains(9));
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
