// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.NodeId;
import org.junit.jupiter.api.Test;

class LagTrendTest {
    private final LagTrend trend = new LagTrend();

    private String describe(int node, long lag, long knownChosen, long atMillis) {
        return trend.describe(new LagTrend.LagSample(new NodeId(node), lag, knownChosen, atMillis));
    }

    @Test
    void verdictLastsUntilAPeriodShowsAGain() {
        String tooSlow = ", and cannot keep up: it applies 40.0 slots per second, but needs more than 80.0."
                + " Lower the load, or use a faster machine";

        assertEquals("", describe(4, 400, 1_000, 0));
        assertEquals("", describe(4, 799, 1_799, 9_999));
        assertEquals(tooSlow, describe(4, 800, 1_800, 10_000));
        assertEquals(tooSlow, describe(4, 700, 1_900, 15_000));
        assertEquals("", describe(4, 799, 2_000, 20_000));
    }

    @Test
    void constantLagIsNoGain() {
        assertEquals("", describe(4, 400, 1_000, 0));
        assertTrue(describe(4, 400, 1_800, 10_000).contains("cannot keep up"));
    }

    @Test
    void idleLogBlamesNoLoad() {
        assertEquals("", describe(4, 400, 1_000, 0));
        assertEquals("", describe(4, 400, 1_000, 10_000));
    }

    @Test
    void anotherNodeALongPauseOrAResetBeginsANewPeriod() {
        assertEquals("", describe(4, 400, 1_000, 0));
        assertEquals("", describe(5, 800, 1_800, 10_000));
        assertEquals("", describe(5, 900, 2_000, 30_001));
        trend.reset();
        assertEquals("", describe(5, 999, 2_200, 40_001));
    }
}
