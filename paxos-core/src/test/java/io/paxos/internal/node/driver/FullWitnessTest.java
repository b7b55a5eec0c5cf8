// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.command.NodeOutcomes;
import io.paxos.internal.node.driver.member.ChangeOutcome;
import io.paxos.internal.node.driver.member.MembershipEdits;
import io.paxos.internal.node.driver.member.MembershipEdits.Edit;
import io.paxos.internal.node.driver.member.MembershipEdits.EditKind;
import io.paxos.internal.node.driver.member.PreferredLeaders;
import io.paxos.internal.node.driver.member.TrimLimits;
import io.paxos.internal.node.driver.read.LogRetention;
import io.paxos.internal.protocol.LeaseTerms;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Four full voters and the witness n5, in virtual time: when the witness fills, and what still works (hazard M15). */
class FullWitnessTest {
    private static final int LOG_BYTES_MAX = 8_000;
    private static final String WRITE = "x".repeat(LOG_BYTES_MAX / 8);

    /** The leader's queue holds one write, so each write travels alone. */
    private static final ProtocolLimits LIMITS =
            new ProtocolLimits(64, 2_048, 4_096, 2_048, 16 << 10, 1_024, 4_096, Long.MAX_VALUE);

    private final TurnedCluster cluster = new TurnedCluster(
            5,
            DriverOptions.of(TurnedCluster.TIMING, LIMITS, 1 << 20, 1 << 20, 30_000)
                    .with(LeaseTerms.OFF, LogRetention.ofWitness(LOG_BYTES_MAX, false), PreferredLeaders.NONE),
            8);
    private final TurnedNode witness = cluster.makeWitness(5);

    /** Stops the voters, and submits twice as much as the witness may keep. Returns the last outcome. */
    private CommandOutcome writeWithout(Integer... voters) {
        witness.takesSnapshots = true;
        cluster.settle();
        cluster.down.addAll(List.of(voters));
        TurnedNode leader = cluster.settle();
        List<CommandOutcome> outcomes = List.of();
        for (int i = 0; i < 16; i++) {
            outcomes = leader.submit(WRITE, 500);
            witness.driver.snapshots().takeNow();
            cluster.run(1_000);
        }
        return outcomes.get(0);
    }

    private TurnedNode fullFollower() {
        return cluster.node(3 - cluster.leader().self.node().number());
    }

    private List<ChangeOutcome> change(TurnedNode through, Edit... edits) {
        List<ChangeOutcome> outcomes = new ArrayList<>();
        long version = through.driver.status().cluster().membership().version();
        through.driver.changeMembership(
                new MembershipEdits(version, List.of(edits), null, false, List.of(), 1), 9_000, outcomes::add);
        cluster.runUntil("the end of the change", () -> !outcomes.isEmpty());
        return outcomes;
    }

    @Test
    void theLossOfOneOfFiveVotersDoesNotFillTheWitness() {
        assertInstanceOf(CommandOutcome.Applied.class, writeWithout(4));
        assertEquals(List.of(), witness.driver.snapshots().witnessLog().problems());
    }

    @Test
    void theFullVotersTrimTheirLogsWhileOneOfFourIsDown() {
        cluster.node(1).takesSnapshots = true;
        writeWithout(4);

        cluster.node(1).driver.snapshots().takeNow();
        cluster.run(1_000);
        cluster.leader().submit(WRITE, 500);
        cluster.run(1_000);
        cluster.node(1).driver.snapshots().takeNow();
        cluster.run(1_000);

        assertTrue(cluster.node(1).driver.snapshots().floor()
                > cluster.node(4).driver.replicaStatus().knownChosen());
    }

    @Test
    void aFollowerRefusesWritesWithoutSendingThem() {
        assertEquals(NodeOutcomes.WITNESS_FULL, writeWithout(3, 4));

        List<CommandOutcome> outcomes = fullFollower().submit(WRITE, 500);
        cluster.run(600);

        assertEquals(List.of(NodeOutcomes.WITNESS_FULL), outcomes);
    }

    @Test
    void theLeaderRefusesTheWritesOfAFollowerThatCannotReachTheWitness() {
        writeWithout(3, 4);
        long chosen = cluster.leader().driver.replicaStatus().knownChosen();

        List<CommandOutcome> outcomes = writeUnawareOfTheWitness(fullFollower(), 1);

        assertInstanceOf(CommandOutcome.Unknown.class, outcomes.get(0));
        assertEquals(chosen, cluster.leader().driver.replicaStatus().knownChosen());
    }

    /** The writes get their sequence numbers, and the leader refuses them. Returns the outcomes of the last. */
    private List<CommandOutcome> writeUnawareOfTheWitness(TurnedNode follower, int writes) {
        cluster.lost = sent ->
                sent.to().equals(follower.self.node()) && sent.frame().message() instanceof Message.WitnessState;
        cluster.runUntil(
                "the report is outdated",
                () -> !follower.driver.snapshots().witnessLog().isFull());
        List<CommandOutcome> outcomes = List.of();
        for (int i = 0; i < writes; i++) {
            outcomes = follower.submit(WRITE, 500);
        }
        cluster.run(1_000);
        cluster.lost = sent -> false;
        return outcomes;
    }

