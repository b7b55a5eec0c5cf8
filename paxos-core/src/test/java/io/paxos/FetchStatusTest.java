// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.testing.TestCluster;
import java.io.DataInput;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
@Timeout(120)
class FetchStatusTest {
    private static final int STATE_BYTES = 8 << 20;

    private static final class LargeState implements StateMachine {
        @Override
        public byte[] apply(Entry entry) {
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            return out -> out.write(new byte[STATE_BYTES]);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            in.readFully(new byte[STATE_BYTES]);
        }
    }

    @Test
    void theLeaderShowsALongTransferOutsideAMembershipChange() {
        try (TestCluster<LargeState> cluster = TestCluster.of(3, LargeState::new)) {
            cluster.stop(cluster.node(3));
            for (int round = 0; round < 3; round++) {
                for (PaxosNode node : List.of(cluster.node(1), cluster.node(2))) {
                    node.submitAndWait(new byte[1], Duration.ofSeconds(30));
                    node.snapshot().join();
                }
            }

            cluster.start(3, builder -> builder.snapshotFetchBytesPerSecond(STATE_BYTES / 100));

            cluster.await(
                    "the leader shows the transfer",
                    () -> fetchingMembers(cluster.leader()).equals(List.of(new NodeId(3))));
            assertEquals(1, cluster.leader().status().membership().version());
        }
    }

    private static List<NodeId> fetchingMembers(PaxosNode leader) {
        return leader.status().membership().members().stream()
                .filter(member -> member.snapshotPercent().isPresent())
                .map(MemberStatus::node)
                .toList();
    }
}
