// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.model.FoundingId;
import io.paxos.model.HashSlots;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * One group in a {@link ClusterLayout}.
 *
 * @param firstHashSlot the first of its consecutive {@link HashSlots}
 * @param hashSlotCount 0 for a group from {@link PaxosHost#createGroupIfAbsent}
 * @param founding the id of its log, which changes with a restore; {@link FoundingId#NONE} unless it runs
 * @param voters the hosts that vote, in ascending order; empty unless it runs
 * @param replicas all hosts with a replica, in ascending order. During a move, these are more than the voters
 * @param lostVotes the voters that have lost their directory, and wait for {@link PaxosHost#replaceHost(NodeId,
 *     Duration)}
 * @param target the hosts that should vote. The first one should lead
 * @param leader the last reported leader, if it still votes
 * @param isPinned whether an operator chose the target
 * @param holds the holds of its log
 */
public record GroupLayout(
        int number,
        int firstHashSlot,
        int hashSlotCount,
        State state,
        FoundingId founding,
        List<NodeId> voters,
        List<NodeId> replicas,
        List<NodeId> lostVotes,
        List<NodeId> target,
        Optional<NodeId> leader,
        boolean isPinned,
        GroupHolds holds) {

    /** The states of a group. It serves commands in {@code RUNNING} and {@code MOVING}. */
    public enum State {
        /** It waits for its first start on all of its hosts. */
        FOUNDING,
        RUNNING,
        /** Its voters differ from its target. */
        MOVING,
        /** It waits for {@link PaxosHost#restoreGroup}. */
        STOPPED
    }

    public GroupLayout {
        voters = List.copyOf(voters);
        replicas = List.copyOf(replicas);
        lostVotes = List.copyOf(lostVotes);
        target = List.copyOf(target);
    }
}
