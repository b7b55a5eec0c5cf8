// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.model.Entry;
import io.paxos.testing.TestCluster;
import java.io.DataInput;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests {@link StateMachine#prepareRestore} on nodes with real threads and files. */
@Tag("slow")
@Timeout(120)
class RestoreDuringTransferTest {

    private static final int PADDING_BYTES = 4 << 20;
    private static final int COMMANDS = 6;

    private final List<String> calls = new CopyOnWriteArrayList<>();
    private volatile boolean failsToPrepare;

    /** A restore takes one permit before it reads the padding, and one afterwards. */
    private final Semaphore permits = new Semaphore(100);

    private final class LargeCounter implements StateMachine {
        private volatile long count;

        @Override
        public byte[] apply(Entry entry) {
            count = Math.incrementExact(count);
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            long captured = count;
            return out -> {
                out.writeLong(captured);
                out.write(new byte[PADDING_BYTES]);
            };
        }

        @Override
        public void restore(DataInput in) throws IOException {
            calls.add("restore");
            long next = in.readLong();
            permits.acquireUninterruptibly();
            in.readFully(new byte[PADDING_BYTES]);
            permits.acquireUninterruptibly();
            count = next;
        }

        @Override
        public Optional<Runnable> prepareRestore(DataInput in) throws IOException {
            long next = in.readLong();
            calls.add("prepare");
            if (failsToPrepare) {
                throw new IllegalStateException("planted");
            }
            try {
                in.readFully(new byte[PADDING_BYTES]);
            } catch (IOException ended) {
                calls.add("cancelled");
                throw ended;
            }
            return Optional.of(() -> {
                calls.add("replace");
                count = next;
            });
        }
    }

    /** Returns a cluster whose third node is stopped, and needs a snapshot. */
    private TestCluster<LargeCounter> clusterWithLaggingNode() {
        TestCluster<LargeCounter> cluster = TestCluster.of(3, LargeCounter::new);
        cluster.stop(cluster.node(3));
        for (int i = 0; i < COMMANDS; i++) {
            PaxosNode node = cluster.node(1 + i % 2);
            node.submitAndWait(new byte[1], Duration.ofSeconds(30));
            node.snapshot().join();
        }
        return cluster;
    }

    private static void awaitState(TestCluster<LargeCounter> cluster) {
        cluster.await("node 3 has the state", () -> cluster.machine(cluster.node(3)).count == COMMANDS);
    }

    @Test
    void preparedStateNeedsNoCallOfRestore() {
        try (TestCluster<LargeCounter> cluster = clusterWithLaggingNode()) {
            cluster.start(3);
            awaitState(cluster);
            assertEquals(List.of("prepare", "replace"), calls);
            cluster.await(
                    "the second state no longer counts",
                    () -> !Internals.runtimeOf(cluster.node(3)).isRestoring());
        }
    }

    @Test
    void slowRestoreShowsAsAnInstallationAndItsReadsResetTheStall() {
        failsToPrepare = true;
        permits.drainPermits();
        try (TestCluster<LargeCounter> cluster = clusterWithLaggingNode()) {
            cluster.start(3);
            PaxosNode node = cluster.node(3);
            cluster.await(
                    "restore waits",
                    () -> calls.contains("restore")
                            && DetailedStatus.of(node.status()).applyStalledMillis() >= 1_000);
            assertTrue(DetailedStatus.of(node.status())
                    .snapshotProgress()
                    .orElseThrow()
                    .isInstalling());
            permits.release();
            cluster.await(
                    "the read counts as progress",
                    () -> DetailedStatus.of(node.status()).applyStalledMillis() < 1_000);
            permits.release();
            awaitState(cluster);
        }
    }

    @Test
    void failedPreparationIsFollowedByRestore() {
        failsToPrepare = true;
        try (TestCluster<LargeCounter> cluster = clusterWithLaggingNode()) {
            cluster.start(3);
            awaitState(cluster);
            assertEquals(List.of("prepare", "restore"), calls);
        }
    }

    @Test
    void stopDuringTheTransferEndsThePreparationAndTheNextStartCatchesUp() {
        try (TestCluster<LargeCounter> cluster = clusterWithLaggingNode()) {
            cluster.start(3, builder -> builder.snapshotFetchBytesPerSecond(PADDING_BYTES / 100));
            cluster.await("the preparation has begun", () -> calls.contains("prepare"));
            cluster.await(
                    "the status shows it",
                    () -> DetailedStatus.of(cluster.node(3).status())
                            .snapshotProgress()
                            .isPresent());
            assertFalse(DetailedStatus.of(cluster.node(3).status())
                    .snapshotProgress()
                    .orElseThrow()
                    .isInstalling());
            assertTrue(Internals.runtimeOf(cluster.node(3)).isRestoring());
            assertEquals(0, cluster.machine(cluster.node(3)).count);

            cluster.stop(cluster.node(3));
            assertEquals(List.of("prepare", "cancelled"), calls, "the stop waits for the preparation");
            cluster.start(3, builder -> builder.snapshotFetchBytesPerSecond(0));
            awaitState(cluster);
            assertEquals(List.of("prepare", "cancelled", "prepare", "replace"), calls);
        }
    }
}
