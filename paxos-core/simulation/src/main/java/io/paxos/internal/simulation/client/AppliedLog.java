// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.client;

import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.apply.LogIndex;
import io.paxos.internal.node.event.EventRecord;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The slots and entries that the state machines of a run got. It is the specification for readers of the log. */
final class AppliedLog {
    /** The size and the agreed time of the log after a slot. */
    private record Prefix(long bytes, long agreedTimeMillis) {}

    private final List<Prefix> prefixes = new ArrayList<>(List.of(new Prefix(0, 0)));
    private final TreeMap<Position, Entry> entries = new TreeMap<>();

    /** The total size of the events, after each slot that has any. */
    private final TreeMap<Long, Long> eventBytes = new TreeMap<>();

    void add(Proposal applied) {
        if (applied.slot() == prefixes.size()) {
            Prefix before = prefixOf(applied.slot() - 1);
            long agreedTimeMillis = Math.max(before.agreedTimeMillis, Batch.agreedTimeMillisOf(applied.value()));
            long bytes = LogIndex.journalBytesOf(applied.value(), agreedTimeMillis - before.agreedTimeMillis);
            prefixes.add(new Prefix(before.bytes + bytes, agreedTimeMillis));
        }
    }

    void add(Entry applied) {
        if (entries.putIfAbsent(applied.position(), applied) == null
                && !applied.events().isEmpty()) {
            long slot = applied.position().slot();
            int bytes = new EventRecord(applied.position(), applied.events()).encodedLength();
            eventBytes.put(slot, eventBytesUpTo(slot) + bytes);
        }
    }

    private long eventBytesUpTo(long slot) {
        Map.Entry<Long, Long> last = eventBytes.floorEntry(slot);
        return last == null ? 0 : last.getValue();
    }

    private Prefix prefixOf(long slot) {
        return prefixes.get((int) Math.min(slot, prefixes.size() - 1));
    }

    /** Returns the size of the journal and the events up to the slot. */
    long bytesUpTo(long slot) {
        return prefixOf(slot).bytes + eventBytesUpTo(slot);
    }

    long agreedTimeMillisAt(long slot) {
        return prefixOf(slot).agreedTimeMillis;
    }

    /** Describes the first difference between the page and the entries of its range, or returns null. */
    @Nullable
    String findDifference(List<Entry> page, Position from, Position next) {
        Iterator<Entry> read = page.iterator();
        for (Entry expected : entries.subMap(from, next).values()) {
            Entry actual = read.hasNext() ? read.next() : null;
            if (actual == null || !areEqual(actual, expected)) {
                return "has " + (actual == null ? "no entry" : actual) + " where the state machine got " + expected;
            }
        }
        return read.hasNext() ? "has " + read.next() + ", which the state machine did not get" : null;
    }

    private static boolean areEqual(Entry one, Entry other) {
        return one.position().equals(other.position())
                && one.agreedTimeMillis() == other.agreedTimeMillis()
                && one.commitTime().equals(other.commitTime())
                && one.session().equals(other.session())
                && Arrays.equals(one.command(), other.command())
                && Arrays.deepEquals(one.events().toArray(), other.events().toArray());
    }
}
