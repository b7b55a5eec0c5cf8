// SPDX-License-Identifier: Apache-2.0
package io.paxos.journal;

import io.paxos.model.Ballot;
import io.paxos.model.ClusterId;
import io.paxos.model.DurableRecord;
import io.paxos.model.DurableState;
import io.paxos.model.Founding;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.MembershipHistory;
import io.paxos.model.NodeId;
import io.paxos.model.Proposal;
import io.paxos.model.SlotRange;
import io.paxos.storage.Storage;
import io.paxos.storage.StorageIo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Journal} in a directory of segment files. Internal: applications must not depend on this class. See
 * {@code docs/log-format.md} for the format, and {@link Recovery} for startup.
 * <pre>
 * formatted ── FoundingAdopted ──▶ adopted ── FoundingActivated ──▶ activated: accepts all records
 * any state ── a write or force fails, or the directory is lost ──▶ failed ── close ──▶ closed
 * </pre>
 *
 * <p>A thread may append while its interrupt status is set. An interrupt that arrives during a write closes the
 * channel, and counts as a failed write.
 *
 * <p>The cluster's bootstrap has two steps. A node first <em>adopts</em> (stores) the {@link Founding}, and
 * <em>activates</em> it once all voters have adopted it. To <em>force</em> is to fsync.
 */
public final class SegmentedJournal implements Journal {

    private static final int BUFFER_BYTES = 256 << 10;

    private final JournalDirectory directory;
    private final JournalOptions options;
    private final LogSummary summary;
    private final UnknownSlots unknownSlots;
    private final SegmentAllocator allocator;
    private final SlotIndex index;
    private final JournalReadView readView;

    /** Maps the sequence of each segment to the sequence of its first record. */
    private final NavigableMap<Long, Long> segments;

    private final ByteBuffer buffer = StorageIo.allocateAligned(BUFFER_BYTES);
    private final UnforcedRecords unforced;
    private final DurableState recovered;
    private @Nullable SegmentWriter writer;
    private long lastSegment;
    private long lastRecord;
    private long forcedRecord;

    /** The last record that a header on disk confirms as forced. See {@link #markIdle}. */
    private long provenRecord;

    private boolean isTrimDeferred;
    private volatile @Nullable Throwable failure;
    private volatile boolean isClosed;

    SegmentedJournal(JournalDirectory directory, JournalOptions options) throws IOException {
        this.directory = directory;
        this.options = options;
        Recovery.Log log = Recovery.run(directory);
        Identity identity = directory.identity();
        summary = log.stateBuilder().summary();
        unknownSlots = log.stateBuilder().unknownSlots();
        directory.writeIdentity(identity.withBoot(identity.boot() + 1, summary.watermarkAt(log.provenRecord())));
        allocator = new SegmentAllocator(directory, options);
        index = log.index();
        unforced = new UnforcedRecords(index, unknownSlots, summary.knownChosen());
        segments = log.segments();
        ChosenValueReader reader =
                new ChosenValueReader(directory.storage(), identity.self().incarnation(), index);
        readView = new JournalReadView(reader, unknownSlots, log.damage());
        lastSegment = log.lastSegment();
        lastRecord = log.lastRecord() - log.tail().size();
        forcedRecord = lastRecord;
        boolean opened = false;
        try {
            if (identity.activated()) {
                beginSegment(
                        allocator.takeAtStartup(nextTemporaryName()),
                        log.beforeTail(),
                        log.tail().size() + 1,
                        newSegment -> writeStartupRecords(newSegment, log));
            }
            directory.deleteSegments(log.superseded());
            log.superseded().forEach(segments::remove);
            MembershipHistory missingHistory = log.stateBuilder().missingHistory(directory, reader);
            if (missingHistory != null) {
                directory.writeIdentity(directory.identity().withHistory(missingHistory));
            }
            long knownChosen = log.stateBuilder().knownChosen();
            readView.raiseTo(summary);
            recovered = log.stateBuilder()
                    .toState(
                            directory.identity(),
                            JournalReadView.lastAgreedTime(
                                    directory.storage(), reader, knownChosen, log.stateBuilder()));
            opened = true;
        } finally {
            if (!opened) {
                try (allocator) {
                    closeWriter();
                }
            }
        }
    }

    /** Returns whether the directory holds a journal. Takes no lock. */
    public static boolean isFormatted(Storage storage) throws IOException {
        return JournalDirectory.isFormatted(storage);
    }

    /**
     * Creates an empty journal for a member that has never promised or voted.
     *
     * @param incarnation the random id of this directory; must never have been used before
     * @throws JournalException if the directory is locked, or holds a journal or its remains
     */
    public static void format(Storage storage, ClusterId cluster, NodeId node, Incarnation incarnation)
            throws IOException {
        JournalDirectory.format(storage, Identity.fresh(cluster, selfOf(node, incarnation)));
    }

    /** Like {@link #format}, for a node that joins a running cluster. Only a membership change gives it a vote. */
    public static void formatVoteless(Storage storage, ClusterId cluster, NodeId node, Incarnation incarnation)
            throws IOException {
        JournalDirectory.format(
                storage, Identity.fresh(cluster, selfOf(node, incarnation)).withoutVote());
    }

