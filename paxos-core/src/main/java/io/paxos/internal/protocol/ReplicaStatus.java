// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.model.Ballot;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import java.util.List;

/**
 * The status of a replica, for monitoring and logs. The protocol never reads it.
 *
 * @param role the current role
 * @param founding the unique id from the cluster's bootstrap (founding); {@link FoundingId#NONE} until it is stored
 * @param waitingFor during the founding, the nodes whose first message or confirmation is missing; on a non-voter, the
 *     voters until one has answered
 * @param promised the highest promised ballot
 * @param leader the ballot of the leader, which may be this replica; {@link Ballot#NONE} if unknown
 * @param knownChosen the slot up to which all chosen values are known (Raft: commit index)
 * @param highestVote the highest slot with a vote, and at least {@code knownChosen}
 * @param voteBytes the total size of the votes above {@code knownChosen}
 * @param inFlightSlots the number of slots that this leader has proposed and that are not yet chosen
 * @param pendingBytes the size of the commands that wait at this leader for a slot
 * @param unknownSlot the lowest damaged slot that stalls this member, or 0. Either its chosen value awaits repair, or
 *     it blocks phase 1 because too many members have lost their votes
 * @param highestReported the highest slot that any member reported as chosen, and at least {@code knownChosen}
 * @param learners the reported progress of each learner; empty on non-voters
 */
public record ReplicaStatus(
        Role role,
        FoundingId founding,
        List<NodeId> waitingFor,
        Ballot promised,
        Ballot leader,
        long knownChosen,
        long highestVote,
        long voteBytes,
        int inFlightSlots,
        long pendingBytes,
        long unknownSlot,
        long highestReported,
        List<LearnerProgress> learners) {

    /**
     * A learner's progress, as a voter sees it.
     *
     * @param node the learner
     * @param knownChosen its last reported commit index; 0 if it has not reported since this replica started
     * @param silentMillis the age of that report, or -1 if there is none
     */
    public record LearnerProgress(NodeId node, long knownChosen, long silentMillis) {}

    /**
     * The role of a replica.
     * <pre>
     * role                   votes  commands   next role
     * FOUNDING               no     refuses    FOLLOWER when the activation is durable
     * FOLLOWER               yes    forwards   CANVASSING after an election timeout; PREPARING on a leadership offer
     * CANVASSING             yes    forwards   PREPARING when a quorum agrees; FOLLOWER on a leader or a candidate
     * PREPARING              yes    refuses    RECOVERING when a quorum promises; FOLLOWER on rejection or timeout
     * RECOVERING             yes    accepts    LEADING when the inherited slots and one new slot are chosen
     * LEADING                yes    accepts    FOLLOWER on a higher ballot or a lost quorum; HANDING_OVER when a
     *                                          transfer starts; PREPARING on a higher promise that has no leader
     * HANDING_OVER           yes    refuses    FOLLOWER on takeover or timeout; the previous role without a successor
     * FOLLOWER_WITHOUT_VOTE  no     forwards   FOLLOWER, LEARNER or REMOVED, by a membership change
     * LEARNER                no     forwards   FOLLOWER or REMOVED, by a membership change
     * REMOVED                no     no-ops     LEARNER if its node is added again
     * </pre>
     *
     * <p>{@code RECOVERING} also has the transitions of {@code LEADING}. A role that forwards commands refuses them
     * while it knows no leader. A replica with a full disk does not vote in any role. A voter becomes {@code LEARNER}
     * or {@code REMOVED} when the change that takes its vote is complete.
     */
    public enum Role {
        /** Waits for the activation, the last step of the cluster's bootstrap. Neither promises nor votes. */
        FOUNDING,
        /** Follows a leader, or waits for one. */
        FOLLOWER,
        /** Asks whether the other voters would promise (Raft: pre-vote). */
        CANVASSING,
        /** Requests promises in phase 1 (Raft: candidate). */
        PREPARING,
        /** Is elected, and completes the slots that earlier leaders left open. */
        RECOVERING,
        /** Leads and takes commands. */
        LEADING,
        /** Still leads, takes no commands, and waits for its successor. */
        HANDING_OVER,
        /** Applies chosen values without a vote, because its directory is new to the cluster. */
        FOLLOWER_WITHOUT_VOTE,
        /** Applies chosen values but never votes, because the membership lists it as a learner. */
        LEARNER,
        /** Is not a member, because a completed change has removed it. Still serves chosen values. */
        REMOVED
    }

    public ReplicaStatus {
        waitingFor = List.copyOf(waitingFor);
        learners = List.copyOf(learners);
    }
}
