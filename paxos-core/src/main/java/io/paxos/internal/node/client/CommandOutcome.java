// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.client;

import io.paxos.internal.base.EventOverflow;
import io.paxos.internal.base.GroupRange;
import io.paxos.internal.model.Decline;
import io.paxos.internal.session.SessionResult;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import org.jspecify.annotations.Nullable;

/** The outcome of a command. The API layer maps it to a public outcome or exception. */
public sealed interface CommandOutcome {
    /** The sequence number that the API reports for a command whose number is unknown. */
    long SEQUENCE_UNKNOWN = 0;

    /** Returns the outcome of a command that took effect, or that its group has refused. */
    static CommandOutcome of(SessionResult result) {
        if (result.status() == SessionResult.Status.KEY_MOVED) {
            return new Move(GroupRange.decode(result.result()), true).toRefusal();
        }
        if (result.status() == SessionResult.Status.DECLINED) {
            if (Decline.isOfSize(result.result())) {
                return new ResultGone(result.position(), new EarlyEnd(true, Decline.describe(result.result())));
            }
            boolean isSkipped = Decline.decode(result.result()) == Decline.SKIPPED;
            return new Refused(isSkipped ? Reason.INVALID : Reason.OVERLOADED, Decline.describe(result.result()));
        }
        Position position = result.position();
        if (result.status() == SessionResult.Status.APPLIED) {
            return position == null ? new ResultGone(null) : new Applied(result.result(), position);
        }
        EventOverflow overflow = EventOverflow.decode(result.result());
        if (overflow == null) {
            return new ResultGone(position);
        }
        String detail = "the command at position " + position + " has no result: " + overflow.describe();
        return overflow == EventOverflow.MISPLACED_ROW
                ? new Refused(Reason.INVALID, detail)
                : new ResultGone(position, new EarlyEnd(overflow == EventOverflow.UNDONE, detail));
    }

    /** Returns the size of the state machine's result, or 0 if there is none. */
    default int resultBytes() {
        return this instanceof Applied applied ? applied.result().length : 0;
    }

    /** Returns this outcome without the state machine's result. */
    default CommandOutcome withoutResult() {
        return this instanceof Applied applied ? new ResultGone(applied.position()) : this;
    }

    /**
     * The command took effect.
     *
     * @param result what the state machine returned; may be shared with the session table
     * @param position its position in the log
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Applied(byte[] result, Position position) implements CommandOutcome {}

    /**
     * The command took effect, and its result is no longer stored.
     *
     * @param position its position in the log, or null if that is unknown too
     * @param earlyEnd null unless the command has never had a result
     */
    record ResultGone(@Nullable Position position, @Nullable EarlyEnd earlyEnd) implements CommandOutcome {
        public ResultGone(@Nullable Position position) {
            this(position, null);
        }
    }

    /**
     * Oversized events have ended a command during {@code apply}.
     *
     * @param isUndone false if a part of its changes may stay
     */
    record EarlyEnd(boolean isUndone, String detail) {}

    /**
     * The command had no effect, and never will.
     *
     * @param detail a human-readable explanation
     * @param move null unless a split is the cause
     */
    record Refused(Reason reason, String detail, @Nullable Move move) implements CommandOutcome {

        public Refused(Reason reason, String detail) {
            this(reason, detail, null);
        }
    }

    /**
     * A group has refused a command for its keys.
     *
     * @param range the group's hash slots at that moment
     * @param isCause false for the later commands of the fenced session
     */
    record Move(GroupRange range, boolean isCause) {

        public Refused toRefusal() {
            return new Refused(
                    range.isChanging() || !isCause ? Reason.OVERLOADED : Reason.INVALID,
                    isCause ? range.describeRefusal() : "an earlier command had a key of another group; try again",
                    this);
        }
    }

    /**
     * The command was sent, and may take effect or not. Session, boot and sequence identify it in the log.
     *
     * @param boot how often the submitting node had been started; always 1 for a remote client
     * @param detail a human-readable explanation
     * @param isNodeTimeout whether a node's own deadline has passed, which its health may explain
     */
    record Unknown(SessionId session, long boot, long sequence, String detail, boolean isNodeTimeout)
            implements CommandOutcome {}

    /**
     * The node stopped permanently while the command was in flight. The command may have taken effect.
     *
     * @param reason an explanation for the operator
     * @param cause the exception that stopped the node, if there was one
     */
    record Failed(String reason, @Nullable Throwable cause) implements CommandOutcome {}

    /** Why a command was refused. Each constant has a namesake in the API. */
    enum Reason {
        NO_LEADER,
        OVERLOADED,
        TOO_LARGE,
        CLOSED,
        SESSION_EXPIRED,
        LOST,
        INVALID
    }
}
