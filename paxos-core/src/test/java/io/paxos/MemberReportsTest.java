// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.node.MemberChecks;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.model.Membership;
import io.paxos.internal.transport.TransportExtensions;
import io.paxos.message.Frame;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import io.paxos.testing.TestCluster;
import io.paxos.transport.Introduction;
import io.paxos.transport.Transport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What health reports when members are missing, or are configured differently from the first start. */
@Tag("slow")
class MemberReportsTest {

    @TempDir
    Path directory;

    private static void awaitReason(PaxosNode node, String text) {
        eventually("health reports: " + text, () -> node.health().toString().contains(text));
    }

    private void foundSingleNode() {
        try (var alone = TestCluster.builder(RecordingMachine::new)
                .voters(1)
                .directory(directory)
                .start()) {
            assertEquals(List.of(), alone.node(1).health().reasons());
        }
    }

    @Test
    void addedNodesAreNoMembersAndTheFirstNodeNamesBothLists() {
        foundSingleNode();
        try (var extended = TestCluster.builder(RecordingMachine::new)
                .voters(2)
                .learners(1)
                .directory(directory)
                .build()) {
            PaxosNode first = extended.start(1);
            first.awaitReady(TIMEOUT);
            awaitReason(first, "configured with voters [n1, n2], learners [n3]");
            awaitReason(first, "founded with voters [n1],");
            awaitReason(extended.start(2), "this node is not a founding member: n1 reports");
            awaitReason(extended.start(3), "this node is not a founding member: n1 reports");
        }
    }

    @Test
    void everySettingOfTheFirstStartIsCompared() {
        NodeId self = new NodeId(1);
        List<NodeId> voters = List.of(self);
        QuorumSystem majority = new QuorumSystem.Majority();
        Membership stored = new Membership(1, List.of(new MemberId(self, new Incarnation(1))), List.of(), majority, 64);
        List<FoundingPlan> changed = List.of(
                new FoundingPlan(voters, majority, 32),
                new FoundingPlan(voters, new QuorumSystem.FlexibleSizes(1, 1), 64),
                new FoundingPlan(voters, List.of(new NodeId(2)), majority, 64));
        for (FoundingPlan plan : changed) {
            String mistakes = new MemberChecks(self, plan, new Unconnected(Set.of()))
                    .mistakes(stored)
                    .toString();
            assertTrue(mistakes.contains("configured with " + plan.describe()), mistakes);
        }
    }

    @Test
    void aMemberWithoutAnAddressIsNamed() {
        try (var cluster =
                TestCluster.builder(RecordingMachine::new).learners(1).build()) {
            PaxosNode node = cluster.start(
                    1, new RecordingMachine(), builder -> builder.transport(new Unconnected(Set.of(new NodeId(2)))));
            awaitReason(node, "the transport has no address for [n3, n4]");
        }
    }

    @Test
    void aNodeWithoutALeaderNamesTheMissingVoters() {
        try (var cluster = TestCluster.of(3, RecordingMachine::new)) {
            cluster.stop(cluster.node(2));
            cluster.stop(cluster.node(3));
            awaitReason(cluster.node(1), "no leader is known; voters [n2, n3] cannot be reached");
            cluster.start(2, new RecordingMachine(), builder -> builder.directory(directory.resolve("empty")));
            awaitReason(cluster.node(1), "voters [n3] cannot be reached");
            awaitReason(cluster.node(1), "voters [n2] run on new directories and have no vote");
        }
    }

    @Test
    void aReadyVoterNamesAVoterThatIsUnreachableOrHasLostItsVote() {
        try (var cluster = TestCluster.of(3, RecordingMachine::new)) {
            cluster.stop(cluster.node(3));
            PaxosNode first = cluster.node(1);
            awaitReason(first, "live, ready: voters [n3] cannot be reached");

            cluster.start(3, new RecordingMachine(), builder -> builder.directory(directory.resolve("empty")));
            awaitReason(first, "live, ready: n3 has lost its vote");
            MembershipStatus membership = first.status().membership();
            assertEquals(
                    List.of(false, false, true),
                    membership.members().stream().map(MemberStatus::hasLostVote).toList());
            MembershipOutcome outcome = first.changeMembership(
                            MembershipChange.from(membership).replace(new NodeId(3)), Duration.ofMillis(100))
                    .join();
            assertTrue(outcome.toString().contains("n3 has lost its vote"), outcome::toString);
        }
    }

    @Test
    void nodesThatBeganAloneRefuseCommandsUntilOneJoinsTheOther() {
        try (var cluster = TestCluster.builder(RecordingMachine::new).voters(2).build()) {
            for (int number = 1; number <= 2; number++) {
                NodeId self = new NodeId(number);
                PaxosNode alone = cluster.start(number, new RecordingMachine(), builder -> builder.voters(self));
                alone.awaitReady(TIMEOUT);
                cluster.stop(alone);
            }
            for (PaxosNode node : List.of(cluster.start(1), cluster.start(2))) {
                awaitReason(node, "not ready: this node is its cluster's only voter");
                String refusal = assertThrows(NoLeaderException.class, () -> node.submitAndWait(new byte[1], TIMEOUT))
                        .getMessage();
                assertTrue(refusal.contains("keep one: start the others empty with --join"), refusal);
            }
            cluster.stop(cluster.node(2));
            cluster.start(
                    2,
                    new RecordingMachine(),
                    builder -> builder.directory(directory.resolve("empty")).join(true));
            cluster.node(1).awaitReady(TIMEOUT);
            assertEquals(List.of(), cluster.machine(cluster.node(1)).applied());
        }
    }

    /** A transport that has addresses, but reaches no node. */
    private record Unconnected(Set<NodeId> peers) implements Transport, TransportExtensions {
        @Override
        public Optional<Set<NodeId>> addressedNodes() {
            return Optional.of(peers);
        }

        @Override
        public void start(Introduction self, Transport.Receiver receiver) {}

        @Override
        public void send(NodeId to, Frame frame) {}

        @Override
        public Extensions extensions() {
            return this;
        }

        @Override
        public void flush() {}

        @Override
        public boolean isReachable(NodeId node) {
            return false;
        }

        @Override
        public void close() {}
    }
}
