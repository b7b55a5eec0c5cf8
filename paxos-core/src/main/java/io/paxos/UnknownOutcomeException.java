// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.model.SessionId;

/**
 * The command was sent, but no result arrived before the timeout or the end of the node. It may take effect or may
 * already have.
 *
 * <p>It takes effect at most once. The node resends it with the same sequence number, and no replica applies a number
 * twice.
 */
public final class UnknownOutcomeException extends PaxosException {

    private static final long serialVersionUID = 1L;

    static final long SEQUENCE_UNKNOWN = 0;

    private final transient SessionId session;
    private final long boot;
    private final long sequence;

    UnknownOutcomeException(String message, SessionId session, long boot, long sequence) {
        super(message);
        this.session = session;
        this.boot = boot;
        this.sequence = sequence;
    }

    /** Returns the command's session, or {@link SessionId#NONE} if it is unknown. See {@link CommandToken}. */
    public SessionId session() {
        return session;
    }

    /** Returns the boot number that {@link CommandToken} describes, or 0 if it is unknown. */
    public long boot() {
        return boot;
    }

    /**
     * Returns the command's number in its session, which is at least 2. Returns 0 if the number is unknown, for example
     * because the waiting caller was interrupted.
     */
    public long sequence() {
        return sequence;
    }

    /** Returns true, because the outcome is unknown. */
    @Override
    public boolean mayHaveBeenApplied() {
        return true;
    }
}
