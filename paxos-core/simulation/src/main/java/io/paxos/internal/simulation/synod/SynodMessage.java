// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.synod;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Value;
import org.jspecify.annotations.Nullable;

/** The messages of single-decree Paxos. Every answer names the ballot of its request, so late answers are harmless. */
public sealed interface SynodMessage {

    /** Returns the ballot that the message refers to. */
    Ballot ballot();

    /** Phase 1a: asks the receiver to reject all lower ballots and to report its last vote. */
    record Prepare(Ballot ballot) implements SynodMessage {}

    /**
     * Phase 1b: promises the ballot and reports the last vote.
     *
     * @param ballot the ballot of the prepare
     * @param vote the sender's last vote, or null if it never voted
     */
    record Promise(Ballot ballot, @Nullable Vote vote) implements SynodMessage {}

    /** Phase 2a: asks the receiver to vote for the value at this ballot. */
    record Accept(Ballot ballot, Value value) implements SynodMessage {}

    /** Phase 2b: reports a durable vote. */
    record Accepted(Ballot ballot, Value value) implements SynodMessage {}

    /**
     * Reports that the sender has promised a higher ballot.
     *
     * @param ballot the ballot of the rejected prepare or accept
     * @param promised the sender's promise
     */
    record Rejected(Ballot ballot, Ballot promised) implements SynodMessage {}

    /** Reports a chosen value. It carries the value, so that the receiver cannot mistake an older vote for it. */
    record Chosen(Ballot ballot, Value value) implements SynodMessage {}
}
