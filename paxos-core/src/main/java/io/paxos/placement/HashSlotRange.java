// SPDX-License-Identifier: Apache-2.0
package io.paxos.placement;

import io.paxos.model.HashSlots;
import io.paxos.model.range.AllowedRange;

/** Consecutive hash slots. */
public record HashSlotRange(int first, int count) {
    static final HashSlotRange EMPTY = new HashSlotRange(0, 0);

    public HashSlotRange {
        AllowedRange.require("first hash slot", first, 0, HashSlots.COUNT - 1);
        AllowedRange.require("hash slots", count, 0, HashSlots.COUNT - first);
    }
}
