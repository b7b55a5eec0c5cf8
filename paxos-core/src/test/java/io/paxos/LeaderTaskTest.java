// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.NodeCounts;
import io.paxos.internal.facade.NodeTimings;
import io.paxos.internal.facade.RunningServers;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.testing.TestCluster;
import io.paxos.typed.Sums;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LeaderTaskTest {

    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final List<Leadership> leaderships = new CopyOnWriteArrayList<>();

    private LeaderTask recording(PaxosNode node) {
        NodeId id = node.status().node();
        return leadership -> {
            leaderships.add(leadership);
            events.add(id + " starts");
            return () -> events.add(id + " stops");
        };
    }

    private TestCluster<StateMachine> start(int voters) {
        return TestCluster.<StateMachine>builder(Sums::machine)
                .voters(voters)
                .onStart(node -> node.whileLeading(recording(node)))
                .start();
    }

    private void assertNext(PaxosNode node, String event) throws InterruptedException {
        assertEquals(node.status().node() + " " + event, events.poll(30, TimeUnit.SECONDS));
    }

    private void assertTokensRise() {
        List<Long> tokens = leaderships.stream().map(Leadership::fencingToken).toList();
        assertEquals(tokens.stream().distinct().sorted().toList(), tokens);
    }

    @Test
    void theTaskFollowsTheLeadershipThroughAPartition() {
        try (var cluster = start(3)) {
            PaxosNode first = cluster.leader();
            cluster.await(
                    "the task starts", () -> events.contains(first.status().node() + " starts"));

            cluster.isolate(first);
            PaxosNode second = cluster.leader();

            cluster.await(
                    "the task moves",
                    () -> events.containsAll(List.of(
                            first.status().node() + " stops", second.status().node() + " starts")));
            assertFalse(first.isLeader());
            assertFalse(leaderships.get(0).isActive());
            assertTokensRise();
        }
    }

    @Test
    void closeWaitsForTheStopActionWhichCanStillSubmit() throws Exception {
        try (var cluster = TestCluster.of(1, Sums::machine)) {
            PaxosNode node = cluster.leader();
            node.whileLeading(leadership -> {
                events.add("n1 starts");
                return () ->
                        events.add("n1 has " + Sums.CODECS.on(node).submit(4L).join());
            });
            assertNext(node, "starts");

            node.close();

            assertEquals("n1 has 4", events.poll());
        }
    }

    @Test
    void theTaskStartsAfterEarlierCommandsAndItsTokenRisesAcrossRestartAndRestore(@TempDir Path home) throws Exception {
        try (var cluster = start(1)) {
            assertNext(cluster.node(1), "starts");
            Sums.CODECS.on(cluster.leader()).submit(4L).join();
            cluster.stop(cluster.node(1));
            assertNext(cluster.node(1), "stops");
            Backup.restore(cluster.directory(1), home, new ClusterId("restored"), new NodeId(1));
            assertNext(cluster.start(1), "starts");
            cluster.stop(cluster.node(1));
            assertNext(cluster.node(1), "stops");

            var machine = Sums.machine();
            PaxosNode restored =
                    cluster.start(1, machine, node -> node.cluster("restored").directory(home));

            assertNext(restored, "starts");
            assertEquals(4, machine.state());
            assertEquals(3, leaderships.size());
            assertTokensRise();
        }
    }

    @Test
    void theTaskStopsIfTheNodeHangsOrFails() throws Exception {
        try (var cluster = start(1)) {
            PaxosNode node = cluster.leader();
            assertNext(node, "starts");
            CompletableFuture<Boolean> released = new CompletableFuture<>();
            RunningServers.of(node).observe(new NodeTimings() {
                @Override
                public void sampled(NodeCounts counts) {
                    released.join();
                }
            });
            try {
                assertNext(node, "stops");
            } finally {
                released.complete(true);
            }
            assertNext(node, "starts");
            assertFalse(leaderships.get(0).isActive());

            var _ = node.read(ReadLevel.LOCAL, () -> {
                throw new AssertionError("stops the node");
            });

            assertNext(node, "stops");
            assertTrue(node.awaitEnd().failed());
        }
    }

    @Test
    void aFailedStartIsRepeatedAndALoopEndsWhenItsTaskIsRemoved() throws Exception {
        try (var cluster = TestCluster.of(1, Sums::machine)) {
            PaxosNode node = cluster.leader();
            AtomicInteger attempts = new AtomicInteger();
            Runnable remove = node.whileLeading(leadership -> {
                if (attempts.incrementAndGet() == 1) {
                    throw new NoClassDefFoundError("a missing jar");
                }
                events.add("n1 loops");
                eventually("the task is removed", () -> !leadership.isActive());
                return () -> events.add("n1 stops");
            });
            assertNext(node, "loops");

            remove.run();

            assertNext(node, "stops");
            assertTrue(node.isLeader());
        }
    }

    @Test
    void leadershipMovesToTheBestPreferredNodeThatRuns() {
        try (var cluster = TestCluster.builder(Sums::machine)
                .configure(node -> node.preferredLeaders("n9", "n3", "n2").preferredLeaderWait(Duration.ofMillis(1)))
                .start()) {
            cluster.await("n3 leads", cluster.node(3)::isLeader);
            cluster.kill(cluster.node(3));
            cluster.await("n2 leads", cluster.node(2)::isLeader);
            cluster.await("n3 leads again", cluster.start(3)::isLeader);
        }
    }

    @Test
    void theTaskWaitsWhileTheLeaderStillAppliesEarlierCommands() throws Exception {
        try (var cluster = start(1)) {
            assertNext(cluster.node(1), "starts");
            Sums.CODECS.on(cluster.leader()).submit(4L).join();
            cluster.stop(cluster.node(1));
            assertNext(cluster.node(1), "stops");
            CompletableFuture<Boolean> released = new CompletableFuture<>();
            StateMachine sums = Sums.machine();
            StateMachine slow = entry -> {
                released.join();
                return sums.apply(entry);
            };

            PaxosNode node = cluster.start(1, slow, builder -> {});
            try {
                cluster.await("n1 leads", () -> node.status().role() == NodeStatus.Role.LEADING);
                assertFalse(node.isLeader());
                assertNull(events.poll(200, TimeUnit.MILLISECONDS));
            } finally {
                released.complete(true);
            }

            assertNext(node, "starts");
        }
    }

    @Test
    void aTaskThatClosesItsNodeDoesNotWaitForItself() throws Exception {
        try (var cluster = TestCluster.of(1, Sums::machine)) {
            PaxosNode node = cluster.leader();
            node.whileLeading(leadership -> {
                events.add("n1 starts");
                node.close();
                return () -> events.add("n1 stops");
            });
            assertNext(node, "starts");

            assertEquals("n1 stops", events.poll(4, TimeUnit.SECONDS), "close waits five seconds for other tasks");
        }
    }
}
