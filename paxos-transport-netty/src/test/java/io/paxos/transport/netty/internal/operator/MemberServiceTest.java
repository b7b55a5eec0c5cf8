// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.NodeStatus;
import io.paxos.PaxosNode;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.testing.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class MemberServiceTest {

    /** Applies commands only while its gate is complete. */
    private static final class GatedMachine implements StateMachine {
        private volatile CompletableFuture<Boolean> gate = CompletableFuture.completedFuture(true);

        @Override
        public byte[] apply(Entry entry) {
            gate.join();
            return new byte[0];
        }
    }

    @Test
    void removedNodeSendsClientsAwayOnlyAfterItHasAppliedItsRemoval() {
        try (TestCluster<GatedMachine> cluster = TestCluster.of(3, GatedMachine::new)) {
            PaxosNode leader = cluster.leader();
            PaxosNode leaving = cluster.followers().get(0);
            String removal = "remove " + leaving.node() + " BASE 1";
            CompletableFuture<Boolean> gate = new CompletableFuture<>();
            cluster.machine(leaving).gate = gate;
            try {
                leader.submitAndWait(new byte[1], Duration.ofSeconds(30));
                assertEquals("version 2 is complete", ask(leader, removal));
                cluster.await(
                        "the node knows its removal", () -> leaving.status().role() == NodeStatus.Role.REMOVED);

                String open = ask(leaving, removal + " WAIT 1");
                assertTrue(open.startsWith("UNKNOWN "), open);
                assertFalse(open.contains("NODE_REMOVED"), open);
            } finally {
                gate.complete(true);
            }
            assertEquals("version 2 is complete", ask(leaving, removal));
        }
    }

    @Test
    void changeThatOutlivesItsNodeSendsTheClientAway() {
        try (TestCluster<GatedMachine> cluster = TestCluster.of(3, GatedMachine::new)) {
            PaxosNode leader = cluster.leader();
            PaxosNode leaving = cluster.followers().get(0);
            PaxosNode staying = cluster.followers().get(1);
            CompletableFuture<String> open = submit(leaving, "remove " + staying.node() + " BASE 3 WAIT 60000");

            assertEquals("version 2 is complete", ask(leader, "remove " + leaving.node() + " BASE 1"));

            assertTrue(open.join().startsWith("UNKNOWN NODE_REMOVED "), open.join());
        }
    }

    private static String ask(PaxosNode node, String request) {
        return submit(node, request).join();
    }

    private static CompletableFuture<String> submit(PaxosNode node, String request) {
        return new MemberService(node, Map.of())
                .change(MemberRequest.parse(List.of(request.split(" ", -1))), "the test")
                .thenApply(MemberReply::text);
    }
}
