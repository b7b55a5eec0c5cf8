// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import io.paxos.PaxosException;
import io.paxos.ReadRefusal;

/** A read of a {@link PaxosClient} failed. It had no effect, and can be repeated. */
public final class RemoteReadException extends PaxosException {

    private static final long serialVersionUID = 1L;

    private final ReadRefusal reason;
    private final boolean isTransient;

    /** Creates the exception with the results of {@link #reason} and {@link #isTransient}. */
    public RemoteReadException(ReadRefusal reason, String message, boolean isTransient) {
        super(message);
        this.reason = reason;
        this.isTransient = isTransient;
    }

    /** Returns why the read failed. */
    public ReadRefusal reason() {
        return reason;
    }

    /** Returns false, because a read has no effect. */
    @Override
    public boolean mayHaveBeenApplied() {
        return false;
    }

    /**
     * Returns false if the query is too large, the state machine has thrown, or the log or a right is missing. Also
     * returns false if a key of the query belongs to another group.
     */
    @Override
    public boolean isTransient() {
        return isTransient;
    }
}
