// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static io.paxos.RecordingMachine.bytes;
import static io.paxos.RecordingMachine.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.internal.facade.node.LearnerStatus;
import io.paxos.internal.model.Ballot;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.testing.TestCluster;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests three voters and the learner n4 through the public API. The cluster must neither wait for the learner nor count
 * it in a quorum. The learner must keep up while idle, and recover from a lost directory.
 */
@Tag("slow")
class LearnersTest {

    private static final NodeId N4 = new NodeId(4);

    private static void loseDirectory(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
    }

    private static LearnerStatus n4AsSeenBy(PaxosNode voter) {
        List<LearnerStatus> learners = DetailedStatus.of(voter.status()).learners();
        assertEquals(1, learners.size(), learners::toString);
        assertEquals(N4, learners.get(0).node());
        return learners.get(0);
    }

    @Test
    void learnerAppliesValuesAcceptsCommandsAndReportsTheLeader() throws Exception {
        try (var cluster =
                TestCluster.builder(RecordingMachine::new).learners(1).start()) {
            cluster.node(1).submitAndWait(bytes("a"), TIMEOUT);
            PaxosNode learner = cluster.node(4);
            assertEquals("2", text(learner.submitAndWait(bytes("b"), TIMEOUT)));
            eventually(
                    "all apply both",
                    () -> Stream.of(1, 2, 3, 4)
                            .allMatch(node -> cluster.machine(cluster.node(node))
                                    .applied()
                                    .equals(List.of("a", "b"))));

            DetailedStatus status = DetailedStatus.of(learner.status());
            assertEquals(NodeStatus.Role.LEARNER, status.role());
            assertEquals(Ballot.NONE, status.promised());
            assertEquals(List.of(), status.learners());
            assertEquals(cluster.leader().status().node(), status.leader().orElseThrow());
            assertTrue(learner.health().isReady());
            assertEquals(List.of(), learner.health().reasons());
        }
    }

    @Test
    void everyVoterReportsTheLearnersLag() throws Exception {
        try (var cluster =
                TestCluster.builder(RecordingMachine::new).learners(1).start()) {
            cluster.node(1).submitAndWait(bytes("a"), TIMEOUT);
            for (int number = 1; number <= 3; number++) {
                PaxosNode voter = cluster.node(number);
                eventually(
                        "n4 has caught up",
                        () -> n4AsSeenBy(voter).lagSlots() == 0
                                && n4AsSeenBy(voter).silentMillis().isPresent());
            }
            eventually("n4 reports no lag", () -> cluster.node(4).status().lagSlots() == 0);

            cluster.stop(cluster.node(4));
            for (int i = 0; i < 5; i++) {
                cluster.node(1).submitAndWait(bytes("b"), TIMEOUT);
            }
            PaxosNode leader = cluster.leader();
            eventually("it falls behind", () -> n4AsSeenBy(leader).lagSlots() >= 5);
            eventually("it is silent", () -> n4AsSeenBy(leader).silentMillis().orElseThrow() > 500);
            assertTrue(
                    leader.status().toString().contains("learners [n4 "),
                    leader.status().toString());

            cluster.start(4).awaitReady(TIMEOUT);
            eventually("n4 catches up again", () -> n4AsSeenBy(leader).lagSlots() == 0);
            assertEquals(6, cluster.machine(cluster.node(4)).applied().size());
        }
    }

    /** The founding, elections and commands need only the voters. The learner can start at any time. */
    @Test
    void votersDoNotWaitForAStoppedLearner() throws Exception {
        try (var cluster =
                TestCluster.builder(RecordingMachine::new).learners(1).build()) {
            Stream.of(1, 2, 3).forEach(cluster::start);
            cluster.node(1).awaitReady(TIMEOUT);
            cluster.node(1).submitAndWait(bytes("a"), TIMEOUT);
            assertTrue(n4AsSeenBy(cluster.leader()).silentMillis().isEmpty());

            PaxosNode learner = cluster.start(4);
            learner.awaitReady(TIMEOUT);
            assertEquals(List.of("a"), cluster.machine(cluster.node(4)).applied());
            assertEquals("2", text(learner.submitAndWait(bytes("b"), TIMEOUT)));
        }
    }