    @Test
    void aRepairThroughAFollowerDoesNotWaitBehindItsRefusedWrites() {
        writeWithout(3, 4);
        TurnedNode follower = fullFollower();
        writeUnawareOfTheWitness(follower, 10);
        cluster.runUntil("the report", follower.driver.snapshots().witnessLog()::isFull);
        List<CommandOutcome> held = follower.submit(WRITE, 60_000);
        cluster.join(6);

        List<ChangeOutcome> repair = change(
                follower,
                new Edit(EditKind.REMOVE, new NodeId(4), ""),
                new Edit(EditKind.ADD, new NodeId(6), "127.0.0.1:6"));

        assertInstanceOf(ChangeOutcome.Done.class, repair.get(0));
        cluster.run(3_000);
        assertInstanceOf(CommandOutcome.Applied.class, held.get(0));
    }

    @Test
    void aFollowerThatCannotReachTheWitnessStoresAnAddressTogetherWithAWrite() {
        writeWithout(3, 4);
        TurnedNode follower = fullFollower();
        cluster.lost = sent ->
                sent.to().equals(follower.self.node()) && sent.frame().message() instanceof Message.WitnessState;
        cluster.runUntil(
                "the report is outdated",
                () -> !follower.driver.snapshots().witnessLog().isFull());
        cluster.join(6);
        follower.submit("x", 60_000);

        List<ChangeOutcome> repair = change(follower, new Edit(EditKind.ADD_LEARNER, new NodeId(6), "127.0.0.1:6"));

        assertInstanceOf(ChangeOutcome.Done.class, repair.get(0));
    }

    /** A follower of version 0.4.0 looks the same to the leader, because it never vouches. */
    @Test
    void aRestartedFollowerThatCannotReachTheWitnessBecomesReadyDespiteAnEarlyWrite() {
        writeWithout(3, 4);
        NodeId follower = fullFollower().self.node();
        cluster.lost = sent -> sent.to().equals(follower) && sent.frame().message() instanceof Message.WitnessState;
        TurnedNode restarted = cluster.restart(follower.number(), 2);
        cluster.tick();

        restarted.submit("x", 60_000);
        cluster.run(5_000);

        assertTrue(restarted.driver.status().ready());
    }

    @Test
    void aLearnerKnowsThatTheWitnessIsFull() {
        writeWithout(3, 4);
        TurnedNode learner = cluster.join(6);
        assertFalse(learner.driver.snapshots().witnessLog().isFull());

        var addition = new Edit(EditKind.ADD_LEARNER, new NodeId(6), "127.0.0.1:6");
        assertInstanceOf(
                ChangeOutcome.Done.class, change(cluster.leader(), addition).get(0));
        cluster.run(2_000);

        assertTrue(learner.driver.snapshots().witnessLog().isFull());
    }

    @Test
    void theLogIsKeptUntilEachElectionNeedsAFullVoterThatHasIt() {
        QuorumSystem majority = new QuorumSystem.Majority();
        assertEquals(10, floorOfWitness(majority, 1, 20, 10));
        assertEquals(20, floorOfWitness(majority, 1, 30, 10, 20));
        assertEquals(20, floorOfWitness(majority, 1, 40, 10, 30, 20));
        assertEquals(10, floorOfWitness(majority, 2, 30, 10, 20));
        assertEquals(20, floorOfWitness(majority, 2, 50, 10, 30, 20, 40));
        assertEquals(30, floorOfWitness(new QuorumSystem.FlexibleSizes(4, 2), 1, 40, 10, 30, 20));
        assertEquals(10, floorOfWitness(new QuorumSystem.FlexibleSizes(2, 4), 1, 40, 10, 30, 20));
    }

    @Test
    void theStateIsNeverLeftOnOneFullVoter() {
        assertEquals(10, floorOfWitness(new QuorumSystem.FlexibleSizes(3, 2), 1, 20, 10));
    }

    /** @param prefixes the durable commit index of each full voter */
    private static long floorOfWitness(QuorumSystem quorums, int witnesses, long... prefixes) {
        Map<MemberId, Long> reports = new TreeMap<>();
        for (long prefix : prefixes) {
            reports.put(new MemberId(new NodeId(reports.size() + 1), new Incarnation(reports.size() + 1)), prefix);
        }
        List<MemberId> voters = new ArrayList<>(reports.keySet());
        for (int i = 0; i < witnesses; i++) {
            voters.add(new MemberId(new NodeId(voters.size() + 1), Incarnation.ofWitness(i + 1)));
        }
        var history = MembershipHistory.founded(new Membership(1, voters, List.of(), quorums, 4));
        return TrimLimits.floorOf(voters.get(voters.size() - 1), history, 100, reports);
    }
}
