// SPDX-License-Identifier: Apache-2.0
package io.paxos;

/** The base class of the failures of nodes and clients. Check {@link #mayHaveBeenApplied()} before a retry. */
public abstract class PaxosException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception without a cause. */
    protected PaxosException(String message) {
        super(message);
    }

    /** Creates an exception with a cause. */
    protected PaxosException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Returns whether the command may have taken effect, or still may. If not, it is safe to submit it again. */
    public abstract boolean mayHaveBeenApplied();

    /**
     * Returns whether the same request may succeed later, or through another node. It is false if the request itself is
     * at fault. Retry a command only if this is true, and {@link #mayHaveBeenApplied()} is false.
     */
    public boolean isTransient() {
        return true;
    }
}
