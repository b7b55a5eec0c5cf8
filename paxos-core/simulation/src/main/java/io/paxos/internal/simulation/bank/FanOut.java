// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.bank;

import io.paxos.internal.simulation.bank.KeyedCommand.Booking;
import io.paxos.internal.simulation.bank.KeyedCommand.Kind;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * The messages that a {@linkplain Kind#NOTE note} causes. They are notes too, and have the numbers after its own.
 *
 * @param to the key that gets the first level
 * @param width the number of messages that each note sends
 * @param depth the number of levels
 */
record FanOut(int to, int width, int depth) {
    private static final int RADIX = KeyedCommand.KEYS;

    static List<KeyedCommand> sentBy(KeyedCommand note) {
        int detail = Objects.requireNonNull(note.booking()).detail();
        var all = new FanOut(detail % RADIX, detail / RADIX % RADIX, detail / RADIX / RADIX);
        if (all.depth == 0) {
            return List.of();
        }
        // Most notes answer their sender, and the others form longer cycles.
        int nextKey = note.number() % 3 == 0 ? (all.to + 1) % KeyedCommand.KEYS : note.key();
        var each = new FanOut(nextKey, all.width, all.depth - 1);
        return IntStream.range(0, all.width)
                .mapToObj(index -> each.toNote(note.number() + 1 + index * each.notes(), all.to))
                .toList();
    }

    /** Returns the number of notes, including the first. */
    int notes() {
        return depth == 0 ? 1 : 1 + width * new FanOut(to, width, depth - 1).notes();
    }

    KeyedCommand toNote(int number, int key) {
        var booking = new Booking(Kind.NOTE, number, 0, to + RADIX * (width + RADIX * depth));
        return new KeyedCommand(number, KeyedCommand.UNORDERED, key, booking);
    }
}
