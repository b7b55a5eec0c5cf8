// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.trace;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.Proposal;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An event of a simulated run. Times are microseconds of virtual time since the start of the run.
 *
 * <p>The simulator observes nodes from outside. Only {@link Measured} comes from querying a node.
 */
public sealed interface TraceEvent {

    /** Returns the virtual time of the event, in microseconds. */
    long atMicros();

    /** Returns the kind of this event. The simulator's checks subscribe to events by kind. */
    default Kind kind() {
        return Kind.BY_TYPE.get(getClass());
    }

    /** One constant per event type. */
    enum Kind {
        RUN_BEGAN(RunBegan.class),
        STARTED(Started.class),
        START_REFUSED(StartRefused.class),
        STOPPED(Stopped.class),
        CRASHED(Crashed.class),
        PAUSED(Paused.class),
        CLOCK_JUMPED(ClockJumped.class),
        DISK_FAULT(DiskFault.class),
        LOST_FOR_GOOD(LostForGood.class),
        MESSAGE_SENT(MessageSent.class),
        MESSAGE_DELIVERED(MessageDelivered.class),
        MESSAGE_DROPPED(MessageDropped.class),
        PARTITION_BEGAN(PartitionBegan.class),
        PARTITION_ENDED(PartitionEnded.class),
        LEADER_CHANGED(LeaderChanged.class),
        FORCED(Forced.class),
        CHOSEN(Chosen.class),
        APPLIED(Applied.class),
        EXECUTED(Executed.class),
        RESTORED(Restored.class),
        CLIENT_INVOKED(ClientInvoked.class),
        CLIENT_ANSWERED(ClientAnswered.class),
        SESSION_COMMANDED(SessionCommanded.class),
        SESSION_ANSWERED(SessionAnswered.class),
        MEASURED(Measured.class),
        FAULTS_ENDED(FaultsEnded.class),
        RUN_ENDED(RunEnded.class),
        MEMBERSHIP_CHANGED(MembershipChanged.class),
        CHANGE_REQUESTED(ChangeRequested.class),
        CHANGE_ANSWERED(ChangeAnswered.class);

        private static final ClassValue<Kind> BY_TYPE = new ClassValue<>() {
            @Override
            protected Kind computeValue(Class<?> type) {
                return Stream.of(values())
                        .filter(kind -> kind.type == type)
                        .findAny()
                        .orElseThrow();
            }
        };

        private final Class<? extends TraceEvent> type;

        Kind(Class<? extends TraceEvent> type) {
            this.type = type;
        }
    }

    // ---- the run --------------------------------------------------------------------------------------------

    /**
     * The run began.
     *
     * @param membership the initial membership; it does not name the spare nodes that a later change can add
     * @param electionTimeoutMaxMillis the longest election timeout; deadlines for progress are multiples of it
     * @param bounds the configured limits of the nodes
     */
    record RunBegan(long atMicros, Membership membership, long electionTimeoutMaxMillis, Bounds bounds)
            implements TraceEvent {}

    /**
     * The limits of each node.
     *
     * @param inFlightSlotsMax slots that a leader has proposed but not yet committed
     * @param pendingBytesMax bytes of commands that wait at a leader
     * @param submittedCommandsMax unanswered commands of local callers
     * @param submittedBytesMax bytes of those commands
     * @param inboxBytesMax bytes of frames that wait at a node
     * @param frameBytesMax bytes of one frame
     * @param snapshotBytesMax bytes of received snapshot pieces that are not yet stored
     */
    record Bounds(
            int inFlightSlotsMax,
            long pendingBytesMax,
            int submittedCommandsMax,
            long submittedBytesMax,
            long inboxBytesMax,
            int frameBytesMax,
            long snapshotBytesMax) {}

    /** Fault injection ended. All links work. Every node is running or starting, unless it is {@link LostForGood}. */
    record FaultsEnded(long atMicros) implements TraceEvent {}

    /**
     * The run ended. If all nodes restart at the end, this event occurs before and after the restart.
     *
     * @param live the nodes that must agree
     */
    record RunEnded(long atMicros, List<NodeId> live) implements TraceEvent {
        public RunEnded {
            live = List.copyOf(live);
        }
    }

    // ---- processes and disks --------------------------------------------------------------------------------

