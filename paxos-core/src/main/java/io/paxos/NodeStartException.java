// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.internal.facade.StartFailures;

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

    /** Returns false. Call {@link #needsOperator} to learn whether another start can succeed. */
    @Override
    public boolean isTransient() {
        return false;
    }

    /**
     * Returns whether another start would fail in the same way, as with a damaged directory or an outdated release. It
     * is false for a cause that can pass, such as a used port, a locked directory or a full disk.
     */
    public boolean needsOperator() {
        return StartFailures.isLasting(this);
    }
}
