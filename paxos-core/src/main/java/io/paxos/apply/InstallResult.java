// SPDX-License-Identifier: Apache-2.0
package io.paxos.apply;

import io.paxos.model.SnapshotId;
import io.paxos.session.SessionResult;
import java.util.List;

/**
 * The result of restoring from a snapshot.
 *
 * @param id the snapshot
 * @param older whether the snapshot was skipped because it is not newer than the applied state
 * @param restored the new position of the state machine; meaningless if {@code older}
 * @param ownDue the next sequence number of this boot's node session in the restored table; 1 if it is not open
 * @param ownResults the cached results of that session, in sequence order
 * @param nothingExpiresBeforeMillis the earliest agreed time at which a session can expire
 * @param superseded whether a later boot of this node has opened its session
 * @param ownProcessId the process that opened the session of this boot; see {@link NodeProcesses#processOf}
 */
public record InstallResult(
        SnapshotId id,
        boolean older,
        RestorePoint restored,
        long ownDue,
        List<SessionResult> ownResults,
        long nothingExpiresBeforeMillis,
        boolean superseded,
        long ownProcessId) {}
