// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static io.paxos.RecordingMachine.bytes;
import static io.paxos.RecordingMachine.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.internal.model.Ballot;
import io.paxos.model.ClusterId;
import io.paxos.model.Incarnation;
import io.paxos.model.NodeId;
import io.paxos.testing.TestCluster;
import io.paxos.transport.InProcessNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Node n3 loses its directory and rejoins through the public API (S18). It must not count in a quorum or regain its
 * vote by a restart. If the members refuse it, it must report the reason.
 */
@Tag("slow")
class RejoinTest {

    private static void loseDirectory(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
    }

    private static PaxosNode rejoin(TestCluster<RecordingMachine> cluster) {
        return cluster.start(3, new RecordingMachine(), builder -> builder.join(true));
    }

    @Test
    void rejoinedNodeAppliesTheLogAndAcceptsCommandsWithoutAVote() throws Exception {
        try (var cluster = TestCluster.of(3, RecordingMachine::new)) {
            cluster.node(1).submitAndWait(bytes("a"), TIMEOUT);
            cluster.stop(cluster.node(3));
            loseDirectory(cluster.directory(3));
            cluster.node(1).submitAndWait(bytes("b"), TIMEOUT);
            PaxosNode follower = rejoin(cluster);
            follower.awaitReady(TIMEOUT);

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
            assertEquals("3", text(follower.submitAndWait(bytes("c"), TIMEOUT)));
            assertEquals(List.of("a", "b", "c"), cluster.machine(follower).applied());
            eventually(
                    "the voters apply its command",
                    () -> cluster.machine(cluster.node(1)).applied().equals(List.of("a", "b", "c"))
                            && cluster.machine(cluster.node(2)).applied().equals(List.of("a", "b", "c")));
            assertEquals(Ballot.NONE, DetailedStatus.of(follower.status()).promised());
        }
    }

    /** Stops the follower. A closing leader would transfer leadership, and the command's outcome could be unknown. */
    @Test
    void nonVoterCountsInNoQuorum() throws Exception {
        try (var cluster = TestCluster.of(3, RecordingMachine::new)) {
            cluster.stop(cluster.node(3));
            loseDirectory(cluster.directory(3));
            PaxosNode follower = rejoin(cluster);
            follower.awaitReady(TIMEOUT);
            PaxosNode alone = cluster.leader();
            PaxosNode other = cluster.followers().get(0);
            cluster.stop(other);
            eventually(
                    "it knows that it has no quorum",
                    () -> alone.status().leader().isEmpty());
            PaxosException failed = assertThrows(
                    PaxosException.class, () -> alone.submitAndWait(bytes("alone"), Duration.ofMillis(500)));
            assertFalse(failed.mayHaveBeenApplied());
            cluster.restart(other).awaitReady(TIMEOUT);
            cluster.node(1).submitAndWait(bytes("two"), TIMEOUT);
        }
    }

    @Test
    void rejoinedNodeKeepsItsRoleAfterARestartWithoutTheFlag() throws Exception {
        try (var cluster = TestCluster.of(3, RecordingMachine::new)) {
            cluster.node(1).submitAndWait(bytes("a"), TIMEOUT);
            cluster.stop(cluster.node(3));
            loseDirectory(cluster.directory(3));
            PaxosNode first = rejoin(cluster);
            first.awaitReady(TIMEOUT);
            Incarnation incarnation = DetailedStatus.of(first.status()).incarnation();

            PaxosNode again = cluster.restart(first);
            again.awaitReady(TIMEOUT);
            assertEquals(NodeStatus.Role.FOLLOWER_WITHOUT_VOTE, again.status().role());
            assertEquals(incarnation, DetailedStatus.of(again.status()).incarnation());
            assertEquals(2, DetailedStatus.of(again.status()).boot());
            assertEquals(List.of("a"), cluster.machine(cluster.node(3)).applied());
            cluster.stop(cluster.node(3));
            rejoin(cluster).awaitReady(TIMEOUT);
        }
    }

    /** The members refuse the reformatted node. Its health report names a remedy, which this test follows. */
    @Test
    void directoryReformattedByMistakeCanRejoin() throws Exception {
        try (var cluster = TestCluster.of(3, RecordingMachine::new)) {
            cluster.node(1).submitAndWait(bytes("a"), TIMEOUT);
            cluster.stop(cluster.node(3));
            loseDirectory(cluster.directory(3));
            PaxosNode refused = cluster.start(3);
            eventually(
                    "it is refused",
                    () -> DetailedStatus.of(refused.status()).refusedBy().isPresent());
            String reason = refused.health().reasons().get(0);
            assertTrue(
                    reason.matches(
                            "this directory was wiped or replaced: n[12] reports that this node is not part of its"
                                    + " founding, so its votes do not count; start it with join to follow without a"
                                    + " vote, then run `member replace n3`"),
                    reason);
            cluster.stop(cluster.node(3));

            PaxosNode follower = rejoin(cluster);
            follower.awaitReady(TIMEOUT);
            assertEquals(
                    NodeStatus.Role.FOLLOWER_WITHOUT_VOTE, follower.status().role());
        }
    }

