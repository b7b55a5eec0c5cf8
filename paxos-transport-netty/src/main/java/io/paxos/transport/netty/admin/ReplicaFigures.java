// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import io.paxos.model.NodeId;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/**
 * What a host measures at its own replica of a group. Each value is empty while it is unknown.
 *
 * @param lagSlots the chosen slots that the replica has not applied. Without a leader, it cannot know them
 * @param slowest the reachable member that lacks the most slots. Only the leader knows it
 */
record ReplicaFigures(
        OptionalLong lagSlots, Optional<FollowerLag> slowest, OptionalLong stateBytes, OptionalDouble writesPerSecond) {

    /** The chosen slots that another member lacks. */
    record FollowerLag(NodeId node, long slots) {}

    /** Returns the largest known lag in slots, or -1. */
    long worstLagSlots() {
        return Math.max(lagSlots.orElse(-1), slowest.map(FollowerLag::slots).orElse(-1L));
    }
}
