// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.testing.TestCluster;
import java.io.DataInput;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** All ways to ask for the leadership agree on a node that waits at a failed command. */
final class FailedLeaderTest {
    private static final class Throwing implements StateMachine {
        @Override
        public byte[] apply(Entry entry) {
            throw new IllegalStateException("a bug");
        }

        @Override
        public Snapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(DataInput in) {}
    }

    @Test
    void theNodeDoesNotLeadUntilTheCommandIsSkipped() {
        var leadsHere = new AtomicBoolean();
        var taskRuns = new AtomicBoolean();
        var listener = new NodeListener() {
            @Override
            public void leaderChanged(Optional<NodeId> leader, boolean leads) {
                leadsHere.set(leads);
            }
        };
        try (var cluster = TestCluster.builder(Throwing::new)
                .voters(1)
                .configure(
                        node -> node.onFailedCommand(FailedCommand.Policy.WAIT).listener(listener))
                .start()) {
            PaxosNode node = cluster.leader();
            node.whileLeading(leadership -> {
                taskRuns.set(true);
                return () -> taskRuns.set(false);
            });
            cluster.await("the task runs", () -> taskRuns.get() && leadsHere.get());
            assertTrue(node.isLeader());

            var _ = node.submit(new byte[1]);
            cluster.await("the node waits", () -> node.failedCommand().isPresent());
            assertFalse(node.isLeader());
            cluster.await("the task ends", () -> !taskRuns.get() && !leadsHere.get());

            FailedCommand failed = node.failedCommand().orElseThrow();
            node.forceSkipCommand(failed.position(), failed.checksum()).join();
            cluster.await("the node leads again", () -> node.isLeader() && taskRuns.get() && leadsHere.get());
        }
    }
}
