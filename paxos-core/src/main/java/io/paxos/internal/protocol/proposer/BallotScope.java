// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.proposer;

import io.paxos.internal.model.Membership;
import io.paxos.internal.protocol.InvariantViolation;
import io.paxos.internal.protocol.Memberships;

/**
 * The slots in which a leader may use its ballot. One ballot serves one set of voters: those that its phase 1 asked.
 * Where other voters take over, the leader needs a new phase 1.
 *
 * <p>Suppose a change from A, B, C to D, E, F takes effect in slot 14. B is elected with C's promise, and finds the
 * change among the reported votes. D and E may have chosen a value in slot 14, which neither B nor C has seen. So B
 * must not propose there.
 *
 * <p>The ballot stays invalid if A, B and C return in slot 28. Their promises say nothing about the slots that D, E and
 * F decided, and B's ballot may be higher than theirs. A later phase 1 could then prefer B's value to a chosen one.
 * So the scope compares {@linkplain Memberships#epochOf epochs}, not voters.
 */
final class BallotScope {
    /**
     * Maximum number of slots that a new leader inherits, that is, completes for earlier leaders. An acceptor that
     * missed a change can report a vote far ahead of its log, and the leader would run out of memory if it prepared a
     * no-op for each slot in between.
     */
    static final long INHERITED_SLOTS_MAX = 2L * Membership.ALPHA_MAX;

    private final Memberships memberships;
    private Membership membership;
    private long epoch;
    private long firstSlot = 1;
    private long lastSlot = Long.MAX_VALUE;

    BallotScope(Memberships memberships) {
        this.memberships = memberships;
        this.membership = memberships.forSlot(firstSlot);
        this.epoch = memberships.epochOf(firstSlot);
    }

    /** Starts the scope of a new ballot, whose phase 1 asks the voters of this slot. */
    void begin(long slot) {
        InvariantViolation.require(memberships.votesIn(slot), "a candidate has no vote in its first slot", slot);
        membership = memberships.forSlot(slot);
        epoch = memberships.epochOf(slot);
        firstSlot = slot;
        lastSlot = Long.MAX_VALUE;
    }

    /** Returns the last slot to inherit. If phase 1 reported too many slots, the scope ends there. */
    long limitInheritedSlots(long knownChosen, long highestReported) {
        if (highestReported - knownChosen > INHERITED_SLOTS_MAX) {
            lastSlot = knownChosen + INHERITED_SLOTS_MAX;
        }
        return Math.min(lastSlot, Math.max(highestReported, knownChosen));
    }

    /** Returns the membership whose promises and votes count at this ballot. */
    Membership membership() {
        return membership;
    }

    long firstSlot() {
        return firstSlot;
    }

    /**
     * Whether the ballot is valid in the slot, which must be at most {@link Membership#alpha()} slots after the commit
     * index.
     */
    boolean covers(long slot) {
        return slot <= lastSlot && memberships.epochOf(slot) == epoch;
    }

    /** Whether the ballot can choose no further value. */
    boolean hasEnded(long knownChosen) {
        return !covers(knownChosen + 1);
    }
}
