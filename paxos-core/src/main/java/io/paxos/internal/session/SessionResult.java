// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.session;

import io.paxos.internal.model.BytesPreview;
import io.paxos.internal.model.Decline;
import io.paxos.model.Position;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of one command of a session. The log determines it, so it is the same on every replica.
 *
 * @param sequence the command's sequence number
 * @param status the kind of outcome
 * @param position where the command took effect or was refused; may be null only for {@link Status#RESULT_GONE}
 * @param result the state machine's result; empty unless the status is {@link Status#APPLIED}, or states a cause. Do
 *     not modify it, because retries receive the same array
 */
@SuppressWarnings("ArrayRecordComponent") // shared, never written, not compared
public record SessionResult(
        long sequence, Status status, @Nullable Position position, byte[] result) {

    /** The kinds of outcome. */
    public enum Status {
        /** The command took effect exactly once. Also confirms a command that opens, renews or closes the session. */
        APPLIED(1),
        /**
         * The command took effect exactly once, but its result was too large to cache or has been evicted. If oversized
         * events have ended it, the bytes state that cause: 1 if the command is undone, and 2 if it is incomplete.
         */
        RESULT_GONE(2),
        /**
         * This copy of the command has no effect, because its session is expired, closed or was never opened. If the
         * command was resent, an earlier copy may have taken effect. A {@link SessionReceiver} that was attached before
         * the first copy was sent would have received that result first.
         */
        EXPIRED(3),
        /** The session was not opened, because the table is full. The client may retry later. */
        REFUSED_TOO_MANY_SESSIONS(4),
        /** The session was not opened, because another client uses its id. Pick another id. */
        COLLISION(5),
        /** The session was not opened, because its parameters are out of range. */
        REFUSED_OUT_OF_RANGE(6),
        /**
         * The command has no effect, because its group does not serve one of its keys. The bytes state the group's hash
         * slots. A client's session is then <em>fenced</em>: neither this command nor a later one can take effect.
         */
        KEY_MOVED(7),

        /**
         * The command has no effect, because a transaction has locked its keys for long, or the group's outbox is full.
         * The bytes state which. The session continues. If the result of an earlier command is missing, that command
         * may have been declined too.
         */
        DECLINED(8);

        private static final Status[] ALL = values();

        private final byte code;

        Status(int code) {
            this.code = (byte) code;
        }

        /** Returns whether the group has refused a command that was next in its session. */
        public boolean isRefusal() {
            return this == KEY_MOVED || this == DECLINED;
        }

        /** Returns the code used in snapshots and on the wire. It never changes. */
        public byte code() {
            return code;
        }

        /**
         * The status of that code.
         *
         * @throws IllegalArgumentException if this version knows no such status
         */
        public static Status ofCode(byte code) {
            for (Status status : ALL) {
                if (status.code == code) {
                    return status;
                }
            }
            throw new IllegalArgumentException("session result status: " + code + " is unknown to this version");
        }
    }

    /** Returns whether the sender must repeat the command; see {@link Decline#DEFERRED}. */
    public boolean isDeferral() {
        return status == Status.DECLINED && Decline.decode(result) == Decline.DEFERRED;
    }

    @Override
    public String toString() {
        return "SessionResult[sequence=" + sequence + ", status=" + status + ", position=" + position + ", result="
                + BytesPreview.of(result) + "]";
    }

    /** Replaces the state machine's result by {@link Status#RESULT_GONE}. The bytes of any other status stay. */
    public SessionResult withoutBytes() {
        return status == Status.APPLIED ? new SessionResult(sequence, Status.RESULT_GONE, position, new byte[0]) : this;
    }
}
