// SPDX-License-Identifier: Apache-2.0
package io.paxos;

/** No leader accepted a command or confirmed a read before its timeout, or {@code awaitReady} timed out. */
public final class NoLeaderException extends PaxosException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception with a human-readable message. */
    public NoLeaderException(String message) {
        super(message);
    }

    /** Returns false, because the command never left this node. */
    @Override
    public boolean mayHaveBeenApplied() {
        return false;
    }
}
