// SPDX-License-Identifier: Apache-2.0
package io.paxos.journal;

import io.paxos.journal.RecoveryCase.Place;
import io.paxos.model.SlotRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The oldest segments of a long retained log, which the journal verifies after its start. Snapshots cover all their
 * slots, and the next segment's header holds their state, so the node runs as if they were trimmed.
 *
 * <p>Until all are verified, the journal neither reads nor trims them. Suppose C votes for v in slot 7, and later for
 * the chosen w, in a segment that is now missing. Only the complete scan shows that v must not be read.
 */
final class DeferredSegments {
    /** Startup always verifies fewer segments than this. */
    private static final int SEGMENTS_MIN = 4;

    /**
     * A segment to scan.
     *
     * @param limit the record at which a later segment continues the log
     */
    private record Scan(long segment, long limit) {}

    private final JournalDirectory directory;
    private final Identity identity;
    private final long highestSlot;
    private final ArrayDeque<Scan> scans = new ArrayDeque<>();
    private final RecoveryFindings findings = new RecoveryFindings(new RecoveryObserver() {});
    private final RecoveredLog log;

    /** The slots up to {@link #highestSlot} whose chosen values are in later segments. */
    private final Set<Long> repairedSlots = new TreeSet<>();

    private @Nullable ByteBuffer window;

    /**
     * @param next the header of the first segment that startup verifies
     * @param index receives the locations of the records
     */
    DeferredSegments(JournalDirectory directory, Identity identity, SegmentHeader next, SlotIndex index) {
        this.directory = directory;
        this.identity = identity;
        this.highestSlot = next.before().highestSlot();
        this.log = new RecoveredLog(identity.forced(), index);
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

    /** Adds the next segment. The last one is the first that startup verifies; its header shows missing records. */
    void add(long segment, long limit) {
        scans.add(new Scan(segment, limit));
    }

    /** Sees a record of a later segment. */
    void onLaterRecord(RecordHeader header) {
        if (header.type() == RecordType.CHOSEN && header.slot() <= highestSlot) {
            repairedSlots.add(header.slot());
        }
    }

    long highestSlot() {
        return highestSlot;
    }

    /**
     * Verifies and indexes one segment.
     *
     * @return whether all segments are verified now
     * @throws JournalException if the {@link RecoveryTable} would have refused the start
     */
    boolean verifyNext() throws IOException {
        Scan scan = scans.element();
        if (window == null) {
            window = ByteBuffer.allocateDirect(Recovery.WINDOW_BYTES_MAX);
        }
        try (SegmentReader reader = SegmentReader.open(
                directory.storage(), identity.self().incarnation(), scan.segment, Long.MAX_VALUE, window)) {
            new SegmentScan(identity, log, findings, reader, scan.segment, scan.limit, Place.FOLLOWED).run();
        }
        scans.remove();
        return scans.isEmpty();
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
