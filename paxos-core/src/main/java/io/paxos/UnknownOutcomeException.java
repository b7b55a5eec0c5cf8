// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.model.SessionId;
import java.util.Optional;

/**
 * The command was sent, but no result arrived before the timeout or before the node stopped. The command may have taken
 * effect, or may still do so.
 *
 * <p>It takes effect at most once. The node resends it with the same sequence number, and no replica applies a number
 * twice.
 */
public final class UnknownOutcomeException extends PaxosException {

    private static final long serialVersionUID = 1L;

    private final transient SessionId session;
    private final long boot;
    private final long sequence;

    /** Creates an exception without a {@link #token}. */
    public UnknownOutcomeException(String message) {
        this(message, SessionId.NONE, 0, 0);
    }

    /** Creates an exception whose {@link #token} has these parts. */
    public UnknownOutcomeException(String message, SessionId session, long boot, long sequence) {
        super(message);
        this.session = session;
        this.boot = boot;
        this.sequence = sequence;
    }

    /** Returns the command's session, or {@link SessionId#NONE} if it is unknown. See {@link CommandToken}. */
    public SessionId session() {
        return session;
    }

    /** Returns how often the submitting node had been started, or 0 if that is unknown. See {@link CommandToken}. */
    public long boot() {
        return boot;
    }

    /**
     * Returns the command's number in its session. It is at least 2, because command 1 opens the session. Returns 0 if
     * the number is unknown, for example because the waiting caller was interrupted.
     */
    public long sequence() {
        return sequence;
    }

    /** Returns the token for {@link ReplicatedLog#ask}, or empty if the command's number is unknown. */
    public Optional<CommandToken> token() {
        // A deserialized exception has no session.
        boolean isKnown = session != null && !session.isNone() && boot > 0 && sequence > 0;
        return isKnown ? Optional.of(new CommandToken(session, boot, sequence)) : Optional.empty();
    }

    /** Returns true, because the outcome is unknown. */
    @Override
    public boolean mayHaveBeenApplied() {
        return true;
    }
}
