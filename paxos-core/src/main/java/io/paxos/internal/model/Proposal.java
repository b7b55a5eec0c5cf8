// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.model;

/**
 * A value for a slot at a ballot. Represents a request for votes, a vote or a chosen value.
 *
 * @param slot the position in the log (Raft: index), from 1
 * @param ballot never {@link Ballot#NONE}
 * @param value the proposed content of the slot
 */
public record Proposal(long slot, Ballot ballot, Value value) {

    public Proposal {
        Slots.requireSlot(slot);
        if (ballot.isNone()) {
            throw new IllegalArgumentException("proposal for slot " + slot + ": ballot is none");
        }
    }
}
