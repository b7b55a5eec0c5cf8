// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.model.NodeId;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Receives the lifecycle events of one node. A dedicated thread makes one call at a time, so a slow listener delays
 * only later events. When 1,024 events are queued, further ones are dropped. An exception from a method is logged and
 * ignored, but an {@link Error} stops the node.
 */
public interface NodeListener {

    /**
     * Reports a change or loss of the leader. A leader also reports the loss when it is closed, fails or hangs. The
     * report can come after another node has taken over, so it cannot replace a lock.
     *
     * @param leader the leader's node, or empty if none is known
     * @param leadsHere whether this node leads and takes commands; false while it transfers leadership or waits at a
     *     failed command, although it is still the leader
     */
    default void leaderChanged(Optional<NodeId> leader, boolean leadsHere) {}

    /** The node became ready for the first time: see {@link PaxosNode#awaitReady}. */
    default void ready() {}

    /**
     * Reports that the disk has become too slow or too full to lead, or has recovered. While the disk is full, the node
     * neither votes nor receives new values.
     *
     * @param fitToLead whether this node may lead
     * @param reasons the problems, such as {@code disk slow: oldest write 812 ms}, or {@code disk full: …} with the
     *     path and the bytes; empty if the node may lead
     */
    default void diskChanged(boolean fitToLead, List<String> reasons) {}

    /**
     * Reports that another member has a different log, {@link StateMachine#digest} or command results. This node
     * continues to run, but may answer no caller. Called once while the difference lasts. If the node stops because of
     * a difference, it calls {@link #failed}. See {@link StateMachine#release}.
     *
     * @param reason the slot, both hashes, the other member and the possible causes
     */
    default void diverged(String reason) {}

    /**
     * Reports that the node has stopped permanently. Called once, after it has stopped sending and has failed all
     * pending futures. On a leader, {@link #leaderChanged} precedes it. If an earlier event blocks, neither call waits
     * for it longer than a second. A node that {@linkplain FailedCommand.Policy#WAIT waits} has not stopped.
     *
     * @param reason a message for the operator
     * @param cause the exception that stopped the node, or null
     */
    default void failed(String reason, @Nullable Throwable cause) {}

    /**
     * Reports that a membership change was chosen or has become complete. If several occur within a short time, the
     * node may report only the last. A node that catches up may report memberships of the past.
     */
    default void membershipChanged(MembershipStatus membership) {}

    /** Reports that this node is no longer a member. It refuses commands and runs until the application closes it. */
    default void removed() {}
}