    /**
     * Stops the two followers to avoid an election. A closing leader would transfer leadership, and the last voter
     * could still win. The outcome of its command would then be unknown.
     */
    @Test
    void nonVoterCountsInNoQuorum() throws Exception {
        try (var cluster =
                TestCluster.builder(RecordingMachine::new).learners(1).start()) {
            PaxosNode alone = cluster.leader();
            List<PaxosNode> others = Stream.of(1, 2, 3)
                    .map(cluster::node)
                    .filter(voter -> !voter.equals(alone))
                    .toList();
            others.forEach(cluster::stop);
            eventually(
                    "it knows that it has no quorum",
                    () -> alone.status().leader().isEmpty());
            PaxosException failed = assertThrows(
                    PaxosException.class, () -> alone.submitAndWait(bytes("alone"), Duration.ofMillis(500)));
            assertFalse(failed.mayHaveBeenApplied());
            assertEquals(List.of(), cluster.machine(alone).applied());
            assertEquals(List.of(), cluster.machine(cluster.node(4)).applied());
            cluster.restart(others.get(0)).awaitReady(TIMEOUT);
            cluster.node(4).submitAndWait(bytes("two"), TIMEOUT);
        }
    }

    /** A learner that is cut off from the leader fetches values and forwards commands through another voter. */
    @Test
    void learnerCutOffFromTheLeaderUsesAnotherVoter() throws Exception {
        try (var cluster =
                TestCluster.builder(RecordingMachine::new).learners(1).start()) {
            NodeId leader = cluster.leader().status().node();
            cluster.network().cut(leader, N4);
            cluster.network().cut(N4, leader);
            assertEquals("1", text(cluster.node(4).submitAndWait(bytes("a"), TIMEOUT)));
            cluster.node(leader.number()).submitAndWait(bytes("b"), TIMEOUT);
            eventually(
                    "it applies both",
                    () -> cluster.machine(cluster.node(4)).applied().equals(List.of("a", "b")));
        }
    }

    @Test
    void learnerRecoversFromALostDirectory() throws Exception {
        try (var cluster =
                TestCluster.builder(RecordingMachine::new).learners(1).start()) {
            cluster.node(1).submitAndWait(bytes("a"), TIMEOUT);
            cluster.stop(cluster.node(4));
            loseDirectory(cluster.directory(4));
            cluster.node(1).submitAndWait(bytes("b"), TIMEOUT);
            PaxosNode learner = cluster.start(4);
            learner.awaitReady(TIMEOUT);
            assertEquals(NodeStatus.Role.LEARNER, learner.status().role());
            assertEquals(List.of("a", "b"), cluster.machine(cluster.node(4)).applied());
            PaxosNode leader = cluster.leader();
            eventually("it counts as n4", () -> n4AsSeenBy(leader).lagSlots() == 0);
        }
    }

    @Test
    void healthNamesTheVotersUntilOneAnswers() {
        try (var cluster =
                TestCluster.builder(RecordingMachine::new).learners(1).build()) {
            PaxosNode learner = cluster.start(4);
            assertEquals(
                    List.of("a learner, and no voter has answered yet; asking [n1, n2, n3]"),
                    learner.health().reasons());
            assertEquals(NodeStatus.Role.LEARNER, learner.status().role());
        }
    }

    /** Records every command, and counts those restored from a snapshot. */
    private static final class Diary implements StateMachine {
        private final List<String> state = new ArrayList<>();
        private int restored;

        @Override
        public synchronized byte[] apply(Entry entry) {
            state.add(text(entry.command()));
            return bytes(Integer.toString(state.size()));
        }

        @Override
        public synchronized Snapshot snapshot() {
            List<String> now = List.copyOf(state);
            return out -> {
                out.writeInt(now.size());
                for (String each : now) {
                    out.writeUTF(each);
                }
            };
        }

        @Override
        public synchronized void restore(DataInput in) throws IOException {
            state.clear();
            restored = in.readInt();
            for (int i = 0; i < restored; i++) {
                state.add(in.readUTF());
            }
        }

        synchronized int size() {
            return state.size();
        }

        synchronized int restored() {
            return restored;
        }
    }

    @Test
    void lateLearnerReceivesASnapshotAndTrimsItsLog() throws Exception {
        try (var cluster = TestCluster.builder(Diary::new)
                .learners(1)
                .configure(builder -> builder.snapshotEverySlots(20))
                .build()) {
            Stream.of(1, 2, 3).forEach(cluster::start);
            cluster.node(1).awaitReady(TIMEOUT);
            int submitted = 0;
            while (Stream.of(1, 2, 3)
                    .anyMatch(number ->
                            DetailedStatus.of(cluster.node(number).status()).floor() == 0)) {
                cluster.node(1).submitAndWait(bytes("command " + submitted++), TIMEOUT);
            }
            PaxosNode learner = cluster.start(4);
            Diary diary = cluster.machine(learner);
            learner.awaitReady(TIMEOUT);
            assertEquals(submitted, diary.size());
            assertTrue(diary.restored() > 0);
            while (DetailedStatus.of(learner.status()).floor() == 0) {
                cluster.node(1).submitAndWait(bytes("command " + submitted++), TIMEOUT);
            }
            int all = submitted;
            eventually("it applies all", () -> diary.size() == all);
        }
    }
}
