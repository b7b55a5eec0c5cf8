// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.journal.RecoveryCase.DirectoryState;
import io.paxos.internal.journal.RecoveryCase.Place;
import io.paxos.internal.journal.RecoveryCase.Proof;
import io.paxos.internal.journal.RecoveryCase.RecordState;
import io.paxos.internal.journal.RecoveryCase.SegmentState;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageIo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reads and verifies the log at startup, except for its {@link DeferredSegments}. Each finding becomes a {@link
 * RecoveryCase}, and the {@link RecoveryTable} decides what to do.
 *
 * <p><b>The tail.</b> After a failed force (fsync), intact records may exist only in the page cache. Reading cannot
 * detect this. A record is <i>proven</i> if a later header or the identity file states that it was forced. The
 * remaining records at the end of the log are the tail. {@link SegmentAppender} writes them again, into a new log file
 * (segment) that supersedes their old copies. It copies a small last segment completely, so repeated starts do not fill
 * the directory with files.
 *
 * <p><b>Damage.</b> A defect counts as damage only in a record that was forced. All earlier records were then forced
 * too, so the tail begins after the last damaged record.
 */
final class Recovery {

    private static final Logger LOG = Loggers.of(Recovery.class);

    static final int WINDOW_BYTES_MAX = 1 << 20;
    private static final long NO_LIMIT = Long.MAX_VALUE;

    private final JournalDirectory directory;
    private final Identity identity;
    private final RecoveryFindings findings;
    private final RecoveredLog log;
    private final List<Long> superseded = new ArrayList<>();

    /** The headers of the leading segments, up to the first that is unreadable or foreign. */
    private final List<SegmentHeader> headers = new ArrayList<>();

    /** The slot up to which snapshots cover the log, or 0 to verify all segments. */
    private long coveredSlot;

    private @Nullable DeferredSegments deferred;
    private @Nullable ByteBuffer window;
    private long largestSegmentBytes;
    private long lastSegment;
    private boolean hasReachedEnd;

    /** Checks the log against this identity, which may differ from the stored one. */
    Recovery(JournalDirectory directory, Identity identity, RecoveryObserver observer) {
        this.directory = directory;
        this.identity = identity;
        this.findings = new RecoveryFindings(observer);
        this.log = new RecoveredLog(identity.forced(), new SlotIndex());
    }

    /**
     * The result of a recovery.
     *
     * @param log the records. Its index lacks the tail
     * @param lastSegment the highest segment sequence, or 0
     * @param superseded segments that are no longer needed
     * @param damage the tolerated damage
     * @param deferred the segments that are not verified yet, or null
     */
    record Result(
            RecoveredLog log,
            long lastSegment,
            List<Long> superseded,
            List<JournalDamage> damage,
            @Nullable DeferredSegments deferred) {}

    /**
     * Recovers the log of a directory.
     *
     * @param coveredSlot the slot up to which snapshots cover the log, or 0 to verify all segments
     * @throws JournalException if the table refuses the start
     */
    static Result run(JournalDirectory directory, long coveredSlot) throws IOException {
        Recovery recovery = new Recovery(directory, directory.identity(), new TornTailLogger(directory.storage()));
        recovery.coveredSlot = coveredSlot;
        recovery.read();
        // In these rare cases, startup itself may read old slots.
        boolean needsWholeLog = !recovery.findings.damage().isEmpty()
                || recovery.log.stateBuilder().mayLackHistory(directory.identity());
        return recovery.deferred != null && needsWholeLog ? run(directory, 0) : recovery.result();
    }

    /** Reads the log, and throws like {@link #run}. Call it only once. */
    void read() throws IOException {
        readSegments();
        CopyMarker.requireAbsent(directory.storage()); // last, so that an inspection still shows the records
        hasReachedEnd &= !identity.needsHostLog();
        identity.requireSettled(directory.storage());
    }

    private void readSegments() throws IOException {
        List<Long> segmentSequences = JournalDirectory.segments(directory.storage());
        if (!segmentSequences.isEmpty()) {
            lastSegment = segmentSequences.get(segmentSequences.size() - 1);
        }
        if (identity.activated()) {
            scan(segmentSequences);
        } else {
            requireNoRecords(segmentSequences);
        }
    }

    /** Returns whether all segments were read, even if a refusal followed. */
    boolean hasReachedEnd() {
        return hasReachedEnd;
    }

    /** Returns the result. After a refusal, it covers the records before the refused location. */
    Result result() {
        return new Result(log, lastSegment, superseded, findings.damage(), deferred);
    }

    /** Logs a torn tail, which is an incomplete last write that startup discards. */
    private record TornTailLogger(Storage storage) implements RecoveryObserver {

        @Override
        public void onEnd(
                String file, long offset, long trailingBytes, long lastRecord, RecoveryTable row, String detail) {
            if (row == RecoveryTable.TORN_TAIL) {
                LOG.info(
                        "journal {}: cut the torn tail of {} at offset {}, after record {}: {}",
                        storage,
                        file,
                        offset,
                        lastRecord,
                        detail);
            }
        }
    }

    // ---- the directory --------------------------------------------------------------------------------------

