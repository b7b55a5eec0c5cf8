// SPDX-License-Identifier: Apache-2.0
package io.paxos;

/**
 * A node could not start, or a directory could not be formatted. The message names the cause, the directory or address,
 * and the remedy.
 */
public final class NodeStartException extends PaxosException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception without a cause. */
    public NodeStartException(String message) {
        super(message);
    }

    /** Creates an exception with a cause. */
    public NodeStartException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Returns false, because no command was submitted. */
    @Override
    public boolean mayHaveBeenApplied() {
        return false;
    }

    /** Returns false, because an operator must act first. */
    @Override
    public boolean isTransient() {
        return false;
    }
}
