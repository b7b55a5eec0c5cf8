// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.model.MembershipHistory;
import io.paxos.model.MemberId;

/**
 * Decides whether a replica without a vote is removed from the cluster.
 *
 * <p>A membership without this node does not prove a removal. A node with a new data directory replays the log,
 * including memberships from before it was added. It must therefore first catch up to a slot that another node has
 * reported as chosen.
 */
final class RemovalTracker {
    private final SharedState shared;
    private long checkedChangeSlot;
    private boolean excluded;

    /** The slot that this replica must catch up to before it counts as removed; 0 if no node has reported one. */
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
