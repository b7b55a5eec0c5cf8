// SPDX-License-Identifier: Apache-2.0
package io.paxos;

/** A read timed out. The node was loading, had not applied the required slot, or its state machine was busy. */
public final class ReadTimedOutException extends PaxosException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception with a human-readable message. */
    public ReadTimedOutException(String message) {
        super(message);
    }

    /** Returns false, because a read has no effect. */
    @Override
    public boolean mayHaveBeenApplied() {
        return false;
    }
}
