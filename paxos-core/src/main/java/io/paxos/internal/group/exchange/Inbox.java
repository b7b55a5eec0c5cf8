// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.base.GroupRange;
import io.paxos.internal.group.exchange.ExchangeCommand.Delivery;
import io.paxos.internal.group.exchange.ExchangeCommand.Sender;
import io.paxos.internal.node.failure.FailedCall;
import io.paxos.model.Position;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Applies incoming messages, and remembers the last one of each sender. Used only by the applying thread.
 *
 * <p>One number per sender suffices, because a delivery has all unconfirmed messages for the group's hash slots, in
 * order. A child of a split inherits the numbers of messages to keys, so it skips those that its parent has applied. It
 * must not inherit those of messages to the parent's number, because an older message to its own number may be due.
 */
final class Inbox {
    private final TreeMap<Sender, Position> lastToKeys = new TreeMap<>();
    private final TreeMap<Sender, Position> lastToGroup = new TreeMap<>();
    private final Outbox outbox;
    private final SlotLocks locks;

    Inbox(Outbox outbox, SlotLocks locks) {
        this.outbox = outbox;
        this.locks = locks;
    }

    /**
     * Takes the messages in order, until one must wait. Returns the last one that needs no further delivery.
     *
     * <p>The delivery must be made for exactly the group's hash slots. Otherwise it could lack an earlier message,
     * which would later look like a repeated one.
     */
    @Nullable
    Position receive(Delivery delivery, ExchangeMachine machine) {
        GroupRange range = machine.range();
        if (range != null && !range.owned().equals(delivery.route().hashSlots())) {
            return null;
        }
        Position last = null;
        for (int entry = 0; entry < delivery.messages().size(); entry++) {
            Envelope message = delivery.messages().get(entry);
            if (!isRepeated(delivery.sender(), message)) {
                if (!take(delivery, entry, machine)) {
                    break;
                }
                tableOf(message).put(delivery.sender(), message.number());
            }
            last = message.number();
        }
        if (last != null && delivery.route().isSender()) {
            outbox.confirm(delivery.route(), last);
        }
        return last;
    }

    /** Applies or refuses a message. Returns false if it must wait for a lock, a split or space in the outbox. */
    private boolean take(Delivery delivery, int entry, ExchangeMachine machine) {
        Envelope message = delivery.messages().get(entry);
        GroupRange range = machine.range();
        if (range != null
                && message.to().isHashSlot()
                && !range.served().contains(message.to().code())) {
            return false;
        }
        if (message.type() == Envelope.Type.RELEASE) {
            outbox.release();
            return true;
        }
        if (!delivery.route().isSender() && !outbox.hasSpaceAt(delivery.pressure())) {
            return false;
        }
        boolean isRefused = message.type() == Envelope.Type.REJECTED;
        if (!isRefused) {
            List<byte[]> command = List.of(message.command());
            List<Integer> hashSlots = machine.hashSlotsOf(command);
            boolean isServed = range == null || range.servesHashSlots(hashSlots);
            if ((range != null && !isServed && range.isChanging())
                    || locks.passOrReserve(hashSlots, machine.agreedTimeMillis()) != null) {
                return false;
            }
            FailedCall.Kind kind =
                    message.type() == Envelope.Type.REFUND ? FailedCall.Kind.REFUND : FailedCall.Kind.MESSAGE;
            isRefused = !isServed
                    || (message.type() == Envelope.Type.COMMAND && machine.check(command, entry) != null)
                    || machine.apply(entry, message.command(), kind, -1, null).isUndone();
        }
        if (isRefused) {
            int sender = delivery.route().isSender() ? 0 : delivery.sender().group();
            outbox.refuse(machine.slot(), message, Envelope.Target.ofGroup(sender));
        }
        return true;
    }

    private boolean isRepeated(Sender sender, Envelope message) {
        Position last = tableOf(message).get(sender);
        return last != null && message.number().compareTo(last) <= 0;
    }

    private Map<Sender, Position> tableOf(Envelope message) {
        return message.to().isHashSlot() ? lastToKeys : lastToGroup;
    }

    void passTo(Inbox child) {
        child.lastToKeys.putAll(lastToKeys);
    }

    void writeTo(FieldBuffer out) {
        ExchangeCodec.writePositions(lastToKeys, out);
        ExchangeCodec.writePositions(lastToGroup, out);
    }

    void readFrom(FieldBuffer in) {
        ExchangeCodec.readPositions(in, lastToKeys);
        ExchangeCodec.readPositions(in, lastToGroup);
    }
}
