// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;

/** Keeps the list of a journal's segments, and releases those that the log no longer needs. Not thread-safe. */
final class SegmentTrimmer {

    private final JournalDirectory directory;
    private final SegmentAllocator allocator;
    private final LogSummary summary;
    private final UnknownSlots unknownSlots;
    private final SlotIndex index;
    private final JournalReadView readView;

    /** Maps the sequence of each segment to the sequence of its first record. */
    private final NavigableMap<Long, Long> segments;

    private long lastSegment;
    private boolean isTrimDeferred;

    SegmentTrimmer(
            JournalDirectory directory, SegmentAllocator allocator, JournalReadView readView, Recovery.Result found) {
        this.readView = readView;
        this.directory = directory;
        this.allocator = allocator;
        summary = found.log().stateBuilder().summary();
        unknownSlots = found.log().stateBuilder().unknownSlots();
        index = found.log().index();
        segments = found.log().segments();
        lastSegment = found.lastSegment();
    }

    /** Adds the segment that receives records from now on. It stays until the next one is added. */
    void add(SegmentHeader header) {
        segments.put(header.sequence(), header.firstRecord());
        lastSegment = header.sequence();
    }

    /** Deletes the segments whose records were written again at startup. */
    void deleteSuperseded(List<Long> superseded) throws IOException {
        directory.deleteSegments(superseded);
        superseded.forEach(segments::remove);
    }

    /** Returns whether the last {@link #trim} must be repeated, because it lacked space or a verified log. */
    boolean isDeferred() {
        return isTrimDeferred;
    }

    /**
     * Releases the oldest segments that hold only trimmed slots. The identity file records this first. All segments
     * stay while any slot is {@linkplain UnknownSlots unknown}. Otherwise the next start would not see the damage, and
     * would assume that the node never voted in that slot.
     */
    void trim() throws IOException {
        isTrimDeferred = !readView.isVerified(); // the index does not know the slots of unverified segments
        if (isTrimDeferred) {
            return;
        }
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
}
