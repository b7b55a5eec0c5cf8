// SPDX-License-Identifier: Apache-2.0
package io.paxos;

/**
 * The command took effect, but its result is no longer stored. For example, the node skipped the command by installing
 * a snapshot, and snapshots keep only recent results. Or earlier results still wait for their callbacks, and this one
 * did not fit into the heap. Or it exceeds the {@code frameBytesMax} of a remote client.
 */
public final class ResultGoneException extends PaxosException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception with its fixed message. */
    public ResultGoneException() {
        super("the command was applied, but its result is no longer stored");
    }

    /** Returns true, because the command was applied. */
    @Override
    public boolean mayHaveBeenApplied() {
        return true;
    }
}
