// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.message.Message.ChangeAnswer;
import io.paxos.internal.message.Message.RefusalReason;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.model.FoundingId;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Output of a protocol step other than writes, messages and chosen slots.
 *
 * <p>A <em>founding</em> is the result of a cluster's bootstrap: its unique id and its initial membership. The
 * <em>known-chosen prefix</em> is the log up to the commit index.
 */
public sealed interface Notice {

    /**
     * The known leader has changed, or this replica has started or stopped taking commands.
     *
     * @param leader the leader's ballot, or {@link Ballot#NONE} if none is known
     * @param leadsHere whether this replica leads and takes commands; false during a leadership transfer
     */
    record LeaderChanged(Ballot leader, boolean leadsHere) implements Notice {}

    /**
     * This leader has started a leadership transfer and takes no more commands.
     *
     * @param ballot the leader's ballot
     */
    record TransferStarted(Ballot ballot) implements Notice {}

    /**
     * A leadership transfer has ended or could not start.
     *
     * @param target the node that was offered the leadership, or that the caller named as successor; otherwise
     *     {@link NodeId#NONE}
     * @param result the outcome
     */
    record TransferFinished(NodeId target, Result result) implements Notice {

        /** The outcome of a leadership transfer. */
        public enum Result {
            /** A higher ballot was promised; most likely the target's. */
            TAKEN,
            /** This replica resigned, because no member took over within an election timeout or the quorum was lost. */
            NOT_TAKEN,
            /** No suitable successor has answered recently. The replica continues to lead, unless it may not vote. */
            NO_SUCCESSOR,
            /** This replica is not the leader. */
            NOT_LEADING
        }
    }

    /**
     * This node or the leader refused commands that a session submitted here. The session resends them from
     * {@code firstSequence}, after a delay or when the leader changes.
     *
     * @param session the session of the commands
     * @param firstSequence sequence number of the first refused command
     * @param reason the reason for the refusal
     */
    record CommandsRefused(SessionId session, long firstSequence, RefusalReason reason) implements Notice {

        /** Returns the notices that refuse all these commands: one for each session. */
        public static List<CommandsRefused> ofAll(List<Command> commands, RefusalReason reason) {
            Map<SessionId, CommandsRefused> notices = new LinkedHashMap<>();
            for (Command command : commands) {
                notices.computeIfAbsent(
                        command.session(), session -> new CommandsRefused(session, command.sequence(), reason));
            }
            return List.copyOf(notices.values());
        }
    }

    /**
     * A read point is available. The slots up to it contain every command that completed before the request.
     *
     * @param nonce the nonce of the {@link Event.ReadPointWanted}
     * @param point the slot to apply before reading; may be above or below this replica's known-chosen prefix
     * @param leaseEndMillis when the lease that justifies the point ends, in the core's time; 0 without a lease
     */
    record ReadPointReady(long nonce, long point, long leaseEndMillis) implements Notice {}

    /**
     * A local reader has a read point. A read also needs each of the proposals that could change its answer.
     *
     * @param nonce the nonce of the {@link Event.ReadPointWanted}
     * @param point the slot to apply before reading; it may never be chosen
     * @param inFlight the proposals of the next slots, in order
     * @param leaseEndMillis when the lease ends, in the core's time
     */
    record LocalReadPoint(long nonce, long point, List<Proposal> inFlight, long leaseEndMillis) implements Notice {}

    /** A witness nears its limit, is full, or lacks log. The text is for the operator. */
    record WitnessProblem(String text) implements Notice {}

    /** This local reader has got or lost its lease. */
    record ReaderLeaseChanged(boolean isHeld) implements Notice {}

    /** The grants for this local reader use up more than half of the lease before they arrive. */
    record ReaderGrantsAreSlow(long delayMillis) implements Notice {}

    /**
     * A local reader delays the writes of this leader, and loses its lease.
     *
     * @param waitMillis for how long it gets no new one
     */
    record ReaderIsLate(NodeId reader, long waitMillis) implements Notice {}

    /**
     * The driver must read chosen values from the journal and send them in a {@code CatchUpPage}. The core keeps no
     * values of the known-chosen prefix.
     *
     * @param to the requesting node
     * @param nonce the nonce of the request
     * @param slots the slots to read, all known chosen
     */
    record CatchUpRead(NodeId to, long nonce, SlotRange slots) implements Notice {}

    /**
     * This replica needs a snapshot, because the member that it asked has trimmed the missing values from its log.
     *
     * @param from a member that has a snapshot
     * @param floor the snapshot covers at least the slots up to this one
     */
    record SnapshotNeeded(NodeId from, long floor) implements Notice {}

    /**
     * A chosen value that the journal had lost was fetched and is written again.
     *
     * @param slot the repaired slot
     * @param from the member that supplied the value
     */
    record ValueRepaired(long slot, MemberId from) implements Notice {}

    /**
     * The bootstrap is complete: this replica votes from now on.
     *
     * @param id the founding
     */
    record FoundingActivated(FoundingId id) implements Notice {}

    /**
     * This replica has joined a running cluster with an empty directory. Only a membership change gives it a vote.
     *
     * @param id the founding
     */
    record FollowsWithoutVote(FoundingId id) implements Notice {}

    /**
     * This replica has joined a cluster as a learner.
     *
     * @param id the founding
     */
    record FollowsAsLearner(FoundingId id) implements Notice {}

    /**
     * The node must stop, because of a founding conflict, a configuration mismatch or a restored directory.
     *
     * @param reason a message for the operator
     * @param isCopy whether the directory was restored from a copy, so that it must not start again
     */
    record MustStop(String reason, boolean isCopy) implements Notice {

        /** Creates a stop that allows a later start. */
        public MustStop(String reason) {
            this(reason, false);
        }
    }

    /**
     * A member refuses this replica, because that member's founding does not include the replica. The replica keeps
     * waiting, without a vote.
     *
     * @param by the member that refuses
     * @param founding the founding of that member
     * @param membership that member's membership, if it differs from the configured one. Otherwise null, and this
     *     replica's directory was probably wiped
     */
    record Refused(
            MemberId by, FoundingId founding, @Nullable Membership membership) implements Notice {}

    /** A node with automatic joins cannot found a cluster for this reason. It keeps asking the other members. */
    record FoundingBlocked(String reason) implements Notice {}

    /** The known-chosen prefix or an installed snapshot has changed the membership history. */
    record MembershipChanged(MembershipHistory history) implements Notice {}

    /** A requested membership change has to wait. It may still take effect. */
    record ChangeDeferred(ChangeAnswer answer) implements Notice {}
}
