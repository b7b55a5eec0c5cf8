// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.model.Incarnation;
import io.paxos.model.NodeId;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * One member, as the reporting node sees it. The leader knows the progress of every member, and other nodes may not.
 *
 * @param node the member's id
 * @param incarnation the random id of the data directory with which the member may vote; empty for a learner
 * @param role the member's role
 * @param address the address for other members as {@code host:port}, from the log, or else the newest one at which
 *     a member has reached it
 * @param clientAddress the address for clients, if the log contains one
 * @param reachable whether the transport reaches a process with this id; true for the reporting node
 * @param knownChosen the member has reported that it knows all slots up to this one as chosen
 * @param lagSlots the number of later slots that are known to be chosen
 * @param silentMillis the age of the member's last report
 * @param snapshotPercent the progress of a snapshot that the member fetches, from 0 to 100
 * @param hasLostVote whether the member is a voter, but the reachable process with its id runs on another data
 *     directory. The process counts in no quorum until a membership change replaces the voter
 * @param release the {@link StateMachine#release} that the member last reported; empty if it has not answered since the
 *     reporting node or the member started, or runs an older version of this library
 */
public record MemberStatus(
        NodeId node,
        Optional<Incarnation> incarnation,
        Role role,
        Optional<String> address,
        Optional<String> clientAddress,
        boolean reachable,
        OptionalLong knownChosen,
        OptionalLong lagSlots,
        OptionalLong silentMillis,
        OptionalInt snapshotPercent,
        boolean hasLostVote,
        OptionalInt release) {

    /** Returns whether the member is a voter that stores the log, but no state. */
    public boolean isWitness() {
        return incarnation.filter(Incarnation::isWitness).isPresent();
    }

    /** Creates the status of a member whose release is unknown. */
    public MemberStatus(
            NodeId node,
            Optional<Incarnation> incarnation,
            Role role,
            Optional<String> address,
            Optional<String> clientAddress,
            boolean reachable,
            OptionalLong knownChosen,
            OptionalLong lagSlots,
            OptionalLong silentMillis,
            OptionalInt snapshotPercent,
            boolean hasLostVote) {
        this(
                node,
                incarnation,
                role,
                address,
                clientAddress,
                reachable,
                knownChosen,
                lagSlots,
                silentMillis,
                snapshotPercent,
                hasLostVote,
                OptionalInt.empty());
    }

    /** Creates the status of a member that has not lost its vote. */
    public MemberStatus(
            NodeId node,
            Optional<Incarnation> incarnation,
            Role role,
            Optional<String> address,
            Optional<String> clientAddress,
            boolean reachable,
            OptionalLong knownChosen,
            OptionalLong lagSlots,
            OptionalLong silentMillis,
            OptionalInt snapshotPercent) {
        this(
                node,
                incarnation,
                role,
                address,
                clientAddress,
                reachable,
                knownChosen,
                lagSlots,
                silentMillis,
                snapshotPercent,
                false);
    }

    /** The role of a member. */
    public enum Role {
        /** Takes part in quorums. */
        VOTER,
        /** Applies the log without a vote. */
        LEARNER,
        /** Belongs only to the previous membership. Keep it running until the change is complete. */
        LEAVING
    }
}
