// SPDX-License-Identifier: Apache-2.0
package io.paxos.driver;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.protocol.Timing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CatchUpBrakeTest {
    private static final long PERIOD_MILLIS = CatchUpBrake.PERIOD_TIMEOUTS * Timing.DEFAULT.electionTimeoutMaxMillis();

    private final CatchUpBrake brake = new CatchUpBrake(Timing.DEFAULT, 0, 1_000, 0);
    private long periods;

    private void endPeriod(int slowness, boolean isLagging) {
        periods++;
        brake.onReport(10 * periods, 1_000 + 10 * periods * slowness, isLagging, periods * PERIOD_MILLIS);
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
