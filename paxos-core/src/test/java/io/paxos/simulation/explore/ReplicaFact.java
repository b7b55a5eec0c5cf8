// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import io.paxos.model.MemberId;
import io.paxos.model.Proposal;
import io.paxos.model.Value;

/** A fact that an outside observer of the replicated log records permanently. */
sealed interface ReplicaFact {

    /** The member forced this vote to its disk. */
    record Voted(MemberId member, Proposal vote) implements ReplicaFact {}

    /** A member reported this value as chosen in the slot. */
    record Learnt(long slot, Value value) implements ReplicaFact {}
}
