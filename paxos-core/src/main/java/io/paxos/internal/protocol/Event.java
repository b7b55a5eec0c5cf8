// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.model.Slots;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An input to a {@link Replica}. The <em>driver</em> is the code that runs the replica and does its I/O. */
public sealed interface Event {

    /**
     * A message arrived, possibly late, twice or out of order. The driver has already filtered out messages that are
     * meant for another cluster or log.
     *
     * @param from the sender, which may be the replica itself
     * @param message the received message
     */
    record MessageArrived(MemberId from, Message message) implements Event {}

    /**
     * A member has restarted. This event precedes the first message of its new process.
     *
     * @param peer the member, which still runs on the same data directory
     */
    record PeerStarted(MemberId peer) implements Event {}

    /**
     * The current time. The driver reports it at the start of each iteration in which time has advanced.
     *
     * @param nowMillis monotonic, non-negative time with an arbitrary origin
     */
    record TimeIsNow(long nowMillis) implements Event {
        public TimeIsNow {
            if (nowMillis < 0) {
                throw new IllegalArgumentException("time: " + nowMillis + " ms is negative");
            }
        }
    }

    /**
     * The journal can no longer read these chosen values.
     *
     * @param slots slots at or below the commit index
     */
    record ValuesUnknown(SlotRange slots) implements Event {}

    /** The journal has read the chosen value of a slot that {@link ValuesUnknown} reported. It needs no repair. */
    record ValueReadable(long slot) implements Event {}

    /**
     * This member's retained snapshots cover all slots up to {@code floor}, so the journal may delete their values.
     *
     * @param floor a slot at or below the commit index
     */
    record SnapshotTaken(long floor) implements Event {
        public SnapshotTaken {
            Slots.requirePrefix(floor);
        }
    }

    /**
     * The state machine was restored from another member's snapshot, or from a local one at startup. The snapshot is
     * durable on this node.
     *
     * @param slot the last slot that the snapshot covers
     * @param agreedTimeMillis the highest timestamp in the log up to that slot
     * @param history the membership history at that slot, or null if the initial membership had never changed
     * @param keepsLog whether the log is repaired instead of trimmed. The journal must list all slots between the
     *     known-chosen prefix and the snapshot as unknown, because their votes may not hold the chosen values
     */
    record SnapshotInstalled(
            long slot, long agreedTimeMillis, @Nullable MembershipHistory history, boolean keepsLog) implements Event {
        public SnapshotInstalled {
            Slots.requireSlot(slot);
        }
    }

    /**
     * Sessions attached to this node have submitted commands. The replica proposes them or forwards them to the leader.
     *
     * @param commands at least one command; sessions may interleave, but each session's commands are in order
     */
    record CommandsSubmitted(List<Command> commands) implements Event {
        public CommandsSubmitted {
            commands = List.copyOf(commands);
            checkArgument(!commands.isEmpty(), "commands submitted: none");
        }
    }

    /**
     * The time of the next session expiry, according to the applied log. Sessions expire by <em>agreed time</em>, which
     * is the highest timestamp in the log. So an idle leader proposes a {@link Command#tick() tick} at that time.
     *
     * @param agreedMillis agreed time; {@link Long#MAX_VALUE} if no session can expire
     */
    record NextExpiry(long agreedMillis) implements Event {}

    /**
     * The applied log holds a higher timestamp than {@link Replica#agreedTimeMillis}. A restarted replica knows only
     * the timestamp of its last chosen slot, and an earlier slot can hold a much higher one.
     */
    record TimeApplied(long agreedMillis) implements Event {}

    /**
     * Sets the time of day for the batches of the following steps. It has no effects.
     *
     * @param micros 0 for none. While it is negative, a leader proposes no commands
     */
    record TimestampIs(long micros) implements Event {}

    /** Sets whether this replica may create a founding, which it initially may. It has no effects. */
    record FoundingPermitted(boolean isPermitted) implements Event {}

    /** Sets the feature level of the following batches, except those of membership commands. It has no effects. */
    record FeatureLevelIs(int level) implements Event {}

