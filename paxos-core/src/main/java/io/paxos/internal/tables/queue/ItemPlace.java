// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.queue;

import static io.paxos.internal.base.Checks.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.internal.base.AllowedRange;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The place of an item in the order of its queue.
 *
 * @param micros the time of day at which it is due, or at which it was set aside
 */
public record ItemPlace(Section section, long micros, String id) {
    /** The order is part of the format. */
    public enum Section {
        /** Due on each clock. Its time only orders it. */
        READY,
        /** Due when the clock of a worker's node has reached its time. */
        TIMED,
        /** Set aside. No worker takes it. */
        FAILED;

        private static final List<Section> ALL = List.of(values());

        byte code() {
            return (byte) (1 + ALL.indexOf(this));
        }
    }

    /** The size of the section and the time. */
    static final int HEAD_BYTES = 1 + Long.BYTES;

    /** The bytes have the order of the sections, and then that of the times. */
    byte[] encode() {
        byte[] idBytes = id.getBytes(UTF_8);
        return writeHead(ByteBuffer.allocate(HEAD_BYTES + idBytes.length))
                .put(idBytes)
                .array();
    }

    ByteBuffer writeHead(ByteBuffer out) {
        return out.put(section.code()).putLong(micros ^ Long.MIN_VALUE);
    }

    /** @throws IllegalArgumentException if the bytes after the offset are no place */
    static ItemPlace decode(byte[] key, int offset) {
        int idStart = offset + HEAD_BYTES;
        checkArgument(key.length > idStart, "the place of an item ends too early");
        return readHead(ByteBuffer.wrap(key).position(offset), new String(key, idStart, key.length - idStart, UTF_8));
    }

    static ItemPlace readHead(ByteBuffer in, String id) {
        int code = (int) AllowedRange.require("section of an item", in.get(), 1, Section.ALL.size());
        return new ItemPlace(Section.ALL.get(code - 1), in.getLong() ^ Long.MIN_VALUE, id);
    }
}
