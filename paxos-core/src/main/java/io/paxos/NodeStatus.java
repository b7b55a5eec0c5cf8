// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.model.NodeId;
import java.util.Optional;

/**
 * An immutable view of a node's state. The node refreshes it five times per heartbeat interval. An idle replica of a
 * host refreshes it about once per interval. The admin port's {@code /status} has more details.
 */
public interface NodeStatus {
    /** The role of a node in the protocol. */
    public enum Role {
        /** Waits for the founding, which is the first start of the cluster. Does not promise or vote yet. */
        FOUNDING,
        /** Follows a leader, or waits for one. */
        FOLLOWER,
        /** Asks the other voters whether they would support an election (pre-vote). */
        CANVASSING,
        /** Has started an election and waits for promises. */
        PREPARING,
        /** Has won the election and completes the slots that earlier leaders left undecided. */
        RECOVERING,
        /** Leads and accepts commands. */
        LEADING,
        /** Transfers leadership. Accepts no commands while it waits for its successor. */
        HANDING_OVER,
        /**
         * Applies the log without voting. The node has lost its data directory, or waits to be added to the cluster.
         */
        FOLLOWER_WITHOUT_VOTE,
        /** Applies the log without voting, because the membership lists it as a learner. */
        LEARNER,
        /** Is no longer a member. Refuses commands, and may be closed. */
        REMOVED
    }

    /** Returns the node's id. */
    NodeId node();

    /** Returns the {@linkplain io.paxos.model.Entry#agreedRelease agreed release}, as far as this node has applied. */
    int agreedRelease();

    /** Returns the role. A leader or candidate is a {@link Role#FOLLOWER} once it has stopped, or while it hangs. */
    Role role();

    /** Returns the leader, which may be this node, or empty if none is known. */
    Optional<NodeId> leader();

    /** Returns how many chosen (committed) slots other members have reported, and this node still lacks. */
    long lagSlots();

    /** Returns the members with their roles, addresses and progress. */
    MembershipStatus membership();

    /** Returns the last slot that this node has applied, or 0. */
    long applied();

    /** Returns whether the node is ready. See {@link PaxosNode#awaitReady}. */
    boolean isReady();
}
