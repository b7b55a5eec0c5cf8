// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.node.driver.state.SlotSizes.LogEnd;
import io.paxos.internal.protocol.Timing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CatchUpBrakeTest {
    private static final long PERIOD_MILLIS = CatchUpBrake.PERIOD_TIMEOUTS * Timing.DEFAULT.electionTimeoutMaxMillis();

    private LogEnd chosen = new LogEnd(1_000, 0);
    private final CatchUpBrake brake = new CatchUpBrake(Timing.DEFAULT, 0, chosen, 0);
    private long applied;
    private long nowMillis;

    private void endPeriod(int slowness, boolean isLagging) {
        report(20, 20 * slowness, 100, isLagging);
    }

    private void report(int appliedSlots, int chosenSlots, long bytesPerSlot, boolean isLagging) {
        applied += appliedSlots;
        chosen = new LogEnd(chosen.slot() + chosenSlots, chosen.bytes() + chosenSlots * bytesPerSlot);
        nowMillis += PERIOD_MILLIS;
        brake.onReport(applied, chosen, isLagging, nowMillis);
    }

    private void halveThreeTimes() {
        for (int i = 0; i < 3; i++) {
            endPeriod(1, true);
        }
    }

    @Test
    void furtherHalvingDoesNotEndARest() {
        endPeriod(1, true);
        assertTrue(brake.holdsSlots(true, nowMillis + PERIOD_MILLIS - 1));
        endPeriod(1, true);
        assertTrue(brake.holdsSlots(false, nowMillis));
    }

    @Test
    void fewerButLargerSlotsAreNoGain() {
        halveThreeTimes();
        report(20, 2, 1_000, true);
        assertFalse(brake.isEngaged());
    }

    @Test
    void anyGainSufficesAfterTheThirdHalving() {
        halveThreeTimes();
        report(20, 19, 100, true);
        assertTrue(brake.isEngaged());
    }

    @Test
    void lastPeriodWaitsForSixteenSlotsWhileTheNodeMakesProgress() {
        halveThreeTimes();
        for (int i = 0; i < 16; i++) {
            assertTrue(brake.holdsSlots(true, nowMillis));
            report(1, 1, 100, true);
        }
        assertFalse(brake.isEngaged());
    }

    @ParameterizedTest
    @CsvSource({"4, 3", "5, 1"})
    void slownessLimitsTheHalvings(int slowness, int halvings) {
        for (int i = 0; i < halvings; i++) {
            endPeriod(slowness, true);
            assertTrue(brake.isEngaged());
        }
        endPeriod(slowness, true);
        assertFalse(brake.isEngaged());
    }

    @Test
    void nodeThatHasCaughtUpReleasesTheBrake() {
        endPeriod(1, true);
        endPeriod(1, false);
        assertFalse(brake.isEngaged());
    }
}
