// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Backup;
import io.paxos.NodeClosedException;
import io.paxos.OverloadedException;
import io.paxos.PaxosException;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.UnknownOutcomeException;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import io.paxos.typed.Codec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tables meet the life of a cluster: small heaps, new members, partitions, backups and hosts. */
class TableOperationsTest {
    private static final Table<Integer, byte[]> BLOBS = Table.of("blobs", Integer.class, Codec.BYTES);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static Tables on(TestCluster<TableMachine> cluster, PaxosNode node) {
        return cluster.machine(node).tables().withTimeout(TIMEOUT);
    }

    private static boolean tryPut(Tables tables, int key) {
        try {
            tables.update(rows -> rows.put(BLOBS, key, new byte[10_000]));
            return true;
        } catch (TableException full) {
            assertEquals(TableException.Reason.FULL, full.reason());
            return false;
        }
    }

    private static boolean reports(PaxosNode node, String text) {
        return node.health().reasons().stream().anyMatch(reason -> reason.contains(text));
    }

    @Test
    void theSmallestVoterLimitsGrowthUntilItLeaves() {
        try (var cluster = TestCluster.of(3, TableMachine::new)) {
            Tables tables = on(cluster, cluster.node(1));
            PaxosNode small = fillQuotaOfThirdVoter(cluster);

            assertTrue(tryPut(tables, 0), "a replacement of the same size");
            cluster.remove(small);
            cluster.await("the quota has risen", () -> tryPut(tables, 10));
        }
    }

    @Test
    void voterThatIsDownLimitsNothingAndReturnsBeyondItsBudget() {
        try (var cluster = TestCluster.of(3, TableMachine::new)) {
            Tables tables = on(cluster, cluster.node(1));
            PaxosNode small = fillQuotaOfThirdVoter(cluster);

            cluster.kill(small);
            cluster.await("the quota has risen", () -> tryPut(tables, 10));

            PaxosNode returned = cluster.restart(small, TableOperationsTest::smallMachine);
            cluster.await("n3 reports its heap", () -> reports(returned, "this node offers only 42000"));
            assertTrue(tryPut(on(cluster, returned), 11));
            assertTrue(tryPut(tables, 12));
        }
    }

    @Test
    void majorityBeyondItsBudgetsStopsTheGrowth() {
        try (var cluster = TestCluster.of(3, TableMachine::new)) {
            Tables tables = on(cluster, cluster.node(1));
            IntStream.range(0, 10).forEach(key -> assertTrue(tryPut(tables, key)));

            cluster.restart(cluster.node(2), TableOperationsTest::smallMachine);
            cluster.restart(cluster.node(3), TableOperationsTest::smallMachine);
            cluster.await("n1 knows the quota", () -> reports(cluster.node(1), "the quota of 42000 bytes"));

            assertFalse(tryPut(tables, 10));
            assertTrue(tables.<Boolean>update(rows -> rows.delete(BLOBS, 0)));
        }
    }

    private static TableMachine smallMachine() {
        return new TableMachine().bytesMax(42_000); // Four rows fit.
    }

    private static PaxosNode fillQuotaOfThirdVoter(TestCluster<TableMachine> cluster) {
        Tables tables = on(cluster, cluster.node(1));
        IntStream.range(0, 4).forEach(key -> assertTrue(tryPut(tables, key)));
        PaxosNode small = cluster.restart(cluster.node(3), TableOperationsTest::smallMachine);
        cluster.await("n1 knows the quota", () -> reports(cluster.node(1), "42000 bytes, which n3 sets"));
        assertFalse(tryPut(tables, 10));
        return small;
    }

    @Test
    void requestsMayUseHalfOfTheQuotaAndGiveWayAfterTheirRetention() {
        Supplier<TableMachine> machines =
                () -> new TableMachine().bytesMax(30_000).requestRetention(Duration.ofSeconds(2));
        try (var cluster = TestCluster.of(1, machines)) {
            Tables tables = on(cluster, cluster.node(1));
            var full = assertThrows(
                    TableException.class, () -> tables.updateOnce("a", "", Codec.BYTES, rows -> new byte[15_000]));
            assertTrue(full.getMessage().contains("shorten requestRetention"), full.getMessage());

            tables.updateOnce("a", "", Codec.LONG, rows -> 1L);
            cluster.await("the id has given way", () -> {
                tables.update(rows -> rows.put(BLOBS, 0, new byte[12_000]));
                return tables.updateOnce("a", "", Codec.LONG, rows -> 2L) == 2;
            });
        }
    }

