// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.GroupRecord.Phase;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.journal.InspectedJournal;
import io.paxos.model.NodeId;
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
    /** End the replica, and keep its files for the operator. */
    KEEP;

    /**
     * Compares the placement with the host's directory. A host has at most one directory per group, so it removes an
     * older one before it reports the new one.
     */
    static ReplicaStep next(Placement placement, NodeId self, int number, @Nullable ReplicaDirectory directory) {
        GroupRecord group = placement.groups().get(number);
        if (directory == null) {
            return group == null || !group.replicas().containsKey(self) ? WAIT : stepToCreate(group.phase());
        }
        if (directory.assignment() > placement.revision()) {
            return stepWithoutPlacement(directory); // The placement is older than the directory, and cannot judge it.
        }
        if (group == null || !directory.isListedIn(group, self)) {
            return stepIfUnlisted(placement, directory);
        }
        return group.phase() == Phase.STOPPED ? KEEP : stepToRun(group.log(), directory);
    }

    boolean removes() {
        return this == DELETE || this == KEEP;
    }

    private static ReplicaStep stepToCreate(Phase phase) {
        return switch (phase) {
            case FOUNDING, RUNNING -> FORMAT;
            case RESTORING -> PUBLISH_RESTORED;
            case STOPPED -> WAIT;
        };
    }

    private static ReplicaStep stepWithoutPlacement(ReplicaDirectory directory) {
        return directory.isActivated() || directory.owner() == null ? RUN : WAIT;
    }

    /**
     * Deletes only with proof that no group needs the files. Absence from the placement is no proof, because an
     * operator may have abandoned the host, or restored an older placement. Three facts are proof:
     *
     * <ul>
     *   <li>An operator has deleted the group.
     *   <li>The directory has never joined a group, so it holds no log.
     *   <li>Its own log has completed a membership without it, which is at least as new as any that it has stored.
     * </ul>
     */
    private static ReplicaStep stepIfUnlisted(Placement placement, ReplicaDirectory directory) {
        InspectedJournal.Owner owner = directory.owner();
        if (placement.deletedGroups().contains(directory.group()) || (owner != null && owner.founding() == null)) {
            return DELETE;
        }
        GroupRecord group = placement.groups().get(directory.group());
        if (group == null) {
            return stepWithoutPlacement(directory);
        }
        GroupRecord.Log log = group.log();
        if (owner == null || log == null || directory.hasOtherFoundingThan(log)) {
            return KEEP;
        }
        boolean isRemoved = log.settled().version() >= directory.membershipVersion()
                && !log.settled().isVoter(owner.member());
        return isRemoved ? DELETE : stepWithoutPlacement(directory);
    }

    private static ReplicaStep stepToRun(GroupRecord.@Nullable Log log, ReplicaDirectory directory) {
        InspectedJournal.Owner owner = directory.owner();
        if (owner == null || owner.isActivated()) {
            return RUN;
        }
        if (log == null) {
            return WAIT;
        }
        return log.founding().membership().isVoter(owner.member()) ? ADOPT : RUN;
    }
}
