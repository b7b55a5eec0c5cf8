// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.host.placement.PlacementSettings;
import io.paxos.model.Position;

/**
 * The split at which a group's log began. The earlier entries of its keys are in the parent's log.
 *
 * @param parent the group that was split
 * @param slot the last slot of the parent that precedes this log
 */
public record LogOrigin(int parent, long slot) {
    public LogOrigin {
        AllowedRange.require("parent", parent, 1, PlacementSettings.GROUP_NUMBER_MAX);
        AllowedRange.require("slot", slot, 1, Long.MAX_VALUE - 1);
    }

    /** Returns the position at which the log begins. */
    public Position first() {
        return new Position(slot + 1, 0);
    }
}
