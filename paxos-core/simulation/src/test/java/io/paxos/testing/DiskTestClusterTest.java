// SPDX-License-Identifier: Apache-2.0
package io.paxos.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.PaxosNode;
import io.paxos.Snapshot;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.model.Entry;
import io.paxos.simulation.FileCounter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Runs a typed state machine on disk in a {@link TestCluster}. */
class DiskTestClusterTest {

    /** Throws the exception that {@code TypedStateMachine} also gets for an undecodable command. */
    private static final class FailingCounter extends FileCounter {
        volatile boolean isBroken;

        @Override
        protected Long execute(Long amount, Entry entry) {
            Long result = super.execute(amount, entry);
            if (isBroken) {
                throw new IllegalArgumentException("the store is broken");
            }
            return result;
        }

        @Override
        protected Long skipUndecodable(Entry entry, IllegalArgumentException cause) {
            return -1L;
        }
    }

    @Test
    void stateSurvivesRestartKillAndAReplacedDisk() {
        Path directory;
        try (TestCluster<FileCounter> cluster = start(FileCounter::new)) {
            directory = cluster.directory(1);
            for (long sum = 1; sum <= 60; sum++) {
                assertEquals(sum, add(cluster.leader(), 1));
            }
            cluster.await(
                    "all logs are trimmed",
                    () -> cluster.nodes().stream()
                            .allMatch(node -> DetailedStatus.of(node.status()).floor() > 0));
            // Each flush deletes the counter's file before it writes it again.
            cluster.await("the store has its file", () -> Files.exists(directory.resolve("store/current/counter")));

            cluster.restart(cluster.leader());
            assertEquals(61, add(cluster.leader(), 1));
            cluster.startAll().kill(cluster.followers().get(0));
            assertEquals(62, add(cluster.leader(), 1));
            cluster.startAll();
            PaxosNode replaced = cluster.wipe(cluster.followers().get(0));
            assertEquals(63, add(replaced, 1));

            cluster.nodes().forEach(cluster::kill);
            cluster.startAll();
            assertEquals(64, add(cluster.leader(), 1));
            cluster.awaitEqualState();
            cluster.awaitEqualState(FileCounter::sum);
        }
        assertFalse(Files.exists(directory));
    }

    @Test
    void storageErrorInExecuteStopsOnlyItsNodeAndBecomesNoResult() {
        try (TestCluster<FailingCounter> cluster = start(FailingCounter::new)) {
            assertEquals(1, add(cluster.leader(), 1));
            cluster.awaitEqualState();
            PaxosNode broken = cluster.followers().get(0);
            cluster.machine(broken).isBroken = true;

            var outcome = FileCounter.CODECS.on(broken).execute(10L).join();

            assertFalse(outcome.outcome() instanceof io.paxos.Outcome.Done, outcome::toString);
            cluster.await("the node has stopped", () -> !broken.health().isLive());
            assertTrue(broken.health().toString().contains("the state machine threw at position"), cluster::toString);
            assertEquals(111, add(cluster.leader(), 100));
            assertEquals(2, cluster.nodes().size());

            assertEquals(1_111, add(cluster.restart(broken), 1_000));
            cluster.awaitEqualState();
        }
    }

    @Test
    void storeWithoutADigestNeedsAViewAndIsNeverAskedForASnapshot() {
        FileCounter machine = new FileCounter() {
            @Override
            public OptionalLong digest() {
                return OptionalLong.empty();
            }

            @Override
            public Snapshot snapshot() {
                return out -> {};
            }
        };

        var thrown = assertThrows(IllegalStateException.class, () -> StateViews.digestOrSnapshot(machine));

        assertEquals(
                "the state machine on disk has no digest; pass a function to awaitEqualState", thrown.getMessage());
    }

    private static <M extends FileCounter> TestCluster<M> start(Supplier<M> machines) {
        return TestCluster.<M>builder(machines)
                .configure(node -> node.logRetainedBytes(0).snapshotEverySlots(8))
                .start();
    }

    private static long add(PaxosNode node, long amount) {
        return FileCounter.CODECS.on(node).submit(amount).join();
    }
}
