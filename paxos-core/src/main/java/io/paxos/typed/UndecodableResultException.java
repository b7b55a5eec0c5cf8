// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import io.paxos.PaxosException;

/** The caller's codec cannot decode a result or an answer. The node may run a newer release than the caller. */
public final class UndecodableResultException extends PaxosException {

    private static final long serialVersionUID = 1L;

    private final boolean isOfCommand;

    UndecodableResultException(boolean isOfCommand, IllegalArgumentException cause) {
        super(
                (isOfCommand ? "the command was applied, but its result is" : "the answer to the query is")
                        + " unreadable: " + cause.getMessage(),
                cause);
        this.isOfCommand = isOfCommand;
    }

    /** Returns true for a command, because it was applied, and false for a query. */
    @Override
    public boolean mayHaveBeenApplied() {
        return isOfCommand;
    }

    /** Returns false, because the codec would fail again. */
    @Override
    public boolean isTransient() {
        return false;
    }
}
