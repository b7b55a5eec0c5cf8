// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.ReplicaRecord;
import io.paxos.internal.journal.JournalException;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.model.NodeId;
import java.util.List;

/**
 * Compares a starting host's disk with its stored placement, before the host touches a replica.
 *
 * <p>Replicas wait for the replay of that placement, which needs no quorum. Otherwise replicas from before a restore
 * could return with their disks, and serve their old state.
 */
final class StartupGuard {
    /** The longest wait for a stalled replay, or for a newer placement, in election timeouts. */
    private static final int WAIT_TIMEOUTS = 3;

    private final NodeId self;
    private final long waitMillis;

    private boolean mayLackDisk;
    private long storedSlot = -1;
    private long applied = -1;
    private long progressMillis;
    private boolean isReplayed;

    /** @param mayLackDisk whether the disk has never held a replica, and the operator has not announced a loss */
    StartupGuard(NodeId self, long electionTimeoutMillis, boolean mayLackDisk) {
        this.self = self;
        this.waitMillis = WAIT_TIMEOUTS * electionTimeoutMillis;
        this.mayLackDisk = mayLackDisk;
    }

    /**
     * Returns whether the host may act on its replicas.
     *
     * @throws JournalException if the host has lost the directories of all its replicas
     */
    boolean allowsReplicas(DriverStatus placementNode, Placement placement, long nowMillis) throws JournalException {
        if (storedSlot < 0) {
            storedSlot = placementNode.replica().knownChosen();
        }
        if (placementNode.applied() != applied) {
            applied = placementNode.applied();
            progressMillis = nowMillis;
        }
        boolean hasWaited = nowMillis - progressMillis >= waitMillis;
        isReplayed |= applied >= storedSlot || hasWaited;
        // The stored placement may still list a replica that the host deleted just before a crash.
        if (mayLackDisk && (placementNode.ready() || hasWaited)) {
            requireNoReplicaIn(placement);
            mayLackDisk = !placementNode.ready();
        }
        return isReplayed && !mayLackDisk;
    }

    private void requireNoReplicaIn(Placement placement) throws JournalException {
        List<Integer> lost = placement.groups().values().stream()
                .filter(this::hasDirectoryHere)
                .map(GroupRecord::number)
                .toList();
        if (!lost.isEmpty()) {
            String groups = "group " + lost.get(0) + (lost.size() > 1 ? " and " + (lost.size() - 1) + " more" : "");
            throw new JournalException(
                    JournalException.Kind.NOT_FORMATTED,
                    "its subdirectory groups is empty, but held " + groups + ". Mount it, or start with --join or"
                            + " join(true), and run host replace " + self);
        }
    }

    private boolean hasDirectoryHere(GroupRecord group) {
        ReplicaRecord replica = group.replicas().get(self);
        return replica != null && replica.isReported();
    }
}
