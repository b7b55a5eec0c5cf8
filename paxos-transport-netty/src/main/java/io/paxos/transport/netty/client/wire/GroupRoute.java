// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client.wire;

import io.paxos.model.FoundingId;
import io.paxos.model.HashSlots;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.connect.SettingRange;
import java.util.List;

/**
 * A group in the {@link ClientMessage.Routes}.
 *
 * @param founding the id of its log; none unless it runs
 * @param hashSlotCount how many consecutive {@link HashSlots} it owns
 * @param learners the other hosts with a replica, during a move
 */
public record GroupRoute(
        int number,
        FoundingId founding,
        int firstHashSlot,
        int hashSlotCount,
        List<NodeId> voters,
        List<NodeId> learners) {
    /** The highest number of a group. */
    public static final int NUMBER_MAX = 1_000_000;

    public GroupRoute {
        SettingRange.require("group", number, 1, NUMBER_MAX);
        SettingRange.require("first hash slot", firstHashSlot, 0, HashSlots.COUNT - 1);
        SettingRange.require("hash slots", hashSlotCount, 0, HashSlots.COUNT - firstHashSlot);
        voters = List.copyOf(voters);
        learners = List.copyOf(learners);
    }
}
