// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.failure;

import io.paxos.message.Skip;
import io.paxos.model.Position;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The decided skips that a replica knows, and the <em>rebuild</em> that follows a failure. Used only by the applying
 * thread.
 *
 * <p>A call that throws may leave half of its changes. So the replica returns to its last snapshot or commit, and
 * repeats the log up to that call. It has recorded the results and events of these entries already, and does not record
 * them again. The rebuild ends exactly at the failed call, even within a slot.
 */
public final class SkipTable {

    private final List<Skip> known = new ArrayList<>(0);

    /** Null unless a rebuild is in progress. */
    private @Nullable Skip endOfRebuild;

    /** Returns whether the skip is new. */
    public boolean add(Skip skip) {
        return !contains(skip) && known.add(skip);
    }

    public boolean contains(Skip skip) {
        return known.stream().anyMatch(skip::isSameCall);
    }

    public List<Skip> all() {
        return List.copyOf(known);
    }

    /** Forgets the skips in slots that the journal has trimmed. */
    public void trim(long floor) {
        known.removeIf(skip -> skip.position().slot() <= floor);
    }

    /** Returns the skip that replaces the call that is due now, or null. */
    public @Nullable Skip reach(Position position, int check) {
        for (int i = 0; i < known.size(); i++) {
            Skip skip = known.get(i);
            if (skip.check() == check && skip.position().equals(position)) {
                if (endOfRebuild != null && skip.isSameCall(endOfRebuild)) {
                    endOfRebuild = null;
                }
                return skip;
            }
        }
        return null;
    }

    /** Begins a rebuild up to a call that this table contains. Null ends it, because a snapshot replaces the state. */
    public void rebuildUpTo(@Nullable Skip failed) {
        endOfRebuild = failed;
    }

    public boolean isRebuilding() {
        return endOfRebuild != null;
    }
}