    private static MemberId selfOf(NodeId node, Incarnation incarnation) {
        MemberId self = new MemberId(node, incarnation);
        if (self.isNone()) {
            throw new IllegalArgumentException("format: a node id and an incarnation are required");
        }
        return self;
    }

    /**
     * Records that the node has no vote until a membership change grants one. Does nothing if that is already recorded,
     * or if a change has since granted the vote.
     *
     * @throws JournalException if it cannot be opened, or the node has adopted a founding as a voter
     */
    public static void renounceVote(Storage storage, ClusterId cluster, NodeId node) throws IOException {
        JournalDirectory.renounceVote(storage, cluster, node);
    }

    /**
     * Opens a journal, recovers its state and increments its boot number, which counts the starts. On return, all of
     * {@link #recovered} is durable.
     *
     * @throws JournalException if the directory is unformatted, locked, foreign or damaged
     */
    public static SegmentedJournal open(Storage storage, ClusterId cluster, NodeId node, JournalOptions options)
            throws IOException {
        JournalDirectory directory = JournalDirectory.open(storage, cluster, node);
        boolean opened = false;
        try {
            SegmentedJournal journal = new SegmentedJournal(directory, options);
            opened = true;
            return journal;
        } finally {
            if (!opened) {
                directory.close();
            }
        }
    }

