// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.node.driver.AutoJoinCluster.Pod;
import io.paxos.message.Message;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Single schedules of automatic joins, in virtual time. */
class AutoJoinSchedulesTest {
    private static final List<NodeId> THREE = AutoJoinCluster.ids(1, 2, 3);
    private static final List<NodeId> FIVE = AutoJoinCluster.ids(1, 2, 3, 4, 5);

    private final AutoJoinCluster cluster = new AutoJoinCluster(new SplittableRandom(1));

    private Pod start(int number, List<NodeId> declared) {
        return cluster.startEmpty(new NodeId(number), declared);
    }

    private List<Pod> found(List<NodeId> voters) {
        voters.forEach(node -> cluster.startEmpty(node, voters));
        cluster.run(4_000);
        assertTrue(cluster.hasSettledOn(cluster.pods));
        return List.copyOf(cluster.pods);
    }

    private Pod replace(Pod lost) {
        cluster.delete(lost);
        return cluster.startEmpty(lost.node(), lost.declared);
    }

    @Test
    void aDirectoryThatIsLostBeforeTheLastMemberStartsDoesNotBlockTheFounding() {
        start(1, THREE);
        Pod lost = start(2, THREE);
        cluster.run(1_000);
        cluster.delete(lost);
        cluster.run(5_000);
        start(3, THREE);
        cluster.run(1_000);
        start(2, THREE);
        cluster.run(5_000);

        assertTrue(cluster.hasSettledOn(cluster.pods));
    }

    @Test
    void aStalledReplacementDelaysNoOther() {
        List<Pod> founders = found(FIVE);
        Pod stalled = replace(founders.get(3));
        stalled.process.applyStuck = true;
        Pod healthy = replace(founders.get(4));

        for (int i = 0; i < 100; i++) {
            founders.get(0).process.submit("command " + i, 2_000);
            cluster.run(100);
        }

        assertTrue(cluster.voters().contains(healthy.directory));
        assertFalse(cluster.voters().contains(stalled.directory));
    }

    @Test
    void aPeerWithAnOlderFrameVersionGetsNoDeclaration() {
        TurnedNode node = found(THREE).get(0).process;
        node.frameVersions = peer -> peer.equals(new NodeId(2)) ? 6 : 7;

        for (int i = 0; i < 40; i++) {
            cluster.nowMillis += AutoJoinCluster.TICK_MILLIS;
            node.turn(cluster.nowMillis);
        }

        assertEquals(
                AutoJoinCluster.ids(3),
                node.sent.stream()
                        .filter(sent -> sent.frame().message() instanceof Message.Declaration)
                        .map(TurnedNode.Sent::to)
                        .distinct()
                        .toList());
    }
}
