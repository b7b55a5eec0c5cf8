// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.model.Proposal;
import io.paxos.model.Position;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Extends the {@link LogIndex} as slots are applied, and bounds its size. Used by one thread at a time. */
final class LogIndexBuilder {
    /** Beyond this number, the oldest quarter of the notes is dropped, and their slots become unreadable. */
    static final int NOTES_MAX = 262_144;

    /** Beyond this number, the older samples are thinned out. The log is then trimmed in larger steps. */
    static final int SAMPLES_MAX = 1_024;

    private long start;
    private LogIndex.Note[] notes;
    private int noteCount;
    private List<LogIndex.Sample> samples;
    private long bytes;
    private long lastSlotMillis;

    /** The result of {@link #build}, or null after a change. */
    private @Nullable LogIndex built;

    // The skipped commands of the current slot that have no note yet.
    private int firstSkipped;
    private int skippedCount;

    /** Continues an index after its newest sample. */
    LogIndexBuilder(LogIndex index) {
        this.start = index.start();
        this.notes = index.notes().toArray(new LogIndex.Note[0]);
        this.noteCount = notes.length;
        this.samples = index.samples();
        this.bytes = index.newestSample().bytes();
        this.lastSlotMillis = index.newestSample().agreedTimeMillis();
    }

    /** Records a command of the kind {@code COMMAND} that the state machine does not get. */
    void onSkipped(Position position, long agreedTimeMillis) {
        if (skippedCount > 0 && position.index() != firstSkipped + skippedCount) {
            addNote(position.slot(), agreedTimeMillis, 0);
        }
        if (skippedCount++ == 0) {
            firstSkipped = position.index();
        }
    }

    /** Counts the events of the current slot, which are retained with it. */
    void addBytes(long eventBytes) {
        bytes += eventBytes;
    }

    /** @param hasLateTimestamp whether the slot has entries whose agreed time exceeds the batch's timestamp */
    void endSlot(Proposal applied, long agreedTimeMillis, boolean hasLateTimestamp) {
        bytes += LogIndex.journalBytesOf(applied.value(), agreedTimeMillis - lastSlotMillis);
        lastSlotMillis = agreedTimeMillis;
        if (skippedCount > 0 || hasLateTimestamp) {
            addNote(applied.slot(), agreedTimeMillis, 0);
        }
        if (noteCount > NOTES_MAX) {
            dropNotesUpTo(notes[NOTES_MAX / 4].slot());
        }
    }

    /** Records the commit time of the current slot, because its batch does not show it. */
    void noteCommitTime(long slot, long agreedTimeMillis, long commitMicros) {
        addNote(slot, agreedTimeMillis, commitMicros);
    }

    private void addNote(long slot, long agreedTimeMillis, long commitMicros) {
        if (noteCount == notes.length) {
            notes = Arrays.copyOf(notes, Math.max(16, noteCount + noteCount / 2));
        }
        notes[noteCount++] = new LogIndex.Note(slot, firstSkipped, skippedCount, agreedTimeMillis, commitMicros);
        firstSkipped = 0;
        skippedCount = 0;
        built = null;
    }

    private void dropNotesUpTo(long slot) {
        notes = build().notesOf(slot + 1, Long.MAX_VALUE).toArray(new LogIndex.Note[0]);
        noteCount = notes.length;
        start = Math.max(start, slot);
        built = null;
    }

    /** Forgets the slots that the journal has trimmed. */
    void trim(long floor) {
        long firstSampleSlot = build().sampleUpTo(floor).slot();
        samples = samples.stream()
                .filter(sample -> sample.slot() >= firstSampleSlot)
                .toList();
        dropNotesUpTo(floor);
    }

    /** Adds a sample for the last applied slot. */
    void sample(long slot, long agreedTimeMillis) {
        boolean thinsOut = samples.size() >= SAMPLES_MAX;
        List<LogIndex.Sample> kept = new ArrayList<>();
        for (int i = 0; i < samples.size() && samples.get(i).slot() < slot; i++) {
            if (!thinsOut || i % 2 == 0 || i >= SAMPLES_MAX / 2) {
                kept.add(samples.get(i));
            }
        }
        kept.add(new LogIndex.Sample(slot, bytes, agreedTimeMillis));
        samples = List.copyOf(kept);
        built = null;
    }

    /** Returns the index with a sample for the last applied slot, and does not keep that sample. */
    LogIndex buildWithSample(long slot, long agreedTimeMillis) {
        List<LogIndex.Sample> regular = samples;
        sample(slot, agreedTimeMillis);
        LogIndex index = build();
        samples = regular;
        built = null;
        return index;
    }

    /** Removes the newest sample, unless it is the only one. */
    void dropNewestSample() {
        samples = List.copyOf(samples.subList(0, Math.max(1, samples.size() - 1)));
        built = null;
    }

    /** Returns the current index without copying it. Call it only between slots. */
    LogIndex build() {
        LogIndex index = built;
        if (index == null) {
            index = new LogIndex(start, notes, noteCount, samples);
            built = index;
        }
        return index;
    }
}
