// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.session.SessionResult;
import java.util.List;

/**
 * The result of restoring from a snapshot. The <em>own session</em> is the one through which this node has submitted
 * commands since its start.
 *
 * @param id the snapshot
 * @param skipped whether the snapshot was skipped because it is not newer than the applied state
 * @param restored the new position of the state machine; meaningless if the snapshot was skipped
 * @param ownNextSequence the sequence number of the own session's next command, according to the restored state. It is
 *     1 if the session is not open in that state
 * @param ownResults the cached results of the own session, in sequence order
 * @param nothingExpiresBeforeMillis the earliest log timestamp at which any session can expire
 * @param superseded whether a process with a higher boot number (count of starts) has run as this node
 * @param ownProcessId the process that opened the own session; see {@link NodeProcesses#processOf}
 */
public record InstallResult(
        SnapshotId id,
        boolean skipped,
        RestorePoint restored,
        long ownNextSequence,
        List<SessionResult> ownResults,
        long nothingExpiresBeforeMillis,
        boolean superseded,
        long ownProcessId) {}
