// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.hostlog.SegmentPiece;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFile;
import io.paxos.model.FoundingId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Adds records to the last segment of a journal, forces them, and begins a new segment when that one is full. The
 * caller must stop using it after an exception. Not thread-safe.
 */
final class SegmentAppender {

    private final JournalDirectory directory;
    private final JournalOptions options;
    private final SegmentAllocator allocator;
    private final SegmentTrimmer trimmer;
    private final JournalReadView readView;
    private final LogSummary summary;
    private final @Nullable WriteBuffers pool;
    private final Supplier<WriteBuffer> buffer;
    private final UnforcedRecords unforced;
    private @Nullable SegmentWriter writer;
    private long lastSegment;
    private long lastRecord;
    private long forcedRecord;

    /** The last record that a header on disk confirms as forced. See {@link #markIdle}. */
    private long provenRecord;

    /** Whether the record of this boot still waits for the first append. */
    private boolean lacksBootRecord;

    SegmentAppender(
            JournalDirectory directory,
            JournalOptions options,
            SegmentAllocator allocator,
            SegmentTrimmer trimmer,
            JournalReadView readView,
            Recovery.Result found,
            @Nullable WriteBuffers pool) {
        this.directory = directory;
        this.options = options;
        this.pool = pool;
        if (pool == null) {
            WriteBuffer own = new WriteBuffer(options.bufferBytes());
            this.buffer = () -> own;
        } else {
            this.buffer = pool::borrow;
        }
        this.allocator = allocator;
        this.trimmer = trimmer;
        this.readView = readView;
        RecoveredLog log = found.log();
        summary = log.stateBuilder().summary();
        unforced = new UnforcedRecords(log.index(), log.stateBuilder().unknownSlots(), summary.knownChosen());
        lastSegment = found.lastSegment();
        lastRecord = log.lastRecord() - log.tail().size();
        forcedRecord = lastRecord;
    }

    /** Returns the writer of the last segment, or null if no segment is open. */
    @Nullable
    SegmentWriter writer() {
        return writer;
    }

    long lastSegment() {
        return lastSegment;
    }

    /** Continues the {@link FirstSegment}, which must be unused. */
    void useFirstSegment() throws IOException {
        StorageFile file = directory.storage().openInBlocks(SegmentHeader.fileName(1));
        try {
            writer = new SegmentWriter(
                    file, FirstSegment.headerOf(directory.identity(), Checkpoint.EMPTY), buffer.get(), pool);
            writer.skipHeader();
        } catch (Throwable failed) {
            file.close();
            throw failed;
        }
    }

    /** Continues the last segment after a {@link CleanClose}. Writes nothing. */
    void continueLastSegment(long endOffset) throws IOException {
        Storage storage = directory.storage();
        SegmentHeader header;
        try (SegmentReader reader = SegmentReader.open(
                storage, directory.identity().self().incarnation(), lastSegment, SegmentHeader.BYTES, null)) {
            header = reader.header();
        }
        String name = SegmentHeader.fileName(lastSegment);
        StorageFile file = storage.openInBlocks(name);
        try (StorageFile reader = storage.open(name)) {
            writer = new SegmentWriter(file, header, buffer.get(), pool);
            writer.continueAt(reader, endOffset);
        } catch (Throwable failed) {
            file.close();
            throw failed;
        }
        provenRecord = forcedRecord;
        lacksBootRecord = true;
    }

    /** Forces all records, and prepares the next start. No record may follow. */
    void recordCleanClose() throws IOException {
        flushAndForce();
        CleanClose.record(directory, summary.watermarkAt(lastRecord));
    }

    /** Begins the first segment after a start. */
    void beginAtStartup(RecoveredLog log) throws IOException {
        beginSegment(
                allocator.takeAtStartup(nextTemporaryName()),
                log.beforeTail(),
                log.tail().size() + 1,
                newSegment -> writeStartupRecords(newSegment, log));
    }

