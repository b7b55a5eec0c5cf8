// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.model.FoundingId;
import io.paxos.model.Position;

/**
 * The nodes serve another log than the reader expects. Positions of one log have no meaning in another. A log that was
 * rewound counts as another one, although it keeps its id.
 */
public final class OtherLogException extends PaxosException {
    private static final long serialVersionUID = 1L;

    /**
     * @param expected the log that the reader's positions come from
     * @param actual the log that the nodes serve
     */
    public OtherLogException(FoundingId expected, FoundingId actual) {
        super("the nodes serve log " + actual + ", but the reader expects log " + expected
                + ". Check the addresses. If the cluster was restored or founded again, start a new reader"
                + " with reader()");
    }

    /** @param reached the position before which a rewound log lacks entries that the reader has received */
    public OtherLogException(Position reached) {
        super("the log was rewound: it no longer has the entries that were read before position " + reached
                + ". Probably the volumes of the nodes have returned to snapshots. Start the nodes on their latest"
                + " volumes, or accept the loss and continue at a position of the current log");
    }

    /** Returns false, because a read has no effect. */
    @Override
    public boolean mayHaveBeenApplied() {
        return false;
    }

    /** Returns false, because no repetition brings the expected log back. */
    @Override
    public boolean isTransient() {
        return false;
    }
}
