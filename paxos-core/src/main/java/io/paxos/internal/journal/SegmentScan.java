// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.journal.RecoveryCase.DirectoryState;
import io.paxos.internal.journal.RecoveryCase.Place;
import io.paxos.internal.journal.RecoveryCase.Proof;
import io.paxos.internal.journal.RecoveryCase.RecordState;
import io.paxos.internal.journal.RecoveryCase.SegmentState;
import io.paxos.internal.journal.RecoveryTable.Decision;
import io.paxos.internal.model.SlotRange;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Reads one log file (segment) during {@link Recovery}, up to the record at which a later segment continues the log.
 * Used once, by one thread.
 * <pre>
 * header ──▶ record ──▶ record ──▶ … ──▶ end
 *              │  ▲
 *              ▼  │ next intact header
 *            damage: one or more slots become unknown
 * </pre>
 *
 * <p>A slot is <em>unknown</em> if its vote or chosen value may be lost.
 */
final class SegmentScan {

    /**
     * Each start creates a new segment. If the previous segment holds at most this many bytes, startup copies all its
     * records into the new one. This avoids many small files.
     */
    private static final long COPIED_BYTES_MAX = 64 << 10;

    private final Identity identity;
    private final RecoveredLog log;
    private final RecoveryFindings findings;
    private final SegmentReader reader;
    private final long segment;
    private final long limit;
    private final Place place;
    private SegmentState state = SegmentState.WHOLE;
    private long offset = SegmentHeader.BYTES;

    /**
     * Prepares the scan.
     *
     * @param log the log so far, which receives the records
     * @param limit the sequence number at which later segments continue the log
     */
    SegmentScan(
            Identity identity,
            RecoveredLog log,
            RecoveryFindings findings,
            SegmentReader reader,
            long segment,
            long limit,
            Place place) {
        this.identity = identity;
        this.log = log;
        this.findings = findings;
        this.reader = reader;
        this.segment = segment;
        this.limit = limit;
        this.place = place;
    }

    /**
     * Scans the segment.
     *
     * @throws JournalException if the {@link RecoveryTable} refuses the start
     */
    void run() throws IOException {
        log.enterSegment(segment);
        findings.observer().onSegment(segment);
        begin();
        boolean more = true;
        while (more && log.lastRecord() + 1 < limit) {
            more = next();
        }
    }

    private void begin() throws IOException {
        SegmentHeader header = header();
        if (header == null) {
            return;
        }
        reader.expectGeneration(header.generation());
        if (!header.belongsTo(identity)) {
            findings.decide(
                    RecoveryCase.inSegment(SegmentState.FOREIGN, place),
                    reader.name(),
                    0,
                    "it belongs to " + header.member() + " of cluster " + header.cluster() + ", founding "
                            + header.founding() + ", not to " + identity.self() + " of cluster "
                            + identity.cluster());
        }
        continueWith(header);
        log.markForcedUpTo(header.published().record());
    }

    private @Nullable SegmentHeader header() throws IOException {
        try {
            return reader.header();
        } catch (JournalException unreadable) {
            state = SegmentState.ofUnreadable(unreadable);
            RecoveryTable row = findings.decide(
                    RecoveryCase.inSegment(state, place), reader.name(), 0, String.valueOf(unreadable.getMessage()));
            findings.report(
                    row,
                    reader.name(),
                    0,
                    null,
                    "the segment header does not match its checksum; its records remain readable");
            return null;
        }
    }

    /** Continues from the header's checkpoint. Earlier segments may be trimmed or missing. */
    private void continueWith(SegmentHeader header) throws JournalException {
        Checkpoint before = header.before();
        long missingFrom = log.lastRecord() + 1;
        long first = header.firstRecord();
        boolean trimmed = first <= identity.keptFrom();
        if (first > missingFrom && !trimmed) {
            RecoveryTable row = findings.decide(
                    RecoveryCase.inSegment(SegmentState.MISSING, Place.FOLLOWED),
                    reader.name(),
                    0,
                    "segments before it are missing");
            SlotRange lost = log.stateBuilder().onRecordsLost(before.promised(), before.highestSlot());
            String detail = "records " + missingFrom + " to " + (first - 1) + ", which came before it, are lost";
            findings.report(row, reader.name(), 0, lost, detail);
        }
        if (log.stateBuilder().summary().promised().isAbove(before.promised())) {
            throw contradiction("the promise goes back to " + before.promised());
        }
        log.stateBuilder().raiseTo(before);
        log.skipTo(first - 1);
        log.addSegment(segment, first);
    }

    /** Processes the next record, and returns whether more may follow. */
    private boolean next() throws IOException {
        SegmentReader.InspectedRecord found = reader.inspect(offset, log.lastRecord() + 1);
        if (state == SegmentState.HEADER_DAMAGED && found.header() != null) {
            reader.inferGeneration(found.header());
        }
        if (skipIfCopyOfEarlier(found)) {
            return true;
        }
        Proof proof = found.state() == RecordState.WHOLE ? Proof.NONE : proofOfForce();
        RecoveryCase recoveryCase = new RecoveryCase(DirectoryState.ACTIVATED, state, place, found.state(), proof);
        RecoveryTable row = findings.decide(recoveryCase, reader.name(), offset, found.detail());
        if (row.decision() == Decision.TAKE && found.header() != null) {
            acceptRecord(found, found.header());
            return true;
        }
        if (row.decision() == Decision.STOP) {
            findings.observer()
                    .onEnd(reader.name(), offset, reader.size() - offset, log.lastRecord(), row, found.detail());
            return false;
        }
        log.markForcedUpTo(log.lastRecord() + 1);
        log.indexProven();
        if (row.decision() == Decision.UNKNOWN_SLOT && found.header() != null) {
            return skipDamagedValue(row, found.header(), found.detail());
        }
        return skipLostRecords(row, found.detail());
    }

