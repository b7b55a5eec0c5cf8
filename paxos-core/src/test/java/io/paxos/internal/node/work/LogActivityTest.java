// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.snapshot.WriteThrottle;
import org.junit.jupiter.api.Test;

class LogActivityTest {

    private final LogActivity activity = new LogActivity();
    private int pauses;

    @Test
    void copyPausesOnlyAfterStepsDuringWhichSlotsWereApplied() {
        activity.onSlotsApplied();
        WriteThrottle throttle = activity.whileBusy(() -> pauses++);
        throttle.stepDone();
        assertEquals(0, pauses);

        activity.onSlotsApplied();
        throttle.stepDone();
        throttle.stepDone();
        assertEquals(1, pauses);
    }

    @Test
    void slotsDuringAPauseCauseTheNextPause() {
        WriteThrottle throttle = activity.whileBusy(() -> {
            pauses++;
            activity.onSlotsApplied();
        });
        activity.onSlotsApplied();
        throttle.stepDone();
        throttle.stepDone();
        assertEquals(2, pauses);
    }
}