    /**
     * Checks a directory whose cluster bootstrap is not complete yet. A crash during its last step, the activation, can
     * leave an empty segment, but no records.
     */
    private void requireNoRecords(List<Long> segmentSequences) throws IOException {
        for (long sequence : segmentSequences) {
            try (SegmentReader reader = open(sequence)) {
                RecordState state = reader.inspect(SegmentHeader.BYTES, 1).state();
                findings.decide(
                        new RecoveryCase(
                                DirectoryState.NOT_ACTIVATED, SegmentState.WHOLE, Place.LAST, state, Proof.NONE),
                        reader.name(),
                        SegmentHeader.BYTES,
                        "there are records, but the identity file has no activated founding");
            }
            superseded.add(sequence);
        }
    }

    private void scan(List<Long> segmentSequences) throws IOException {
        if (lastSegment < identity.lastSegment() || segmentSequences.isEmpty()) {
            findings.decide(
                    RecoveryCase.inSegment(SegmentState.MISSING, Place.LAST),
                    SegmentHeader.fileName(Math.max(1, identity.lastSegment())),
                    0,
                    "the segment is missing");
        }
        long[] limits = limits(segmentSequences);
        int windowBytes = (int) Math.min(WINDOW_BYTES_MAX, largestSegmentBytes);
        // Only a garbage collection frees direct memory, and a host recovers thousands of small logs.
        window = windowBytes < WINDOW_BYTES_MAX
                ? ByteBuffer.allocate(windowBytes)
                : StorageIo.allocateAligned(windowBytes);
        for (int i = deferOldSegments(limits); i < limits.length; i++) {
            if (log.lastRecord() + 1 >= limits[i] || limits[i] <= identity.keptFrom()) {
                superseded.add(segmentSequences.get(i));
            } else {
                log.addSegment(segmentSequences.get(i), log.lastRecord() + 1);
                scan(segmentSequences.get(i), limits[i], i + 1 < limits.length ? Place.FOLLOWED : Place.LAST);
            }
        }
        hasReachedEnd = true;
        if (log.stateBuilder().summary().boot() > identity.boot()) {
            throw JournalException.damaged(
                    SegmentHeader.fileName(lastSegment),
                    0,
                    "the log contains boot " + log.stateBuilder().summary().boot() + ", but the identity file has boot "
                            + identity.boot() + ": the identity file was restored from a copy");
        }
        refuseUnknownSlotsOfSingleVoter();
    }

    /** Skips the leading segments that can be verified later, and returns their number. */
    private int deferOldSegments(long[] limits) {
        int count = DeferredSegments.countOf(headers, limits, coveredSlot);
        if (count == 0 || headers.get(count).firstRecord() <= identity.keptFrom()) {
            return 0;
        }
        SegmentHeader next = headers.get(count);
        DeferredSegments old = new DeferredSegments(directory, identity, next, log.index());
        for (int i = 0; i < count; i++) {
            SegmentHeader header = headers.get(i);
            if (header.firstRecord() >= limits[i] || limits[i] <= identity.keptFrom()) {
                superseded.add(header.sequence());
            } else {
                log.addSegment(header.sequence(), header.firstRecord());
                old.add(header, limits[i]);
            }
        }
        log.skipTo(next.firstRecord() - 1);
        log.observeRecords(old::onLaterRecord);
        deferred = old;
        return count;
    }

    private void scan(long segment, long limit, Place place) throws IOException {
        try (SegmentReader reader = open(segment)) {
            new SegmentScan(identity, log, findings, reader, segment, limit, place).run();
        }
    }

    /** Returns, for each segment, the sequence of the record at which a later segment continues the log. */
    private long[] limits(List<Long> segmentSequences) throws IOException {
        long[] limits = new long[segmentSequences.size()];
        long limit = NO_LIMIT;
        for (int i = limits.length - 1; i >= 0; i--) {
            limits[i] = limit;
            limit = Math.min(limit, firstRecordOf(segmentSequences.get(i)));
        }
        return limits;
    }

    /**
     * Returns the sequence of the segment's first record, or {@code NO_LIMIT} if both the segment header and the first
     * record header are unreadable. Also updates {@link #largestSegmentBytes}, and {@link #headers} from the last
     * segment to the first.
     */
    private long firstRecordOf(long segment) throws IOException {
        try (SegmentReader reader = open(segment)) {
            largestSegmentBytes = Math.max(largestSegmentBytes, reader.size());
            try {
                SegmentHeader header = reader.header();
                headers.add(0, header);
                if (!header.belongsTo(identity) || header.sequence() != segment) {
                    headers.clear();
                }
                return header.firstRecord();
            } catch (JournalException unreadable) {
                headers.clear();
                RecordHeader first = reader.headerAt(SegmentHeader.BYTES);
                return first == null ? NO_LIMIT : first.sequence();
            }
        }
    }

    private SegmentReader open(long segment) throws IOException {
        return SegmentReader.open(directory.storage(), identity.self().incarnation(), segment, Long.MAX_VALUE, window);
    }

    /** A single voter cannot fetch damaged slots from another member, so it refuses to start. */
    private void refuseUnknownSlotsOfSingleVoter() throws JournalException {
        if (!identity.isOnlyVoter() || log.stateBuilder().unknownSlots().isEmpty()) {
            return;
        }
        for (JournalDamage each : findings.damage()) {
            SlotRange slots = each.slots();
            if (slots != null) {
                throw new JournalException(
                        JournalException.Kind.DAMAGED,
                        each + "; this node is its cluster's only voter, so no other voter can supply them");
            }
        }
    }
}
