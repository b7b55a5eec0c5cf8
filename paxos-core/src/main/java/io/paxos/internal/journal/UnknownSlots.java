// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.model.SlotSet;
import java.util.List;
import java.util.TreeMap;

/**
 * The slots whose vote or chosen value is unknown because of damage. Callers report records in log order, during
 * recovery and afterwards. Thread-safe.
 *
 * <p>In this diagram, the known-chosen mark is the commit index, and the floor is the last trimmed slot. The damaged
 * ballot is the ballot of the record whose value was lost.
 * <pre>
 * unknown ── a chosen record of the slot ──▶ known
 *         ── a vote above the known-chosen mark, at or above the damaged ballot ──▶ known
 *         ── the floor reaches the slot ──▶ forgotten
 * </pre>
 *
 * <p>At or below the mark, a new vote does not repair a slot. Suppose B and C chose x at ballot 5, and A fetched x and
 * lost it. A delayed accept message of ballot 3 can still make A vote for y. Because the mark covers the slot, A would
 * then serve y as the chosen value.
 */
final class UnknownSlots {

    /**
     * Maximum number of ranges. Beyond it, ranges are merged, so the intact slots between them count as unknown too.
     * That is safe, whereas forgetting an unknown slot would not be.
     */
    private static final int RANGES_MAX = 1_024;

    private final SlotSet slots = new SlotSet();
    private final TreeMap<Long, Ballot> damagedBallots = new TreeMap<>();

    /** Records a damaged value whose header is intact. */
    synchronized void onValueLost(long slot, Ballot ballot) {
        slots.add(new SlotRange(slot, slot));
        slots.fillGapsBeyond(RANGES_MAX);
        damagedBallots.merge(slot, ballot, Ballot::max);
    }

    /** Records the loss of records that may have concerned any of these slots. */
    synchronized void onRecordsLost(SlotRange range) {
        slots.add(range);
        slots.fillGapsBeyond(RANGES_MAX);
    }

    synchronized void onVote(Proposal vote, long knownChosen) {
        Ballot damagedBallot = damagedBallots.get(vote.slot());
        if (vote.slot() > knownChosen && (damagedBallot == null || !damagedBallot.isAbove(vote.ballot()))) {
            markKnown(vote.slot());
        }
    }

    synchronized void markKnown(long slot) {
        slots.remove(slot);
        slots.fillGapsBeyond(RANGES_MAX);
        damagedBallots.remove(slot);
    }

    synchronized void onTrimmed(long floor) {
        slots.removeUpTo(floor);
        damagedBallots.headMap(floor, true).clear();
    }

    synchronized boolean isEmpty() {
        return slots.isEmpty();
    }

    synchronized boolean contains(long slot) {
        return slots.contains(slot);
    }

    /** Returns the unknown range that contains the slot, limited to the given bounds. */
    synchronized SlotRange rangeAround(long slot, long min, long max) {
        return slots.around(slot, min, max);
    }

    /** Returns all unknown ranges in ascending order. */
    synchronized List<SlotRange> ranges() {
        return slots.ranges();
    }
}
