// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.PaxosNode;
import io.paxos.testing.TestCluster;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FailedTablesTest {
    @Test
    void aNodeWhoseUpdatesHaveEndedStopsAndMayRestart() {
        Set<Thread> earlier = Thread.getAllStackTraces().keySet();
        try (var cluster = TestCluster.of(1, TableMachine::new)) {
            PaxosNode node = cluster.leader();
            var _ = cluster.machine(node).tables().update(rows -> true);
            Thread timer = Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.getName().endsWith("-tables-timer") && !earlier.contains(thread))
                    .findAny()
                    .orElseThrow();

            timer.getUncaughtExceptionHandler().uncaughtException(timer, new StackOverflowError());

            cluster.await("the end of the node", () -> !node.health().isLive());
            assertFalse(node.health().isReady());
            String reasons = node.health().reasons().toString();
            assertTrue(reasons.contains("the updates of tables have stopped"), reasons);
            cluster.restart(node);
            assertTrue(cluster.machine(cluster.leader()).tables().<Boolean>update(rows -> true));
        }
    }
}
