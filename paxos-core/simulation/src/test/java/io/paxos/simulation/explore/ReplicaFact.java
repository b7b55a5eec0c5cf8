// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.Value;
import io.paxos.model.MemberId;

/** A fact that an outside observer of the replicated log records permanently. */
sealed interface ReplicaFact {

    /** The member forced this vote to its disk. */
    record Voted(MemberId member, Proposal vote) implements ReplicaFact {}

    /** A member reported this value as chosen in the slot. */
    record Learnt(long slot, Value value) implements ReplicaFact {}

    /** The owner of the ballot started phase 1, with the voters of this slot. */
    record Prepared(Ballot ballot, long firstSlot) implements ReplicaFact {}

    /** The owner of the ballot made this proposal, possibly in a slot of its own known-chosen prefix. */
    record Proposed(Proposal proposal, boolean knownChosen) implements ReplicaFact {}
}
