// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.testing.TestCluster;
import io.paxos.transport.InProcessNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real nodes whose state machines have stores. */
@Tag("slow")
class StateOnDiskTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @TempDir
    Path scratch;

    private static TestCluster<SumStore> cluster(int voters) {
        return TestCluster.<SumStore>builder(SumStore::new)
                .voters(voters)
                .configure(node -> node.snapshotEverySlots(10).logRetainedBytes(0))
                .start();
    }

    private static long add(PaxosNode node, int commands) {
        long sum = 0;
        for (int i = 0; i < commands; i++) {
            sum = SumStore.sumOf(node.submitAndWait(new byte[1], TIMEOUT));
        }
        return sum;
    }

    private static long addUntilTrimmed(PaxosNode node, long slot) {
        long sum = add(node, 1);
        for (int i = 0; i < 5_000 && DetailedStatus.of(node.status()).floor() <= slot; i++) {
            sum = add(node, 1);
        }
        assertTrue(DetailedStatus.of(node.status()).floor() > slot, "the log is not trimmed");
        return sum;
    }

    private static List<String> snapshotsIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith("snapshot"))
                    .toList();
        }
    }

    private static PaxosNode startRestored(Path directory, StateMachine machine) {
        return PaxosNode.builder()
                .cluster("restored")
                .node(new NodeId(1))
                .voters(List.of(new NodeId(1)))
                .directory(directory)
                .transport(new InProcessNetwork().transport(new NodeId(1)))
                .stateMachine(machine)
                .start();
    }

    private long restoredSumOf(Path source) throws IOException {
        Path directory = Files.createTempDirectory(scratch, "restored");
        Files.createDirectory(directory.resolve("store")); // a mount point
        Backup.restore(source, directory, new ClusterId("restored"), new NodeId(1));
        startRestored(directory, new SumStore()).close();
        try (PaxosNode node = startRestored(directory, new SumStore())) {
            node.awaitReady(TIMEOUT);
            return add(node, 1) - 1;
        }
    }

    @Test
    void nodeTrimsItsLogWithoutASnapshotAndRestartsFromItsStore() throws IOException {
        try (TestCluster<SumStore> cluster = cluster(1)) {
            long sum = addUntilTrimmed(cluster.node(1), 20);
            assertTrue(DetailedStatus.of(cluster.node(1).status()).flushedSlot()
                    > DetailedStatus.of(cluster.node(1).status()).floor());
            SumStore first = cluster.machine(cluster.node(1));
            first.keepsCommits = true;

            PaxosNode restarted = cluster.restart(cluster.node(1));
            restarted.awaitReady(TIMEOUT);
            assertEquals("close", first.calls.get(first.calls.size() - 1));
            assertFalse(cluster.machine(restarted).calls.contains("apply"));
            assertEquals(sum + 1, add(restarted, 1));
            assertEquals(List.of(), snapshotsIn(cluster.directory(1)));
        }
    }

    @Test
    void defaultsRetainTheLogAndFlushMoreOften() {
        try (TestCluster<SumStore> cluster = TestCluster.of(1, SumStore::new)) {
            String settings = RunningServers.of(cluster.node(1)).configuration().toString();
            assertTrue(settings.contains("snapshotEveryBytes=16777216,"), settings);
            assertTrue(settings.contains("logRetainedBytes=1073741824,"), settings);
        }
    }

    @Test
    void newMemberGetsOneCopyFromAFollower() throws IOException {
        try (TestCluster<SumStore> cluster = cluster(3)) {
            cluster.nodes().forEach(node -> addUntilTrimmed(node, 0));
            SumStore leader = cluster.machine(cluster.leader());
            cluster.add();
            add(cluster.node(4), 1);
            cluster.awaitEqualState(SumStore::sum);

            assertFalse(leader.calls.contains("checkpoint"));
            assertEquals(
                    1,
                    cluster.nodes().stream()
                            .mapToLong(node -> Collections.frequency(cluster.machine(node).calls, "checkpoint"))
                            .sum());
            assertEquals(List.of(), snapshotsIn(cluster.directory(4)));
        }
    }

    @Test
    void failedCheckpointStopsNoNodeAndAnotherMemberServes() {
        try (TestCluster<SumStore> cluster = cluster(3)) {
            cluster.nodes().forEach(node -> addUntilTrimmed(node, 0));
            PaxosNode follower = cluster.followers().get(0);
            cluster.followers().forEach(node -> cluster.machine(node).failing.add("checkpoint"));
            var failure = assertThrows(
                    CompletionException.class, () -> follower.snapshot().join());
            assertTrue(failure.getMessage().contains("input/output error in checkpoint"), failure.getMessage());
            assertFalse(Files.exists(
                    cluster.directory(follower.status().node().number()).resolve("store/checkpoint")));

            cluster.add();
            cluster.awaitEqualState(SumStore::sum);
            assertEquals(4, cluster.nodes().size());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"apply", "commit", "flush"})
    void storageErrorStopsOneNodeAndDeletesNothing(String method) throws InterruptedException {
        try (TestCluster<SumStore> cluster = cluster(3)) {
            PaxosNode leader = cluster.leader();
            PaxosNode broken = cluster.followers().get(0);
            SumStore store = cluster.machine(broken);
            store.failing.add(method);
            add(leader, 15);

            NodeEnd end = broken.awaitEnd();
            assertTrue(end.failed() && end.reason().contains("IOException"), end.toString());
            assertFalse(end.reason().contains("input/output error"), end.toString());
            assertTrue(end.cause().orElseThrow().getMessage().contains("input/output error in " + method));
            assertFalse(broken.needsOperator(), "a restart can help after a storage error");
            assertEquals("close", store.calls.get(store.calls.size() - 1));
            assertEquals(16, add(leader, 1));
            cluster.restart(broken).awaitReady(TIMEOUT);
            cluster.awaitEqualState(SumStore::sum);
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "a symbolic link needs a privilege on Windows")
    void startsThatWouldIgnoreTheStoreAreRefused() throws IOException {
        try (TestCluster<StateMachine> cluster = TestCluster.of(1, SumStore::new)) {
            cluster.stop(cluster.node(1));
            assertRefused("holds a store, but the state machine is in memory", cluster, new SumStore.InMemory());

            SumStore unopened = new SumStore();
            unopened.failing.add("open");
            assertRefused(
                    "current cannot be opened: java.io.IOException: input/output error in open", cluster, unopened);
            assertEquals(List.of("open"), unopened.calls);

            Path stores = cluster.directory(1).resolve("store");
            Path volume = Files.move(stores, stores.resolveSibling("volume"));
            Files.createSymbolicLink(stores, scratch.resolve("unmounted"));
            assertRefused("is a link to a missing directory", cluster, new SumStore.InMemory());
            Files.delete(stores);
            Files.createSymbolicLink(Files.createDirectory(stores).resolve("current"), volume.resolve("current"));
            assertRefused("current is a link", cluster, new SumStore());
            Files.delete(stores.resolve("current"));
            Files.move(volume.resolve("current"), stores.resolve("current"));

            Files.delete(cluster.directory(1).resolve("identity"));
            assertRefused("holds a store, but no log", cluster, new SumStore());
        }
    }

    @Test
    void startWithoutTheVolumeOfTheStoreIsRefused() throws IOException {
        try (TestCluster<StateMachine> cluster = TestCluster.of(1, SumStore::new)) {
            add(cluster.node(1), 1);
            cluster.stop(cluster.node(1));
            Path stores = cluster.directory(1).resolve("store");
            Files.move(stores, stores.resolveSibling("unmounted"));
            assertThrows(
                    NodeStartException.class,
                    () -> cluster.start(1, new SumStore(), builder -> builder.formatIfEmpty(false)));
            Files.createDirectory(stores);
            assertRefused("mount the store's disk", cluster, new SumStore());
            assertRefused("mount the store's disk", cluster, new SumStore.InMemory());
            assertFalse(Files.exists(stores.resolve("current")));

            Files.delete(cluster.directory(1).resolve("has-store"));
            assertEquals(2, add(cluster.start(1, new SumStore(), builder -> {}), 1));
        }
    }

    private static void assertRefused(String text, TestCluster<StateMachine> cluster, StateMachine machine) {
        var refusal = assertThrows(NodeStartException.class, () -> cluster.start(1, machine, builder -> {}));
        assertTrue(refusal.getMessage().contains(text), refusal.getMessage());
    }

    @Test
    void clusterInMemoryMigratesNodeByNode() {
        try (TestCluster<StateMachine> cluster = TestCluster.<StateMachine>builder(SumStore.InMemory::new)
                .configure(node -> node.snapshotEverySlots(10))
                .start()) {
            cluster.nodes().forEach(node -> addUntilTrimmed(node, 0));
            for (int number = 1; number <= 3; number++) {
                PaxosNode migrated = cluster.restart(cluster.node(number), SumStore::new);
                migrated.awaitReady(TIMEOUT);
                assertTrue(((SumStore) cluster.machine(migrated)).calls.contains("restore"));
                add(migrated, 3);
                cluster.awaitEqualState();
            }
        }
    }

    @Test
    void memberInMemoryNamesWhatItWaitsFor() {
        try (TestCluster<StateMachine> cluster = TestCluster.<StateMachine>builder(SumStore::new)
                .configure(node -> node.snapshotEverySlots(10).logRetainedBytes(0))
                .start()) {
            cluster.stop(cluster.node(3));
            cluster.nodes().forEach(node -> addUntilTrimmed(node, 0));
            PaxosNode joining = cluster.start(4, new SumStore.InMemory(), builder -> {});
            var _ = cluster.leader()
                    .changeMembership(
                            MembershipChange.from(cluster.leader().status().membership())
                                    .add(new NodeId(4)),
                            TIMEOUT);
            cluster.await(
                    "the reason", () -> joining.health().reasons().toString().contains("needs a store too"));
        }
    }

    @Test
    void backupAndSurvivorRestoreTheSameState() throws IOException {
        try (TestCluster<SumStore> cluster = TestCluster.<SumStore>builder(SumStore::new)
                .voters(1)
                .configure(node -> node.snapshotEverySlots(10).logRetainedBytes(0))
                .start()) {
            PaxosNode node = cluster.node(1);
            addUntilTrimmed(node, 0);
            long slot = node.snapshot().join();
            assertEquals(slot, DetailedStatus.of(node.status()).snapshotSlot());
            long sum = add(node, 40); // the flushes keep the log after the snapshot
            Path backup = scratch.resolve("backup");
            Backup.copy(cluster.directory(1), backup);
            cluster.machine(node).keepsCommits = true;
            cluster.stop(node);

            assertEquals(sum, restoredSumOf(backup));
            assertEquals(sum, restoredSumOf(cluster.directory(1)));

            Path directory = scratch.resolve("in-memory");
            Backup.restore(backup, directory, new ClusterId("restored"), new NodeId(1));
            var refusal =
                    assertThrows(NodeStartException.class, () -> startRestored(directory, new SumStore.InMemory()));
            assertTrue(refusal.getMessage().endsWith("use a DiskStateMachine"), refusal.getMessage());
        }
    }

    @Test
    void laterSnapshotReplacesTheEarlierOneUnlessNothingChanged() throws IOException {
        try (TestCluster<SumStore> cluster = TestCluster.of(1, SumStore::new)) {
            PaxosNode node = cluster.node(1);
            add(node, 1);
            long first = node.snapshot().join();
            assertEquals(first, node.snapshot().join());
            add(node, 1);
            long second = node.snapshot().join();
            assertEquals(List.of(SnapshotSource.fileOf(second)), snapshotsIn(cluster.directory(1)));
            assertEquals(2, Collections.frequency(cluster.machine(node).calls, "checkpoint"));
        }
    }

    @Test
    void readersFindTheRetainedLogAfterARestart() {
        try (TestCluster<SumStore> cluster = TestCluster.<SumStore>builder(SumStore::new)
                .voters(1)
                .configure(node -> node.snapshotEverySlots(10))
                .start()) {
            add(cluster.node(1), 35);
            cluster.await(
                    "a flush", () -> DetailedStatus.of(cluster.node(1).status()).flushedSlot() > 0);
            PaxosNode restarted = cluster.restart(cluster.node(1));
            restarted.awaitReady(TIMEOUT);
            add(restarted, 1);
            assertEquals(36, LogReaders.read(restarted, Position.FIRST).size());
        }
    }

    /** A copy can take hours, and the directory would stay locked until it ends. */
    @Test
    void closeAbandonsACopy() throws IOException {
        CompletableFuture<CompletableFuture<Long>> snapshot = new CompletableFuture<>();
        CompletableFuture<Path> begun = new CompletableFuture<>();
        SumStore store = new SumStore() {
            @Override
            public synchronized void checkpoint(Path emptyDirectory) throws IOException {
                Files.write(emptyDirectory.resolve("large"), new byte[3 << 20]);
                begun.complete(emptyDirectory);
                snapshot.join().exceptionally(stopped -> 0L).join();
            }
        };
        try (TestCluster<SumStore> cluster = TestCluster.of(1, () -> store)) {
            add(cluster.node(1), 1);
            snapshot.complete(cluster.node(1).snapshot());
            Path checkpoint =
                    begun.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
            cluster.stop(cluster.node(1));
            assertEquals(List.of(), snapshotsIn(cluster.directory(1)));
            assertFalse(Files.exists(checkpoint));
        }
    }

    @Test
    void storeBelowTheFloorIsNotCopiedForABackup() throws IOException {
        try (TestCluster<SumStore> cluster = cluster(1)) {
            addUntilTrimmed(cluster.node(1), 0);
            long outdatedSlot = cluster.node(1).status().applied();
            cluster.stop(cluster.node(1));
            Path file = cluster.directory(1).resolve("store/current/sum");
            byte[] outdated = Files.readAllBytes(file);
            PaxosNode node = cluster.start(1, new SumStore(), builder -> {});
            addUntilTrimmed(node, outdatedSlot + 50);
            cluster.stop(node);
            Files.write(file, outdated);

            CompletableFuture<Long> snapshot =
                    cluster.start(1, new SumStore(), builder -> {}).snapshot();
            String failure =
                    assertThrows(CompletionException.class, snapshot::join).getMessage();
            assertTrue(failure.endsWith("is outdated; wait until the node has fetched the state"), failure);
        }
    }

    @Test
    void restoreOfASurvivorPrefersACopyThatItHasNotInstalledYet() throws IOException {
        try (TestCluster<SumStore> cluster = TestCluster.of(3, SumStore::new)) {
            PaxosNode leader = cluster.leader();
            PaxosNode lagging = cluster.followers().get(0);
            Path survivor = cluster.directory(lagging.status().node().number());
            cluster.stop(lagging);
            long sum = add(leader, 5);
            String copy = SnapshotSource.fileOf(leader.snapshot().join());
            Files.copy(cluster.directory(leader.status().node().number()).resolve(copy), survivor.resolve(copy));
            assertEquals(sum, restoredSumOf(survivor));
        }
    }
}