    @Test
    void aCutOffNodeConfirmsNeitherAResultNorAnException() {
        try (var cluster = TestCluster.of(3, TableMachine::new)) {
            PaxosNode node = cluster.leader();
            tryPut(on(cluster, node), 0);
            cluster.isolate(node);
            Tables tables = on(cluster, node).withTimeout(Duration.ofMillis(300));

            var read = assertThrows(PaxosException.class, () -> tables.update(rows -> rows.get(BLOBS, 0)));
            var thrown = assertThrows(
                    PaxosException.class,
                    () -> tables.update(rows -> rows.get(BLOBS, 1).orElseThrow()));
            var write = assertThrows(PaxosException.class, () -> tables.update(rows -> rows.delete(BLOBS, 0)));

            assertFalse(read.mayHaveBeenApplied() || thrown.mayHaveBeenApplied());
            assertTrue(!(write instanceof UnknownOutcomeException unknown)
                    || unknown.token().isEmpty());
        }
    }

    @Test
    void aWatchContinuesAfterItsNodeHasInstalledASnapshot() throws Exception {
        try (var cluster = TestCluster.of(3, TableMachine::new)) {
            PaxosNode leader = cluster.leader();
            PaxosNode follower = cluster.followers().get(0);
            var seen = new AtomicInteger(-1);
            on(cluster, follower)
                    .watch(BLOBS, rows -> seen.set(rows.scan(BLOBS).keys().size()));
            cluster.await("the first view", () -> seen.get() == 0);
            cluster.isolate(follower);
            for (int key = 0; key < 3; key++) {
                tryPut(on(cluster, leader), key);
                cluster.followers().forEach(other -> other.snapshot().join());
                leader.snapshot().join();
            }

            cluster.heal();

            cluster.await("the new view", () -> seen.get() == 3);
            assertEquals(
                    3,
                    on(cluster, cluster.add())
                            .<Integer>read(rows -> rows.scan(BLOBS).keys().size()));
            cluster.awaitEqualState();
        }
    }

    @Test
    void aRestoredBackupHasTheRowsAndTheRequests(@TempDir Path home) throws Exception {
        try (var cluster = TestCluster.of(1, TableMachine::new)) {
            on(cluster, cluster.node(1)).updateOnce("a", "", Codec.BYTES, rows -> rows.put(BLOBS, 0, new byte[] {7}));
            cluster.node(1).backup(home.resolve("backup"));
        }
        try (var cluster = TestCluster.builder(TableMachine::new).voters(1).build()) {
            Backup.restore(home.resolve("backup"), cluster.directory(1), new ClusterId("restored"), new NodeId(1));
            Tables tables = on(cluster, cluster.start(1, builder -> builder.cluster("restored")));

            assertArrayEquals(new byte[] {7}, tables.updateOnce("a", "", Codec.BYTES, rows -> new byte[0]));
            assertArrayEquals(
                    new byte[] {7}, tables.read(rows -> rows.get(BLOBS, 0).orElseThrow()));
        }
    }

    @Test
    void hungFunctionsAreBoundedAndReportedAndACloseEndsAllCalls() {
        var gate = new CompletableFuture<Integer>();
        try (var cluster = TestCluster.of(1, TableMachine::new)) {
            PaxosNode node = cluster.node(1);
            Tables tables = on(cluster, node);
            var entered = new AtomicInteger();
            List<CompletableFuture<Integer>> futures = IntStream.range(0, 16_385)
                    .mapToObj(i -> tables.updateAsync(rows -> entered.incrementAndGet() + gate.join()))
                    .toList();

            assertInstanceOf(OverloadedException.class, failureOf(futures.get(16_384)));
            cluster.await("the health names the functions", () -> reports(node, "17 functions have not returned"));
            assertEquals(17, entered.get());

            node.close();
            assertInstanceOf(NodeClosedException.class, failureOf(futures.get(0)));
            assertThrows(NodeClosedException.class, () -> tables.update(rows -> 0));
            assertThrows(NodeClosedException.class, () -> tables.read(rows -> 0));
        } finally {
            gate.complete(0);
        }
    }

    private static Throwable failureOf(CompletableFuture<?> future) {
        return assertThrows(CompletionException.class, future::join).getCause();
    }

    @Test
    void aHostRefusesTables() {
        try (var cluster = TestHostCluster.builder(group -> new TableMachine())
                .hosts(1)
                .groups(1)
                .build()) {
            PaxosHost<TableMachine> host = cluster.start(1);

            cluster.await("the refusal", () -> host.health().toString().contains("TableMachine runs only on one log"));
        }
    }
}
