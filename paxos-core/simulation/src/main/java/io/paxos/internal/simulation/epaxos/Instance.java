// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.epaxos;

import org.jspecify.annotations.Nullable;

/**
 * One replica's durable state of an instance. Ballot 0 belongs to the coordinator.
 *
 * @param promised the replica refuses lower ballots
 * @param acceptedAt the ballot of an accepted proposal
 * @param proposal meaningless while the phase is {@code UNKNOWN}
 * @param original what the coordinator has proposed first, or null if this replica does not know it
 */
public record Instance(
        Phase phase,
        int promised,
        int acceptedAt,
        Proposal proposal,
        @Nullable Proposal original) {

    /** How far an instance has come on one replica. */
    public enum Phase {
        UNKNOWN,
        PRE_ACCEPTED,
        ACCEPTED,
        COMMITTED
    }

    static Instance preAccepted(Proposal original, InstanceSet known) {
        return new Instance(Phase.PRE_ACCEPTED, 0, 0, original.withDependencies(known), original);
    }

    Instance withPromise(int ballot) {
        return new Instance(phase, ballot, acceptedAt, proposal, original);
    }

    Instance withOriginal(Proposal first) {
        return new Instance(phase, promised, acceptedAt, proposal, first);
    }

    Instance accepted(int ballot, Proposal value) {
        return new Instance(Phase.ACCEPTED, ballot, ballot, value, original);
    }

    Instance committed(Proposal value) {
        return new Instance(Phase.COMMITTED, promised, acceptedAt, value, original);
    }

    public boolean isCommitted() {
        return phase == Phase.COMMITTED;
    }

    /** Returns whether this replica may belong to a fast quorum. */
    boolean supportsFastPath() {
        return phase == Phase.PRE_ACCEPTED && proposal.equals(original);
    }
}
