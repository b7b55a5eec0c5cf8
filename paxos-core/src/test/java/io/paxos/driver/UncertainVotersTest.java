// SPDX-License-Identifier: Apache-2.0
package io.paxos.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.paxos.message.Message;
import io.paxos.model.NodeId;
import io.paxos.protocol.ProtocolLimits;
import io.paxos.session.client.CommandOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Nodes that restart without a membership history, and with damaged slots. */
class UncertainVotersTest {
    private static final Set<Integer> MINORITY = Set.of(2, 3);

    private final TurnedCluster cluster = new TurnedCluster(
            3, DriverOptions.of(TurnedCluster.TIMING, ProtocolLimits.DEFAULT, 1 << 20, 1 << 20, 30_000), 16);

    @Test
    void aNodeWhoseDamagedSlotsHideAChangeChoosesNothingWithTheFoundingVoters() {
        cluster.settle();
        cluster.join(4);
        cluster.join(5);
        List<ChangeOutcome> outcomes = new ArrayList<>();
        MembershipEdits edits =
                MembershipEdits.basedOn(1).add(new NodeId(4), "d:1").add(new NodeId(5), "e:1");
        cluster.node(1).driver.changeMembership(edits, 5_000, outcomes::add);
        cluster.runUntil("the change ends", () -> !outcomes.isEmpty());
        assertInstanceOf(ChangeOutcome.Done.class, outcomes.get(0));
        writeThrough(3, 3);

        cluster.lost = sent -> sent.frame().message() instanceof Message.CatchUpPage
                || MINORITY.contains(sent.to().number())
                        != MINORITY.contains(sent.frame().sender().node().number());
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

    private void writeThrough(int node, int commands) {
        for (int i = 0; i < commands; i++) {
            List<CommandOutcome> outcomes = cluster.node(node).submit("x", 9_000);
            cluster.runUntil("an outcome", () -> !outcomes.isEmpty());
            assertInstanceOf(CommandOutcome.Applied.class, outcomes.get(0));
        }
        cluster.run(1_000);
    }
}
