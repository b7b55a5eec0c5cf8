// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.learner;

import io.paxos.internal.model.SlotRange;
import io.paxos.internal.model.SlotSet;
import org.jspecify.annotations.Nullable;

/**
 * Slots in the known-chosen prefix (the committed log) whose values this member's journal has lost. They stay chosen,
 * so the prefix does not shrink, but the member cannot serve them.
 *
 * <p>How much it can serve depends on where a reader starts. Suppose A has lost slot 5 of a million. A reader that
 * starts at 900,000 gets all remaining slots. A reader that starts at 3 gets only 3 and 4.
 */
public final class LostValues {

    private final SlotSet lost = new SlotSet();

    public void add(SlotRange slots) {
        lost.add(slots);
    }

    /** Marks a slot as repaired. Returns whether it was lost. */
    public boolean remove(long slot) {
        return lost.remove(slot);
    }

    /** Removes the slots that a snapshot covers. */
    public void removeUpTo(long slot) {
        lost.removeUpTo(slot);
    }

    public boolean isEmpty() {
        return lost.isEmpty();
    }

    boolean contains(long slot) {
        return lost.contains(slot);
    }

    /** Returns the lowest range of lost slots, or null. */
    @Nullable
    SlotRange lowest() {
        return lost.lowest();
    }

    /** Returns the lowest lost slot at or above the given one, or 0. */
    long lowestFrom(long slot) {
        return lost.lowestFrom(slot);
    }

    /**
     * Returns the last slot that this member can serve without a gap to a reader that starts at {@code from}. If
     * {@code from} is above {@code knownChosen}, returns the answer for a reader that starts at slot 1.
     */
    public long servablePrefix(long from, long knownChosen) {
        long firstLost = lowestFrom(from > knownChosen ? 1 : from);
        return firstLost == 0 ? knownChosen : firstLost - 1;
    }
}
