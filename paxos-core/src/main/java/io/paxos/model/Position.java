// SPDX-License-Identifier: Apache-2.0
package io.paxos.model;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.model.Slots;

/**
 * The place of a command in the log. Positions are unique and totally ordered.
 *
 * @param slot the slot, from 1
 * @param index the index within the slot's batch, from 0
 */
public record Position(long slot, int index) implements Comparable<Position> {

    /** The start of a log that was never trimmed. */
    public static final Position FIRST = new Position(1, 0);

    public Position {
        Slots.requireSlot(slot);
        if (index < 0) {
            throw new IllegalArgumentException("position index: " + index + " is negative");
        }
    }

    /**
     * Parses the format of {@link #toString()}, such as {@code 42:0}.
     *
     * @throws IllegalArgumentException if the text has another format, or a number is out of range
     */
    public static Position parse(String text) {
        checkArgument(text.matches("[0-9]+:[0-9]+"), "position: \"" + text + "\" is not SLOT:INDEX, such as 42:0");
        int colon = text.indexOf(':');
        try {
            return new Position(Long.parseLong(text.substring(0, colon)), Integer.parseInt(text.substring(colon + 1)));
        } catch (NumberFormatException tooLarge) {
            throw new IllegalArgumentException("position: a number in \"" + text + "\" is too large", tooLarge);
        }
    }

    @Override
    public int compareTo(Position other) {
        int bySlot = Long.compare(slot, other.slot);
        return bySlot != 0 ? bySlot : Integer.compare(index, other.index);
    }

    @Override
    public String toString() {
        return slot + ":" + index;
    }
}
