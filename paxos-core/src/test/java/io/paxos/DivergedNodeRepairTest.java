// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.eventually;
import static io.paxos.LocalCluster.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.Entry;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the remedy that the message of a diverged node gives. */
class DivergedNodeRepairTest {

    @TempDir
    Path directory;

    private static final class Counter implements StateMachine {
        private long count;

        Counter(long initial) {
            count = initial;
        }

        @Override
        public byte[] apply(Entry entry) {
            return LocalCluster.bytes(Long.toString(++count));
        }

        @Override
        public OptionalLong digest() {
            return OptionalLong.of(count);
        }

        @Override
        public Snapshot snapshot() {
            long captured = count;
            return out -> out.writeLong(captured);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            count = in.readLong();
        }
    }

    private static PaxosNode start(LocalCluster cluster, int number, long initial) {
        return cluster.start(number, cluster.builder(number).stateMachine(new Counter(initial)));
    }

    private static long increment(PaxosNode node) {
        return Long.parseLong(LocalCluster.text(node.submitAndWait(new byte[1], PATIENCE)));
    }

    @Test
    void aSnapshotOfTheHealthyNodesReplacesAWrongState() {
        try (LocalCluster cluster = new LocalCluster(directory, 3)) {
            List<PaxosNode> healthy = List.of(start(cluster, 1, 0), start(cluster, 2, 0));
            increment(start(cluster, 3, 1_000));
            cluster.node(3).snapshot().join();
            cluster.stop(3);
            PaxosNode diverged = start(cluster, 3, 0);
            eventually("the node stops", () -> !diverged.health().isLive());
            assertTrue(diverged.health().toString().contains("call snapshot() on the healthy nodes"));
            cluster.stop(3);

            increment(healthy.get(0));
            long laterSlot = healthy.get(0).snapshot().join();
            for (PaxosNode node : healthy) {
                eventually("the log is trimmed", () -> {
                    increment(node);
                    node.snapshot().join();
                    return node.status().floor() > laterSlot;
                });
            }

            long count = increment(healthy.get(0));
            PaxosNode repaired = start(cluster, 3, 0);
            repaired.awaitReady(PATIENCE);
            assertEquals(count + 1, increment(repaired));
        }
    }
}
