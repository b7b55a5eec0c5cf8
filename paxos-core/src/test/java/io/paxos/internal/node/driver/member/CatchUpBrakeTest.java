// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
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

    /** @param speed the share of the chosen slots that the node applies */
    private void runPeriod(long intervalMillis, long applyMillis, double speed) {
        long before = chosen.slot();
        runLeader(intervalMillis, applyMillis);
        reportApplied((long) (speed * (double) (chosen.slot() - before)));
    }

    private void engage(long applyMillis) {
        runPeriod(applyMillis, applyMillis, 1);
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
        runPeriod(100, busyPercent, 1);
        assertEquals(isEngaged, brake.isEngaged());
    }

    @ParameterizedTest
    @CsvSource({"0.45, false", "0.55, true", "1.3, true", "1.4, false"})
    void brakeServesOnlyANodeThatNeedsItAndCanProfit(double speed, boolean isEngaged) {
        runPeriod(20, 20, speed);
        assertEquals(isEngaged, brake.isEngaged());
    }

    @Test
    void nextAttemptWaitsForTwoPeriods() {
        engage(20);
        runPeriod(20, 20, 1);
        runPeriod(20, 20, 1);
        assertFalse(brake.isEngaged());

        runPeriod(20, 20, 1);
        assertTrue(brake.isEngaged());
    }

    @Test
    void firstTransferReleasesTheBrake() {
        engage(20);

        brake.onFetching(applied);

        assertFalse(brake.isEngaged());
        assertNull(brake.rates());
    }

    @Test
    void ratesAreBytesPerSecond() {
        assertNull(brake.rates());
        runPeriod(20, 20, 0.2);
        assertEquals(new CatchUpBrake.Rates(10 * SLOT_BYTES, 50 * SLOT_BYTES), brake.rates());
    }

    @ParameterizedTest
    @CsvSource({"20, 40", "500, 1000", "1500, 2000"})
    void cycleIsBoundedByTheEarlierLatency(long latencyMillis, long cycleMillis) {
        engage(latencyMillis);

        assertEquals(cycleMillis + Timing.DEFAULT.tickMillis(), brake.delayMillis());
        assertTrue(holds(true, false, 1));
        assertTrue(holds(true, true, cycleMillis - 1));
        assertFalse(holds(true, true, cycleMillis));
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
