// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.model;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.model.FoundingId;

/** A state change that must survive a crash. The journal stores the records in the order that the core emits them. */
public sealed interface DurableRecord {

    /**
     * A promise to reject all lower ballots, in every slot.
     *
     * @param ballot the promised ballot
     * @param attempt the random id of the election attempt that asked for the promise; 0 if a vote raised the promise
     */
    record Promised(Ballot ballot, long attempt) implements DurableRecord {}

    /**
     * A vote: this member has accepted a value for a slot. The record also counts as a promise of the vote's ballot, so
     * a crash cannot keep the vote and lose the promise.
     */
    record Accepted(Proposal proposal) implements DurableRecord {}

    /**
     * A chosen (committed) value. This record is needed only if the journal has no readable {@link Accepted} record
     * from the ballot at which the value was chosen.
     */
    record Chosen(Proposal proposal) implements DurableRecord {}

    /**
     * Marks the known-chosen prefix (Raft: commit index). The journal holds the chosen value of each slot in it, except
     * for the {@link Trimmed} slots.
     *
     * @param slot the last slot of the prefix
     */
    record KnownChosen(long slot) implements DurableRecord {
        public KnownChosen {
            Slots.requireSlot(slot);
        }
    }

    /**
     * Marks the slots that a snapshot covers. The journal may delete their values.
     *
     * @param floor the last such slot
     */
    record Trimmed(long floor) implements DurableRecord {
        public Trimmed {
            Slots.requireSlot(floor);
        }
    }

    /**
     * The node started.
     *
     * @param boot from 1, one higher at each start
     */
    record Booted(long boot) implements DurableRecord {
        public Booted {
            checkArgument(boot >= 1, "boot: " + boot + " is below 1");
        }
    }

    /** This member has adopted a {@link Founding}: the cluster's id and initial membership. It never adopts another. */
    record FoundingAdopted(Founding founding) implements DurableRecord {}

    /** All voters have adopted the founding, so this member may take part in the protocol. */
    record FoundingActivated(FoundingId id) implements DurableRecord {}

    /**
     * The membership history has changed. This record precedes every {@link KnownChosen} and {@link Trimmed} record
     * that covers the change. It also precedes the first promise of a new voter. It must be durable before any later
     * record is.
     */
    record MembershipUpdated(MembershipHistory history) implements DurableRecord {}
}
