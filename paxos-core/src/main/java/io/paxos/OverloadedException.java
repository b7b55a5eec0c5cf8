// SPDX-License-Identifier: Apache-2.0
package io.paxos;

/**
 * Too many commands, reads or callbacks are in progress. Try again later. {@link PaxosNode#submit(byte[],
 * java.time.Duration)} shows how to limit the commands in flight.
 */
public final class OverloadedException extends PaxosException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception with a human-readable message. */
    public OverloadedException(String message) {
        super(message);
    }

    /** Returns false, because the request was not accepted. */
    @Override
    public boolean mayHaveBeenApplied() {
        return false;
    }
}
