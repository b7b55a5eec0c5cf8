// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.node.driver.state.SlotSizes.LogEnd;
import io.paxos.internal.protocol.Timing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CatchUpBrakeTest {
    private static final long PERIOD_MILLIS = CatchUpBrake.PERIOD_TIMEOUTS * Timing.DEFAULT.electionTimeoutMaxMillis();
    private static final int SLOT_BYTES = 100;

    private LogEnd chosen = new LogEnd(1_000, 0);
    private final CatchUpBrake brake = new CatchUpBrake(Timing.DEFAULT, 0, chosen, 0);
    private long applied;
    private long nowMillis;

    /** The leader chooses one slot per interval for a period, and its state machine needs this long for each. */
    private void runLeader(long intervalMillis, long applyMillis) {
        for (long end = nowMillis + PERIOD_MILLIS; nowMillis < end; nowMillis += intervalMillis) {
            chosen = new LogEnd(chosen.slot() + 1, chosen.bytes() + SLOT_BYTES);
            var unusedAtChoice = holds(true, false, 0);
            var unusedAtResult = holds(false, false, applyMillis);
        }
    }

    private void engage(long applyMillis) {
        runLeader(applyMillis, applyMillis);
        reportApplied(1);
    }

    private void reportApplied(long slots) {
        applied += slots;
        brake.onReport(applied, chosen, true, nowMillis);
    }

    private void endPeriod(int appliedSlots, int chosenSlots, long bytesPerSlot) {
        chosen = new LogEnd(chosen.slot() + chosenSlots, chosen.bytes() + chosenSlots * bytesPerSlot);
        nowMillis += PERIOD_MILLIS;
        reportApplied(appliedSlots);
    }

    private boolean holds(boolean isApplying, boolean hasWaitingCommands, long afterMillis) {
        long ownApplied = chosen.slot() - (isApplying ? 1 : 0);
        return brake.holdsSlots(ownApplied, chosen.slot(), () -> hasWaitingCommands, nowMillis + afterMillis);
    }

    @ParameterizedTest
    @CsvSource({"74, false", "76, true"})
    void onlyASaturatedLeaderBrakes(long busyPercent, boolean isEngaged) {
        runLeader(100, busyPercent);
        reportApplied(1);
        assertEquals(isEngaged, brake.isEngaged());
    }

    @ParameterizedTest
    @CsvSource({"20, 40", "500, 1000", "1500, 2000"})
    void cycleIsBoundedByTheEarlierLatency(long latencyMillis, long delayMillis) {
        engage(latencyMillis);

        assertEquals(delayMillis, brake.delayMillis());
        assertTrue(holds(true, false, 1));
        assertTrue(holds(true, true, delayMillis - 1));
        assertFalse(holds(true, true, delayMillis));
    }

    @Test
    void writesThatAlreadyTakeSecondsAreNotDelayed() {
        engage(CatchUpBrake.LATENCY_MILLIS_MAX + 1);

        assertFalse(brake.isEngaged());
    }

    @Test
    void cycleWithLittleWorkEndsEarly() {
        engage(500);

        assertTrue(holds(true, false, 1));
        assertTrue(holds(false, true, 10));
        assertTrue(holds(false, true, 19));
        assertFalse(holds(false, true, 20));
    }

    @Test
    void cycleGivesSlotsToAllWaitingCommands() {
        engage(500);

        assertFalse(holds(true, true, 1));
        assertFalse(holds(true, true, 100));
        assertTrue(holds(true, false, 101));
    }

    @Test
    void fewerButLargerSlotsAreNoGain() {
        engage(20);
        endPeriod(20, 2, 10 * SLOT_BYTES);

        assertFalse(brake.isEngaged());
        assertEquals(0, brake.delayMillis());
    }

    @Test
    void anyGainKeepsTheBrakeEngaged() {
        engage(20);
        endPeriod(20, 19, SLOT_BYTES);

        assertTrue(brake.isEngaged());
    }

    @Test
    void engagedPeriodWaitsForSixteenSlotsWhileTheNodeMakesProgress() {
        engage(20);
        for (int i = 0; i < 16; i++) {
            assertTrue(brake.isEngaged());
            endPeriod(1, 1, SLOT_BYTES);
        }
        assertFalse(brake.isEngaged());
    }
}
