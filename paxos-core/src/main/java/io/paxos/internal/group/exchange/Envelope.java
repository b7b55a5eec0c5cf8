// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.base.FieldBuffer;
import io.paxos.model.HashSlots;
import io.paxos.model.Position;
import org.jspecify.annotations.Nullable;

/**
 * A message in an outbox or a delivery.
 *
 * @param number the slot that has sent it, and its place among the messages of that slot. A restored log continues with
 *     higher slots, so a sender never uses a number twice
 * @param refund what returns to the sender after a refusal, or null
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Envelope(
        Position number,
        Type type,
        Target to,
        byte[] command,
        @Nullable Refund refund) {
    private static final int OVERHEAD_BYTES = 32;

    /** The order of the constants is part of the format. */
    public enum Type {
        COMMAND,

        /** A command that was invalid or too large for its target, which logs its refusal. */
        REJECTED,

        /** The refund of a refused command. */
        REFUND,

        /** Lets the child of a split send. It waits until all earlier messages of the parent are confirmed. */
        RELEASE
    }

    /**
     * A hash slot or a group.
     *
     * @param code the hash slot, or -1 minus the group. Group 0 stands for the sender, which does not know its number
     */
    public record Target(int code) {
        static final Target SENDER = ofGroup(0);

        public Target {
            AllowedRange.require("target", code, Integer.MIN_VALUE, HashSlots.COUNT - 1);
        }

        static Target ofGroup(int group) {
            return new Target(-1 - group);
        }

        public boolean isHashSlot() {
            return code >= 0;
        }

        /** Returns the group. Returns 0 for the sender and for a hash slot. */
        public int group() {
            return isHashSlot() ? 0 : -1 - code;
        }
    }

    /** The command that returns to the sender. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Refund(Target to, byte[] command) {}

    /** Returns an upper bound of the encoded size. */
    public int bytes() {
        return OVERHEAD_BYTES + command.length + (refund == null ? 0 : refund.command.length);
    }

    /** Returns the message without its command, which its target then refuses. */
    public Envelope rejected() {
        return new Envelope(number, Type.REJECTED, to, new byte[0], refund);
    }

    Envelope withNumber(Position assigned) {
        return new Envelope(assigned, type, to, command, refund);
    }

    /** Returns the message that reports this one's refusal, or null. The outbox assigns its number. */
    @Nullable
    Envelope toRefund(Target sender) {
        return refund == null
                ? null
                : new Envelope(number, Type.REFUND, refund.to.isHashSlot() ? refund.to : sender, refund.command, null);
    }

    void writeTo(FieldBuffer out) {
        out.putPosition(number).putConstant(type).putInt(to.code).putBytes(command);
        out.putOptional(refund, back -> out.putInt(back.to.code).putBytes(back.command));
    }

    static Envelope readFrom(FieldBuffer in) {
        return new Envelope(
                in.getPosition(),
                in.getConstant(Type.values()),
                new Target(in.getInt()),
                in.getBytes(),
                in.getOptional(() -> new Refund(new Target(in.getInt()), in.getBytes())));
    }
}
