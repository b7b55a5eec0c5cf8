// SPDX-License-Identifier: Apache-2.0
package io.paxos.protocol;

import io.paxos.model.MemberId;
import io.paxos.model.MembershipHistory;

/**
 * Decides whether a replica without a vote is removed from the cluster.
 *
 * <p>A membership that lacks the node is no proof. A new directory reads the log from its start, and passes memberships
 * from the time before its node was added. So it must first reach a prefix that another node has reported.
 */
final class RemovalTracker {
    private final SharedState shared;
    private long checkedChangeSlot;
    private boolean excluded;

    /** The prefix that confirms the removal, or 0 if no node has reported one. */
    private long confirmingPrefix;

    private boolean removed;

    RemovalTracker(SharedState shared) {
        this.shared = shared;
    }

    /** Called at the end of each step. */
    void update() {
        MembershipHistory history = shared.memberships.history();
        boolean wasVoter = !shared.acceptor.promised().isNone();
        if (history.lastChangeSlot() != checkedChangeSlot) {
            checkedChangeSlot = history.lastChangeSlot();
            MemberId self = shared.memberships.self();
            boolean mayReplaceVoter = !wasVoter && history.voterNodes().contains(self.node());
            excluded = !history.current().contains(self) && !mayReplaceVoter;
            confirmingPrefix = 0;
        }
        if (excluded && confirmingPrefix == 0) {
            confirmingPrefix = shared.catchUp.highestReported();
        }
        boolean isConfirmed = (wasVoter || confirmingPrefix > 0) && shared.learner.knownChosen() >= confirmingPrefix;
        removed = excluded && (removed || isConfirmed);
    }

    boolean isRemoved() {
        return removed;
    }
}
