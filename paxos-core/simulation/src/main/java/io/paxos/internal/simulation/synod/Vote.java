// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.synod;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Value;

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
