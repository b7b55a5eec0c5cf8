// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.command.NodeOutcomes;
import io.paxos.internal.node.driver.member.MembershipEdits;
import io.paxos.internal.node.driver.member.PreferredLeaders;
import io.paxos.internal.node.driver.member.TrimLimits;
import io.paxos.internal.node.driver.read.LogRetention;
import io.paxos.internal.protocol.LeaseTerms;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.model.MemberId;
import io.paxos.model.QuorumSystem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the drivers of the full voters A and B, and of the witness W, in virtual time (hazard M15). */
class WitnessDriverTest {
    private static final int LOG_BYTES_MAX = 8_000;

    private final List<TurnedNode.Sent> sent = new ArrayList<>();
    private TurnedCluster cluster;
    private TurnedNode a;
    private TurnedNode b;
    private TurnedNode w;

    private void start(boolean dropsLog) {
        start(LogRetention.ofWitness(LOG_BYTES_MAX, dropsLog));
    }

    private void start(LogRetention retention) {
        var options = DriverOptions.of(TurnedCluster.TIMING, ProtocolLimits.DEFAULT, 1 << 20, 1 << 20, 30_000)
                .with(LeaseTerms.OFF, retention, PreferredLeaders.NONE);
        cluster = new TurnedCluster(3, options);
        a = cluster.node(1);
        b = cluster.node(2);
        w = cluster.makeWitness(3);
        w.takesSnapshots = true;
        cluster.lost = each -> !sent.add(each);
        cluster.settle();
    }

    private <M extends Message> Stream<M> sentBy(TurnedNode node, Class<M> type) {
        return sent.stream()
                .filter(each -> each.frame().sender().equals(node.self))
                .map(each -> each.frame().message())
                .filter(type::isInstance)
                .map(type::cast);
    }

    /** Stops B, and submits twice as much as W may keep. Returns the last outcome. */
    private CommandOutcome overfill() {
        cluster.down.add(2);
        cluster.settle();
        List<CommandOutcome> outcomes = List.of();
        for (int i = 0; i < 16; i++) {
            outcomes = a.submit("x".repeat(LOG_BYTES_MAX / 8), 500);
            w.driver.snapshots().takeNow();
            cluster.run(1_000);
        }
        return outcomes.get(0);
    }

    @Test
    void aFullWitnessKeepsItsLogAndPausesTheWrites() {
        start(false);

        assertEquals(NodeOutcomes.WITNESS_FULL, overfill());
        assertTrue(w.driver.snapshots().floor() <= b.driver.replicaStatus().knownChosen());
    }

    @Test
    void aWitnessThatDropsItsLogReportsTheRisk() {
        start(true);
        overfill();

        assertTrue(w.driver.snapshots().floor() > b.driver.replicaStatus().knownChosen());
        assertEquals(
                List.of("the witness n3 lacks log that n2 needs, so one more loss could lose writes."
                        + " Start n2, or replace or remove it"),
                a.driver.snapshots().witnessLog().problems());
    }

    /** B stops between two snapshots of A. A new member could not fetch the log from B's slot on. */
    @Test
    void aLogWithoutAStateMachineBeginsAtASnapshotDespiteAWitness() {
        start(new LogRetention(1, 0, 1 << 30, true));
        a.takesSnapshots = true;
        long snapshotSlot = writeAndTakeSnapshot();
        a.submit("between", 500);
        cluster.run(2_000);
        cluster.down.add(2);
        cluster.settle();
        assertTrue(b.driver.replicaStatus().knownChosen() > snapshotSlot);

        for (int i = 0; i < 4; i++) {
            writeAndTakeSnapshot();
        }

        assertEquals(snapshotSlot, a.driver.snapshots().floor());
    }

    private long writeAndTakeSnapshot() {
        a.submit("x", 500);
        cluster.run(1_000);
        long slot = a.driver.status().applied();
        a.driver.snapshots().takeNow();
        cluster.run(1_000);
        return slot;
    }

    @Test
    void aWitnessThatIsBeingRemovedStillHoldsTheLog() {
        start(false);
        var before = new Membership(1, List.of(a.self, b.self, w.self), List.of(), new QuorumSystem.Majority(), 4);
        var after = new Membership(2, List.of(a.self, b.self), List.of(), new QuorumSystem.Majority(), 4);

        for (MemberId member : List.of(a.self, w.self)) {
            Map<MemberId, Long> reports = Map.of(a.self, 20L, b.self, 3L);
            assertEquals(3, TrimLimits.floorOf(member, new MembershipHistory(1, 10, after, 14, before), 20, reports));
            assertEquals(20, TrimLimits.floorOf(member, new MembershipHistory(1, 15, after, 14, null), 20, reports));
        }
    }

    @Test
    void theSnapshotOfAWitnessHasTheLatestMembers() {
        start(false);
        var removal = new MembershipEdits.Edit(MembershipEdits.EditKind.REMOVE, b.self.node(), "");

        a.driver.changeMembership(
                new MembershipEdits(1, List.of(removal), null, false, List.of(), 0), 5_000, end -> {});
        cluster.run(5_000);

        assertEquals(
                List.of(a.self, w.self),
                w.apply.snapshots().capture().history().current().voters());
    }

    @Test
    void aWitnessSkipsNoMoreSlotsThanItAsksFor() {
        start(false);
        assertTrue(a.driver.status().applied() > 1);

        a.driver.snapshotProvider().onRequest(w.self, new Message.SnapshotRequest(7, SnapshotId.NONE, 1, 1));
        cluster.tick();

        assertEquals(
                List.of(1L),
                sentBy(a, Message.SnapshotPiece.class)
                        .map(piece -> piece.id().slot())
                        .toList());
    }

    @Test
    void aWitnessRefusesCommandsAtOnce() {
        start(false);

        assertEquals(List.of(NodeOutcomes.WITNESS), w.submit("x", 500));
    }

    @Test
    void aWitnessNeverReportsThatItCanLead() {
        start(false);
        cluster.run(3_000);

        assertEquals(
                List.of(false),
                sentBy(w, Message.MemberState.class)
                        .map(Message.MemberState::canLead)
                        .distinct()
                        .toList());
    }

    @Test
    void aWitnessSendsNoHashes() {
        start(false);
        cluster.restart(2, 2); // All members compare their hashes when B opens its session.
        cluster.settle();
        cluster.run(1_000);

        assertTrue(sentBy(a, Message.StateHashes.class).findAny().isPresent());
        assertEquals(List.of(), sentBy(w, Message.StateHashes.class).toList());
    }

    @Test
    void aWitnessThatHasLostItsSnapshotStillServesItsLog() {
        start(false);
        a.takesSnapshots = true;
        b.takesSnapshots = true;
        for (int i = 0; i < 3; i++) {
            a.submit("trimmed", 500);
            cluster.nodes.forEach(node -> node.driver.snapshots().takeNow());
            cluster.run(2_000);
        }
        cluster.down.add(2);
        cluster.settle();
        a.submit("missed", 500);
        cluster.run(1_000);
        assertTrue(w.driver.snapshots().floor() > 0);

        cluster.down.clear();
        cluster.down.add(1);
        cluster.restartWitness(3, 2);

        cluster.runUntil("B has the command from W", () -> b.applied().contains("missed"));
    }
}
