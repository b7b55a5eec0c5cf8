// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.model;

import io.paxos.model.SessionId;
import java.util.Arrays;

/**
 * One command of a {@link Batch}. Its session, boot number and sequence number identify it, so that it takes effect at
 * most once. The <em>boot number</em> counts the starts of the node that owns the session, and is 1 for a client.
 *
 * <p>The command takes ownership of the payload array, which must not be modified afterwards.
 */
public final class Command {

    /** Encoded size of a command without its payload. */
    public static final int OVERHEAD_BYTES = 1 + 16 + 8 + 8 + 8 + 4;

    /** The type of a command. The codes are part of the format, and an unknown code in the log stops the node. */
    public enum Kind {
        /** Bytes for the state machine. */
        COMMAND(1),
        /** Fills a gap in the log, or shows that a new leader can get values chosen. */
        NO_OP(2),
        /** Changes the membership. See {@link MembershipCommands}. */
        MEMBERSHIP(3),
        /** Opens a session. Commands from earlier boots of its owner can no longer take effect. */
        SESSION_OPEN(4),
        /** Closes a session. */
        SESSION_CLOSE(5),
        /** Adds a timestamp to the log of an idle cluster, so that sessions can expire. */
        TICK(6),
        /** Enables a feature, such as membership changes. Releases without that feature can no longer take part. */
        FEATURE_LEVEL(7),
        /** Records that the new voters store all slots that the previous voters decided, which completes the change. */
        MEMBERSHIP_COMPLETE(8),
        /** Records the addresses of a node. */
        NODE_ADDRESS(9),
        /** Sets the hash slots of a group, as a step of a split. */
        RANGE_STEP(10),

        /** Begins a transaction, which this group coordinates. */
        TRANSACTION(11),

        /** Carries messages, or steps of transactions, from one group to another. */
        EXCHANGE(12),
        /** Raises the agreed release of the state machine. */
        AGREED_RELEASE(13),

        /** Decides that all replicas leave out an earlier command, at which their state machines have thrown. */
        SKIP(14); // Batch uses the code 15.

        private static final Kind[] ALL = values();

        private final byte code;

        Kind(int code) {
            this.code = (byte) code;
        }

        public byte code() {
            return code;
        }

        /**
         * The kind of that code.
         *
         * @throws CorruptValueException if this version knows no such kind
         */
        public static Kind ofCode(byte code) {
            for (Kind kind : ALL) {
                if (kind.code == code) {
                    return kind;
                }
            }
            throw new CorruptValueException("command kind: " + code + " is unknown to this version");
        }
    }

    private final Kind kind;
    private final SessionId session;
    private final long boot;
    private final long sequence;
    private final long acknowledgedBelow;
    private final long predecessor;
    private final byte[] payload;

    /**
     * @param boot the boot number of the session's owner; 0 without a session
     * @param sequence the sequence number within the session, from 1; 0 without a session
     * @param acknowledgedBelow the owner has received the results of all lower sequence numbers
     * @param payload the command's bytes, which are not copied
     */
    public Command(Kind kind, SessionId session, long boot, long sequence, long acknowledgedBelow, byte[] payload) {
        this(kind, session, boot, sequence, acknowledgedBelow, 0, payload);
    }

    private Command(
            Kind kind,
            SessionId session,
            long boot,
            long sequence,
            long acknowledgedBelow,
            long predecessor,
            byte[] payload) {
        if (boot < 0 || sequence < 0 || acknowledgedBelow < 0) {
            throw new IllegalArgumentException("command: boot " + boot + ", sequence " + sequence
                    + " and acknowledged-below " + acknowledgedBelow + " must not be negative");
        }
        if (session.isNone() != (sequence == 0)) {
            throw new IllegalArgumentException("command: sequence " + sequence + " does not fit session " + session);
        }
        this.kind = kind;
        this.session = session;
        this.boot = boot;
        this.sequence = sequence;
        this.acknowledgedBelow = acknowledgedBelow;
        this.predecessor = predecessor;
        this.payload = payload;
    }

    /** Returns a client's command for the state machine that has a {@link #predecessor}. */
    public static Command deferrable(
            SessionId session, long sequence, long acknowledgedBelow, long predecessor, byte[] payload) {
        if (session.owner() != 0 || predecessor < 1 || predecessor >= sequence) {
            throw new IllegalArgumentException(
                    "command: " + sequence + " of session " + session + " cannot have the predecessor " + predecessor);
        }
        return new Command(Kind.COMMAND, session, 1, sequence, acknowledgedBelow, predecessor, payload);
    }

    /** Returns a command of the same kind and with the same numbers. */
    public Command with(SessionId otherSession, byte[] otherPayload) {
        return new Command(kind, otherSession, boot, sequence, acknowledgedBelow, predecessor, otherPayload);
    }

    /** A command that belongs to no session and does nothing. */
    public static Command noOp() {
        return new Command(Kind.NO_OP, SessionId.NONE, 0, 0, 0, new byte[0]);
    }

    /** Returns a command without a session, which only gets its batch's timestamp into the log. */
    public static Command tick() {
        return new Command(Kind.TICK, SessionId.NONE, 0, 0, 0, new byte[0]);
    }

    public Kind kind() {
        return kind;
    }

    public SessionId session() {
        return session;
    }

    public long boot() {
        return boot;
    }

    public long sequence() {
        return sequence;
    }

    public long acknowledgedBelow() {
        return acknowledgedBelow;
    }

    /**
     * Returns the sequence number of the earlier command that this one must not overtake, or 1 if there is none. The
     * log may then {@linkplain Decline#DEFERRED defer} this command. Returns 0 if the log must never defer it.
     */
    public long predecessor() {
        return predecessor;
    }

    /** Returns the payload without copying it. Do not modify it. */
    public byte[] payload() {
        return payload;
    }

    /** Returns the encoded size in bytes. */
    public int encodedLength() {
        return OVERHEAD_BYTES + payload.length;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Command that
                && kind == that.kind
                && session.equals(that.session)
                && boot == that.boot
                && sequence == that.sequence
                && acknowledgedBelow == that.acknowledgedBelow
                && predecessor == that.predecessor
                && Arrays.equals(payload, that.payload);
    }

    @Override
    public int hashCode() {
        return session.hashCode() * 31 + Long.hashCode(sequence);
    }

    @Override
    public String toString() {
        return kind + (session.isNone() ? "" : " " + session + "@" + boot + "#" + sequence) + " " + payload.length
                + "B";
    }
}
