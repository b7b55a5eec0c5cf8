// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import io.paxos.model.Incarnation;

/**
 * One host's replica of a group.
 *
 * @param assignment the revision in which the host was given the replica. It is part of the directory's name
 * @param incarnation the directory that the host has last reported; {@link Incarnation#NONE} before the first report
 * @param holds the holds that the host has last reported for that directory. Their slots may be old
 */
public record ReplicaRecord(long assignment, Incarnation incarnation, ReplicaHolds holds) {
    /** A replica without holds. */
    ReplicaRecord(long assignment, Incarnation incarnation) {
        this(assignment, incarnation, ReplicaHolds.NONE);
    }

    public boolean isReported() {
        return !incarnation.equals(Incarnation.NONE);
    }
}
