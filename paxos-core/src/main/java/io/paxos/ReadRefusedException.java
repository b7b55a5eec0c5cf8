// SPDX-License-Identifier: Apache-2.0
package io.paxos;

/**
 * A read through {@link PaxosHost#log} cannot succeed. The group does not exist, or its state machine has refused the
 * query. The message states which.
 */
public final class ReadRefusedException extends PaxosException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception with a human-readable message. */
    public ReadRefusedException(String message) {
        super(message);
    }

    /** Returns false, because a read has no effect. */
    @Override
    public boolean mayHaveBeenApplied() {
        return false;
    }

    /** Returns false, because the same read would be refused again. */
    @Override
    public boolean isTransient() {
        return false;
    }
}
