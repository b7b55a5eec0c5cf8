// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.node.work.VolumeShare;
import org.junit.jupiter.api.Test;

class TransferThrottleTest {

    private static final long MILLI = 1_000_000;

    private final VolumeShare.Usage volume = new VolumeShare.Usage();

    /** The origin of {@link System#nanoTime} is arbitrary. */
    private long nowNanos = -500 * MILLI;

    private final TransferThrottle throttle = new TransferThrottle(volume, () -> nowNanos, new StopSignal());

    private long pauseMillisAfterStep(long millis) {
        throttle.beginStep();
        nowNanos += millis * MILLI;
        return throttle.endStep() / MILLI;
    }

    @Test
    void transferNeverPausesWhileForcesAreFast() {
        volume.onForce(10 * MILLI, nowNanos);
        assertEquals(0, pauseMillisAfterStep(100));
    }

    @Test
    void slowForceLimitsTheTransferToAQuarterOfTheTimeForOneSecond() {
        volume.onForce(11 * MILLI, nowNanos);
        assertEquals(120, pauseMillisAfterStep(40));
        nowNanos += 919 * MILLI;
        assertEquals(120, pauseMillisAfterStep(40));
        assertEquals(0, pauseMillisAfterStep(40));
    }

    @Test
    void shortPausesAreAddedUp() {
        volume.onForce(11 * MILLI, nowNanos);
        for (int round = 0; round < 2; round++) {
            assertEquals(0, pauseMillisAfterStep(3));
            assertEquals(0, pauseMillisAfterStep(3));
            assertEquals(27, pauseMillisAfterStep(3));
        }
    }

    @Test
    void eachStepOfAReadBackCountsOnce() {
        throttle.beginStep();
        nowNanos += 40 * MILLI;
        throttle.stepDone();
        volume.onForce(11 * MILLI, nowNanos);
        nowNanos += 10 * MILLI;
        assertEquals(30 * MILLI, throttle.endStep());
    }

    @Test
    void pauseStaysBelowTheReceiversTimeout() {
        volume.onForce(11 * MILLI, nowNanos);
        assertEquals(250, pauseMillisAfterStep(900));
    }
}
