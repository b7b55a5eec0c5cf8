// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.session;

import java.util.List;

/**
 * Receives the outcomes of a client's commands. The client <em>attaches</em> its session to one node, which subscribes
 * this receiver to the outcomes. That node's threads make one call at a time, except that {@link #refused} and
 * {@link #ended} may be concurrent. Methods must not block or throw.
 *
 * <p>{@link #attached} is called first, with the cached results of earlier commands. Later results arrive through
 * {@link #results}. So the receiver misses no command, whichever node the command was sent through. {@link #attached}
 * is called again after a snapshot is installed.
 */
public interface SessionReceiver {

    /**
     * Reports the current state of the session.
     *
     * @param nextSequence the next expected sequence number; 1 if the session is not open
     * @param cached the cached results in sequence order. Other commands below {@code nextSequence} also took effect,
     *     but their results are no longer available
     */
    void attached(long nextSequence, List<SessionResult> cached);

    /** Reports commands that were applied or that the session table refused, in log order. */
    void results(List<SessionResult> results);

    /**
     * Reports that commands were skipped as out of order. Resend them in order, starting at {@code nextSequence}.
     * Ignore a sequence that already has its result. If a lock was the cause, a call with 1 precedes this one.
     */
    void gap(long nextSequence);

    /** Why commands were refused before they entered the log. */
    enum Refusal {
        /** No leader is known. */
        NO_LEADER,
        /** The leader's queue is full. */
        OVERLOADED
    }

    /**
     * Reports that the commands from {@code firstSequence} on were refused. Resend them after a delay. A command that
     * was sent more than once may still have been accepted in another attempt.
     */
    void refused(long firstSequence, Refusal reason);

    /** Ends the attachment, because the node stops or the session was attached again on this node. */
    void ended(String reason);
}
