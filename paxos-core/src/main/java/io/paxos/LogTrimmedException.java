// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.model.NodeId;
import io.paxos.model.Position;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The nodes that were asked no longer have the requested position. Unless one of the {@link #uncheckedMembers()} has
 * it, the reader has missed the entries before {@link #first()}.
 */
public final class LogTrimmedException extends PaxosException {
    private static final long serialVersionUID = 1L;

    private final long firstSlot;
    private final int[] uncheckedNumbers;

    /**
     * @param from the requested position
     * @param firstSlot the first slot that one of the nodes can read
     * @param nodes the nodes that have trimmed the position
     * @param unchecked the other members
     */
    public LogTrimmedException(Position from, long firstSlot, List<NodeId> nodes, List<NodeId> unchecked) {
        super("position " + from + " is trimmed on " + namesOf(nodes) + "; the log begins at "
                + new Position(firstSlot, 0)
                + (unchecked.isEmpty()
                        ? ". Read"
                        : " there. Not reached: " + namesOf(unchecked) + ", which may still have it. Otherwise read")
                + " the state again. To keep more log, raise logRetainedBytes or set a hold, which"
                + " logRetainedBytesMax bounds");
        this.firstSlot = firstSlot;
        this.uncheckedNumbers = unchecked.stream().mapToInt(NodeId::number).toArray();
    }

    private static String namesOf(List<NodeId> nodes) {
        return nodes.stream().map(NodeId::toString).collect(Collectors.joining(", "));
    }

    /** Returns the members that were not asked, or have not answered. They may still have the position. */
    public List<NodeId> uncheckedMembers() {
        return Arrays.stream(uncheckedNumbers).mapToObj(NodeId::new).toList();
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

    /** Returns false, because the nodes that were asked never regain the entries. */
    @Override
    public boolean isTransient() {
        return false;
    }
}
