// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.wire;

import io.paxos.LogPage;
import io.paxos.internal.model.CommitTimes;
import io.paxos.internal.model.HoldName;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.transport.netty.internal.wire.ClientMessage.Fetch;
import io.paxos.transport.netty.internal.wire.ClientMessage.Hold;
import io.paxos.transport.netty.internal.wire.ClientMessage.LogStatus;
import io.paxos.transport.netty.internal.wire.ClientMessage.Page;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;

/** Encodes pages, and decodes the bodies of all messages about the log, for {@link ClientFields}. */
public final class LogFields {
    private static final int POSITION_BYTES = 8 + 4;
    private static final int LOG_ID_BYTES = 16;
    private static final int ENTRY_OVERHEAD_BYTES = POSITION_BYTES + 8 + 16 + 4;

    /** The size of a page's body, without its text, entries and members. */
    private static final int PAGE_OVERHEAD_BYTES = 8 + 1 + POSITION_BYTES + 8 + 4 + LOG_ID_BYTES + 4;

    private static final LogStatus[] STATUSES = LogStatus.values();

    private LogFields() {}

    /** Returns the longest start of a page that fits into a frame. The first entry stays even if it is too large. */
    public static Page cut(long id, LogPage page, int frameBytesMax) {
        List<Entry> entries = page.entries();
        long bytes = ClientCodec.HEADER_BYTES + PAGE_OVERHEAD_BYTES + ClientFields.textLength("");
        for (int i = 0; i < entries.size(); i++) {
            bytes += lengthOf(entries.get(i));
            if (i > 0 && bytes > frameBytesMax) {
                Position next = entries.get(i).position();
                return new Page(id, LogStatus.ANSWERED, next, page.appliedSlot(), "", entries.subList(0, i));
            }
        }
        return new Page(id, LogStatus.ANSWERED, page.next(), page.appliedSlot(), "", entries);
    }

    private static long lengthOf(Entry entry) {
        return ENTRY_OVERHEAD_BYTES
                + (long) entry.command().length
                + EventFields.lengthOf(entry)
                + (hasTime(entry) ? Long.BYTES : 0);
    }

    private static boolean hasTime(Entry entry) {
        return !entry.commitTime().equals(Instant.EPOCH);
    }

    static long length(Page page) {
        long length = PAGE_OVERHEAD_BYTES
                + ClientFields.textLength(page.text())
                + 4L * page.otherMembers().size();
        for (Entry entry : page.entries()) {
            length += lengthOf(entry);
        }
        return length;
    }

    static void write(Page page, ByteBuffer out) {
        out.putLong(page.id()).put((byte) page.status().code());
        ClientFields.write(page.next(), out);
        out.putLong(page.appliedSlot());
        out.put(ClientFields.encode(page.text()));
        out.putInt(page.entries().size());
        for (Entry entry : page.entries()) {
            ClientFields.write(entry.position(), out);
            if (hasTime(entry)) { // Agreed time is never negative, so other entries keep the layout of version 4.
                out.putLong(-CommitTimes.toMicros(entry.commitTime()));
            }
            out.putLong(entry.agreedTimeMillis());
            ClientFields.write(entry.session(), out);
            EventFields.writeCommandAndEvents(entry, out);
        }
        out.putLong(page.log().high()).putLong(page.log().low());
        out.putInt(page.otherMembers().size());
        page.otherMembers().forEach(member -> out.putInt(member.number()));
    }

    static Fetch readFetch(ByteBuffer in) {
        return new Fetch(in.getLong(), requirePosition(in), (int) ClientFields.requireNotNegative("wait", in.getInt()));
    }

    static Hold readHold(ByteBuffer in) {
        return new Hold(
                in.getLong(),
                new HoldName(ClientFields.readText(in)),
                ClientFields.readPosition(in),
                GroupFields.readId(in));
    }

    static Page readPage(ByteBuffer in) {
        return new Page(
                in.getLong(),
                ClientFields.ofCode(STATUSES, in.get()),
                requirePosition(in),
                ClientFields.requireNotNegative("applied slot", in.getLong()),
                ClientFields.readText(in),
                ClientFields.readList("entries", in, 0, ENTRY_OVERHEAD_BYTES, LogFields::readEntry),
                GroupFields.readId(in),
                GroupFields.readNodes("members", in));
    }

    private static Entry readEntry(ByteBuffer in) {
        Position position = requirePosition(in);
        long first = in.getLong();
        if (first <= -CommitTimes.MICROS_MAX) {
            throw new MalformedFrameException("commit time: " + first + " is out of range");
        }
        long agreedTimeMillis = first >= 0 ? first : ClientFields.requireNotNegative("agreed time", in.getLong());
        Entry entry = EventFields.readCommandAndEvents(position, agreedTimeMillis, ClientFields.readSession(in), in);
        return first >= 0 ? entry : entry.withCommitTime(CommitTimes.toInstant(-first));
    }

    private static Position requirePosition(ByteBuffer in) {
        return new Position(in.getLong(), in.getInt());
    }
}
