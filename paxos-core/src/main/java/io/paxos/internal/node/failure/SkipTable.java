// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.failure;

import io.paxos.internal.message.Skip;
import io.paxos.model.Position;
import org.jspecify.annotations.Nullable;

/**
 * The decided skips that a replica knows, and the <em>rebuild</em> that follows a failure. Used only by the applying
 * thread.
 *
 * <p>A call that throws may leave half of its changes. Unless the state machine has undone them, the replica returns to
 * its last snapshot or commit, and repeats the log up to that call. It has recorded the results and events of these
 * entries already, and does not record them again. The rebuild ends exactly at the failed call, even within a slot.
 */
public final class SkipTable {

    private final SkipSet known = new SkipSet();

    /** The skips that the results in a store record. */
    private final SkipSet recorded = new SkipSet();

    /** No skip has a later slot, so ordinary commands need no search. */
    private long lastSlot;

    /** Null unless a rebuild is in progress. */
    private @Nullable Skip endOfRebuild;

    /** Returns whether the skip is new. */
    public boolean add(Skip skip) {
        return addOnce(skip, known);
    }

    /** Adds a skip of the slot that a store replays next. */
    public void addRecorded(Skip skip) {
        addOnce(skip, known);
        addOnce(skip, recorded);
    }

    private boolean addOnce(Skip skip, SkipSet skips) {
        lastSlot = Math.max(lastSlot, skip.position().slot());
        return skips.add(skip);
    }

    public boolean contains(Skip call) {
        return known.contains(call);
    }

    /** Forgets the skips in slots that the journal has trimmed. */
    public void trim(long floor) {
        known.trim(floor);
        recorded.trim(floor);
    }

    /**
     * Returns the skip that replaces the call that is due now, or null.
     *
     * @param isReplayed whether a store includes the slot. Only its own skips count then. If it has applied the call,
     *     the tables must show that, so that the decision reveals the divergence
     */
    public @Nullable Skip reach(Position position, int check, boolean isReplayed) {
        if (position.slot() > lastSlot) {
            return null;
        }
        Skip skip = (isReplayed ? recorded : known).find(position, check);
        if (skip != null && endOfRebuild != null && skip.isSameCall(endOfRebuild)) {
            endOfRebuild = null;
        }
        return skip;
    }

    /** Begins a rebuild up to a call that this table contains. Null ends it, because a snapshot replaces the state. */
    public void rebuildUpTo(@Nullable Skip failed) {
        endOfRebuild = failed;
    }

    public boolean isRebuilding() {
        return endOfRebuild != null;
    }
}
