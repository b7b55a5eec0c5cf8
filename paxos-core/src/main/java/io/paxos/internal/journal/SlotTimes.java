// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.model.CommitTimes;
import io.paxos.internal.storage.Crc32c;
import io.paxos.model.FoundingId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes the file {@code log-times}, which maps a time of day to a slot. See {@code docs/reference/log-format.md}.
 * Internal: applications must not depend on this class.
 *
 * <p>Each mark is true by itself, and has its own checksum. So the decoder skips a damaged one. A missing mark only
 * makes a time map to an earlier slot.
 */
public final class SlotTimes {
    static final int MARK_BYTES = 2 * Long.BYTES + Integer.BYTES;

    /** The magic number, and version 1. */
    private static final byte[] HEADER = "PAXOSTIM\0\1".getBytes(StandardCharsets.US_ASCII);

    static final int HEADER_BYTES = HEADER.length;

    private static final long MILLIS_MAX = CommitTimes.MICROS_MAX / 1_000;

    /** States that a node knew all slots up to this one as chosen at this time, in milliseconds since 1970. */
    public record Mark(long slot, long epochMillis) {}

    private SlotTimes() {}

    /** Returns a whole file. */
    static ByteBuffer encode(FoundingId founding, List<Mark> marks) {
        ByteBuffer file =
                ByteBuffer.allocate(HEADER_BYTES + marks.size() * MARK_BYTES).put(HEADER);
        marks.forEach(mark -> file.put(encode(founding, mark)));
        return file.flip();
    }

    /** Returns the bytes to append to a file. */
    static ByteBuffer encode(FoundingId founding, Mark mark) {
        return ByteBuffer.allocate(MARK_BYTES)
                .putLong(mark.slot())
                .putLong(mark.epochMillis())
                .putInt(checksumOf(founding, mark))
                .flip();
    }

    /** Returns the intact marks of this cluster, with ascending slots. A file of another kind or version has none. */
    static List<Mark> decode(ByteBuffer file, FoundingId founding) {
        List<Mark> marks = new ArrayList<>();
        if (file.limit() < HEADER_BYTES || !file.slice(0, HEADER_BYTES).equals(ByteBuffer.wrap(HEADER))) {
            return marks;
        }
        for (int at = HEADER_BYTES; at + MARK_BYTES <= file.limit(); at += MARK_BYTES) {
            var mark = new Mark(file.getLong(at), file.getLong(at + Long.BYTES));
            if (file.getInt(at + 2 * Long.BYTES) == checksumOf(founding, mark)
                    && mark.slot() > (marks.isEmpty() ? -1 : marks.getLast().slot())
                    && mark.epochMillis() > 0
                    && mark.epochMillis() <= MILLIS_MAX) {
                marks.add(mark);
            }
        }
        return marks;
    }

    private static int checksumOf(FoundingId founding, Mark mark) {
        ByteBuffer covered = ByteBuffer.allocate(4 * Long.BYTES)
                .putLong(founding.high())
                .putLong(founding.low())
                .putLong(mark.slot())
                .putLong(mark.epochMillis())
                .flip();
        return Crc32c.of(covered, 0, covered.limit());
    }
}
