// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.base.EmittedEvents;

/** Fails a command that a limit of the library has interrupted, and that its state machine has not undone. */
public final class IncompleteCommandException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final EmittedEvents.LimitException limit;
    private final RuntimeException thrown;

    /** @param thrown the exception of the state machine, which is the limit or is caused by it */
    public IncompleteCommandException(EmittedEvents.LimitException limit, RuntimeException thrown) {
        super(thrown);
        this.limit = limit;
        this.thrown = thrown;
    }

    EmittedEvents.LimitException limit() {
        return limit;
    }

    RuntimeException thrown() {
        return thrown;
    }
}
