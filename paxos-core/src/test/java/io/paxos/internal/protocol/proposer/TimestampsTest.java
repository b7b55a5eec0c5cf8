// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.proposer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class TimestampsTest {

    @Test
    void aStalledClockLeavesAMicrosecondForEachSlotWithoutATimestamp() {
        Timestamps timestamps = new Timestamps();
        timestamps.set(500);

        assertEquals(List.of(500L, 501L, 504L), List.of(timestamps.take(1), timestamps.take(2), timestamps.take(5)));
    }
}
