// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.message;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Slots;
import io.paxos.model.Incarnation;

/**
 * The state of one replica, as its host reports it in a {@link Message.Beat}. Safety never depends on a claim.
 *
 * @param state what the replica does
 * @param incarnation the replica's directory
 * @param ballot the replica's promise. It is {@link Ballot#NONE} if the replica owns that ballot, but neither collects
 *     promises nor leads with a quorum
 * @param knownChosen the commit index of an idle replica, and otherwise 0
 */
public record Claim(State state, Incarnation incarnation, Ballot ballot, long knownChosen) {
    /** The claim of a replica that has ended, hangs, or has no vote. */
    public static final Claim NONE = new Claim(State.ABSENT, new Incarnation(0), Ballot.NONE, 0);

    /** What a replica does. */
    public enum State {
        /** It does not run as a voter. */
        ABSENT(0),
        /** It runs, but cannot vote, for example because its disk is full. */
        SUSPENDED(1),
        /** It votes, and needs heartbeats. */
        ACTIVE(2),
        /** It has no work, and leads or follows at the ballot. Without a ballot, it is dormant. */
        IDLE(3),
        /** It votes, and waits until its host allows its first canvass. */
        QUEUED(4);

        final int code;

        State(int code) {
            this.code = code;
        }
    }

    /** The claim of the sender's replica of a group. */
    public record OfGroup(int group, Claim claim) {
        public OfGroup {
            if (group < 0) {
                throw new IllegalArgumentException("claim: group " + group + " is negative");
            }
        }
    }

    public Claim {
        Slots.requirePrefix(knownChosen);
    }

    /** Returns whether the replica is closed for lack of use. It then follows no ballot, and starts on demand. */
    public boolean isDormant() {
        return state == State.IDLE && ballot.isNone();
    }

    /** Returns whether the replica votes, and has work or lacks a leader. */
    public boolean isActive() {
        return state == State.ACTIVE || state == State.QUEUED;
    }

    /** Returns whether the replica answers prepares and accepts. */
    public boolean votes() {
        return state == State.ACTIVE || state == State.IDLE || state == State.QUEUED;
    }
}
