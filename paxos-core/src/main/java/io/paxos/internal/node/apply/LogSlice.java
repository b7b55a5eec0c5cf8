// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.CommitTimes;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.event.EventLog;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applied slots for a reader of the log. The reader's thread decodes them, so that the core does not.
 *
 * @param slots at least one; consecutive, and above the start of the index
 */
public record LogSlice(List<Proposal> slots, LogIndex index) {
    /** Returns the position after the last slot. */
    public Position next() {
        return new Position(slots.get(slots.size() - 1).slot() + 1, 0);
    }

    /**
     * Entries with their events.
     *
     * @param next the position of the next read
     */
    public record Page(List<Entry> entries, Position next) {}

    /**
     * Returns the entries from the position inclusive, or only the leading ones if their events are large.
     *
     * @return null if the events were trimmed after this slice was read
     * @throws IOException if the events are damaged or unreadable
     */
    public @Nullable Page pageFrom(Position from, EventLog events, LogRules rules) throws IOException {
        List<Entry> bare = entriesFrom(from, rules);
        List<Entry> entries = bare.isEmpty() ? bare : events.addTo(bare);
        if (entries == null) {
            return null;
        }
        return new Page(
                entries, entries.size() < bare.size() ? bare.get(entries.size()).position() : next());
    }

    /** Returns the entries that the state machine got, from the position inclusive. They lack their events. */
    public List<Entry> entriesFrom(Position from, LogRules rules) {
        List<Entry> entries = new ArrayList<>();
        BitSet skipped = new BitSet();
        for (Proposal chosen : slots) {
            Batch batch = Batch.decode(chosen.value());
            long agreedTimeMillis = batch.agreedTimeMillis();
            long commitMicros = batch.timestampMicros();
            skipped.clear();
            for (LogIndex.Note note : index.notesOf(chosen.slot(), chosen.slot())) {
                agreedTimeMillis = note.agreedTimeMillis();
                commitMicros = Math.max(commitMicros, note.commitMicros());
                skipped.set(note.firstSkipped(), note.firstSkipped() + note.skippedCount());
            }
            Instant commitTime = CommitTimes.toInstant(commitMicros);
            int first = chosen.slot() == from.slot() ? from.index() : 0;
            int next = 0;
            for (Command command : batch.commands()) {
                boolean isOrdinary = command.kind() == Command.Kind.COMMAND;
                next += isOrdinary ? 0 : 1;
                for (byte[] payload : isOrdinary ? List.of(command.payload()) : rules.entriesOf(command)) {
                    if (next >= first && !skipped.get(next)) {
                        Position position = new Position(chosen.slot(), next);
                        entries.add(new Entry(
                                position, agreedTimeMillis, command.session(), payload, List.of(), commitTime));
                    }
                    next++;
                }
            }
        }
        return entries;
    }
}
