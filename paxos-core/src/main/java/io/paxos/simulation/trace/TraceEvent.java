// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.trace;

import io.paxos.message.Message;
import io.paxos.model.Ballot;
import io.paxos.model.DurableRecord;
import io.paxos.model.DurableState;
import io.paxos.model.FoundingPlan;
import io.paxos.model.MemberId;
import io.paxos.model.Membership;
import io.paxos.model.MembershipHistory;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.model.Proposal;
import io.paxos.model.SessionId;
import java.util.List;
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
    Kind kind();

    /** One constant per event type. */
    enum Kind {
        RUN_BEGAN,
        STARTED,
        START_REFUSED,
        STOPPED,
        CRASHED,
        PAUSED,
        CLOCK_JUMPED,
        DISK_FAULT,
        LOST_FOR_GOOD,
        MESSAGE_SENT,
        MESSAGE_DELIVERED,
        MESSAGE_DROPPED,
        PARTITION_BEGAN,
        PARTITION_ENDED,
        LEADER_CHANGED,
        FORCED,
        CHOSEN,
        APPLIED,
        EXECUTED,
        RESTORED,
        CLIENT_INVOKED,
        CLIENT_ANSWERED,
        SESSION_COMMANDED,
        SESSION_ANSWERED,
        MEASURED,
        FAULTS_ENDED,
        RUN_ENDED,
        MEMBERSHIP_CHANGED,
        CHANGE_REQUESTED,
        CHANGE_ANSWERED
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
            implements TraceEvent {
        @Override
        public Kind kind() {
            return Kind.RUN_BEGAN;
        }
    }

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
    record FaultsEnded(long atMicros) implements TraceEvent {
        @Override
        public Kind kind() {
            return Kind.FAULTS_ENDED;
        }
    }

    /**
     * The run ended. If all nodes restart at the end, this event occurs before and after the restart.
     *
     * @param live the nodes that must agree
     */
    record RunEnded(long atMicros, List<NodeId> live) implements TraceEvent {
        public RunEnded {
            live = List.copyOf(live);
        }

        @Override
        public Kind kind() {
            return Kind.RUN_ENDED;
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

        @Override
        public Kind kind() {
            return Kind.STARTED;
        }
    }

    /** A node refused to start. */
    record StartRefused(long atMicros, NodeId node, String reason) implements TraceEvent {
        @Override
        public Kind kind() {
            return Kind.START_REFUSED;
        }
    }

    /**
     * A node stopped itself.
     *
     * @param hasCause whether an injected fault explains the stop; false indicates a bug
     */
    record Stopped(long atMicros, NodeId node, String reason, boolean hasCause) implements TraceEvent {
        @Override
        public Kind kind() {
            return Kind.STOPPED;
        }
    }

    /**
     * A node was killed.
     *
     * @param powerLost whether the power failed too, so that bytes without an fsync may be lost
     */
    record Crashed(long atMicros, NodeId node, boolean powerLost) implements TraceEvent {
        @Override
        public Kind kind() {
            return Kind.CRASHED;
        }
    }

    /** A process was suspended until the given time. */
    record Paused(long atMicros, NodeId node, long untilMicros) implements TraceEvent {
        @Override
        public Kind kind() {
            return Kind.PAUSED;
        }
    }

    /** A node's clock jumped forward. */
    record ClockJumped(long atMicros, NodeId node, long byMillis) implements TraceEvent {
        @Override
        public Kind kind() {
            return Kind.CLOCK_JUMPED;
        }
    }

    /** The simulator injected a fault into a node's disk. */
    record DiskFault(long atMicros, NodeId node, Harm harm, String detail) implements TraceEvent {
        @Override
        public Kind kind() {
            return Kind.DISK_FAULT;
        }
    }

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
    record LostForGood(long atMicros, NodeId node) implements TraceEvent {
        @Override
        public Kind kind() {
            return Kind.LOST_FOR_GOOD;
        }
    }

    // ---- the network ----------------------------------------------------------------------------------------

    /**
     * A node sent a message. The network can deliver it never, once or several times.
     *
     * @param id identifies the message, from 1
     * @param bytes the size of its frame
     */
    record MessageSent(long atMicros, long id, NodeId from, NodeId to, Message message, int bytes)
            implements TraceEvent {
        @Override
        public Kind kind() {
            return Kind.MESSAGE_SENT;
        }
    }

    /** A message reached a running node. */
    record MessageDelivered(long atMicros, long id, NodeId from, NodeId to, Message message) implements TraceEvent {
        @Override
        public Kind kind() {
            return Kind.MESSAGE_DELIVERED;
        }
    }

    /** One copy of a message was dropped. */
    record MessageDropped(long atMicros, long id, NodeId from, NodeId to, Message message, Loss loss)
            implements TraceEvent {
        @Override
        public Kind kind() {
            return Kind.MESSAGE_DROPPED;
        }
    }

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

        @Override
        public Kind kind() {
            return Kind.PARTITION_BEGAN;
        }
    }

    /** A partition ended. Its links work again unless another partition cuts them. */
    record PartitionEnded(long atMicros, long id) implements TraceEvent {
        @Override
        public Kind kind() {
            return Kind.PARTITION_ENDED;
        }
    }

    // ---- consensus ------------------------------------------------------------------------------------------

    /** A node's view of the leader changed. {@link Ballot#NONE} means that it knows no leader. */
    record LeaderChanged(long atMicros, NodeId node, Ballot leader, boolean leadsHere) implements TraceEvent {
        @Override
        public Kind kind() {
            return Kind.LEADER_CHANGED;
        }
    }

    /** These journal records of a node became durable, after all its earlier records. */
    record Forced(long atMicros, MemberId member, List<DurableRecord> records) implements TraceEvent {
        @Override
        public Kind kind() {
            return Kind.FORCED;
        }
    }

    /** The durable votes for a proposal reached a phase-2 quorum, so it is chosen (committed). */
    record Chosen(long atMicros, Proposal proposal) implements TraceEvent {
        @Override
        public Kind kind() {
            return Kind.CHOSEN;
        }
    }

    /**
     * A node passed a chosen slot to its state machine.
     *
     * @param boot counts the starts of the node with its current directory
     * @param chain a hash of all slots up to this one
     */
    record Applied(long atMicros, NodeId node, long boot, Proposal proposal, long chain) implements TraceEvent {
        @Override
        public Kind kind() {
            return Kind.APPLIED;
        }
    }

    /**
     * A client's operation took effect in a node's state machine.
     *
     * @param boot counts the starts of the node with its current directory
     * @param operation the operation's number in the run
     * @param position the operation's position in the log
     * @param resultChecksum the checksum of the operation's result
     */
    record Executed(long atMicros, NodeId node, long boot, long operation, Position position, int resultChecksum)
            implements TraceEvent {
        @Override
        public Kind kind() {
            return Kind.EXECUTED;
        }
    }

    /**
     * A node restored a snapshot, at its start or to catch up.
     *
     * @param boot counts the starts of the node with its current directory
     * @param slot the last slot in the snapshot
     * @param chain the value of {@link Applied#chain} at that slot
     */
    record Restored(long atMicros, NodeId node, long boot, long slot, long chain) implements TraceEvent {
        @Override
        public Kind kind() {
            return Kind.RESTORED;
        }
    }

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
            implements TraceEvent {
        @Override
        public Kind kind() {
            return Kind.MEASURED;
        }
    }

    // ---- clients --------------------------------------------------------------------------------------------

    /**
     * A client submitted an operation to a node.
     *
     * @param operation the operation's number in the run, from 1
     * @param input the operation, in the form that the linearizability check uses
     */
    record ClientInvoked(long atMicros, long operation, int client, NodeId node, Object input) implements TraceEvent {
        @Override
        public Kind kind() {
            return Kind.CLIENT_INVOKED;
        }
    }

    /**
     * A client received the outcome of an operation.
     *
     * @param answer the kind of outcome
     * @param output the decoded result, or the reason why there is none
     */
    record ClientAnswered(long atMicros, long operation, int client, NodeId node, Answer answer, Object output)
            implements TraceEvent {
        @Override
        public Kind kind() {
            return Kind.CLIENT_ANSWERED;
        }
    }

    /**
     * A node forwarded a remote client's operation for the first time. All retries carry the same sequence number.
     *
     * @param session the client's session
     * @param sequence the command's number in the session; at least 2, because command 1 opens the session
     * @param operation the operation's number in the run
     */
    record SessionCommanded(long atMicros, SessionId session, long sequence, long operation) implements TraceEvent {
        @Override
        public Kind kind() {
            return Kind.SESSION_COMMANDED;
        }
    }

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
            implements TraceEvent {
        @Override
        public Kind kind() {
            return Kind.SESSION_ANSWERED;
        }
    }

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
    record MembershipChanged(long atMicros, MembershipHistory history) implements TraceEvent {
        @Override
        public Kind kind() {
            return Kind.MEMBERSHIP_CHANGED;
        }
    }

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
        @Override
        public Kind kind() {
            return Kind.CHANGE_REQUESTED;
        }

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
    record ChangeAnswered(long atMicros, long change, NodeId node, Answer answer, String detail) implements TraceEvent {
        @Override
        public Kind kind() {
            return Kind.CHANGE_ANSWERED;
        }
    }
}
