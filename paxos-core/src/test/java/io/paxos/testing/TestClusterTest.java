// SPDX-License-Identifier: Apache-2.0
package io.paxos.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.NodeStatus;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.model.NodeId;
import io.paxos.typed.Codec;
import io.paxos.typed.Sums;
import io.paxos.typed.Transition;
import io.paxos.typed.ValueMachine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TestClusterTest {

    @Test
    void theStateSurvivesEveryKindOfChange() {
        Path directory;
        try (var cluster = TestCluster.of(3, Sums::machine)) {
            directory = cluster.directory(1);
            PaxosNode first = cluster.leader();
            Sums.CODECS.on(first).submit(1L).join();
            cluster.isolate(first);
            assertNotEquals(first, cluster.leader());
            assertEquals(1, cluster.followers().size());
            Sums.CODECS.on(cluster.leader()).submit(2L).join();
            cluster.heal();

            cluster.restart(cluster.node(1));
            PaxosNode wiped = cluster.wipe(cluster.node(2));
            assertEquals(1, DetailedStatus.of(wiped.status()).boot());
            PaxosNode added = cluster.add();
            cluster.remove(cluster.node(3));
            cluster.wipe(added);
            cluster.kill(cluster.leader());

            assertEquals(
                    "[n1, n2, n4]",
                    cluster.leader().status().membership().voters().toString());
            cluster.awaitEqualState();
            assertEquals(
                    List.of(3L, 3L),
                    cluster.nodes().stream()
                            .map(node -> cluster.machine(node).state())
                            .toList());
        }
        assertTrue(Files.notExists(directory.getParent()));
    }

    @Test
    void aLearnerCanBeWipedAndAGivenDirectoryStays(@TempDir Path home) {
        try (var cluster = TestCluster.builder(Sums::machine)
                .voters(1)
                .learners(1)
                .directory(home)
                .start()) {
            Sums.CODECS.on(cluster.node(2)).submit(5L).join();

            PaxosNode learner = cluster.wipe(cluster.node(2));

            cluster.awaitEqualState(ValueMachine::state);
            assertEquals(NodeStatus.Role.LEARNER, learner.status().role());
        }
        assertTrue(Files.isDirectory(home.resolve("n2")));
    }

    @Test
    void differentStatesAreReported() {
        AtomicLong initial = new AtomicLong();
        try (var cluster = TestCluster.of(
                2,
                () -> ValueMachine.of(
                        Sums.CODECS,
                        initial.incrementAndGet(),
                        Codec.LONG,
                        (sum, amount) -> new Transition<>(sum, amount)))) {
            assertThrows(AssertionError.class, cluster::awaitEqualState);
            AssertionError failure =
                    assertThrows(AssertionError.class, () -> cluster.awaitEqualState(ValueMachine::state));

            assertTrue(failure.getMessage().contains("n1 has 1, n2 has 2"), failure::toString);
        }
    }

    @Test
    void aFailedNodeIsNoEqualState() throws InterruptedException {
        try (var cluster = TestCluster.of(3, Sums::machine)) {
            var _ = cluster.node(2).read(ReadLevel.LOCAL, () -> {
                throw new AssertionError("stops the node");
            });
            cluster.node(2).awaitEnd();

            assertTrue(assertThrows(AssertionError.class, cluster::awaitEqualState)
                    .getMessage()
                    .startsWith("n2 has failed"));
        }
    }

    @Test
    void aFailedWaitShowsEachNode() {
        try (var cluster = TestCluster.builder(Sums::machine)
                .timeout(Duration.ofMillis(20))
                .build()) {
            cluster.start(1);
            cluster.isolate(cluster.start(2));

            List<String> lines = assertThrows(AssertionError.class, cluster::leader)
                    .getMessage()
                    .lines()
                    .toList();

            assertEquals("not within 20 ms: a node leads", lines.get(0));
            assertTrue(lines.get(1).startsWith("n1 FOUNDING") && lines.get(2).endsWith("isolated"), lines::toString);
        }
    }

    @Test
    void aNodeThatStopsFailsTheStart() {
        var builder = TestCluster.builder(Sums::machine).onStart(node -> {
            if (node.status().node().number() == 3) {
                node.close();
            }
        });

        assertTrue(
                assertThrows(AssertionError.class, builder::start).getMessage().startsWith("a node has stopped"));
    }

    @Test
    void oneInstanceCannotServeTwoNodes() {
        var shared = Sums.machine();

        assertThrows(IllegalArgumentException.class, () -> TestCluster.of(2, () -> shared));
    }

    @Test
    void killKeepsALinkThatTheTestHasCut() {
        try (var cluster = TestCluster.of(3, Sums::machine)) {
            NodeId first = new NodeId(1);
            NodeId second = new NodeId(2);
            cluster.network().cut(first, second);
            cluster.network().cut(second, first);

            cluster.kill(cluster.node(1));
            PaxosNode restarted = cluster.start(1);

            assertFalse(RunningServers.of(restarted).configuration().transport().isReachable(second));
        }
    }
}
