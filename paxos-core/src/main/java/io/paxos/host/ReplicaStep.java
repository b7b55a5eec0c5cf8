// SPDX-License-Identifier: Apache-2.0
package io.paxos.host;

import io.paxos.journal.JournalInspection;
import io.paxos.model.NodeId;
import io.paxos.placement.GroupRecord;
import io.paxos.placement.GroupRecord.Phase;
import io.paxos.placement.Placement;
import io.paxos.placement.ReplicaRecord;
import org.jspecify.annotations.Nullable;

/** What a host does next with its replica of one group. */
enum ReplicaStep {
    WAIT,
    FORMAT,
    /** Use the directory that a restore has written. */
    PUBLISH_RESTORED,
    ADOPT,
    /** Start the replica, or leave it running. */
    RUN,
    DELETE,
    /** End the replica for a restore, and keep its files. */
    KEEP;

    /**
     * Compares the placement with the host's directory. A host has at most one directory per group, so it deletes an
     * older one before it reports the new one.
     */
    static ReplicaStep next(Placement placement, NodeId self, int number, @Nullable ReplicaDirectory directory) {
        if (directory != null && directory.assignment() > placement.revision()) {
            // The placement is older than the directory, and cannot judge it.
            return directory.isActivated() || directory.owner() == null ? RUN : WAIT;
        }
        GroupRecord group = placement.groups().get(number);
        ReplicaRecord replica = placement.replicaOf(number, self);
        if (group == null || replica == null) {
            return directory == null ? WAIT : DELETE;
        }
        if (directory == null) {
            return switch (group.phase()) {
                case FOUNDING, RUNNING -> FORMAT;
                case RESTORING -> PUBLISH_RESTORED;
                case STOPPED -> WAIT;
            };
        }
        if (directory.assignment() != replica.assignment()) {
            return DELETE;
        }
        return group.phase() == Phase.STOPPED ? KEEP : stepToRun(group.log(), directory);
    }

    private static ReplicaStep stepToRun(GroupRecord.@Nullable Log log, ReplicaDirectory directory) {
        JournalInspection.Owner owner = directory.owner();
        if (owner == null || owner.isActivated()) {
            return RUN;
        }
        if (log == null) {
            return WAIT;
        }
        return log.founding().membership().isVoter(owner.member()) ? ADOPT : RUN;
    }
}