    /**
     * A node opened its directory and started.
     *
     * @param remembered the state that it recovered from its journal
     */
    record Started(long atMicros, DurableState remembered) implements TraceEvent {
        public MemberId member() {
            return remembered.self();
        }
    }

    /** A node refused to start. */
    record StartRefused(long atMicros, NodeId node, String reason) implements TraceEvent {}

    /**
     * A node stopped itself.
     *
     * @param hasCause whether an injected fault explains the stop; false indicates a bug
     */
    record Stopped(long atMicros, NodeId node, String reason, boolean hasCause) implements TraceEvent {}

    /**
     * A node was killed.
     *
     * @param powerLost whether the power failed too, so that bytes without an fsync may be lost
     */
    record Crashed(long atMicros, NodeId node, boolean powerLost) implements TraceEvent {}

    /** A process was suspended until the given time. */
    record Paused(long atMicros, NodeId node, long untilMicros) implements TraceEvent {}

    /** A node's clock jumped forward. */
    record ClockJumped(long atMicros, NodeId node, long byMillis) implements TraceEvent {}

    /** The simulator injected a fault into a node's disk. */
    record DiskFault(long atMicros, NodeId node, Harm harm, String detail) implements TraceEvent {}

    /** The kinds of disk faults. */
    enum Harm {
        SLOW,
        FORCE_FAILS,
        WRITE_FAILS,
        FULL,
        READ_FAILS,
        BIT_FLIPPED,
        SECTOR_LOST,
        WIPED,
        ROLLED_BACK,
        SNAPSHOTS_DAMAGED
    }

    /** A node left the run, because its directory is unusable. An operator may bring it back with a new directory. */
    record LostForGood(long atMicros, NodeId node) implements TraceEvent {}

    // ---- the network ----------------------------------------------------------------------------------------

    /**
     * A node sent a message. The network can deliver it never, once or several times.
     *
     * @param id identifies the message, from 1
     * @param bytes the size of its frame
     */
    record MessageSent(long atMicros, long id, NodeId from, NodeId to, Message message, int bytes)
            implements TraceEvent {}

    /** A message reached a running node. */
    record MessageDelivered(long atMicros, long id, NodeId from, NodeId to, Message message) implements TraceEvent {}

    /** One copy of a message was dropped. */
    record MessageDropped(long atMicros, long id, NodeId from, NodeId to, Message message, Loss loss)
            implements TraceEvent {}

    /** The reasons for dropping a message. */
    enum Loss {
        /** The network lost it at random. */
        LOST,
        /** The link was cut in this direction. */
        CUT,
        /** The link's queue was full. */
        LINK_FULL,
        /** The receiver was not running. */
        RECEIVER_DOWN,
        /** The receiver's inbox was full. */
        INBOX_FULL
    }

    /**
     * One direction between two nodes.
     *
     * @param from sender
     * @param to receiver
     */
    record Link(NodeId from, NodeId to) {
        @Override
        public String toString() {
            return from + ">" + to;
        }
    }

    /**
     * A partition cut some links.
     *
     * @param id matches the later {@link PartitionEnded}
     * @param shape a short name for its topology
     */
    record PartitionBegan(long atMicros, long id, String shape, List<Link> cut) implements TraceEvent {
        public PartitionBegan {
            cut = List.copyOf(cut);
        }
    }

    /** A partition ended. Its links work again unless another partition cuts them. */
    record PartitionEnded(long atMicros, long id) implements TraceEvent {}

    // ---- consensus ------------------------------------------------------------------------------------------

    /** A node's view of the leader changed. {@link Ballot#NONE} means that it knows no leader. */
    record LeaderChanged(long atMicros, NodeId node, Ballot leader, boolean leadsHere) implements TraceEvent {}

    /** These journal records of a node became durable, after all its earlier records. */
    record Forced(long atMicros, MemberId member, List<DurableRecord> records) implements TraceEvent {}

    /** The durable votes for a proposal reached a phase-2 quorum, so it is chosen (committed). */
    record Chosen(long atMicros, Proposal proposal) implements TraceEvent {}

    /**
     * A node passed a chosen slot to its state machine.
     *
     * @param boot counts the starts of the node with its current directory
     * @param chain a hash of all slots up to this one
     */
    record Applied(long atMicros, NodeId node, long boot, Proposal proposal, long chain) implements TraceEvent {}

