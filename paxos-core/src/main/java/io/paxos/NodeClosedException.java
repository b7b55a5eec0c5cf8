// SPDX-License-Identifier: Apache-2.0
package io.paxos;

/** The node or client was closed before it sent the command or answered the read. */
public final class NodeClosedException extends PaxosException {

    private static final long serialVersionUID = 1L;

    NodeClosedException(String message) {
        super(message);
    }

    /** Returns false, because the command was never sent. */
    @Override
    public boolean mayHaveBeenApplied() {
        return false;
    }
}
