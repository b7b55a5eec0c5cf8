// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.DriverOptions;
import io.paxos.internal.node.driver.TurnedCluster;
import io.paxos.internal.node.driver.TurnedNode;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Nodes that restart without a membership history, and with damaged slots. */
class UncertainVotersTest {
    private static final Set<Integer> MINORITY = Set.of(2, 3);
    private static final Predicate<TurnedNode.Sent> CROSSES =
            sent -> MINORITY.contains(sent.to().number())
                    != MINORITY.contains(sent.frame().sender().node().number());
    private static final ProtocolLimits SHORT_PAGES =
            new ProtocolLimits(64, 1 << 20, 4_096, 32L << 20, 2 << 20, 4, 8_192, Long.MAX_VALUE);

    private final TurnedCluster cluster =
            new TurnedCluster(3, DriverOptions.of(TurnedCluster.TIMING, SHORT_PAGES, 1 << 20, 1 << 20, 30_000), 16);

    @Test
    void aNodeWhoseDamagedSlotsHideAChangeChoosesNothingWithTheFoundingVoters() {
        cluster.settle();
        cluster.join(4);
        cluster.join(5);
        change(1, MembershipEdits.basedOn(1).add(new NodeId(4), "d:1").add(new NodeId(5), "e:1"));
        writeThrough(3, 3);

        cluster.lost = CROSSES.or(sent -> sent.frame().message() instanceof Message.CatchUpPage);
        cluster.node(3).log.hideMembershipChanges();
        cluster.restart(2, 2);
        TurnedNode damaged = cluster.restart(3, 2);
        long knownChosen = damaged.driver.status().replica().knownChosen();
        cluster.run(5_000);
        assertEquals(knownChosen, damaged.driver.status().replica().knownChosen());

        cluster.lost = sent -> false;
        writeThrough(3, 1);
        assertEquals(5, damaged.driver.status().cluster().membership().voters().size());
    }

    @Test
    void aRestartDuringTheRepairKeepsTheVotersUncertain() {
        addLearners();
        long firstChange = knownChosen(1);
        writeThrough(1, 3);
        change(1, MembershipEdits.basedOn(2).promote(new NodeId(4)).promote(new NodeId(5)));
        writeThrough(1, 3);

        // Only the first damaged range is repaired before the second restart.
        Predicate<TurnedNode.Sent> laterPage =
                sent -> sent.frame().message() instanceof Message.CatchUpPage page && page.from() > firstChange;
        cluster.lost = laterPage;
        cluster.node(3).log.hideMembershipChanges();
        cluster.restart(3, 2);
        cluster.run(2_000);
        cluster.lost = laterPage.or(CROSSES);
        cluster.restart(2, 2);
        cluster.restart(3, 3);
        assertOneValuePerSlot();
    }

    @Test
    void aChangeThatWasLearnedDuringTheRepairKeepsTheVotersUncertain() {
        addLearners();
        cluster.down.add(3);
        cluster.node(3).log.hideMembershipChanges();
        long lastDamaged = knownChosen(3);
        writeThrough(1, 20);
        change(1, MembershipEdits.basedOn(2).promote(new NodeId(4)).promote(new NodeId(5)));

        // Node 3 catches up before its repair ends, so its core ignores the second change.
        cluster.lost = sent -> sent.frame().message() instanceof Message.CatchUpPage page && page.from() <= lastDamaged;
        TurnedNode damaged = cluster.restart(3, 2);
        cluster.runUntil("node 3 has caught up", () -> knownChosen(3) == knownChosen(1));
        cluster.lost = sent -> false;
        cluster.runUntil(
                "the damaged slots are applied", () -> damaged.driver.status().applied() >= lastDamaged);
        damaged.applyStuck = true; // a slow state machine
        cluster.lost = CROSSES;
        cluster.restart(2, 2);
        assertOneValuePerSlot();
    }

    @Test
    void nodesThatAreAllDamagedRepairEachOtherAndElectALeader() {
        cluster.settle();
        writeThrough(1, 6);
        for (int node = 1; node <= 3; node++) {
            cluster.node(node).log.damage(node + 1);
            cluster.restart(node, 2);
        }
        cluster.settle();
        writeThrough(2, 1);
        assertEquals(7, cluster.node(2).applied().size());
    }

    private void assertOneValuePerSlot() {
        long from = knownChosen(3) + 1;
        cluster.node(1).submit("majority", 9_000);
        cluster.run(5_000);
        for (long slot = from; slot <= Math.min(knownChosen(1), knownChosen(3)); slot++) {
            assertEquals(describe(1, slot), describe(3, slot), "slot " + slot);
        }
    }

    private String describe(int node, long slot) {
        Proposal chosen =
                cluster.node(node).log.readChosen(new SlotRange(slot, slot), 1).get(0);
        return chosen.value().toString();
    }

    private void addLearners() {
        cluster.settle();
        cluster.join(4);
        cluster.join(5);
        change(1, MembershipEdits.basedOn(1).addLearner(new NodeId(4), "d:1").addLearner(new NodeId(5), "e:1"));
    }

    private long knownChosen(int node) {
        return cluster.node(node).driver.status().replica().knownChosen();
    }

    private void change(int node, MembershipEdits edits) {
        List<ChangeOutcome> outcomes = new ArrayList<>();
        cluster.node(node).driver.changeMembership(edits, 5_000, outcomes::add);
        cluster.runUntil("the change ends", () -> !outcomes.isEmpty());
        assertInstanceOf(ChangeOutcome.Done.class, outcomes.get(0));
        cluster.run(1_000);
    }

    private void writeThrough(int node, int commands) {
        for (int i = 0; i < commands; i++) {
            List<CommandOutcome> outcomes = cluster.node(node).submit("x", 9_000);
            cluster.runUntil("an outcome", () -> !outcomes.isEmpty());
            assertInstanceOf(CommandOutcome.Applied.class, outcomes.get(0));
        }
        cluster.run(1_000);
    }
}
