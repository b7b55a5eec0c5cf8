// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.event;

import io.paxos.model.Entry;
import io.paxos.model.Position;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Joins the entries of one page with their records. */
final class EventReader {

    /** A page ends with the entry whose events reach this total size. */
    private static final int PAGE_BYTES = 1 << 20;

    private final Iterator<EventSegment> segments;
    private final Position first;
    private final long lastSlot;
    private @Nullable EventScan scan;

    private EventReader(List<EventSegment> segments, Position first, long lastSlot) {
        this.segments = segments.iterator();
        this.first = first;
        this.lastSlot = lastSlot;
    }

    /** Returns at least the first entry, with its events. */
    static List<Entry> join(List<Entry> entries, List<EventSegment> segments) throws IOException {
        long lastSlot = entries.get(entries.size() - 1).position().slot();
        return new EventReader(segments, entries.get(0).position(), lastSlot).join(entries);
    }

    private List<Entry> join(List<Entry> entries) throws IOException {
        List<Entry> joined = new ArrayList<>(entries.size());
        EventRecord record = next();
        long bytes = 0;
        for (int i = 0; i < entries.size() && bytes < PAGE_BYTES; i++) {
            Entry entry = entries.get(i);
            int order = record == null ? 1 : record.position().compareTo(entry.position());
            if (record == null || order > 0) {
                joined.add(entry);
            } else if (order == 0) {
                joined.add(new Entry(
                        entry.position(),
                        entry.agreedTimeMillis(),
                        entry.session(),
                        entry.command(),
                        record.events(),
                        entry.commitTime()));
                bytes += record.encodedLength();
                record = next();
            } else {
                throw new IOException("position " + record.position() + " has events, but no entry");
            }
        }
        return joined;
    }

    private @Nullable EventRecord next() throws IOException {
        EventRecord record = scan == null ? null : scan.nextFrom(first);
        while (record == null && segments.hasNext()) {
            EventSegment segment = segments.next();
            if (segment.firstSlot <= lastSlot && segment.lastSlot() >= first.slot()) {
                scan = segment.scanFrom(first);
                record = scan.nextFrom(first);
            }
        }
        return record;
    }
}