    /**
     * Writes the first batch after a start. It holds copies of the last records, which may not have been forced yet
     * (see {@link Recovery}), and a record with the new boot number.
     */
    private void writeStartupRecords(SegmentWriter newSegment, RecoveredLog log) throws IOException {
        if (!log.tail().isEmpty()) {
            try (SegmentReader old = SegmentReader.open(
                    directory.storage(),
                    directory.identity().self().incarnation(),
                    log.tailSegment(),
                    Long.MAX_VALUE,
                    null)) {
                for (RecoveredLog.RecordLocation location : log.tail()) {
                    RecordHeader header = old.headerAt(location.offset());
                    if (header == null) {
                        throw JournalException.damaged(
                                old.name(), location.offset(), "the record changed during startup");
                    }
                    EncodedRecord record = old.recordAt(location.offset(), header);
                    add(newSegment, record, header.promised(), header.highestSlot());
                }
            }
        }
        DurableRecord.Booted booted =
                new DurableRecord.Booted(directory.identity().boot());
        summary.apply(booted);
        add(newSegment, EncodedRecord.of(booted), summary.promised(), summary.highestSlot());
    }

    /** Returns false, and leaves the record out, if a resource is missing. */
    boolean tryAdd(DurableRecord record) throws IOException {
        // The record reveals an identity file that is older than the log.
        lacksBootRecord = lacksBootRecord
                && !tryEncodeAndAdd(
                        new DurableRecord.Booted(directory.identity().boot()));
        return !lacksBootRecord && tryEncodeAndAdd(record);
    }

    private boolean tryEncodeAndAdd(DurableRecord record) throws IOException {
        EncodedRecord encoded = EncodedRecord.of(record);
        SegmentWriter segment = writerFor(encoded);
        if (segment == null) {
            return false;
        }
        summary.apply(record);
        add(segment, encoded, summary.promised(), summary.highestSlot());
        unforced.record(record);
        return true;
    }

    /**
     * Adds the records without any I/O, and returns their bytes. They count as unforced until {@link #flushAndForce}.
     * Returns null, and adds nothing, if they exceed the limit or the reserved space, or have an effect on files.
     */
    @Nullable
    SegmentPiece tryStage(List<DurableRecord> records, int bytesMax) throws IOException {
        List<EncodedRecord> encoded = new ArrayList<>(records.size());
        long bytes = 0;
        for (DurableRecord record : records) {
            if (!(record instanceof DurableRecord.Accepted
                    || record instanceof DurableRecord.KnownChosen
                    || record instanceof DurableRecord.Chosen
                    || record instanceof DurableRecord.Promised)) {
                return null;
            }
            EncodedRecord next = EncodedRecord.of(record);
            encoded.add(next);
            bytes += next.length();
        }
        SegmentWriter segment = writer;
        if (segment == null
                || bytes > bytesMax
                || segment.size() + bytes > options.segmentBytesMax()
                || !allocator.isReserved(segment, bytes + RecordHeader.BYTES)
                || unforced.mayRepairSlots()) {
            return null;
        }
        var piece = new SegmentPiece(lastSegment, (int) segment.size(), new byte[(int) bytes]);
        segment.addInto(piece.bytes());
        for (int i = 0; i < records.size(); i++) {
            summary.apply(records.get(i));
            add(segment, encoded.get(i), summary.promised(), summary.highestSlot());
            unforced.record(records.get(i));
        }
        segment.hold(piece.bytes());
        return piece;
    }

    long lastRecord() {
        return lastRecord;
    }

    /** Stores the flag, and a proof of the records up to this forced one. Returns false if space is short. */
    boolean trySetNeedsHostLog(boolean isNeeded, long record) throws IOException {
        allocator.beginBatch();
        if (!allocator.tryReserveIdentity()) {
            return false;
        }
        directory.writeIdentity(directory.identity().withHostLog(isNeeded, record));
        unforced.shrink();
        return true;
    }

    /** Implements {@link Journal#markIdle}. */
    void markIdle() throws IOException {
        SegmentWriter current = writer;
        allocator.beginBatch();
        if (current != null && provenRecord < forcedRecord && allocator.tryReserve(current, RecordHeader.BYTES)) {
            add(current, EncodedRecord.IDLE_MARK, summary.promised(), summary.highestSlot());
            flushAndForce();
            provenRecord = lastRecord; // this record holds no state, so it needs no confirmation itself
        }
    }

