// SPDX-License-Identifier: Apache-2.0
package io.paxos;

/**
 * The command took effect, but its result is no longer stored. For example, the node skipped the command by installing
 * a snapshot, and snapshots keep only recent results. Or earlier results still wait for their callbacks, and this one
 * did not fit into the heap. Or it exceeds the {@code frameBytesMax} of a remote client. For tables, the result of a
 * repeated request is stored, but this code cannot decode it.
 */
public final class ResultGoneException extends PaxosException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception with its fixed message. */
    public ResultGoneException() {
        super("the command was applied, but its result is no longer stored");
    }

    /** Creates the exception for a stored result that is unusable for the given cause. */
    public ResultGoneException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Returns true, because the command was applied. */
    @Override
    public boolean mayHaveBeenApplied() {
        return true;
    }
}
