// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.synod;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.model.Ballot;
import io.paxos.model.Value;

/**
 * An acceptor's vote for a value at a ballot.
 *
 * @param ballot never {@link Ballot#NONE}
 * @param value the accepted value
 */
public record Vote(Ballot ballot, Value value) {
    public Vote {
        checkArgument(!ballot.isNone(), "vote: ballot is none");
    }
}