    /** Returns the segment with space for the record, which may be a new one. Returns null if a resource is missing. */
    private @Nullable SegmentWriter writerFor(EncodedRecord record) throws IOException {
        SegmentWriter current = Objects.requireNonNull(writer);
        // During a shortage, the small records without a value may exceed the segment's size limit. This lets the node
        // write a trim record, after which old segments can be released.
        boolean mayUseReserve = allocator.space().isShort() && !record.type().holdsValue();
        long sizeLimit = options.segmentBytesMax() + (mayUseReserve ? SegmentAllocator.RESERVE_BYTES : 0L);
        long bytesWithIdleMark = record.length() + RecordHeader.BYTES;
        if (current.size() + record.length() <= sizeLimit || current.size() == SegmentHeader.BYTES) {
            if (allocator.tryReserve(current, bytesWithIdleMark)) {
                return current;
            }
            if (!allocator.hasSpareFor(bytesWithIdleMark)) {
                return null;
            }
        }
        flushAndForce();
        SegmentWriter newWriter = tryBeginSegment(summary.checkpoint());
        return newWriter != null && allocator.tryReserve(newWriter, bytesWithIdleMark) ? newWriter : null;
    }

    @Nullable
    SegmentWriter tryBeginSegment(Checkpoint before) throws IOException {
        directory.checkOwnership(); // another process may have written a segment of the same name
        SegmentAllocator.AllocatedFile allocated = allocator.tryTake(nextTemporaryName());
        return allocated == null ? null : beginSegment(allocated, before, 0, newSegment -> {});
    }

    private String nextTemporaryName() {
        return JournalDirectory.temporaryName(SegmentHeader.fileName(lastSegment + 1));
    }

    private void add(SegmentWriter segment, EncodedRecord record, Ballot promised, long highestSlot)
            throws IOException {
        long offset = segment.add(record, lastRecord + 1, promised, highestSlot, forcedRecord);
        provenRecord = forcedRecord;
        lastRecord++;
        unforced.add(offset, record.length(), record.valueSlot());
    }

    /** Adds records to a new segment before it gets its final name. */
    private interface FirstRecords {
        void addTo(SegmentWriter newSegment) throws IOException;
    }

    private SegmentWriter beginSegment(
            SegmentAllocator.AllocatedFile allocated, Checkpoint before, int recordCount, FirstRecords records)
            throws IOException {
        Identity identity = directory.identity();
        FoundingId founding = Objects.requireNonNull(identity.founding()).id();
        String name = SegmentHeader.fileName(lastSegment + 1);
        SegmentHeader header = new SegmentHeader(
                founding,
                identity.cluster(),
                identity.self(),
                lastSegment + 1,
                allocated.generation(),
                lastRecord + 1,
                summary.watermarkAt(lastRecord + recordCount),
                before);
        trimmer.add(header);
        SegmentWriter newWriter = directory.publish(name, allocated.file(), file -> {
            closeWriter();
            SegmentWriter newSegment = new SegmentWriter(file, header, buffer.get(), pool);
            records.addTo(newSegment);
            newSegment.flush();
            return newSegment;
        });
        writer = newWriter;
        lastSegment++;
        publishForced(newWriter);
        provenRecord = forcedRecord;
        if (identity.activated()) {
            // All records are forced. The new proof replaces the record of a join, so the flag must end with it.
            directory.writeIdentity(directory
                    .identity()
                    .withSegment(lastSegment, summary.watermarkAt(forcedRecord))
                    .withHostLog(false, forcedRecord));
        }
        return newWriter;
    }

    /** Writes and forces the records that were added since the last commit. */
    void flushAndForce() throws IOException {
        SegmentWriter current = writer;
        if (current != null && !unforced.isEmpty()) {
            current.flush();
            current.force();
            publishForced(current);
        }
    }

    private void publishForced(SegmentWriter segment) throws IOException {
        boolean hasTrimRecord = unforced.forced(segment.header().sequence());
        forcedRecord = lastRecord;
        readView.raiseTo(summary);
        if (hasTrimRecord) {
            trimmer.trim();
        }
    }

    void closeWriter() throws IOException {
        SegmentWriter current = writer;
        writer = null;
        if (current != null) {
            current.close();
        }
    }
}
