// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import static io.paxos.internal.host.placement.Placements.founded;
import static io.paxos.internal.host.placement.Placements.n;
import static io.paxos.internal.host.placement.Placements.plan;
import static io.paxos.internal.host.placement.Placements.planned;
import static io.paxos.internal.host.placement.Placements.withUsage;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.host.placement.HostUsage;
import io.paxos.internal.host.placement.Placement;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Group 2 has 400 bytes, and moves to n1, which therefore needs 800 free bytes. */
class UsageMeterTest {
    private long freeBytes = 799;

    @Test
    void smallGainOfSpaceEndsAWaitAndIsReported() {
        HostUsage ofSecond = HostUsage.of(1_000, 1_000, new TreeMap<>(Map.of(2, 400L)));
        Placement placement = withUsage(founded(planned(2, 0, 2, 1)), 2, ofSecond);
        placement = withUsage(placement, 1, HostUsage.of(Long.MAX_VALUE, 799, new TreeMap<>(Map.of(1, 0L))));
        placement = plan(placement, planner -> planner.drainHost(n(2), false));
        CapacitySource capacity = new CapacitySource() {
            @Override
            public long diskFreeBytes() {
                return freeBytes;
            }
        };
        UsageMeter meter = new UsageMeter(n(1), capacity, 100);
        meter.observe(placement, 0);
        assertTrue(meter.mustWait(placement, 2));

        freeBytes = 800;
        meter.observe(placement, 200);
        assertFalse(meter.mustWait(placement, 2));
        assertEquals(800, meter.wantedIn(placement.hosts().get(n(1))).diskFreeBytes());
    }
}
