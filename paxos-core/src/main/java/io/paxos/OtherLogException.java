// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.model.FoundingId;

/** The nodes serve another log than the reader expects. Positions of one log have no meaning in another. */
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

    /** Returns false, because a read has no effect. */
    @Override
    public boolean mayHaveBeenApplied() {
        return false;
    }

    /** Returns false, because a log never changes its id. */
    @Override
    public boolean isTransient() {
        return false;
    }
}
