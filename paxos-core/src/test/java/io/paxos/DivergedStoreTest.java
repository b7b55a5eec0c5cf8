// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.model.ClusterId;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes with stores and without a digest. Node n3 computes one wrong result. */
@Tag("slow")
class DivergedStoreTest {
    @TempDir
    Path scratch;

    private static final class Store extends SumStore {
        private final int release;
        private volatile boolean miscalculatesOnce;

        Store(int release) {
            this.release = release;
            keepsCommits = true;
        }

        @Override
        public int release() {
            return release;
        }

        @Override
        public OptionalLong digest() {
            return OptionalLong.empty();
        }

        @Override
        public byte[] apply(Entry entry) {
            byte[] result = super.apply(entry);
            result[0] = (byte) (miscalculatesOnce ? 1 : 0);
            miscalculatesOnce = false;
            return result;
        }
    }

    private static void miscalculate(TestCluster<Store> cluster) {
        cluster.machine(cluster.node(3)).miscalculatesOnce = true;
        cluster.node(3).submitAndWait(new byte[1], TIMEOUT);
    }

    private static void assertRefused(Class<? extends Exception> type, String remedy, Executable use) {
        String message = assertThrows(type, use).getMessage();
        assertTrue(message.contains("holds the file stopped-as-diverged") && message.contains(remedy), message);
    }

    @Test
    void markedStoreServesNoStartNoBackupAndNoRestore() throws IOException {
        try (TestCluster<Store> cluster = TestCluster.of(3, () -> new Store(1))) {
            PaxosNode diverged = cluster.node(3);
            String snapshot = SnapshotSource.fileOf(diverged.snapshot().join());
            miscalculate(cluster);
            cluster.await("the stop", diverged::needsOperator);
            cluster.stop(diverged);

            Path directory = cluster.directory(3);
            assertRefused(NodeStartException.class, "current away", () -> cluster.start(3));
            assertRefused(
                    IOException.class, "use another node", () -> Backup.copy(directory, scratch.resolve("backup")));
            assertRefused(
                    IOException.class,
                    "use another node",
                    () -> Backup.restore(directory, scratch.resolve("new"), new ClusterId("new"), new NodeId(1)));

            Files.move(directory.resolve("store/current"), directory.resolve("wrong-store"));
            cluster.start(3).awaitReady(TIMEOUT);
            assertEquals(2, SumStore.sumOf(cluster.node(3).submitAndWait(new byte[1], TIMEOUT)));
            assertTrue(Files.exists(directory.resolve(snapshot + ".diverged")));
            assertFalse(Files.exists(directory.resolve("stopped-as-diverged")));
        }
    }

    @Test
    void restartOfAHostDoesNotStartAMarkedReplica() throws IOException {
        var builder = TestHostCluster.builder(group -> new Store(1))
                .hosts(1)
                .groups(1)
                .directory(scratch);
        builder.start().close();
        try (Stream<Path> replicas = Files.list(scratch.resolve("n1/groups"))) {
            Files.createFile(replicas.filter(Files::isDirectory)
                    .findFirst()
                    .orElseThrow()
                    .resolve("stopped-as-diverged"));
        }
        try (var cluster = builder.build()) {
            PaxosHost<Store> host = cluster.start(1);
            Eventually.eventually(
                    "the reason", () -> host.health().reasons().toString().contains("stopped-as-diverged"));
            assertTrue(host.group(1).isEmpty());
        }
    }

    @Test
    void reportOfReleaseZeroReturnsAfterEachRestart() {
        try (TestCluster<Store> cluster = TestCluster.of(3, () -> new Store(0))) {
            miscalculate(cluster);
            for (int restarts = 0; restarts < 2; restarts++) {
                PaxosNode node = cluster.restart(cluster.node(3));
                node.awaitReady(TIMEOUT);
                cluster.await(
                        "the majority's hashes",
                        () -> DetailedStatus.of(node.status()).divergences() > 0);
                assertTrue(DetailedStatus.of(node.status())
                        .divergence()
                        .orElseThrow()
                        .contains("result hash"));
            }
        }
    }
}
