// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.Effort;
import org.junit.jupiter.api.Test;

/**
 * Runs clusters under random schedules. During the faults, each slot has at most one chosen value, promises never
 * decrease, and replicas deliver only chosen values. After the faults, all members must reach the same log within a
 * deadline. {@code -Dchaos.seed=…} replays one run.
 */
final class RandomScheduleTest {

    private static final int SEEDS = Integer.getInteger("chaos.seeds", Effort.of(100, 300));

    private long offers;

    @Test
    void agreementHoldsUnderFaultsAndProgressResumesAfterThem() {
        Long one = Long.getLong("chaos.seed");
        long slots = 0;
        offers = 0;
        for (long seed = one == null ? 1 : one; seed <= (one == null ? SEEDS : one); seed++) {
            try {
                slots += run(seed);
            } catch (RuntimeException | AssertionError failure) {
                throw new AssertionError("seed " + seed + ": replay with -Dchaos.seed=" + seed, failure);
            }
        }
        assertTrue(slots > 0, "no slot was ever chosen: the schedules prove nothing");
        assertTrue(one != null || offers > SEEDS, "hardly any leadership was offered: " + offers);
    }

    private long run(long seed) {
        ChaosCluster cluster = new ChaosCluster(seed);
        cluster.run(6_000, true);
        cluster.heal();
        cluster.run(2_000 + cluster.catchUpMillis(), false);
        cluster.run(200, true);
        cluster.run(2_000, false);
        offers += cluster.offers();
        long highest = cluster.nodes.get(0).replica.status().knownChosen();
        for (ChaosCluster.Node node : cluster.nodes) {
            ReplicaStatus status = node.replica.status();
            assertEquals(highest, status.knownChosen(), "prefix of " + node.id + ", " + status);
            assertTrue(status.knownChosen() > 0, "nothing was chosen by " + node.id + ", " + status);
            assertTrue(!status.leader().isNone(), "no leader at " + node.id + ", " + status);
        }
        return highest;
    }
}
