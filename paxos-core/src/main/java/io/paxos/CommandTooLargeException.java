// SPDX-License-Identifier: Apache-2.0
package io.paxos;

/** The command does not fit into a slot. See {@link NodeBuilder#batchBytesMax}. */
public final class CommandTooLargeException extends PaxosException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception with a human-readable message. */
    public CommandTooLargeException(String message) {
        super(message);
    }

    /** Returns false, because the command was not accepted. */
    @Override
    public boolean mayHaveBeenApplied() {
        return false;
    }

    /** Returns false, because the command stays too large. */
    @Override
    public boolean isTransient() {
        return false;
    }
}
