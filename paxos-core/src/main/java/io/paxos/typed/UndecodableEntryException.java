// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import io.paxos.PaxosException;
import io.paxos.model.Position;

/** The reader's codec cannot decode a command in the log. Its writer may run a newer release than the reader. */
public final class UndecodableEntryException extends PaxosException {

    private static final long serialVersionUID = 1L;

    private final long slot;
    private final int index;

    UndecodableEntryException(Position position, IllegalArgumentException cause) {
        super(
                "the entry at " + position + " is unreadable: " + cause.getMessage()
                        + ". Upgrade the codec, or read this entry with the untyped LogReader",
                cause);
        this.slot = position.slot();
        this.index = position.index();
    }

    /** Returns the position of the entry. */
    public Position position() {
        return new Position(slot, index);
    }

    /** Returns false, because a read has no effect. */
    @Override
    public boolean mayHaveBeenApplied() {
        return false;
    }

    /** Returns false, because the codec would fail again. */
    @Override
    public boolean isTransient() {
        return false;
    }
}
