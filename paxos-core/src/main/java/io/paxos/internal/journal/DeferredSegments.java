// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.journal.RecoveryCase.Place;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.storage.StorageIo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The oldest segments of a long retained log, which the journal verifies after its start. Snapshots cover all their
 * slots, and the next segment's header holds their state, so the node runs as if they were trimmed.
 *
 * <p>Each segment is first checked alone, beginning with those that a read needs. A slot is readable once the segments
 * from its first record to its known-chosen mark are intact. Suppose C votes for v in slot 7, and later for the chosen
 * w, in a segment that is now missing. The check shows the gap before the mark, so v is not read.
 *
 * <p>After any damage, a second pass scans all segments in order, because later records can repair a slot. The journal
 * trims no segment until the verification ends.
 *
 * <p>Any thread may call {@link #requestFrom}. The other methods allow one thread at a time.
 */
final class DeferredSegments {
    /** Startup always verifies fewer segments than this. */
    private static final int SEGMENTS_MIN = 4;

    private enum Status {
        UNCHECKED,
        INTACT,
        DAMAGED
    }

    private static final class Segment {
        private final SegmentHeader header;

        /** The record at which a later segment continues the log. */
        private final long limit;

        private volatile Status status = Status.UNCHECKED;

        Segment(SegmentHeader header, long limit) {
            this.header = header;
            this.limit = limit;
        }
    }

    private final JournalDirectory directory;
    private final Identity identity;
    private final SegmentHeader next;
    private final SlotIndex index;
    private final List<Segment> segments = new ArrayList<>();

    /** The position in {@link #segments} from which the latest waiting read needs them. */
    private volatile int wanted;

    // The second pass. Its index is not used, because the first pass has indexed all intact records.
    private final RecoveryFindings findings = new RecoveryFindings(new RecoveryObserver() {});
    private final RecoveredLog log;
    private int rescanned;

    /** The slots of these segments whose chosen values are in later segments. */
    private final Set<Long> repairedSlots = new TreeSet<>();

    private @Nullable ByteBuffer window;

    /**
     * @param next the header of the first segment that startup verifies
     * @param index receives the locations of the records
     */
    DeferredSegments(JournalDirectory directory, Identity identity, SegmentHeader next, SlotIndex index) {
        this.directory = directory;
        this.identity = identity;
        this.next = next;
        this.index = index;
        this.log = new RecoveredLog(identity.forced(), new SlotIndex());
    }

    /**
     * Returns the number of leading segments that can wait, which may be 0.
     *
     * @param headers the intact headers of the leading segments of this journal
     * @param limits for each segment, the record at which a later one continues the log
     * @param coveredSlot the slot up to which snapshots cover the log
     */
    static int countOf(List<SegmentHeader> headers, long[] limits, long coveredSlot) {
        if (headers.isEmpty()) {
            return 0;
        }
        // The last chosen slot must be readable at once, because the node takes the agreed time from it.
        long slotMax =
                Math.min(coveredSlot, headers.get(headers.size() - 1).before().knownChosen() - 1);
        for (int count = headers.size() - 2; count >= SEGMENTS_MIN; count--) {
            SegmentHeader next = headers.get(count);
            if (next.before().highestSlot() <= slotMax && next.firstRecord() < limits[count]) {
                return count;
            }
        }
        return 0;
    }

    /** Adds the next segment, at startup. */
    void add(SegmentHeader header, long limit) {
        segments.add(new Segment(header, limit));
    }

    /** Sees a record of a later segment. */
    void onLaterRecord(RecordHeader header) {
        if (header.type() == RecordType.CHOSEN && header.slot() <= next.before().highestSlot()) {
            repairedSlots.add(header.slot());
        }
    }

    /**
     * Returns the last slot that a read from {@code first} may return. If that is a lower slot, the segments of
     * {@code first} are verified next.
     */
    long requestFrom(long first) {
        int position = segments.size();
        while (position >= 0 && headerAt(position).before().highestSlot() >= first) {
            position--;
        }
        if (position < 0) {
            return 0; // a trimmed segment may have lost this slot, and any later one may hold the repair
        }
        while (position < segments.size() && segments.get(position).status == Status.INTACT) {
            position++;
        }
        long last = position == segments.size()
                ? Long.MAX_VALUE
                : headerAt(position).before().knownChosen();
        if (last < first) {
            wanted = position;
        }
        return last;
    }

    private SegmentHeader headerAt(int position) {
        return position < segments.size() ? segments.get(position).header : next;
    }

    /**
     * Verifies one segment.
     *
     * @return whether all segments are verified now
     * @throws JournalException if the {@link RecoveryTable} would have refused the start
     */
    boolean verifyNext() throws IOException {
        int from = wanted;
        for (int i = 0; i < segments.size(); i++) {
            int position = (from + i) % segments.size();
            if (segments.get(position).status == Status.UNCHECKED) {
                check(position);
                return segments.stream().allMatch(segment -> segment.status == Status.INTACT);
            }
        }
        SegmentHeader header = headerAt(rescanned);
        try (SegmentReader reader = open(header, window())) {
            long limit = rescanned < segments.size() ? segments.get(rescanned).limit : header.firstRecord();
            scan(reader, header, limit, log, findings);
        }
        return rescanned++ == segments.size();
    }

    /** Indexes one segment. Also reads the header of its successor, which shows missing records. */
    private void check(int position) throws IOException {
        Segment segment = segments.get(position);
        SegmentHeader successor = headerAt(position + 1);
        RecoveredLog part = new RecoveredLog(identity.forced(), index);
        RecoveryFindings found = new RecoveryFindings(new RecoveryObserver() {});
        if (position > 0) {
            part.skipTo(segment.header.firstRecord() - 1);
        }
        // Open both files first, so that the caller can repeat this method if file descriptors are short.
        try (SegmentReader reader = open(segment.header, window());
                SegmentReader successorReader = open(successor, null)) {
            scan(reader, segment.header, segment.limit, part, found);
            scan(successorReader, successor, successor.firstRecord(), part, found);
        }
        segment.status = found.damage().isEmpty() ? Status.INTACT : Status.DAMAGED;
    }

    private void scan(
            SegmentReader reader, SegmentHeader header, long limit, RecoveredLog target, RecoveryFindings found)
            throws IOException {
        new SegmentScan(identity, target, found, reader, header.sequence(), limit, Place.FOLLOWED).run();
    }

    private SegmentReader open(SegmentHeader header, @Nullable ByteBuffer buffer) throws IOException {
        return SegmentReader.open(
                directory.storage(), identity.self().incarnation(), header.sequence(), Long.MAX_VALUE, buffer);
    }

    private ByteBuffer window() {
        if (window == null) {
            window = StorageIo.allocateAligned(Recovery.WINDOW_BYTES_MAX);
        }
        return window;
    }

    /** Returns the damaged slots that no later record has repaired. Call it when all segments are verified. */
    List<SlotRange> unknownSlots() {
        UnknownSlots unknown = log.stateBuilder().unknownSlots();
        repairedSlots.forEach(unknown::markKnown);
        return unknown.ranges();
    }

    List<JournalDamage> damage() {
        return findings.damage();
    }
}
