// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.synod;

import io.paxos.internal.model.Ballot;
import org.jspecify.annotations.Nullable;

/**
 * The state of a member that must survive a crash. Each write replaces the previous one.
 *
 * @param promised highest ballot promised or voted at, or {@link Ballot#NONE}
 * @param vote the last vote, or null
 */
public record Memory(Ballot promised, @Nullable Vote vote) {

    /** The state of a member that has never promised. */
    public static final Memory BLANK = new Memory(Ballot.NONE, null);

    Memory promise(Ballot ballot) {
        return new Memory(ballot, vote);
    }

    /**
     * Returns the state after a vote, which also promises the vote's ballot. One write stores both, so a crash cannot
     * separate them.
     */
    static Memory afterVote(Vote vote) {
        return new Memory(vote.ballot(), vote);
    }
}
