// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.synod;

import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Value;
import io.paxos.model.MemberId;
import io.paxos.model.QuorumSystem;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The known votes of the fast ballot; see {@link FastMember}. Unlike the votes of a classic ballot, they can be for
 * different values.
 *
 * @param group the voters and their classic quorums
 * @param values the value of each voter whose vote is known
 */
public record FastVotes(Membership group, Map<MemberId, Value> values) {

    public FastVotes {
        values = Collections.unmodifiableMap(new TreeMap<>(values));
    }

    static FastVotes none(Membership group) {
        return new FastVotes(group, new TreeMap<>());
    }

    /**
     * Returns the size of a fast quorum: the smallest Qf with Q1 + 2 Qf > 2 N. Q1 is the size of a phase-1 quorum, and
     * N is the number of voters. Any two fast quorums and any phase-1 quorum then share a voter.
     */
    public static int quorumSize(QuorumSystem classic, int voters) {
        int phase1 = classic instanceof QuorumSystem.FlexibleSizes sizes ? sizes.phase1() : voters / 2 + 1;
        return (2 * voters - phase1) / 2 + 1;
    }

    FastVotes with(MemberId voter, Value value) {
        Map<MemberId, Value> more = new TreeMap<>(values);
        more.put(voter, value);
        return new FastVotes(group, more);
    }

    /** Returns the value that has a fast quorum of votes, or null. */
    @Nullable
    Value chosen() {
        return possiblyChosen(group.voters().size());
    }

    /**
     * Returns a value that may have a fast quorum, or null. Voters that have not answered count as votes for the value.
     * Once a phase-1 quorum has answered, at most one value qualifies.
     *
     * @param answered the number of voters that answered, with or without a vote
     */
    @Nullable
    Value possiblyChosen(int answered) {
        int voters = group.voters().size();
        int silent = voters - answered;
        for (Value value : values.values()) {
            if (Collections.frequency(values.values(), value) + silent >= quorumSize(group.quorums(), voters)) {
                return value;
            }
        }
        return null;
    }

    /** Whether the votes are split, so that no value can reach a fast quorum. */
    boolean haveCollided() {
        return !values.isEmpty() && possiblyChosen(values.size()) == null;
    }
}
