// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.base.EventOverflow;

/** Ends one command without a result. The node continues, because every replica ends the command at the same point. */
public final class EventOverflowException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final EventOverflow overflow;

    public EventOverflowException(EventOverflow overflow) {
        super(overflow.describe());
        this.overflow = overflow;
    }

    public EventOverflow overflow() {
        return overflow;
    }
}
