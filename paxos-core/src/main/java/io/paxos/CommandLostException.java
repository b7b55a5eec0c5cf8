// SPDX-License-Identifier: Apache-2.0
package io.paxos;

/** The session of the command ended before the command was applied. The application may submit it again. */
public final class CommandLostException extends PaxosException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception with a human-readable message. */
    public CommandLostException(String message) {
        super(message);
    }

    /** Returns false, because no replica applies a command of a session that has ended. */
    @Override
    public boolean mayHaveBeenApplied() {
        return false;
    }
}
