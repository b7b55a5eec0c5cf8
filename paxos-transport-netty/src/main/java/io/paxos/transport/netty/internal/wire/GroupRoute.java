// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.wire;

import io.paxos.LogOrigin;
import io.paxos.internal.base.AllowedRange;
import io.paxos.model.FoundingId;
import io.paxos.model.HashSlotRange;
import io.paxos.model.HashSlots;
import io.paxos.model.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A group in the {@link ClientMessage.Routes}.
 *
 * @param founding the id of its log; none unless it runs
 * @param hashSlotCount how many consecutive {@link HashSlots} it owns
 * @param learners the other hosts with a replica, during a move
 * @param root see {@link io.paxos.ClusterLayout#rootOf}
 * @param origin null unless its log began at a split
 */
public record GroupRoute(
        int number,
        FoundingId founding,
        int firstHashSlot,
        int hashSlotCount,
        List<NodeId> voters,
        List<NodeId> learners,
        int root,
        @Nullable LogOrigin origin) {
    /** The highest number of a group. */
    public static final int NUMBER_MAX = 1_000_000;

    public GroupRoute {
        AllowedRange.require("group", number, 1, NUMBER_MAX);
        AllowedRange.require("first hash slot", firstHashSlot, 0, HashSlots.COUNT - 1);
        AllowedRange.require("hash slots", hashSlotCount, 0, HashSlots.COUNT - firstHashSlot);
        AllowedRange.require("root", root, 1, NUMBER_MAX);
        if (origin != null && root == number) {
            throw new IllegalArgumentException("group " + number + " has a parent, but is its own root");
        }
        voters = List.copyOf(voters);
        learners = List.copyOf(learners);
    }

    public HashSlotRange hashSlots() {
        return new HashSlotRange(firstHashSlot, hashSlotCount);
    }

    /** Returns whether a split has created the group. */
    public boolean isChild() {
        return root != number;
    }
}
