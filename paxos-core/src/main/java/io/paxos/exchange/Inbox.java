// SPDX-License-Identifier: Apache-2.0
package io.paxos.exchange;

import io.paxos.message.buffer.FieldBuffer;
import io.paxos.model.Position;
import java.util.List;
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
    private final TreeMap<Integer, Position> lastToKeys = new TreeMap<>();
    private final TreeMap<Integer, Position> lastToGroup = new TreeMap<>();

    boolean isRepeated(int sender, Envelope message) {
        Position last = tableOf(message).get(sender);
        return last != null && message.number().compareTo(last) <= 0;
    }

    void record(int sender, Envelope message) {
        tableOf(message).put(sender, message.number());
    }

    private TreeMap<Integer, Position> tableOf(Envelope message) {
        return message.to().isHashSlot() ? lastToKeys : lastToGroup;
    }

    Inbox forChild() {
        Inbox child = new Inbox();
        child.lastToKeys.putAll(lastToKeys);
        return child;
    }

    void writeTo(FieldBuffer out) {
        for (TreeMap<Integer, Position> table : List.of(lastToKeys, lastToGroup)) {
            out.putList(List.copyOf(table.entrySet()), last -> out.putInt(last.getKey())
                    .putPosition(last.getValue()));
        }
    }

    static Inbox readFrom(FieldBuffer in) {
        Inbox inbox = new Inbox();
        for (TreeMap<Integer, Position> table : List.of(inbox.lastToKeys, inbox.lastToGroup)) {
            in.getList(() -> Map.entry(in.getInt(), in.getPosition()))
                    .forEach(last -> table.put(last.getKey(), last.getValue()));
        }
        return inbox;
    }
}
