// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.group.exchange.ExchangeCommand.Sender;
import io.paxos.model.Position;
import java.util.Map;
import java.util.TreeMap;

/**
 * Remembers the last message that each sender has delivered. Used only by the applying thread.
 *
 * <p>One number per sender suffices, because a delivery has all unconfirmed messages for the group's hash slots, in
 * order. A child of a split inherits the numbers of messages to keys, so it skips those that its parent has applied. It
 * must not inherit those of messages to the parent's number, because an older message to its own number may be due.
 */
final class Inbox {
    private final TreeMap<Sender, Position> lastToKeys = new TreeMap<>();
    private final TreeMap<Sender, Position> lastToGroup = new TreeMap<>();

    boolean isRepeated(Sender sender, Envelope message) {
        Position last = tableOf(message).get(sender);
        return last != null && message.number().compareTo(last) <= 0;
    }

    void record(Sender sender, Envelope message) {
        tableOf(message).put(sender, message.number());
    }

    private Map<Sender, Position> tableOf(Envelope message) {
        return message.to().isHashSlot() ? lastToKeys : lastToGroup;
    }

    Inbox forChild() {
        Inbox child = new Inbox();
        child.lastToKeys.putAll(lastToKeys);
        return child;
    }

    void writeTo(FieldBuffer out) {
        ExchangeCodec.writePositions(lastToKeys, out);
        ExchangeCodec.writePositions(lastToGroup, out);
    }

    static Inbox readFrom(FieldBuffer in) {
        Inbox inbox = new Inbox();
        ExchangeCodec.readPositions(in, inbox.lastToKeys);
        ExchangeCodec.readPositions(in, inbox.lastToGroup);
        return inbox;
    }
}
