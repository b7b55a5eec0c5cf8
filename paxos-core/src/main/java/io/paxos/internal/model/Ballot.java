// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.model;

import io.paxos.internal.base.AllowedRange;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * Identifies one leadership attempt (Raft: term; Paxos Made Simple, section 2.2: proposal number). Ballots are ordered
 * by round, then by owner. The owner includes the random id ({@link Incarnation}) of its data directory, so even a
 * wiped node never reuses a ballot.
 *
 * @param round from 1 to {@link #ROUND_MAX}; 0 only in {@link #NONE}
 * @param owner the only member that may propose at this ballot
 */
public record Ballot(long round, MemberId owner) implements Comparable<Ballot> {

    /** Below every ballot that a candidate can use. */
    public static final Ballot NONE = new Ballot(0, MemberId.NONE);

    /** The last usable round. A node that needs a higher one stops instead of overflowing. */
    public static final long ROUND_MAX = Long.MAX_VALUE - 1;

    public Ballot {
        AllowedRange.require("ballot round", round, 0, ROUND_MAX);
        if ((round == 0) != owner.isNone()) {
            throw new IllegalArgumentException("ballot: round " + round + " does not fit owner " + owner);
        }
    }

    public boolean isNone() {
        return round == 0;
    }

    public boolean isAbove(Ballot other) {
        return compareTo(other) > 0;
    }

    public static Ballot max(Ballot a, Ballot b) {
        return a.isAbove(b) ? a : b;
    }

    @Override
    public int compareTo(Ballot other) {
        int byRound = Long.compare(round, other.round);
        return byRound != 0 ? byRound : owner.compareTo(other.owner);
    }

    /** Returns text such as {@code 7.n2}, without the incarnation. */
    @Override
    public String toString() {
        return isNone() ? "none" : round + "." + owner.node();
    }

    // Written by hand, because the generated method is measurably slower on Java 17.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Ballot that && round == that.round && owner.equals(that.owner);
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(round) + owner.hashCode();
    }
}
