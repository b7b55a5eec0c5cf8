// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.paxos.internal.facade.SessionGateway;
import io.paxos.model.NodeId;
import io.paxos.testing.TestCluster;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node that has ended does not lead in any of its reports. */
@Tag("slow")
class LeadershipEndTest {

    private final HookedMachine machine = new HookedMachine();
    private final List<String> events = new CopyOnWriteArrayList<>();
    private volatile Runnable onReady = () -> {};

    private final NodeListener listener = new NodeListener() {
        @Override
        public void leaderChanged(Optional<NodeId> leader, boolean leadsHere) {
            events.add(leadsHere ? "leads" : leader.map(id -> "leader " + id).orElse("no leader"));
        }

        @Override
        public void ready() {
            onReady.run();
        }

        @Override
        public void failed(String reason, Throwable cause) {
            events.add("failed");
        }
    };

    private PaxosNode startLeader(TestCluster<HookedMachine> cluster) {
        PaxosNode node = cluster.start(1, machine, builder -> builder.listener(listener));
        node.awaitReady(TIMEOUT);
        eventually(
                "the node leads",
                () -> events.contains("leads") && node.status().role() == NodeStatus.Role.LEADING);
        return node;
    }

    private void assertFailureFollowsTheLoss(PaxosNode node) {
        machine.onApply = HookedMachine.throwing(new IllegalStateException("a local failure"));
        node.execute(new byte[1]).join();
        eventually("the listener learns of the failure", () -> events.contains("failed"));
        assertEquals(List.of("leads", "no leader", "failed"), events);
        assertNamesNoLeader(node);
    }

    private static void assertNamesNoLeader(PaxosNode node) {
        assertEquals(NodeStatus.Role.FOLLOWER, node.status().role());
        assertEquals(Optional.empty(), node.status().leader());
        assertEquals(Optional.empty(), node.leader());
        assertEquals(Optional.empty(), SessionGateway.of(node.clients()).leader());
    }

    @Test
    void aFailedLeaderReportsTheLossBeforeTheFailure() {
        try (var cluster = TestCluster.builder(HookedMachine::new).voters(1).build()) {
            assertFailureFollowsTheLoss(startLeader(cluster));
        }
    }

    @Test
    void aBlockedListenerStillLearnsOfTheLossFirst() {
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        onReady = resumed::join;
        try (var cluster = TestCluster.builder(HookedMachine::new).voters(1).build()) {
            assertFailureFollowsTheLoss(startLeader(cluster));
        } finally {
            resumed.complete(true);
        }
    }

    @Test
    void aClosedLeaderWithoutASuccessorReportsTheLoss() {
        try (var cluster = TestCluster.builder(HookedMachine::new).voters(1).build()) {
            PaxosNode node = startLeader(cluster);
            node.close();
            assertNamesNoLeader(node);
            eventually("the listener learns of the loss", () -> events.contains("no leader"));
        }
    }

    @Test
    void aRemovedLeaderReportsTheLoss() {
        try (var cluster =
                TestCluster.builder(HookedMachine::new).voters(1).learners(1).build()) {
            cluster.start(2);
            PaxosNode node = startLeader(cluster);
            cluster.node(2).awaitReady(TIMEOUT);
            MembershipChange change =
                    MembershipChange.from(node.status().membership()).voters(List.of(new NodeId(2)));
            MembershipOutcome outcome =
                    cluster.node(2).changeMembership(change, TIMEOUT).join();
            assertInstanceOf(MembershipOutcome.Done.class, outcome, outcome::toString);
            eventually("the node is removed", () -> node.status().role() == NodeStatus.Role.REMOVED);
            eventually(
                    "the listener learns of the loss",
                    () -> List.of("no leader", "leader n2").contains(events.get(events.size() - 1)));
            assertEquals(Optional.empty(), node.leader().filter(new NodeId(1)::equals));
        }
    }
}
