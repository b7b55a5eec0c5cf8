// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The part of the log that {@link Recovery} has read: its state, its index and its tail. The tail consists of the last
 * records, which startup writes again because they may not have been forced (fsynced). Not thread-safe.
 */
final class RecoveredLog {

    private final DurableStateBuilder stateBuilder = new DurableStateBuilder();
    private final SlotIndex index;
    private final NavigableMap<Long, Long> segments = new TreeMap<>();
    private final Deque<RecordLocation> tail = new ArrayDeque<>();
    private Consumer<RecordHeader> recordObserver = header -> {};
    private long segment;
    private long lastRecord;
    private long provenRecord;
    private long endOffset;

    /**
     * Creates an empty log.
     *
     * @param proof the last forced record according to the identity file
     * @param index receives the locations of the records
     */
    RecoveredLog(DurableWatermark proof, SlotIndex index) {
        this.index = index;
        this.provenRecord = proof.record();
    }

    /**
     * The location of a record.
     *
     * @param valueSlot the slot of its value, or 0
     * @param before the state that results from all earlier records
     */
    record RecordLocation(long sequence, long offset, long length, long valueSlot, Checkpoint before) {}

    /**
     * Moves to the next log file (segment). All records read so far count as forced to disk, because the journal forces
     * them before it begins another segment.
     */
    void enterSegment(long nextSegment) {
        markForcedUpTo(lastRecord);
        indexProven();
        segment = nextSegment;
        endOffset = 0;
    }

    /** Marks a segment as needed, and notes its first record. */
    void addSegment(long sequence, long firstRecord) {
        segments.put(sequence, firstRecord);
    }

    /** Passes the header of each further intact record to the observer. */
    void observeRecords(Consumer<RecordHeader> observer) {
        recordObserver = observer;
    }

    /** Adds an intact record of the current segment. */
    void addRecord(RecordHeader header, RecordLocation record) {
        recordObserver.accept(header);
        lastRecord = record.sequence();
        endOffset = record.offset() + record.length();
        tail.add(record);
    }

    /** Skips lost or trimmed records, up to and including this one. */
    void skipTo(long record) {
        lastRecord = record;
    }

    /** Notes that all records up to this one were forced. */
    void markForcedUpTo(long record) {
        provenRecord = Math.max(provenRecord, record);
    }

    /** Moves the records that are known to be forced from the tail to the index. */
    void indexProven() {
        while (!tail.isEmpty() && tail.getFirst().sequence() <= provenRecord) {
            addToIndex(tail.removeFirst());
        }
    }

    /** Adds the tail to the index. Only for callers that read the log without writing the tail again. */
    void indexTail() {
        tail.forEach(this::addToIndex);
    }

    private void addToIndex(RecordLocation record) {
        index.add(segment, record.offset(), record.length(), record.valueSlot());
    }

    /** Returns the state before the first record of the tail. */
    Checkpoint beforeTail() {
        return tail.isEmpty()
                ? stateBuilder.summary().checkpoint()
                : tail.getFirst().before();
    }

    boolean isProven(long record) {
        return record <= provenRecord;
    }

    DurableStateBuilder stateBuilder() {
        return stateBuilder;
    }

    SlotIndex index() {
        return index;
    }

    /** Maps the sequence of each needed segment to its first record. */
    NavigableMap<Long, Long> segments() {
        return segments;
    }

    /** Returns the records to write again, including all unproven ones. */
    List<RecordLocation> tail() {
        return List.copyOf(tail);
    }

    /** Returns the segment that holds the tail. */
    long tailSegment() {
        return segment;
    }

    /** Returns the offset after the last intact record of the last segment, or 0 if that has none. */
    long endOffset() {
        return endOffset;
    }

    /** Returns the sequence of the last record, or 0. */
    long lastRecord() {
        return lastRecord;
    }

    /** Returns the last record known to be forced. */
    long provenRecord() {
        return provenRecord;
    }
}
