// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.model.HashSlotRange;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeyRangesTest {
    @Test
    void onlyTheRangesDetermineTheOwner() {
        HashSlotRange low = new HashSlotRange(1, 9);
        HashSlotRange high = new HashSlotRange(20, 16_364);
        var keys = new KeyRanges<>(List.of(high, HashSlotRange.EMPTY, low), HashSlotRange::first, HashSlotRange::count);

        assertEquals(List.of(low, high), keys.owners());
        assertEquals(
                Arrays.asList(null, low, low, null, null, high, high),
                Stream.of(0, 1, 9, 10, 19, 20, 16_383).map(keys::ownerOf).toList());
    }
}
