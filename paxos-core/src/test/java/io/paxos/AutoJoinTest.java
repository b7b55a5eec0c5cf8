// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.base.health.Problem;
import io.paxos.internal.facade.RunningServers;
import io.paxos.model.NodeId;
import io.paxos.testing.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Automatic joins on real nodes, through the public API. {@code AutoJoinSimulationTest} searches the schedules. */
@Tag("slow")
class AutoJoinTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final TestCluster<RecordingMachine> cluster = TestCluster.builder(RecordingMachine::new)
            .voters(3)
            .configure(node -> node.formatIfEmpty(false).join(false).autoJoin(true))
            .build();

    @TempDir
    Path home;

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    private static void write(PaxosNode node, String command) {
        node.submitAndWait(command.getBytes(UTF_8), TIMEOUT);
    }

    private PaxosNode startEmpty(int number, String voters) {
        return cluster.start(number, node -> node.voters(voters.split(",", -1)).directory(home.resolve("n" + number)));
    }

    private void restartAll(String voters) {
        for (int number = 1; number <= 3; number++) {
            cluster.stop(cluster.node(number));
            cluster.start(number, node -> node.voters(voters.split(",", -1))).awaitReady(TIMEOUT);
        }
    }

    private static void awaitReason(PaxosNode node, String text) {
        eventually(text, () -> node.health().reasons().toString().contains(text));
    }

    private static boolean votes(PaxosNode node) {
        return List.of(NodeStatus.Role.FOLLOWER, NodeStatus.Role.LEADING)
                .contains(node.status().role());
    }

    @Test
    void aNodeOnANewDirectoryGetsItsVoteWithoutACommand() {
        write(cluster.startAll().leader(), "a");
        cluster.kill(cluster.node(3));
        PaxosNode replacement = startEmpty(3, "n1,n2,n3");

        var probes = RunningServers.of(replacement).probes();
        eventually(
                "the vote",
                () -> votes(replacement) && probes.admissionObstacles().isEmpty());
        assertTrue(replacement.status().membership().complete());
        cluster.stop(cluster.node(1));
        write(cluster.leader(), "b");
        eventually("both commands", () -> cluster.machine(replacement).applied().equals(List.of("a", "b")));
    }

    @Test
    void anEmptyMajorityFoundsNothingWhileAListedNodeIsSilent() {
        write(cluster.startAll().leader(), "a");
        cluster.nodes().forEach(cluster::stop);
        startEmpty(2, "n1,n2,n3");
        PaxosNode empty = startEmpty(3, "n1,n2,n3");

        awaitReason(empty, "waits for [n1]");
        assertThrows(PaxosException.class, () -> empty.awaitReady(Duration.ofSeconds(1)));
    }

    @Test
    void joinForbidsANewCluster() {
        IntStream.rangeClosed(1, 3).forEach(number -> cluster.start(number, node -> node.join(true)));

        assertThrows(PaxosException.class, () -> cluster.node(1).awaitReady(Duration.ofSeconds(1)));
        cluster.nodes().forEach(node -> assertFalse(votes(node)));
        awaitReason(cluster.node(1), "If no cluster exists yet, turn off join and delete this directory");
    }

    @Test
    void aNewNodeJoinsOnceAllVotersListItAndLeavesOnceNoneDoes() {
        cluster.startAll();
        PaxosNode fourth = startEmpty(4, "n1,n2,n3,n4");
        assertThrows(PaxosException.class, () -> fourth.awaitReady(Duration.ofSeconds(1)));

        restartAll("n1,n2,n3,n4");
        eventually("the vote", () -> votes(fourth));
        eventually("the refusal", () -> remove(fourth).toString().contains("the other voters list n4"));

        restartAll("n1,n2,n3");
        eventually("the removal", () -> remove(fourth) instanceof MembershipOutcome.Done);
    }

    @Test
    void aForcedRemovalIgnoresTheLists() {
        PaxosNode leader = cluster.startAll().leader();
        NodeId follower = new NodeId(leader.node().number() % 3 + 1);
        var change = MembershipChange.from(leader.status().membership()).remove(follower);

        assertInstanceOf(
                MembershipOutcome.Done.class,
                leader.changeMembership(change.force(), TIMEOUT).join());
    }

    private MembershipOutcome remove(PaxosNode node) {
        PaxosNode leader = cluster.leader();
        var change = MembershipChange.from(leader.status().membership()).remove(node.node());
        return cluster.node(1).changeMembership(change, TIMEOUT).join();
    }

    /** The copy has the incarnation of a founding voter, but none of its promises. */
    @Test
    void aCopyFromBeforeTheFirstStartNeverVotes() throws Exception {
        cluster.stop(cluster.start(3));
        Path copy = Files.createDirectory(home.resolve("n3"));
        try (Stream<Path> files = Files.list(cluster.directory(3))) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(file.getFileName()));
            }
        }
        write(cluster.startAll().leader(), "a");
        cluster.stop(cluster.node(3));
        PaxosNode stale = startEmpty(3, "n1,n2,n3");

        eventually("the end", () -> !stale.health().isLive());
        assertTrue(stale.awaitEnd().failed());
        assertTrue(stale.needsOperator());
    }

    @Test
    void aNewNodeIsNotAdmittedWhileItIsALearner() {
        cluster.startAll();
        PaxosNode fourth = startEmpty(4, "n1,n2,n3,n4");
        PaxosNode leader = cluster.leader();
        var asLearner = MembershipChange.from(leader.status().membership()).addLearner(fourth.node());
        assertInstanceOf(
                MembershipOutcome.Done.class,
                leader.changeMembership(asLearner, TIMEOUT).join());
        fourth.awaitReady(TIMEOUT);

        assertEquals(
                List.of("this node has no vote yet"),
                RunningServers.of(fourth).probes().admissionObstacles().stream()
                        .map(Problem::text)
                        .toList());
    }

    @Test
    void theVotersNameALearnerThatIsDown() {
        cluster.startAll();
        PaxosNode fourth = startEmpty(4, "n1,n2,n3,n4");
        PaxosNode leader = cluster.leader();
        var asLearner = MembershipChange.from(leader.status().membership()).addLearner(fourth.node());
        assertInstanceOf(
                MembershipOutcome.Done.class,
                leader.changeMembership(asLearner, TIMEOUT).join());

        cluster.kill(fourth);

        cluster.nodes().forEach(voter -> awaitReason(voter, "learners [n4] cannot be reached: start them, or run"));
    }

    @Test
    void aNodeWithoutJoinIsNotAdvisedToTurnItOff() {
        cluster.startAll();
        PaxosNode fourth = startEmpty(4, "n1,n2,n3,n4");

        awaitReason(fourth, "waits for its admission");
        awaitReason(
                fourth,
                "If that cluster no longer exists, stop all nodes, keep their data, and start them on new directories");
    }

    @Test
    void nodesWithoutAMajorityOfDirectoriesSayHowToStartAfresh() {
        write(cluster.startAll().leader(), "a");
        cluster.stop(cluster.node(2));
        cluster.stop(cluster.node(3));
        startEmpty(2, "n1,n2,n3");
        PaxosNode empty = startEmpty(3, "n1,n2,n3");

        awaitReason(empty, "stop all nodes, and empty all their directories at once");
    }

    @Test
    void theVotersReportANewDirectoryThatLacksTheSetting() {
        write(cluster.startAll().leader(), "a");
        cluster.kill(cluster.node(3));
        cluster.start(3, node -> node.autoJoin(false).join(true).directory(home.resolve("n3")));

        awaitReason(cluster.leader(), "keep it running with automatic joins, or run `member replace n3`");
    }

    @Test
    void aNodeThatIsMissingFromItsOwnListDoesNotStart() {
        var refused = assertThrows(IllegalArgumentException.class, () -> startEmpty(4, "n1,n2,n3"));

        assertEquals(
                "node: n4 is not one of the voters [n1, n2, n3]. To add it, list it with its address on all members",
                refused.getMessage());
    }
}
