// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.model.NodeId;
import io.paxos.model.Position;
import java.util.List;
import java.util.stream.Collectors;

/** The log no longer contains the requested position. The reader has missed the entries before {@link #first()}. */
public final class LogTrimmedException extends PaxosException {
    private static final long serialVersionUID = 1L;

    private final long firstSlot;

    /**
     * @param from the requested position
     * @param firstSlot the first slot that one of the nodes can read
     * @param nodes the nodes that were asked
     */
    public LogTrimmedException(Position from, long firstSlot, List<NodeId> nodes) {
        super("position " + from + " is trimmed on "
                + nodes.stream().map(NodeId::toString).collect(Collectors.joining(", ")) + "; the log begins at "
                + new Position(firstSlot, 0) + ". Read the state again. To keep more log, raise logRetainedBytes or"
                + " set a hold");
        this.firstSlot = firstSlot;
    }

    /** Returns the first position that was readable. */
    public Position first() {
        return new Position(firstSlot, 0);
    }

    /** Returns false, because a read has no effect. */
    @Override
    public boolean mayHaveBeenApplied() {
        return false;
    }

    /** Returns false, because trimmed entries never return. */
    @Override
    public boolean isTransient() {
        return false;
    }
}
