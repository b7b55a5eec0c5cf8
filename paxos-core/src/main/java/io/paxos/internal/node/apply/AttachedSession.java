// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.session.SessionReceiver;
import io.paxos.internal.session.SessionResult;
import io.paxos.internal.session.SessionTable;
import io.paxos.model.SessionId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A session whose owner receives its results through this node. Holds the results that are not yet delivered. Used only
 * by the applying thread.
 */
final class AttachedSession {

    final SessionId id;
    final long boot;
    final @Nullable SessionReceiver receiver;
    private List<SessionResult> results = new ArrayList<>();
    private long resultBytes;
    private long gap;

    /** Null unless the rules have postponed the session's next command. */
    Admission.@Nullable Waits awaited;

    /** Whether the undelivered gap follows the end of a lock. */
    boolean isResumed;

    /** @param receiver null for the node's own session, whose results go to the driver */
    AttachedSession(SessionId id, long boot, @Nullable SessionReceiver receiver) {
        this.id = id;
        this.boot = boot;
        this.receiver = receiver;
    }

    /** Sends the receiver the session's state in the table. */
    void reportState(SessionTable sessions) {
        if (receiver != null) {
            receiver.attached(sessions.nextSequence(id, boot), sessions.resultsOf(id, boot));
        }
    }

    boolean hasUpdates() {
        return gap != 0 || !results.isEmpty();
    }

    void add(SessionResult result) {
        if (result.sequence() > 1) { // An offer or a renewal can arrive while the next command still waits.
            awaited = null;
        }
        results.add(result);
        resultBytes += result.result().length;
    }

    long resultBytes() {
        return resultBytes;
    }

    void gap(long expectedSequence) {
        gap = expectedSequence;
    }

    /** Returns whether a wait for a lock has ended since the last call. */
    boolean takeIsResumed() {
        boolean wasResumed = isResumed;
        isResumed = false;
        return wasResumed;
    }

    /** Returns the results since the last call. The list is never modified again. */
    List<SessionResult> takeResults() {
        if (results.isEmpty()) {
            return List.of();
        }
        resultBytes = 0;
        List<SessionResult> taken = results;
        results = new ArrayList<>(taken.size());
        return taken;
    }

    /**
     * If a command was skipped as out of order since the last call, returns the expected sequence number. Otherwise
     * returns 0.
     */
    long takeGap() {
        long expectedSequence = gap;
        gap = 0;
        return expectedSequence;
    }
}
