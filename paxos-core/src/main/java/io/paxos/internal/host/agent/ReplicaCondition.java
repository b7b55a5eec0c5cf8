// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.HostRecord;
import io.paxos.internal.host.placement.Placement;
import io.paxos.model.NodeId;
import java.util.function.Predicate;

/**
 * Remembers whether a replica works, and decides whether an order to replace its host ends it.
 *
 * <p>A start proves nothing, because the replica may fail again while it applies its log. So a failure and an order
 * both last until the replica has <em>proven</em> that it works, or has lost its directory.
 */
final class ReplicaCondition {
    private boolean hasFailed;
    private boolean isUnusable;

    /** Whether the directory existed at the last order. So an order replaces at most one directory of a group. */
    private boolean isOrdered;

    boolean hasFailed() {
        return hasFailed;
    }

    boolean needsProof() {
        return hasFailed || isOrdered;
    }

    void onOrder() {
        isOrdered = true;
    }

    void onProblem() {
        hasFailed = true;
    }

    /** Records whether the replica would fail again on its files, or withholds its state. */
    void setUnusable(boolean unusable) {
        isUnusable = unusable;
    }

    void onResult(ReplicaWork.Result result) {
        hasFailed = !result.problem().isEmpty() || (hasFailed && result.node() != null);
        isUnusable = result.directory() != null && (isUnusable || result.isUnusable());
        isOrdered &= result.directory() != null;
    }

    void onProven() {
        hasFailed = false;
        isOrdered = false;
    }

    /**
     * Returns whether the host should keep the files, and create a new replica. Only the other voters can give that one
     * a vote. Without their majority, the group's way back is to repair this directory.
     */
    boolean isReplaceable(Placement placement, int number, NodeId self, Predicate<NodeId> isReachable) {
        GroupRecord group = isOrdered && isUnusable ? placement.groups().get(number) : null;
        if (group == null || !placement.isBeingReplaced(self)) {
            return false;
        }
        long working = group.voters().stream()
                .filter(voter -> !voter.equals(self) && isReachable.test(voter) && !group.hasLostVote(voter))
                .filter(voter -> {
                    HostRecord host = placement.hosts().get(voter);
                    return host != null && !host.failures().mayInclude(number);
                })
                .count();
        return 2 * working > group.voters().size();
    }
}
