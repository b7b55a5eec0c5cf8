// SPDX-License-Identifier: Apache-2.0
package io.paxos.placement;

import io.paxos.model.Incarnation;

/**
 * One host's replica of a group.
 *
 * @param assignment the revision in which the host was given the replica. It is part of the directory's name
 * @param incarnation the directory that the host has last reported; {@link Incarnation#NONE} before the first report
 */
public record ReplicaRecord(long assignment, Incarnation incarnation) {
    public boolean isReported() {
        return !incarnation.equals(Incarnation.NONE);
    }
}
