// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.bank;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.simulation.client.OperationPayload;
import io.paxos.model.GroupMessage;
import io.paxos.model.HashSlots;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A command that counts its key up, in a run with splits. The count is the length of the key's list of commands. It
 * shares the logs with the workload's commands, which have no keys. A negative operation in its
 * {@link OperationPayload} distinguishes it from them.
 *
 * @param number unique in the run, and ascending in the order of submission
 * @param sender all commands of one sender and key must take effect in the {@link #order}
 * @param booking null unless it belongs to a transaction or a message
 */
public record KeyedCommand(
        int number, int sender, int key, @Nullable Booking booking) {
    public static final int KEYS = 8;

    /** Each key also has a balance, which begins with this amount. */
    static final int FIRST_BALANCE = 20;

    /** The sender of commands that need not keep any order. */
    static final int UNORDERED = -2;

    enum Kind {
        /** Changes the balance, as part of a transaction. */
        CHANGE,

        /** Reads the count and the balance, as part of a transaction. */
        READ,

        /** Takes the amount if it is covered, and sends it as a {@link #DEPOSIT} with the next number. */
        PAYMENT,

        DEPOSIT,

        /** Returns a refused deposit. Its number follows that of the deposit. */
        REFUND,

        /** Changes nothing, and sends the further notes of a {@link FanOut}. */
        NOTE
    }

    /**
     * @param unit the number of the transaction's first command, or else the command's own
     * @param detail for a payment, the payee's key plus {@link #KEYS} times the group to address, if any. For a
     *     deposit, its place among the commands of the payer's key. For a note, its {@link FanOut}
     */
    record Booking(Kind kind, int unit, int amount, int detail) {}

    KeyedCommand(int number, int sender, int key) {
        this(number, sender, key, null);
    }

    int unit() {
        return booking == null ? number : booking.unit;
    }

    int order() {
        return booking != null && booking.kind == Kind.DEPOSIT ? booking.detail : number;
    }

    boolean is(Kind kind) {
        return booking != null && booking.kind == kind;
    }

    /** Returns the message of a payment that is its key's command with this count. */
    GroupMessage toMessage(int count) {
        Booking payment = Objects.requireNonNull(booking);
        var deposit = new Booking(Kind.DEPOSIT, number + 1, payment.amount, count);
        var refund = new Booking(Kind.REFUND, number + 2, payment.amount, 0);
        byte[] command = new KeyedCommand(number + 1, UNORDERED - 1 - key, payment.detail % KEYS, deposit).toPayload();
        int group = payment.detail / KEYS;
        return (group == 0 ? GroupMessage.of(command) : GroupMessage.toGroup(group, command))
                .ifRefused(new KeyedCommand(number + 2, UNORDERED, key, refund).toPayload());
    }

    /** Returns the command in the payload, or null for an operation of the workload. */
    public static @Nullable KeyedCommand in(byte[] payload) {
        long operation = OperationPayload.operationOf(payload);
        if (operation >= 0) {
            return null;
        }
        FieldBuffer in = FieldBuffer.wrap(OperationPayload.commandOf(payload));
        boolean hasBooking = payload.length > Long.BYTES + 2 * Integer.BYTES;
        return new KeyedCommand(
                (int) -operation,
                in.getInt(),
                in.getInt(),
                hasBooking ? new Booking(in.getConstant(Kind.values()), in.getInt(), in.getInt(), in.getInt()) : null);
    }

    /** Returns the key of a keyed command, and none for any other payload. */
    public static List<byte[]> keysIn(byte[] payload) {
        KeyedCommand keyed = in(payload);
        return keyed == null ? List.of() : List.of(bytesOf(keyed.key));
    }

    byte[] toPayload() {
        FieldBuffer out = FieldBuffer.empty().putInt(sender).putInt(key);
        if (booking != null) {
            out.putConstant(booking.kind)
                    .putInt(booking.unit)
                    .putInt(booking.amount)
                    .putInt(booking.detail);
        }
        return OperationPayload.of(-number, out.toArray());
    }

    public static byte[] bytesOf(int key) {
        return ("key-" + key).getBytes(StandardCharsets.US_ASCII);
    }

    public static int hashSlotOf(int key) {
        return HashSlots.of(bytesOf(key));
    }
}
