// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.node.driver.state.SlotSizes.LogEnd;
import org.junit.jupiter.api.Test;

class SlotSizesTest {
    private final SlotSizes sizes = new SlotSizes(90, new LogEnd(100, 5_000));

    @Test
    void eachSlotCountsWithTheMeanSizeOfItsStretch() {
        sizes.add(new LogEnd(110, 5_100));
        sizes.add(new LogEnd(110, 5_100));
        sizes.add(new LogEnd(112, 7_100));

        assertEquals(15 * 10, sizes.takeBytesUpTo(105));
        assertEquals(5 * 10 + 1_000, sizes.takeBytesUpTo(111));
        assertEquals(1_000, sizes.takeBytesUpTo(112));
    }

    @Test
    void progressInAnIdleLogCounts() {
        assertEquals(5, sizes.takeBytesUpTo(95));
    }

    @Test
    void slotsCountAgainAfterARestart() {
        sizes.add(new LogEnd(110, 5_100));

        assertEquals(0, sizes.takeBytesUpTo(80));
        assertEquals(10, sizes.takeBytesUpTo(81));
    }
}
