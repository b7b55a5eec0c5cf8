// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class PauseAwareClockTest {

    private final PauseAwareClock clock = new PauseAwareClock(300, 50);

    @Test
    void coreTimeAdvancesWithEachIteration() {
        assertTrue(clock.advance(7));
        assertFalse(clock.advance(7));
        assertTrue(clock.advance(10));
        assertTrue(clock.advance(310));
        assertFalse(clock.wasPaused());
        assertEquals(310, clock.coreMillis());
    }

    @Test
    void aPauseCountsAsOneHeartbeat() {
        clock.advance(1_000);
        assertTrue(clock.advance(1_301));
        assertTrue(clock.wasPaused());
        assertEquals(1_050, clock.coreMillis());
        clock.advance(1_311);
        assertFalse(clock.wasPaused());
        assertEquals(1_060, clock.coreMillis());
    }

    @Test
    void iterationTimesIncludePauses() {
        clock.advance(1_000);
        assertEquals(1_000, clock.previousIterationMillis());
        clock.advance(1_301);
        assertEquals(1_301, clock.iterationMillis());
        assertEquals(1_000, clock.previousIterationMillis());
    }

    @Test
    void timeThatGoesBackIsABugOfTheCaller() {
        clock.advance(10);
        assertThrows(IllegalArgumentException.class, () -> clock.advance(9));
    }

    @Test
    void aSleepCountsInFullButHidesNoLaterPause() {
        clock.advance(0);
        clock.onSlept(1_000);
        clock.advance(1_000);
        assertEquals(1_000, clock.coreMillis());
        clock.advance(2_000);
        assertTrue(clock.wasPaused());
    }
}