    /**
     * Writes the first batch after a start. It holds copies of the last records, which may not have been forced yet
     * (see {@link Recovery}), and a record with the new boot number.
     */
    private void writeStartupRecords(SegmentWriter newSegment, Recovery.Log log) throws IOException {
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

    @Override
    public DurableState recovered() {
        return recovered;
    }

    @Override
    public List<JournalDamage> damage() {
        return readView.damage();
    }

    @Override
    public List<SlotRange> unknown() {
        return unknownSlots.ranges();
    }

    @Override
    public void append(List<DurableRecord> records) throws IOException {
        if (tryAppend(records) < records.size()) {
            throw fail(new IOException(space().detail()));
        }
    }

    @Override
    public int tryAppend(List<DurableRecord> records) throws IOException {
        requireUsable();
        try {
            allocator.beginBatch();
            int count = 0;
            while (count < records.size() && tryAdd(records.get(count))) {
                count++;
            }
            flushAndForce();
            return count;
        } catch (IOException failed) {
            throw fail(failed);
        } catch (RuntimeException | Error failed) {
            failure = failed;
            throw failed;
        }
    }

    @Override
    public void markIdle() throws IOException {
        runOrFail(() -> {
            SegmentWriter current = writer;
            allocator.beginBatch();
            if (current != null && provenRecord < forcedRecord && allocator.tryReserve(current, RecordHeader.BYTES)) {
                add(current, EncodedRecord.IDLE_MARK, summary.promised(), summary.highestSlot());
                flushAndForce();
                provenRecord = lastRecord; // this record holds no state, so it needs no confirmation itself
            }
        });
    }

    @Override
    public void markAsCopy() {
        CopyMarker.create(directory.storage(), recovered.self(), recovered.boot());
    }

    @Override
    public ByteBuffer readAddresses() throws IOException {
        return AddressFile.read(directory.storage());
    }

    @Override
    public void writeAddresses(ByteBuffer content) throws IOException {
        AddressFile.write(directory.storage(), content);
    }

    @Override
    public void checkOwnership() throws IOException {
        runOrFail(directory::checkOwnership);
    }

    private interface WriteOperation {
        void run() throws IOException;
    }

    private void runOrFail(WriteOperation operation) throws IOException {
        requireUsable();
        try {
            operation.run();
        } catch (IOException failed) {
            throw fail(failed);
        } catch (RuntimeException | Error failed) {
            failure = failed;
            throw failed;
        }
    }

    /**
     * Makes the journal reject all later calls. A retry would be unsafe: after a failed force (fsync), the operating
     * system may discard the data and report the next force as successful.
     */
    private JournalException fail(IOException failed) {
        failure = failed;
        if (failed instanceof JournalException lost && lost.kind() == JournalException.Kind.LOCKED) {
            return lost;
        }
        return new JournalException(
                JournalException.Kind.FAILED,
                "journal directory " + directory.storage() + ": a write or force failed: " + failed,
                failed);
    }

    /** Returns false, and leaves the record out, if a resource is missing. */
    private boolean tryAdd(DurableRecord record) throws IOException {
        if (record instanceof DurableRecord.FoundingAdopted adopted) {
            flushAndForce();
            return adopt(adopted.founding());
        }
        if (record instanceof DurableRecord.FoundingActivated activated) {
            flushAndForce();
            return activate(activated.id());
        }
        if (writer == null) {
            throw new IllegalStateException("journal: " + record + " before a founding was activated");
        }
        if (record instanceof DurableRecord.MembershipUpdated updated) {
            flushAndForce();
            return storeHistory(updated.history());
        }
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
     * Releases the oldest segments that hold only trimmed slots. The identity file records this first. All segments
     * stay while any slot is {@linkplain UnknownSlots unknown}. Otherwise the next start would not see the damage, and
     * would assume that the node never voted in that slot.
     */
    private void trim() throws IOException {
        isTrimDeferred = false;
        unknownSlots.onTrimmed(summary.floor());
        if (!unknownSlots.isEmpty()) {
            return;
        }
        List<Long> obsolete = new ArrayList<>();
        long keptFrom = 1;
        for (Map.Entry<Long, Long> each : segments.entrySet()) {
            keptFrom = each.getValue();
            if (each.getKey() == lastSegment || !index.isAtOrBelow(each.getKey(), summary.floor())) {
                break;
            }
            obsolete.add(each.getKey());
        }
        isTrimDeferred = !obsolete.isEmpty() && !allocator.tryReserveIdentity();
        if (!obsolete.isEmpty() && !isTrimDeferred) {
            directory.writeIdentity(directory.identity().withKeptFrom(keptFrom));
            for (long segment : obsolete) {
                segments.remove(segment);
                index.remove(segment);
            }
            allocator.recycle(obsolete.stream().map(SegmentHeader::fileName).toList());
        }
    }

    @Override
    public void prepare() {
        if (failure != null || isClosed) {
            return;
        }
        if (isTrimDeferred) {
            try {
                allocator.beginBatch();
                runOrFail(this::trim);
            } catch (IOException failed) {
                return; // the next append or ownership check reports it
            }
        }
        allocator.prepare(writer);
    }

    @Override
    public JournalSpace space() {
        return allocator.space();
    }

    /** Makes the history durable before any later record is written. Ignores a history that is not newer. */
    private boolean storeHistory(MembershipHistory history) throws IOException {
        MembershipHistory stored = directory.identity().history();
        if (history.lastChangeSlot() > (stored == null ? 0 : stored.lastChangeSlot())) {
            if (!allocator.tryReserveIdentity(true)) {
                return false;
            }
            directory.writeIdentity(directory.identity().withHistory(history));
        }
        return true;
    }

    private boolean adopt(Founding founding) throws IOException {
        Founding stored = directory.identity().founding();
        if (stored == null) {
            if (!allocator.tryReserveIdentity()) {
                return false;
            }
            directory.writeIdentity(directory.identity().withFounding(founding));
        } else if (!stored.equals(founding)) {
            throw new IllegalStateException(
                    "journal: founding " + founding.id() + " after founding " + stored.id() + " was adopted");
        }
        return true;
    }

    /**
     * Records that the cluster's bootstrap (founding) is complete. Creates the first segment before it updates the
     * identity file. In the other order, a crash between the two steps would look like a lost segment.
     */
    private boolean activate(FoundingId id) throws IOException {
        Founding stored = directory.identity().founding();
        if (stored == null || !stored.id().equals(id)) {
            throw new IllegalStateException("journal: activation of founding " + id + ", which was not adopted");
        }
        if (!directory.identity().activated()) {
            if (tryBeginSegment(Checkpoint.EMPTY) == null) {
                return false;
            }
            directory.writeIdentity(directory.identity().withActivation(lastSegment));
        }
        return true;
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

    private @Nullable SegmentWriter tryBeginSegment(Checkpoint before) throws IOException {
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
        segments.put(header.sequence(), header.firstRecord());
        SegmentWriter newWriter = directory.publish(name, allocated.file(), file -> {
            closeWriter();
            SegmentWriter newSegment = new SegmentWriter(file, header, buffer);
            records.addTo(newSegment);
            newSegment.flush();
            return newSegment;
        });
        writer = newWriter;
        lastSegment++;
        publishForced(newWriter);
        provenRecord = forcedRecord;
        if (identity.activated()) {
            directory.writeIdentity(directory.identity().withSegment(lastSegment, summary.watermarkAt(forcedRecord)));
        }
        return newWriter;
    }

    /** Writes and forces the records that were added since the last commit. */
    private void flushAndForce() throws IOException {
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
            trim();
        }
    }

    @Override
    public List<Proposal> readChosen(SlotRange slots, int bytesMax) throws IOException {
        requireUsable();
        return readView.read(slots, bytesMax);
    }

    private void requireUsable() throws JournalException {
        if (isClosed) {
            throw new JournalException(
                    JournalException.Kind.CLOSED, "journal directory " + directory.storage() + ": closed");
        }
        Throwable failed = failure;
        if (failed != null) {
            throw new JournalException(
                    JournalException.Kind.FAILED,
                    "journal directory " + directory.storage() + ": unusable after an earlier failure: " + failed,
                    failed);
        }
    }

    @Override
    public void close() throws IOException {
        if (isClosed) {
            return;
        }
        isClosed = true;
        try (directory;
                allocator) {
            closeWriter();
        }
    }

    private void closeWriter() throws IOException {
        SegmentWriter current = writer;
        writer = null;
        if (current != null) {
            current.close();
        }
    }
}
