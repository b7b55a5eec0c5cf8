// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.model.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * The facts about applied slots that the journal lacks: which commands were skipped, and how large and old the log is.
 * Immutable. {@link LogIndexBuilder} creates it.
 */
public final class LogIndex {
    /**
     * A slot whose entries differ from its batch.
     *
     * @param firstSkipped the index of the first of consecutive commands that the session table skipped
     * @param skippedCount the number of these commands; 0 if only the time differs
     * @param agreedTimeMillis agreed time at the slot, which can exceed the batch's timestamp
     * @param commitMicros the slot's commit time if it exceeds the batch's time of day; otherwise 0
     */
    public record Note(long slot, int firstSkipped, int skippedCount, long agreedTimeMillis, long commitMicros) {}

    /**
     * The size and time of the log at a slot. The log can be trimmed there.
     *
     * @param bytes the size of the journal and the events up to the slot, from an arbitrary origin
     */
    public record Sample(long slot, long bytes, long agreedTimeMillis) {}

    private static final int RECORD_HEADER_BYTES = 104;

    /** The journal's bytes for a slot besides its value: the header of its record, and a known-chosen mark. */
    public static final int SLOT_OVERHEAD_BYTES = 2 * RECORD_HEADER_BYTES;

    /** In a pause, the journal writes an idle mark after this time, and another one after its known-chosen mark. */
    private static final long IDLE_MARK_MILLIS = 50;

    private final long start;

    /** The builder may append to this array. It never changes the first {@link #noteCount} elements. */
    private final Note[] notes;

    private final int noteCount;
    private final List<Sample> samples;

    LogIndex(long start, Note[] notes, int noteCount, List<Sample> samples) {
        this.start = start;
        this.notes = notes;
        this.noteCount = noteCount;
        this.samples = samples;
    }

    /**
     * Creates an index from its stored parts.
     *
     * @param notes in the order of the log
     * @param samples at least one, in the order of the log
     */
    public static LogIndex of(long start, List<Note> notes, List<Sample> samples) {
        checkArgument(!samples.isEmpty(), "log index: no sample");
        return new LogIndex(start, notes.toArray(new Note[0]), notes.size(), List.copyOf(samples));
    }

    /** Returns the index of a log that begins after the slot. */
    public static LogIndex startingAfter(long slot, long agreedTimeMillis) {
        return of(slot, List.of(), List.of(new Sample(slot, 0, agreedTimeMillis)));
    }

    /**
     * Estimates the bytes that a slot takes in the journal. The result is equal on all members.
     *
     * @param pauseMillis the agreed time since the previous slot
     */
    public static long journalBytesOf(Value value, long pauseMillis) {
        long idleMarks = Math.min(2, Math.max(0, pauseMillis) / IDLE_MARK_MILLIS);
        return value.length() + SLOT_OVERHEAD_BYTES + idleMarks * RECORD_HEADER_BYTES;
    }

    /** Returns the last slot that the index does not describe. Only later slots are readable. */
    public long start() {
        return start;
    }

    public List<Note> notes() {
        return Collections.unmodifiableList(Arrays.asList(notes).subList(0, noteCount));
    }

    /** Returns the notes of the slots in the range. */
    List<Note> notesOf(long firstSlot, long lastSlot) {
        return notes().subList(countNotesUpTo(firstSlot - 1), countNotesUpTo(lastSlot));
    }

    private int countNotesUpTo(long slot) {
        int low = 0;
        int high = noteCount;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (notes[middle].slot() <= slot) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns the samples, oldest first. */
    public List<Sample> samples() {
        return samples;
    }

    public Sample newestSample() {
        return samples.get(samples.size() - 1);
    }

    /** Returns the last sample up to the slot, or the first sample if all are later. */
    public Sample sampleUpTo(long slot) {
        Sample found = samples.get(0);
        for (int i = 1; i < samples.size() && samples.get(i).slot() <= slot; i++) {
            found = samples.get(i);
        }
        return found;
    }

    /** Returns a copy with the first sample, and the later samples whose slots pass the test. */
    public LogIndex withSamplesAt(LongPredicate isKept) {
        List<Sample> kept = samples.stream()
                .filter(sample -> sample.equals(samples.get(0)) || isKept.test(sample.slot()))
                .toList();
        return new LogIndex(start, notes, noteCount, kept);
    }

    /**
     * Returns the part that leads up to a restored snapshot. If this index does not reach the snapshot, the result
     * begins there, because the commands between them are unknown.
     */
    public LogIndex cutAt(long slot, long agreedTimeMillis) {
        if (slot <= start || slot > newestSample().slot()) {
            return startingAfter(slot, agreedTimeMillis);
        }
        List<Sample> kept = new ArrayList<>(samples);
        kept.removeIf(sample -> sample.slot() >= slot);
        kept.add(new Sample(slot, sampleUpTo(slot).bytes(), agreedTimeMillis));
        return of(start, notesOf(start + 1, slot), kept);
    }
}
