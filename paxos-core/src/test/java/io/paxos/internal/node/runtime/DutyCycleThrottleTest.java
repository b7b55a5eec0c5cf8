// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class DutyCycleThrottleTest {

    private static final long MILLI = 1_000_000;

    @Test
    void pauseIsProportionalToTheWork() {
        assertEquals(30 * MILLI, DutyCycleThrottle.pauseNanos(25, 10 * MILLI));
        assertEquals(10 * MILLI, DutyCycleThrottle.pauseNanos(50, 10 * MILLI));
        assertEquals(990 * MILLI, DutyCycleThrottle.pauseNanos(1, 10 * MILLI));
        assertEquals(0, DutyCycleThrottle.pauseNanos(100, 10 * MILLI));
    }

    @Test
    void pauseAfterAVeryLongStepIsCapped() {
        assertEquals(750 * MILLI, DutyCycleThrottle.pauseNanos(25, 60_000 * MILLI));
        assertEquals(0, DutyCycleThrottle.pauseNanos(25, -1));
    }

    /** At 1 %, a step of 250 ms would be followed by a pause of 25 s. */
    @Test
    void aNodeThatStopsIsNotKeptWaiting() {
        StopSignal stop = new StopSignal();
        DutyCycleThrottle pace = new DutyCycleThrottle(1, stop);
        stop.close();
        assertTimeoutPreemptively(Duration.ofSeconds(20), () -> {
            Thread.sleep(250); // a step this long would be followed by a pause of 25 s
            pace.stepDone();
        });
    }
}
