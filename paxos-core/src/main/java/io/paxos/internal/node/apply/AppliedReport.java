// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.session.SessionResult;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The report that the driver receives after slots have been applied. A <em>boot</em> is one run of a node, numbered by
 * its count of starts. <em>Agreed time</em> is the highest timestamp in the log.
 *
 * @param slot the last applied slot
 * @param bytes size of the values applied since the last report
 * @param results results of the commands that this node's own session submitted in this boot, with consecutive sequence
 *     numbers
 * @param missingSequence the expected sequence number if a command of that session arrived out of order; otherwise 0
 * @param isResumed whether that command has waited for a lock, which has now ended
 * @param superseded whether a later boot of this node has opened its session, so this process must stop
 * @param ownProcessId the process that opened the session of this boot; see {@link NodeProcesses#processOf}
 * @param agreedTimeMillis agreed time at the slot
 * @param nothingExpiresBeforeMillis the earliest agreed time at which a session can expire
 * @param digests the state digests computed since the last report. After a replay, those that the store has kept follow
 * @param members the member table at the slot; null until the cluster's first membership change is requested
 * @param hasOwnSession whether the state contains this node's session, of any boot
 * @param logIndex describes the log up to the slot
 */
public record AppliedReport(
        long slot,
        long bytes,
        List<SessionResult> results,
        long missingSequence,
        boolean isResumed,
        boolean superseded,
        long ownProcessId,
        long agreedTimeMillis,
        long nothingExpiresBeforeMillis,
        List<StateDigest> digests,
        @Nullable MemberTable members,
        boolean hasOwnSession,
        LogIndex logIndex) {

    /** Whether the report concerns the node's session, so the driver must process it at once. */
    public boolean concernsOwnSession() {
        return !results.isEmpty() || missingSequence != 0 || superseded;
    }
}