    /**
     * Skips a record that was already read in an earlier segment. Each start copies the last records of the log into a
     * new segment, whose header states the first copied record. If that header is damaged, recovery may read the
     * originals first and then meet the copies.
     */
    private boolean skipIfCopyOfEarlier(SegmentReader.InspectedRecord found) {
        RecordHeader header = found.header();
        boolean copy = state == SegmentState.HEADER_DAMAGED
                && found.state() == RecordState.OUT_OF_SEQUENCE
                && header != null
                && header.sequence() <= log.lastRecord();
        if (copy && header != null) {
            offset += header.length();
        }
        return copy;
    }

    private void acceptRecord(SegmentReader.InspectedRecord found, RecordHeader header) throws JournalException {
        log.markForcedUpTo(header.forcedUpTo());
        Checkpoint before = log.stateBuilder().summary().checkpoint();
        if (found.record() != null) {
            log.stateBuilder().apply(found.record());
        }
        LogSummary summary = log.stateBuilder().summary();
        if (!header.promised().equals(summary.promised()) || header.highestSlot() != summary.highestSlot()) {
            throw contradiction("the header states the promise " + header.promised() + " and the highest slot "
                    + header.highestSlot() + ", but the records result in " + summary.promised() + " and "
                    + summary.highestSlot());
        }
        findings.observer().onRecord(segment, offset, header);
        long valueSlot = header.type().holdsValue() ? header.slot() : 0;
        log.addRecord(
                header, new RecoveredLog.RecordLocation(header.sequence(), offset, header.length(), valueSlot, before));
        offset += header.length();
        if (offset > COPIED_BYTES_MAX) {
            log.indexProven();
        }
    }

    private JournalException contradiction(String detail) {
        RecoveryCase recoveryCase =
                new RecoveryCase(DirectoryState.ACTIVATED, state, place, RecordState.IMPOSSIBLE, Proof.NONE);
        return findings.refusal(RecoveryTable.rowFor(recoveryCase), reader.name(), offset, detail);
    }

    /**
     * Looks for evidence that the next record was forced to disk. Without evidence, a defect in that record counts as a
     * write that a crash interrupted.
     */
    private Proof proofOfForce() throws IOException {
        long sequence = log.lastRecord() + 1;
        if (place == Place.FOLLOWED || log.isProven(sequence)) {
            return Proof.FORCED;
        }
        if (state == SegmentState.HEADER_DAMAGED && offset == SegmentHeader.BYTES) {
            return Proof.FORCED; // startup forces a segment's first records before giving it its final name
        }
        // Search for a later header that confirms the force. A null header is intact but has a newer format. It counts
        // as evidence too, so that recovery does not discard a newer release's records as an incomplete write.
        long at =
                reader.findHeader(offset, Long.MAX_VALUE, header -> header == null || header.forcedUpTo() >= sequence);
        return at < 0 ? Proof.NONE : Proof.FORCED;
    }

    private boolean skipDamagedValue(RecoveryTable row, RecordHeader header, String detail) {
        log.markForcedUpTo(header.forcedUpTo());
        SlotRange lost = null;
        if (header.type().holdsValue()) {
            lost = log.stateBuilder().onValueLost(header);
        } else {
            // Only the id of an election attempt or the node's count of starts (boot number) is lost. The record header
            // still holds the promise, and the identity file holds the boot number.
            log.stateBuilder().summary().raiseTo(header.promised(), header.highestSlot());
        }
        findings.report(row, reader.name(), offset, lost, detail);
        log.skipTo(header.sequence());
        offset += header.length();
        return true;
    }

    /** Continues at the next readable record, and treats those before it as lost. */
    private boolean skipLostRecords(RecoveryTable row, String detail) throws IOException {
        long missingFrom = log.lastRecord() + 1;
        long at = reader.findHeader(
                offset,
                Long.MAX_VALUE,
                header -> header == null || (header.sequence() >= missingFrom && header.sequence() < limit));
        if (at < 0) {
            return markRemainderLost(row, detail);
        }
        RecordHeader header = reader.headerAt(at);
        if (header == null) {
            SegmentReader.InspectedRecord later = reader.inspect(at, missingFrom);
            findings.decide(
                    new RecoveryCase(DirectoryState.ACTIVATED, state, place, later.state(), Proof.NONE),
                    reader.name(),
                    at,
                    later.detail());
            throw new IllegalStateException("a header that cannot be decoded was not refused");
        }
        if (header.sequence() == missingFrom) {
            findings.report(row, reader.name(), offset, null, "stray bytes lie between two records: " + detail);
            offset = at;
            return true;
        }
        SlotRange lost = log.stateBuilder().onRecordsLost(header.promised(), header.highestSlot());
        String records = "records " + missingFrom + " to " + (header.sequence() - 1) + " are lost: ";
        findings.report(row, reader.name(), offset, lost, records + detail);
        log.skipTo(header.sequence() - 1);
        offset = at;
        return true;
    }

    /**
     * Handles a segment without further readable records. The lost records may have raised the promised ballot. If
     * another segment follows, its header supplies that ballot. Otherwise the node cannot know what it has promised,
     * and refuses to start.
     */
    private boolean markRemainderLost(RecoveryTable row, String detail) throws JournalException {
        if (place == Place.LAST) {
            String message = "nothing can be read from here on: " + detail;
            throw findings.refusal(RecoveryTable.LAST_SEGMENT_MISSING, reader.name(), offset, message);
        }
        findings.report(row, reader.name(), offset, null, "the remainder of the segment is unreadable: " + detail);
        return false;
    }
}
