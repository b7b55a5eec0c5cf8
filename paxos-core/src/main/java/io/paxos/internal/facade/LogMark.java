// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

import io.paxos.LogPage;
import io.paxos.internal.model.Slots;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The position of a reader, with a fingerprint of the log before it. A log that was rewound and has grown again has the
 * same id and the same positions, but another fingerprint.
 *
 * <p>The fingerprint is a checksum of the last entry, and its distance from the position. {@link #encode} puts both
 * into the index of a position. That index lies after all entries of its slot, so readers of all releases continue at
 * the next slot.
 *
 * <pre>
 *   index = 1 &lt;&lt; 30 | distance &lt;&lt; 22 | checksum
 * </pre>
 *
 * <p>Users write high indexes by hand too, to skip the rest of a slot. So no fingerprint uses the likely ones: 2^30,
 * and everything from 1,916,796,928 up to {@link Integer#MAX_VALUE}.
 *
 * @param next the position of the next read
 * @param firstSlot the slot of the last entry. Without a checksum, no entry lies between this slot and {@code next}
 * @param checksum 22 bits, or 0 if the last entry is unknown
 */
public record LogMark(Position next, long firstSlot, int checksum) {
    private static final int MARKED = 1 << 30;
    private static final int CHECKSUM_BITS = 22;
    private static final int CHECKSUM_MAX = (1 << CHECKSUM_BITS) - 1;
    private static final int DISTANCE_MAX = 200;

    /** Decodes a result of {@link #encode}. Any other position gets an empty fingerprint. */
    public static LogMark decode(Position position) {
        long slot = position.slot();
        int distance = (position.index() - MARKED) >> CHECKSUM_BITS;
        if (position.index() <= MARKED || distance > DISTANCE_MAX || distance >= slot || slot == Slots.MAX) {
            return new LogMark(position, position.index() == 0 ? slot : slot + 1, 0);
        }
        return new LogMark(new Position(slot + 1, 0), slot - distance, position.index() & CHECKSUM_MAX);
    }

    /** Returns a position that is equivalent to {@link #next}. One inside a slot has no space for the fingerprint. */
    public Position encode() {
        if (next.index() > 0 || isEmpty()) {
            return next;
        }
        long slot = next.slot() - 1;
        int index = MARKED | (int) (slot - firstSlot) << CHECKSUM_BITS | checksum;
        return index == MARKED ? next : new Position(slot, index);
    }

    /** Returns whether the mark states nothing about the log. */
    public boolean isEmpty() {
        return checksum == 0 && firstSlot >= next.slot();
    }

    /** Returns the mark after the page that was read at {@link #next}. */
    public LogMark after(LogPage page) {
        LogMark mark = page.entries().isEmpty() ? this : of(page.entries().getLast());
        long slotMin = page.next().slot() - 1 - DISTANCE_MAX;
        return mark.firstSlot >= slotMin
                ? new LogMark(page.next(), mark.firstSlot, mark.checksum)
                : new LogMark(page.next(), slotMin, 0);
    }

    /** Uses only fields that the log itself holds. The events come from the application's code. */
    static LogMark of(Entry entry) {
        Position position = entry.position();
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(4 * Long.BYTES + Integer.BYTES)
                .putLong(position.slot())
                .putInt(position.index())
                .putLong(entry.agreedTimeMillis())
                .putLong(entry.session().owner())
                .putLong(entry.session().tag())
                .flip());
        crc.update(entry.command());
        return new LogMark(position, position.slot(), 1 + (int) (crc.getValue() % CHECKSUM_MAX));
    }
}
