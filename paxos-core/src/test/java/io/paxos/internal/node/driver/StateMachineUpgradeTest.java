// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.node.apply.StateDigest;
import io.paxos.internal.node.driver.state.Divergence;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Clusters whose members run different releases of a state machine, or read different frame versions. */
class StateMachineUpgradeTest {

    private final TurnedCluster cluster = new TurnedCluster(3);

    private void writeUntilNextComparison() {
        TurnedNode leader = cluster.settle();
        long target = leader.apply.applied() + StateDigest.EVERY_SLOTS;
        cluster.runUntil("an interval is applied", () -> {
            leader.submit("more", 5_000);
            return leader.apply.applied() >= target;
        });
        cluster.run(200);
    }

    private void upgrade(int number, long boot) {
        cluster.restart(number, boot).machine = command -> new byte[] {2};
        writeUntilNextComparison();
    }

    private void assertHealthy() {
        for (TurnedNode node : cluster.nodes) {
            assertEquals(List.of(), node.stops);
            assertNull(node.driver.status().divergence());
        }
    }

    @Test
    void aDeclaredReleaseRollsOutWithoutAReport() {
        writeUntilNextComparison();
        cluster.release = 2;
        for (int number = 1; number <= 3; number++) {
            upgrade(number, 2);
            assertHealthy();
            cluster.nodes.forEach(node -> assertEquals(List.of(), node.divergences));
        }
    }

    @Test
    void anUndeclaredReleaseIsReportedUntilAllNodesRunIt() {
        cluster.release = 0;
        for (int number = 1; number <= 3; number++) {
            cluster.restart(number, 2);
        }
        writeUntilNextComparison();
        upgrade(1, 3);
        assertEquals(
                Divergence.Subject.RESULTS,
                cluster.node(1).driver.status().divergence().subject());
        assertTrue(cluster.node(1).driver.isReady(), "a rolling upgrade waits for this");
        upgrade(2, 3);
        upgrade(3, 3);
        assertHealthy();
    }

    @Test
    void theMinorityKeepsItsCountOfDivergencesWhenLaterResultsAgree() {
        cluster.release = 0;
        for (int number = 1; number <= 3; number++) {
            cluster.restart(number, 2);
        }
        writeUntilNextComparison();
        var correct = cluster.node(2).machine;
        cluster.node(2).machine = command -> new byte[] {2};
        cluster.settle().submit("wrong on n2", 5_000);
        cluster.run(200);
        cluster.node(2).machine = correct;
        writeUntilNextComparison();
        writeUntilNextComparison();
        assertHealthy();
        assertEquals(
                List.of(0L, 1L, 0L),
                cluster.nodes.stream()
                        .map(node -> node.driver.status().divergences())
                        .toList());
    }

    @Test
    void aReturningMemberIsComparedBeforeTheIntervalEnds() {
        cluster.settle().submit("one", 5_000);
        cluster.run(200);
        TurnedNode returned = cluster.restart(3, 2);
        returned.machine = command -> new byte[] {2};
        cluster.runUntil("the member stops", () -> !returned.stops.isEmpty());
        assertTrue(returned.stops.get(0).contains("result hash"), returned.stops::toString);
        assertTrue(returned.apply.applied() < StateDigest.EVERY_SLOTS);
    }
}
