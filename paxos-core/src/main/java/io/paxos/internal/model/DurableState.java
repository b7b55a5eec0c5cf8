// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.model;

import io.paxos.model.MemberId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state that a member recovers from its {@link DurableRecord}s at startup.
 *
 * @param self the node id and the identity (incarnation) of its directory
 * @param boot the number of this start, from 1; already durable
 * @param founding the cluster's id and initial membership; null if this member has not stored (adopted) them yet
 * @param activated whether this member knows that all voters have adopted the founding
 * @param promised the highest ballot (Raft: term) promised or accepted, or {@link Ballot#NONE}
 * @param attempt the nonce of the prepare message that caused the promise; 0 if an accept message caused it, or if
 *     there is no promise
 * @param floor the slot up to which a snapshot replaces the log, or 0
 * @param knownChosen the last recorded commit index, or 0. The journal holds all chosen values above the floor up to
 *     this slot, except those in {@code unknown}
 * @param lastChosenTimeMillis the timestamp of the batch in slot {@code knownChosen}, or 0
 * @param votes the last accepted proposal in each slot above {@code knownChosen} that has one, in slot order
 * @param chosen the values recorded as chosen above {@code knownChosen}, in slot order
 * @param unknown damaged slots above the floor, in order. A slot up to {@code knownChosen} has lost its chosen value. A
 *     higher slot may have lost a vote, and is absent from {@code votes}
 * @param voteless whether the directory was formatted to join a running cluster, and has never had a vote
 * @param history the stored membership history, or null if the initial membership has never changed. After a crash it
 *     may cover slots above {@code knownChosen}
 */
public record DurableState(
        MemberId self,
        long boot,
        @Nullable Founding founding,
        boolean activated,
        Ballot promised,
        long attempt,
        long floor,
        long knownChosen,
        long lastChosenTimeMillis,
        List<Proposal> votes,
        List<Proposal> chosen,
        List<SlotRange> unknown,
        boolean voteless,
        @Nullable MembershipHistory history) {

    public DurableState {
        if (self.isNone() || boot < 1) {
            throw new IllegalArgumentException("durable state: self " + self + " or boot " + boot + " is out of range");
        }
        if (activated && founding == null) {
            throw new IllegalArgumentException("durable state: activated without a founding");
        }
        votes = List.copyOf(votes);
        chosen = List.copyOf(chosen);
        unknown = List.copyOf(unknown);
        if (voteless && (!promised.isNone() || !votes.isEmpty())) {
            throw new IllegalArgumentException(
                    "durable state: voteless, but with promise " + promised + " and votes " + votes);
        }
    }

    /** Creates a state without a stored membership history. */
    public DurableState(
            MemberId self,
            long boot,
            @Nullable Founding founding,
            boolean activated,
            Ballot promised,
            long attempt,
            long floor,
            long knownChosen,
            long lastChosenTimeMillis,
            List<Proposal> votes,
            List<Proposal> chosen,
            List<SlotRange> unknown,
            boolean voteless) {
        this(
                self,
                boot,
                founding,
                activated,
                promised,
                attempt,
                floor,
                knownChosen,
                lastChosenTimeMillis,
                votes,
                chosen,
                unknown,
                voteless,
                null);
    }

    /** Creates a state with {@code voteless} set to false. */
    public DurableState(
            MemberId self,
            long boot,
            @Nullable Founding founding,
            boolean activated,
            Ballot promised,
            long attempt,
            long floor,
            long knownChosen,
            long lastChosenTimeMillis,
            List<Proposal> votes,
            List<Proposal> chosen,
            List<SlotRange> unknown) {
        this(
                self,
                boot,
                founding,
                activated,
                promised,
                attempt,
                floor,
                knownChosen,
                lastChosenTimeMillis,
                votes,
                chosen,
                unknown,
                false);
    }

    /** Returns the state of a newly formatted directory. */
    public static DurableState fresh(MemberId self) {
        return new DurableState(self, 1, null, false, Ballot.NONE, 0, 0, 0, 0, List.of(), List.of(), List.of());
    }
}
