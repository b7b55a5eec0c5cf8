// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.eventually;
import static io.paxos.LocalCluster.PATIENCE;
import static io.paxos.LocalCluster.bytes;
import static io.paxos.LocalCluster.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.Ballot;
import io.paxos.model.ClusterId;
import io.paxos.model.Incarnation;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Node n3 loses its directory and rejoins through the public API (S18). It must not count in a quorum or regain its
 * vote by a restart. If the members refuse it, it must report the reason.
 */
class RejoinTest {

    @TempDir
    private Path directory;

    private void loseDirectory() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("n3"))) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
    }

    private static PaxosNode rejoin(LocalCluster cluster, LocalCluster.Remembering machine) {
        return cluster.start(3, cluster.builder(3).rejoin(true).stateMachine(machine));
    }

    @Test
    void rejoinedNodeAppliesTheLogAndAcceptsCommandsWithoutAVote() throws Exception {
        try (LocalCluster cluster = new LocalCluster(directory, 3).startAll()) {
            cluster.node(1).submitAndWait(bytes("a"), PATIENCE);
            cluster.stop(3);
            loseDirectory();
            cluster.node(1).submitAndWait(bytes("b"), PATIENCE);
            LocalCluster.Remembering machine = new LocalCluster.Remembering();
            PaxosNode follower = rejoin(cluster, machine);
            follower.awaitReady(PATIENCE);

            assertEquals(
                    NodeStatus.Role.FOLLOWER_WITHOUT_VOTE, follower.status().role());
            assertTrue(follower.health()
                    .reasons()
                    .contains("has no vote, so the cluster tolerates fewer failures: run `member replace n3`"));
            assertEquals(
                    List.of(1.0),
                    follower.metrics().all().stream()
                            .filter(metric -> metric.name().equals("paxos.awaiting.vote"))
                            .map(Metric::value)
                            .toList());
            assertEquals("3", text(follower.submitAndWait(bytes("c"), PATIENCE)));
            assertEquals(List.of("a", "b", "c"), machine.applied());
            eventually(
                    "the voters apply its command",
                    () -> cluster.machine(1).applied().equals(List.of("a", "b", "c"))
                            && cluster.machine(2).applied().equals(List.of("a", "b", "c")));
            assertEquals(Ballot.NONE, follower.status().promised());
        }
    }

    /** Stops the follower. A closing leader would transfer leadership, and the command's outcome could be unknown. */
    @Test
    void nonVoterCountsInNoQuorum() throws Exception {
        try (LocalCluster cluster = new LocalCluster(directory, 3).startAll()) {
            cluster.stop(3);
            loseDirectory();
            PaxosNode follower = rejoin(cluster, new LocalCluster.Remembering());
            follower.awaitReady(PATIENCE);
            int last = cluster.leader();
            int other = last == 1 ? 2 : 1;
            cluster.stop(other);
            PaxosNode alone = cluster.node(last);
            eventually(
                    "it knows that it has no quorum",
                    () -> alone.status().leader().isEmpty());
            PaxosException failed = assertThrows(
                    PaxosException.class, () -> alone.submitAndWait(bytes("alone"), Duration.ofMillis(500)));
            assertFalse(failed.mayHaveBeenApplied());
            cluster.start(other).awaitReady(PATIENCE);
            cluster.node(1).submitAndWait(bytes("two"), PATIENCE);
        }
    }

    @Test
    void rejoinedNodeKeepsItsRoleAfterARestartWithoutTheFlag() throws Exception {
        try (LocalCluster cluster = new LocalCluster(directory, 3).startAll()) {
            cluster.node(1).submitAndWait(bytes("a"), PATIENCE);
            cluster.stop(3);
            loseDirectory();
            PaxosNode first = rejoin(cluster, new LocalCluster.Remembering());
            first.awaitReady(PATIENCE);
            Incarnation incarnation = first.status().incarnation();
            cluster.stop(3);

            PaxosNode again = cluster.start(3);
            again.awaitReady(PATIENCE);
            assertEquals(NodeStatus.Role.FOLLOWER_WITHOUT_VOTE, again.status().role());
            assertEquals(incarnation, again.status().incarnation());
            assertEquals(2, again.status().boot());
            assertEquals(List.of("a"), cluster.machine(3).applied());
            cluster.stop(3);
            rejoin(cluster, new LocalCluster.Remembering()).awaitReady(PATIENCE);
        }
    }

    /** The members refuse the reformatted node. Its health report names a remedy, which this test follows. */
    @Test
    void directoryReformattedByMistakeCanRejoin() throws Exception {
        try (LocalCluster cluster = new LocalCluster(directory, 3).startAll()) {
            cluster.node(1).submitAndWait(bytes("a"), PATIENCE);
            cluster.stop(3);
            loseDirectory();
            PaxosNode refused = cluster.start(3);
            eventually("it is refused", () -> refused.status().refusedBy().isPresent());
            String reason = refused.health().reasons().get(0);
            assertTrue(
                    reason.matches(
                            "this directory was wiped or replaced: n[12] reports that this node is not part of its founding, so its votes do not count; start it with rejoin to follow without a vote, then run `member replace n3`"),
                    reason);
            cluster.stop(3);

            PaxosNode follower = rejoin(cluster, new LocalCluster.Remembering());
            follower.awaitReady(PATIENCE);
            assertEquals(
                    NodeStatus.Role.FOLLOWER_WITHOUT_VOTE, follower.status().role());
        }
    }

    @Test
    void aVotersDirectoryDoesNotLoseItsVote() {
        try (LocalCluster cluster = new LocalCluster(directory, 3).startAll()) {
            cluster.stop(3);
            NodeBuilder builder = cluster.builder(3).rejoin(true).stateMachine(new LocalCluster.Remembering());
            NodeStartException refused = assertThrows(NodeStartException.class, builder::start);
            assertTrue(refused.getMessage().contains("holds the log of a voter of founding"), refused.getMessage());
            cluster.start(3).awaitReady(PATIENCE);
            assertEquals(NodeStatus.Role.FOLLOWER, cluster.node(3).status().role());
        }
    }

    @Test
    void onlyVoterCannotRejoin() {
        NodeBuilder builder =
                new LocalCluster(directory, 1).builder(1).rejoin(true).stateMachine(new LocalCluster.Remembering());
        assertEquals(
                "rejoin: true, but n1 is the only voter, so no other member can provide the log",
                assertThrows(IllegalArgumentException.class, builder::build).getMessage());
    }

    @Test
    void healthNamesTheVotersUntilOneAnswers() {
        LocalCluster cluster = new LocalCluster(directory, 3);
        try (PaxosNode follower = cluster.builder(3)
                .rejoin(true)
                .stateMachine(new LocalCluster.Remembering())
                .start()) {
            assertEquals(
                    List.of("follows without a vote, and no member has answered yet; asking [n1, n2]"),
                    follower.health().reasons());
        }
    }

    @Test
    void aRefusedStartLeavesTheVoteOfAFormattedDirectory() {
        try (LocalCluster cluster = new LocalCluster(directory, 1)) {
            PaxosNode.format(directory.resolve("n1"), new ClusterId("test"), new NodeId(1));
            assertThrows(
                    IllegalArgumentException.class,
                    new HookedMachine().builder(cluster, 1).rejoin(true)::start);
            assertThrows(
                    IllegalArgumentException.class,
                    new HookedMachine().builder(cluster, 1).join(true)::start);
            cluster.start(1, new HookedMachine().builder(cluster, 1)).awaitReady(PATIENCE);
        }
    }
}
