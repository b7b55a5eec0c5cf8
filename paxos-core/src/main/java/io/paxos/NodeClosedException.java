// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.internal.base.admission.RefusalCause;
import io.paxos.internal.base.admission.RefusalTexts;

/** The node or client was closed before it sent the command or answered the read. */
public final class NodeClosedException extends PaxosException {

    private static final long serialVersionUID = 1L;

    private final boolean isRemoved;

    /** @param detail the detail of a refusal or a failed read */
    public NodeClosedException(String detail) {
        this(detail, RefusalTexts.causeOf(detail) == RefusalCause.NODE_REMOVED);
    }

    /** Creates the exception with the result of {@link #isRemoved}. */
    public NodeClosedException(String message, boolean isRemoved) {
        super(message);
        this.isRemoved = isRemoved;
    }

    /** Returns whether the node still runs, but was removed from the cluster. Use a current member then. */
    public boolean isRemoved() {
        return isRemoved;
    }

    /** Returns false, because the command was never sent. */
    @Override
    public boolean mayHaveBeenApplied() {
        return false;
    }
}
