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

    private final DutyCycleThrottle throttle = DutyCycleThrottle.forTransfers(volume, () -> nowNanos, new StopSignal());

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

    /** Runs forces without a transfer, until the volume has forgotten any slow one. */
    private void forceForTenSeconds(long millis) {
        for (long end = nowNanos + 10_000 * MILLI; nowNanos < end; nowNanos += millis * MILLI) {
            volume.onForce(millis * MILLI, nowNanos);
        }
    }

    private long pauseMillisAfterForce(long millis) {
        volume.onForce(millis * MILLI, nowNanos);
        return pauseMillisAfterStep(40);
    }

    @Test
    void diskThatIsAlwaysSlowThrottlesOnlyAtTwiceItsUsualTime() {
        forceForTenSeconds(30);
        assertEquals(0, pauseMillisAfterForce(55));
        assertEquals(120, pauseMillisAfterForce(65));
    }

    @Test
    void delaysDuringATransferNeverBecomeUsual() {
        forceForTenSeconds(2);
        for (int step = 0; step < 1_000; step++) {
            assertEquals(120, pauseMillisAfterForce(30));
        }
    }

    @Test
    void fewSlowForcesOfAStartDoNotRaiseTheLimit() {
        for (int force = 0; force < 10; force++) {
            volume.onForce(50 * MILLI, nowNanos);
        }
        nowNanos += 1_000 * MILLI;
        assertEquals(120, pauseMillisAfterForce(11));
    }

    @Test
    void stallBeforeTheTransferDoesNotHideSlowForces() {
        forceForTenSeconds(2);
        volume.onForce(5_000 * MILLI, nowNanos);
        nowNanos += 1_000 * MILLI;
        assertEquals(120, pauseMillisAfterForce(11));
    }

    @Test
    void usualTimeFollowsTheDiskAfterATransfer() {
        forceForTenSeconds(30);
        assertEquals(0, pauseMillisAfterForce(30));
        forceForTenSeconds(2);
        assertEquals(120, pauseMillisAfterForce(11));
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