    @Test
    void aVotersDirectoryDoesNotLoseItsVote() {
        try (var cluster = TestCluster.of(3, RecordingMachine::new)) {
            cluster.stop(cluster.node(3));
            rejoin(cluster).awaitReady(TIMEOUT);
            assertEquals(NodeStatus.Role.FOLLOWER, cluster.node(3).status().role());
        }
    }

    @Test
    void onlyVoterCannotRejoin(@TempDir Path directory) {
        NodeBuilder builder = PaxosNode.builder()
                .cluster("test")
                .node("n1")
                .voters("n1")
                .directory(directory)
                .formatIfEmpty(true)
                .transport(new InProcessNetwork().transport(new NodeId(1)))
                .stateMachine(new RecordingMachine())
                .join(true);
        assertEquals(
                "join: true, but n1 is the only voter, so no other member can provide the log. If the cluster has"
                        + " more members by now, list those as the voters instead",
                assertThrows(IllegalArgumentException.class, builder::prepare).getMessage());
    }

    /** Returns a cluster that began with n1 alone, as a restored one does. Then n1 has lost its directory. */
    private static TestCluster<RecordingMachine> grownClusterWithoutItsFounder() throws Exception {
        var cluster = TestCluster.of(1, RecordingMachine::new);
        cluster.node(1).submitAndWait(bytes("a"), TIMEOUT);
        cluster.add();
        cluster.add();
        cluster.stop(cluster.node(1));
        loseDirectory(cluster.directory(1));
        return cluster;
    }

    private static void assertRegainsItsVote(TestCluster<RecordingMachine> cluster, PaxosNode founder) {
        PaxosNode leader = cluster.leader();
        var replacement = MembershipChange.from(leader.status().membership()).replace(new NodeId(1));
        assertInstanceOf(
                MembershipOutcome.Done.class,
                leader.changeMembership(replacement, TIMEOUT).join());
        eventually("it votes", () -> founder.status().role() == NodeStatus.Role.FOLLOWER);
        assertEquals(List.of("a"), cluster.machine(founder).applied());
    }

    @Test
    void theOnlyFounderReturnsIfItListsTheOtherMembers() throws Exception {
        try (var cluster = grownClusterWithoutItsFounder()) {
            PaxosNode founder =
                    cluster.start(1, builder -> builder.voters("n2", "n3").join(true));

            assertRegainsItsVote(cluster, founder);
        }
    }

    @Test
    void theOnlyFounderReturnsAfterItWasFormattedByMistake() throws Exception {
        try (var cluster = grownClusterWithoutItsFounder()) {
            Consumer<NodeBuilder> allMembers = builder -> builder.voters("n1", "n2", "n3");
            PaxosNode refused = cluster.start(1, allMembers);
            eventually(
                    "it is refused",
                    () -> DetailedStatus.of(refused.status()).refusedBy().isPresent());
            String reason = refused.health().reasons().get(0);
            assertTrue(reason.contains("Keep the other members among the voters, start with join"), reason);
            cluster.stop(refused);

            assertRegainsItsVote(cluster, cluster.start(1, allMembers.andThen(builder -> builder.join(true))));
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "a symbolic link needs a privilege on Windows")
    void unreadableDirectoryIsNotTakenForAnEmptyOne(@TempDir Path home) throws IOException {
        Path loop = Files.createSymbolicLink(home.resolve("loop"), home.resolve("loop"));
        NodeBuilder builder = PaxosNode.builder()
                .cluster("test")
                .node("n1")
                .voters("n1")
                .directory(loop)
                .transport(new InProcessNetwork().transport(new NodeId(1)))
                .stateMachine(new RecordingMachine())
                .join(true);
        String message = assertThrows(NodeStartException.class, builder::start).getMessage();
        assertTrue(message.startsWith("directory " + loop + " cannot be opened: "), message);
    }

    @Test
    void healthNamesTheVotersUntilOneAnswers() {
        try (var cluster = TestCluster.builder(RecordingMachine::new).build()) {
            PaxosNode follower = rejoin(cluster);
            assertEquals(
                    List.of("waits to be added: run `member add n3 HOST:PORT` on a member; asking [n1, n2]"),
                    follower.health().reasons());

            cluster.stop(follower);
            assertEquals(
                    List.of("follows without a vote, and no member has answered yet; asking [n1, n2]"),
                    cluster.start(3).health().reasons());
        }
    }

    @Test
    void aRefusedStartLeavesTheVoteOfAFormattedDirectory() {
        try (var cluster = TestCluster.builder(HookedMachine::new)
                .voters(1)
                .configure(HookedMachine::useShortTimeouts)
                .build()) {
            Internals.format(cluster.directory(1), new ClusterId("test"), new NodeId(1));
            assertThrows(
                    IllegalArgumentException.class,
                    () -> cluster.start(1, new HookedMachine(), builder -> builder.join(true)));
            cluster.start(1).awaitReady(TIMEOUT);
        }
    }
}
