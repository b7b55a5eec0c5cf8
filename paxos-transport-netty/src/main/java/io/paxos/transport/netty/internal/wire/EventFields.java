// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.wire;

import io.paxos.message.MalformedFrameException;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Encodes the end of an entry in a page. A negative number marks events, so an entry without them keeps the layout of
 * protocol version 4.
 * <pre>
 *   [negated number of events i32 | (length u32 | event) for each] | length u32 | command
 * </pre>
 */
final class EventFields {

    private EventFields() {}

    /** Returns the bytes that the entry's events add. */
    static long lengthOf(Entry entry) {
        long length = entry.events().isEmpty() ? 0 : Integer.BYTES;
        for (int i = 0; i < entry.events().size(); i++) {
            length += Integer.BYTES + entry.events().get(i).length;
        }
        return length;
    }

    static void writeCommandAndEvents(Entry entry, ByteBuffer out) {
        if (!entry.events().isEmpty()) {
            out.putInt(-entry.events().size());
            entry.events().forEach(event -> out.putInt(event.length).put(event));
        }
        out.putInt(entry.command().length).put(entry.command());
    }

    static Entry readCommandAndEvents(Position position, long agreedTimeMillis, SessionId session, ByteBuffer in) {
        boolean hasEvents = in.remaining() >= Integer.BYTES && in.getInt(in.position()) < 0;
        List<byte[]> events = hasEvents ? readEvents(in) : List.of();
        return new Entry(position, agreedTimeMillis, session, ClientFields.readBytes(in), events);
    }

    private static List<byte[]> readEvents(ByteBuffer in) {
        long count = -(long) in.getInt();
        if (count * Integer.BYTES > Math.min(in.remaining(), Entry.EVENT_BYTES_MAX)) {
            throw new MalformedFrameException(
                    "count of events: " + count + " with " + in.remaining() + " bytes remaining");
        }
        List<byte[]> events = new ArrayList<>((int) count);
        while (events.size() < count) {
            events.add(ClientFields.readBytes(in));
        }
        return Collections.unmodifiableList(events);
    }
}
