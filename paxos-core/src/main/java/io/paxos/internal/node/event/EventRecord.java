// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.event;

import io.paxos.internal.base.EmittedEvents;
import io.paxos.internal.storage.Crc32c;
import io.paxos.model.Position;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The events of one command, as files and stores hold them.
 * <pre>
 *   length of the record u32 | slot u64 | index u32 | (length u32 | event) for each event | CRC32C u32
 * </pre>
 *
 * @param events at least one
 */
public record EventRecord(Position position, List<byte[]> events) {

    private static final int HEADER_BYTES = Integer.BYTES + Long.BYTES + Integer.BYTES;
    private static final int FRAME_BYTES = HEADER_BYTES + Integer.BYTES;

    public int encodedLength() {
        return FRAME_BYTES + EmittedEvents.bytesOf(events);
    }

    public void encode(ByteBuffer out) {
        int start = out.position();
        out.putInt(encodedLength()).putLong(position.slot()).putInt(position.index());
        for (int i = 0; i < events.size(); i++) {
            out.putInt(events.get(i).length).put(events.get(i));
        }
        out.putInt(Crc32c.of(out, start, out.position()));
    }

    /** Returns the length of the record at the buffer's position, from its first four bytes. */
    static int lengthAt(ByteBuffer in) throws IOException {
        int length = in.remaining() < Integer.BYTES ? 0 : in.getInt(in.position());
        require(length > FRAME_BYTES && length <= FRAME_BYTES + EmittedEvents.BYTES_MAX, "has an impossible length");
        return length;
    }

    /** Verifies the record at the buffer's position, and returns its place in the log. The buffer does not move. */
    static Position positionAt(ByteBuffer in) throws IOException {
        int start = in.position();
        int length = lengthAt(in);
        require(length <= in.remaining(), "is cut short");
        int end = start + length - Integer.BYTES;
        require(in.getInt(end) == Crc32c.of(in, start, end), "does not match its checksum");
        try {
            return new Position(in.getLong(start + Integer.BYTES), in.getInt(start + Integer.BYTES + Long.BYTES));
        } catch (IllegalArgumentException outOfRange) {
            throw new IOException("a record of events has an impossible position", outOfRange);
        }
    }

    /**
     * Reads the record at the buffer's position.
     *
     * @throws IOException for any content that {@link #encode} cannot produce
     */
    public static EventRecord decode(ByteBuffer in) throws IOException {
        Position position = positionAt(in);
        int length = lengthAt(in);
        ByteBuffer body = in.slice(in.position() + HEADER_BYTES, length - FRAME_BYTES);
        List<byte[]> events = new ArrayList<>(2);
        while (body.hasRemaining()) {
            int eventBytes = body.remaining() < Integer.BYTES ? -1 : body.getInt();
            require(eventBytes >= 0 && eventBytes <= body.remaining(), "is malformed");
            byte[] event = new byte[eventBytes];
            body.get(event);
            events.add(event);
        }
        in.position(in.position() + length);
        return new EventRecord(position, Collections.unmodifiableList(events));
    }

    private static void require(boolean condition, String otherwise) throws IOException {
        if (!condition) {
            throw new IOException("a record of events " + otherwise);
        }
    }
}
