// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class AgreedTimeTest {
    private final TurnedCluster cluster = new TurnedCluster(3);

    /** The second command follows an open slot, so the log ends with a timestamp far below the agreed time. */
    @Test
    void agreedTimeKeepsRunningAfterARestartOfAllNodes() {
        TurnedNode leader = cluster.settle();
        cluster.run(30_000);
        leader.submit("first", 1_000);
        cluster.tick();
        leader.submit("second", 1_000);
        cluster.run(500);

        List.of(1, 2, 3).forEach(number -> cluster.restart(number, 2));
        leader = cluster.settle();
        leader.submit("third", 1_000);
        cluster.run(2_000);
        leader.submit("fourth", 1_000);
        cluster.run(100);

        assertEquals(List.of("first", "second", "third", "fourth"), leader.applied());
        assertEquals(
                2_000,
                leader.entries.get(3).agreedTimeMillis() - leader.entries.get(2).agreedTimeMillis());
    }
}