    /**
     * Requests a read point (Raft: read index): the slot that must be applied before a linearizable read. The answer is
     * {@link Notice.ReadPointReady}. If no leader answers, there is no notice and the driver retries.
     *
     * @param nonce identifies the request; never reused
     * @param byLease if true, the replica answers in this step if it leads and holds a lease, and otherwise never
     */
    record ReadPointWanted(long nonce, boolean byLease) implements Event {}

    /**
     * The process was paused, for example by garbage collection. The next {@link TimeIsNow} omits most of the pause.
     */
    record PauseDetected() implements Event {}

    /** The link to or from this peer has a {@link Backlog}. The driver repeats the event while the backlog lasts. */
    record LinkBacklogged(NodeId peer) implements Event {}

    /**
     * The link to this peer is congested; see {@link Backlog}. The driver repeats the event while that lasts.
     *
     * @param delayMillisMax the longest time that a round trip may take now
     */
    record LinkCongested(NodeId peer, int delayMillisMax) implements Event {}

    /** The peer's process seems to have ended. The event may be false, late or missing; see {@link EarlyElection}. */
    record PeerEnded(NodeId peer) implements Event {}

    /**
     * The disk's health has changed. All flags are initially true, and the driver reports only changes.
     *
     * @param fitToLead if false, the replica transfers leadership, and leaves elections to the others
     * @param mayVote if false, the replica also stops promising, voting and catching up
     * @param keepsUp if false, a leader proposes in no new slots, because its disk or a future voter is behind
     */
    record HealthChanged(boolean fitToLead, boolean mayVote, boolean keepsUp) implements Event {}

    /** The state machine has fallen behind the log, or has caught up. It is initially current. */
    record ApplyPaceChanged(ApplyPace pace) implements Event {}

    /**
     * The application requests a leadership transfer. {@link Notice.TransferFinished} reports the outcome, even if this
     * replica does not lead.
     *
     * @param target the new leader, or null for the most up-to-date member
     */
    record TransferRequested(@Nullable NodeId target) implements Event {}

    /**
     * Requests a membership change. No replica stores the request, so the driver repeats it until the log shows the
     * outcome. {@link Notice.ChangeDeferred} reports why it has to wait.
     *
     * @param nonce identifies the request
     * @param next the requested membership
     * @param force whether to skip the checks that the new voters are reachable and caught up
     */
    record ChangeRequested(long nonce, Membership next, boolean force) implements Event {}

    /** No intact snapshot covers the trimmed part of the log. This holds until the next {@link SnapshotInstalled}. */
    record SnapshotLost() implements Event {}

    /** Requests a record of the commit index, even on a full disk. The journal reserves space for it. */
    record MarkWanted() implements Event {}

    /**
     * The applied log holds a newer membership history than the replica. This can happen only if an older release
     * committed membership commands without supporting them. In addition, the journal must have been unable to derive
     * the history from them at startup.
     */
    record MembershipApplied(MembershipHistory history) implements Event {}

    /** The node is about to close. A local reader gives up its lease, so that no write waits for its end. */
    record Closing() implements Event {}

    /** A witness has reached its limit, or has space again. Meanwhile a leader refuses the commands of applications. */
    record WitnessFull(boolean isFull) implements Event {}

    /** The smallest frame limit among the connections to the members has changed. See {@link MessageSizes}. */
    record FrameLimitChanged(int frameBytes) implements Event {}

    /**
     * Damaged slots may hide a {@link MembershipApplied}, or no longer do. The replica does not lead meanwhile.
     *
     * @param isUncertain initially false
     */
    record VotersUncertain(boolean isUncertain) implements Event {}

    /** The view of this replica's host has changed. A node without a host never gets this event. */
    record HostViewChanged(HostView view) implements Event {}

    /** Like {@link TimeIsNow}, but fires no timer and has no effects. */
    record ClockAdvanced(long nowMillis) implements Event {}

    /** The host allows one canvass. See {@link Replica#electionNeed}. */
    record ElectionPermitted() implements Event {}

    /** The applied log has skipped a command that was next in its session. The leader must accept its retry. */
    record CommandPostponed() implements Event {}
}
