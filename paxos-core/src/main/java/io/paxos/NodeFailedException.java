// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import org.jspecify.annotations.Nullable;

/**
 * The node has stopped permanently, because its disk failed, its state machine threw, or a safety check failed. It
 * sends no further messages until it is restarted.
 *
 * <p>If the application's code has thrown, the message names only the exception's class, and there is no cause. Only
 * the caller of the failed command gets both. The log and {@link NodeEnd#cause()} always have the exception.
 */
public final class NodeFailedException extends PaxosException {

    private static final long serialVersionUID = 1L;

    private final boolean mayHaveBeenApplied;

    /** Creates the exception with the result of {@link #mayHaveBeenApplied}. */
    public NodeFailedException(String message, @Nullable Throwable cause, boolean mayHaveBeenApplied) {
        super(message);
        this.mayHaveBeenApplied = mayHaveBeenApplied;
        if (cause != null) {
            initCause(cause);
        }
    }

    /** Returns true if the node had accepted the command before it failed. */
    @Override
    public boolean mayHaveBeenApplied() {
        return mayHaveBeenApplied;
    }
}
