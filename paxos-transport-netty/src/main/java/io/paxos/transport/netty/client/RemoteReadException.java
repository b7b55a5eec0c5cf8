// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import io.paxos.PaxosException;
import io.paxos.ReadRefusal;
import org.jspecify.annotations.Nullable;

/** A read of a {@link PaxosClient} failed. It had no effect, and can be repeated. */
public final class RemoteReadException extends PaxosException {

    private static final long serialVersionUID = 1L;

    private final ReadRefusal reason;

    RemoteReadException(@Nullable ReadRefusal reason, String detail) {
        super(reason + ": " + detail);
        this.reason = reason == null ? ReadRefusal.FAILED : reason;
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

    /** Returns false if the query is too large, or the state machine has thrown. */
    @Override
    public boolean isTransient() {
        return reason != ReadRefusal.TOO_LARGE && reason != ReadRefusal.THREW;
    }
}
