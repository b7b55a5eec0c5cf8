// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.model.Position;

/**
 * Thrown when the state machine throws. The node stops without completing the slot, and applies the same entry again
 * after a restart. If the entry itself causes the failure, every member stops at this slot.
 */
public final class ApplyFailedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final long slot;

    public ApplyFailedException(Position position, Throwable thrown) {
        super(
                "the state machine threw at position " + position + ", so slot " + position.slot() + " is not applied: "
                        + thrown,
                thrown);
        this.slot = position.slot();
    }

    /** The slot that is not applied. */
    public long slot() {
        return slot;
    }
}