    /**
     * A client's operation took effect in a node's state machine.
     *
     * @param boot counts the starts of the node with its current directory
     * @param operation the operation's number in the run
     * @param position the operation's position in the log
     * @param resultChecksum the checksum of the operation's result
     */
    record Executed(long atMicros, NodeId node, long boot, long operation, Position position, int resultChecksum)
            implements TraceEvent {}

    /**
     * A node restored a snapshot, at its start or to catch up.
     *
     * @param boot counts the starts of the node with its current directory
     * @param slot the last slot in the snapshot
     * @param chain the value of {@link Applied#chain} at that slot
     */
    record Restored(long atMicros, NodeId node, long boot, long slot, long chain) implements TraceEvent {}

    /** A sample of a node's queue sizes. */
    record Measured(
            long atMicros,
            NodeId node,
            int inFlightSlots,
            long pendingBytes,
            int submittedCommands,
            long submittedBytes,
            long inboxBytes,
            long snapshotBytes)
            implements TraceEvent {}

    // ---- clients --------------------------------------------------------------------------------------------

    /**
     * A client submitted an operation to a node.
     *
     * @param operation the operation's number in the run, from 1
     * @param input the operation, in the form that the linearizability check uses
     */
    record ClientInvoked(long atMicros, long operation, int client, NodeId node, Object input) implements TraceEvent {}

    /**
     * A client received the outcome of an operation.
     *
     * @param answer the kind of outcome
     * @param output the decoded result, or the reason why there is none
     */
    record ClientAnswered(long atMicros, long operation, int client, NodeId node, Answer answer, Object output)
            implements TraceEvent {}

    /**
     * A node forwarded a remote client's operation for the first time. All retries carry the same sequence number.
     *
     * @param session the client's session
     * @param sequence the command's number in the session; at least 2, because command 1 opens the session
     * @param operation the operation's number in the run
     */
    record SessionCommanded(long atMicros, SessionId session, long sequence, long operation) implements TraceEvent {}

    /**
     * A node reported the result of an applied command, for the first time or after a retry.
     *
     * @param session the client's session
     * @param sequence the command's number in the session
     * @param position its position in the log; null if no longer stored
     * @param resultChecksum the checksum of its result; null if no longer stored
     */
    record SessionAnswered(
            long atMicros,
            NodeId node,
            SessionId session,
            long sequence,
            @Nullable Position position,
            @Nullable Integer resultChecksum)
            implements TraceEvent {}

    /** The outcomes of an operation, as its client sees them. */
    enum Answer {
        /** The operation took effect. */
        DONE,
        /** The operation can never take effect. */
        REFUSED,
        /** The operation may have taken effect, or may do so later. */
        UNKNOWN
    }

    // ---- membership -----------------------------------------------------------------------------------------

    /**
     * A chosen command enabled membership changes, changed the membership or completed a change. All earlier slots are
     * chosen too. The simulator derives this event from the nodes' durable votes.
     */
    record MembershipChanged(long atMicros, MembershipHistory history) implements TraceEvent {}

    /**
     * An operator asked a node for a membership change.
     *
     * @param change the change's number in the run, from 1; a repeated request has the same number
     * @param base the membership that the operator edited
     * @param wanted the intended result. If a new voter loses its data directory meanwhile, the actual result may name
     *     another incarnation (directory id) for that voter
     * @param forced whether the leader skips its checks of the new voters
     */
    record ChangeRequested(long atMicros, long change, NodeId node, Membership base, Membership wanted, boolean forced)
            implements TraceEvent {

        /** Returns whether the membership is the intended result, whatever the incarnations of the new voters. */
        public boolean isMetBy(Membership result) {
            return result.version() == wanted.version()
                    && FoundingPlan.of(wanted).matches(result)
                    && keptVoters(result).equals(keptVoters(wanted));
        }

        private List<MemberId> keptVoters(Membership membership) {
            return membership.voters().stream().filter(base::isVoter).toList();
        }
    }

    /**
     * An operator received the outcome of a {@link ChangeRequested}.
     *
     * @param detail a human-readable description of the outcome
     */
    record ChangeAnswered(long atMicros, long change, NodeId node, Answer answer, String detail)
            implements TraceEvent {}
}
