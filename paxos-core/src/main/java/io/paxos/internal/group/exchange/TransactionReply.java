// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.message.MalformedFrameException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A group's answer about its part of a transaction, or the coordinator's about the whole.
 *
 * @param reason a human-readable explanation, or empty
 * @param results the results of the commands if the status is {@link Status#COMMITTED}, in the order of the parts
 * @param participants in the coordinator's table, the other groups of the transaction. An endpoint checks a client's
 *     rights in them. {@link #encode} omits them
 */
public record TransactionReply(Status status, String reason, List<byte[]> results, List<Integer> participants) {
    private static final int REASON_CHARS_MAX = 200;
    private static final int OVERHEAD_BYTES = 16;

    /** The order of the constants is part of the format. */
    public enum Status {
        /** There is no answer yet. */
        PENDING,

        /** The part has passed its check, and holds its locks. */
        PREPARED,

        COMMITTED,

        /** Like {@link #COMMITTED}, with results that were too large. */
        RESULTS_GONE,

        /** The decision was to commit, but a command did not take effect. */
        BROKEN,

        /** The part holds no lock, and never will. */
        ABORTED,

        /** A hash slot is locked, reserved or paused. */
        CONFLICT,

        /** A key belongs to another group. */
        MOVED,

        /** The state machine's check has refused the commands. */
        REFUSED,

        /** The validation has refused a command, or the group does not exist. */
        INVALID,

        OVERLOADED,

        /** The vote did not arrive in time. The part may hold its locks. */
        UNREACHABLE,

        /** The coordinator no longer knows the outcome. */
        FORGOTTEN,
        /** The part waits for a lock. Only couriers get this status. */
        QUEUED
    }

    public TransactionReply {
        reason = shorten(reason);
        results = List.copyOf(results);
        participants = List.copyOf(participants);
    }

    public TransactionReply(Status status, String reason, List<byte[]> results) {
        this(status, reason, results, List.of());
    }

    TransactionReply withParticipants(List<Integer> groups) {
        return new TransactionReply(status, reason, results, groups);
    }

    /** Returns whether the commands have reached the state machine, so that the transaction cannot be aborted. */
    public boolean isApplied() {
        return status == Status.COMMITTED || status == Status.RESULTS_GONE || status == Status.BROKEN;
    }

    TransactionReply withoutResults() {
        return status == Status.COMMITTED ? of(Status.RESULTS_GONE).withParticipants(participants) : this;
    }

    /** Returns the part of a reason that a reply keeps. */
    public static String shorten(String reason) {
        return reason.length() <= REASON_CHARS_MAX ? reason : reason.substring(0, REASON_CHARS_MAX);
    }

    public static TransactionReply of(Status status) {
        return of(status, "");
    }

    public static TransactionReply of(Status status, String reason) {
        return new TransactionReply(status, reason, List.of());
    }

    /** Returns an upper bound of the encoded size. It is equal before and after the encoding. */
    public int bytes() {
        return OVERHEAD_BYTES
                + 3 * reason.length()
                + ExchangeCodec.bytesOf(results)
                + Integer.BYTES * participants.size();
    }

    public byte[] encode() {
        FieldBuffer out = FieldBuffer.empty();
        writeTo(out);
        return out.toArray();
    }

    /** Reads the output of {@link #encode}. Throws {@link MalformedFrameException} for other bytes. */
    public static TransactionReply decode(byte[] bytes) {
        return FieldBuffer.read(ByteBuffer.wrap(bytes), TransactionReply::readFrom);
    }

    void writeTo(FieldBuffer out) {
        out.putConstant(status).putText(reason).putList(results, out::putBytes);
    }

    static TransactionReply readFrom(FieldBuffer in) {
        return new TransactionReply(in.getConstant(Status.values()), in.getText(), in.getList(in::getBytes));
    }
}
