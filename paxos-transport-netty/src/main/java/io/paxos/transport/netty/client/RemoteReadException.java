// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import io.paxos.PaxosException;
import io.paxos.ReadRefusal;
import io.paxos.transport.netty.internal.client.ClientFailures;

/** A read of a {@link PaxosClient} failed. It had no effect, and can be repeated. */
public final class RemoteReadException extends PaxosException {

    private static final long serialVersionUID = 1L;

    static {
        ClientFailures.FOR_READS.install(RemoteReadException::new);
    }

    private final ReadRefusal reason;
    private final boolean isTransient;

    private RemoteReadException(ReadRefusal reason, String message, boolean isTransient) {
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
