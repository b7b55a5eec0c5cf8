// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.storage.IoFailures;
import io.paxos.internal.storage.ResourceShortageException;
import io.paxos.internal.storage.Storage;
import io.paxos.model.Incarnation;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads the chosen values of consecutive slots. The result of one read is a <i>page</i>. Each read opens its own files,
 * so an interrupt of a reader cannot close the writer's channel.
 *
 * <p>A slot can have several records. The last {@link RecordType#CHOSEN} record holds its value. Without such a record,
 * the vote with the highest ballot holds it. This is correct, because every proposal at or above the winning ballot has
 * the chosen value (Paxos Made Simple, P2b). If all votes of this member had lower ballots, the member fetched the
 * value and wrote a {@code CHOSEN} record.
 */
record ChosenValueReader(Storage storage, Incarnation incarnation, SlotIndex index) {

    /** Maximum size of a window, which is a range of slots whose records are located in one pass. */
    private static final int WINDOW_SLOTS_MAX = 4096;

    /** A read has discovered that the value of its first slot is unreadable. */
    static final class DamagedValueException extends IOException {

        private static final long serialVersionUID = 1L;

        private final transient JournalDamage damage;
        private final transient Ballot ballot;
        private final boolean isCertain;

        DamagedValueException(JournalDamage damage, Ballot ballot, boolean isCertain) {
            super(damage.toString());
            this.damage = damage;
            this.ballot = ballot;
            this.isCertain = isCertain;
        }

        /** Returns true if the bytes are wrong, and false if the read failed and may succeed next time. */
        boolean isCertain() {
            return isCertain;
        }

        JournalDamage damage() {
            return damage;
        }

        /** Returns the ballot of the damaged record, or none if its header is unreadable too. */
        Ballot ballot() {
            return ballot;
        }
    }

    /**
     * Reads the values of consecutive slots, and stops before the first unreadable one.
     *
     * @param first the first slot, which must not have been trimmed from the log
     * @param last the last slot, at most the commit index
     * @param bytesMax bound on the total length of the values; the first value may exceed it
     * @throws UnknownSlotsException if the first slot is already listed as damaged in {@code unknownSlots}
     * @throws DamagedValueException if this read finds the first slot damaged
     */
    List<Proposal> read(long first, long last, int bytesMax, UnknownSlots unknownSlots) throws IOException {
        Page page = new Page(bytesMax);
        // Ignore records that are appended during this read. The requested slots were indexed before they became
        // readable, so all of them lie before this end.
        SlotIndex.End end = index.end();
        try (OpenSegments segments = new OpenSegments(end)) {
            long next = first;
            while (next <= last && !page.isFull) {
                long windowLast = Math.min(last, lastSlotOfWindow(next, end));
                ValueLocations locations = locate(segments, next, windowLast);
                for (long slot = next; slot <= windowLast; slot++) {
                    if (unknownSlots.contains(slot)) {
                        return page.valuesOrThrowUnknown(unknownSlots.rangeAround(slot, slot, last));
                    }
                    if (!page.add(segments, slot, locations)) {
                        return page.values;
                    }
                }
                next = windowLast + 1;
            }
        }
        return page.values;
    }

    /**
     * Returns the last slot of the window that begins at {@code first}. The window ends where a block of the index
     * ends, so that sequential reads visit each block about once.
     */
    private long lastSlotOfWindow(long first, SlotIndex.End end) {
        long last = first;
        for (SlotIndex.Block block : index.overlapping(first, first, end)) {
            last = Math.max(last, block.slotLast());
        }
        return Math.min(last, first + WINDOW_SLOTS_MAX - 1);
    }

    /** The location of each value in a window, and the unreadable regions that may hide further records. */
    private static final class ValueLocations {

        private final long first;
        private final @Nullable ValueLocation[] best;
        private final List<UnreadableRegion> unreadable = new ArrayList<>();

        ValueLocations(long first, long last) {
            this.first = first;
            this.best = new @Nullable ValueLocation[(int) (last - first + 1)];
        }

        void add(ValueLocation location) {
            long position = location.header.slot() - first;
            if (position >= 0 && position < best.length && location.isBetterThan(best[(int) position])) {
                best[(int) position] = location;
            }
        }

        @Nullable
        ValueLocation of(long slot) {
            return best[(int) (slot - first)];
        }

        /** Returns an unreadable region that may hold a record of the slot, or null. */
        @Nullable
        UnreadableRegion unreadableFor(long slot) {
            for (UnreadableRegion each : unreadable) {
                if (each.block.slotFirst() <= slot && slot <= each.block.slotLast()) {
                    return each;
                }
            }
            return null;
        }
    }

    private record ValueLocation(long segment, long offset, RecordHeader header) {

        boolean isBetterThan(@Nullable ValueLocation other) {
            if (other == null) {
                return true;
            }
            boolean chosen = header.type() == RecordType.CHOSEN;
            boolean otherChosen = other.header.type() == RecordType.CHOSEN;
            if (chosen != otherChosen) {
                return chosen;
            }
            return chosen || !other.header.ballot().isAbove(header.ballot());
        }
    }

    private record UnreadableRegion(SlotIndex.Block block, long offset, String reason, boolean isCertain) {}

    private ValueLocations locate(OpenSegments segments, long first, long last) throws IOException {
        ValueLocations locations = new ValueLocations(first, last);
        for (SlotIndex.Block block : index.overlapping(first, last, segments.end)) {
            long offset = block.from();
            try {
                SegmentReader reader = segments.get(block.segment());
                while (offset >= 0 && offset < block.to()) {
                    RecordHeader header = reader.headerAt(offset);
                    if (header == null) {
                        locations.unreadable.add(new UnreadableRegion(
                                block, offset, "the record header does not match its checksum", true));
                        offset = reader.findHeader(offset + 1, block.to(), each -> each != null);
                    } else {
                        if (header.type().holdsValue()) {
                            locations.add(new ValueLocation(block.segment(), offset, header));
                        }
                        offset += header.length();
                    }
                }
            } catch (IOException failed) {
                rethrowIfUnrelatedToFile(failed);
                locations.unreadable.add(new UnreadableRegion(
                        block, offset, "it cannot be read: " + IoFailures.describe(failed), isDamage(failed)));
            }
        }
        return locations;
    }

    private static boolean isDamage(IOException failed) {
        return failed instanceof JournalException;
    }

    /**
     * Rethrows failures that are no sign of damage: a lack of file descriptors, or a channel that an interrupt closed.
     */
    private static void rethrowIfUnrelatedToFile(IOException failed) throws IOException {
        if (failed instanceof ResourceShortageException
                || failed instanceof ClosedChannelException
                || failed.getCause() instanceof ClosedChannelException) {
            throw failed;
        }
    }

    /** The page being filled. */
    private static final class Page {

        private final List<Proposal> values = new ArrayList<>();
        private final int bytesMax;
        private long bytes;
        private boolean isFull;

        Page(int bytesMax) {
            this.bytesMax = bytesMax;
        }

        /** Verifies and adds the value of a slot. Returns false if it is unavailable or does not fit. */
        boolean add(OpenSegments segments, long slot, ValueLocations locations) throws IOException {
            ValueLocation location = locations.of(slot);
            UnreadableRegion unreadable = locations.unreadableFor(slot);
            if (unreadable != null && (location == null || location.header.type() != RecordType.CHOSEN)) {
                SlotIndex.Block block = unreadable.block;
                return endPageOrThrowDamaged(
                        block.segment(), unreadable.offset, slot, Ballot.NONE, unreadable.reason, unreadable.isCertain);
            }
            if (location == null) {
                return false;
            }
            bytes += location.header.payloadLength();
            isFull = bytes >= bytesMax;
            if (bytes > bytesMax && !values.isEmpty()) {
                return false;
            }
            EncodedRecord record;
            try {
                record = segments.get(location.segment).recordAt(location.offset, location.header);
            } catch (IOException readFailure) {
                rethrowIfUnrelatedToFile(readFailure);
                Ballot ballot = location.header.ballot();
                String reason = IoFailures.describe(readFailure);
                return endPageOrThrowDamaged(
                        location.segment, location.offset, slot, ballot, reason, isDamage(readFailure));
            }
            values.add(new Proposal(record.slot(), record.ballot(), record.payload()));
            return true;
        }

        private boolean endPageOrThrowDamaged(
                long segment, long offset, long slot, Ballot ballot, String reason, boolean isCertain)
                throws DamagedValueException {
            if (values.isEmpty()) {
                SlotRange damagedSlot = new SlotRange(slot, slot);
                RecoveryTable row = ballot.isNone() ? RecoveryTable.RECORDS_DAMAGED : RecoveryTable.VALUE_DAMAGED;
                String kind = isCertain ? row.label() : "read failed";
                throw new DamagedValueException(
                        new JournalDamage(SegmentHeader.fileName(segment), offset, kind, damagedSlot, reason),
                        ballot,
                        isCertain);
            }
            return false;
        }

        List<Proposal> valuesOrThrowUnknown(SlotRange slots) throws UnknownSlotsException {
            if (values.isEmpty()) {
                throw new UnknownSlotsException(
                        slots, "the chosen values of slots " + slots + " are unknown here", true);
            }
            return values;
        }
    }

    /** The segments that are open for one page. */
    private final class OpenSegments implements AutoCloseable {

        private final SlotIndex.End end;
        private final TreeMap<Long, SegmentReader> readers = new TreeMap<>();

        OpenSegments(SlotIndex.End end) {
            this.end = end;
        }

        SegmentReader get(long segment) throws IOException {
            SegmentReader reader = readers.get(segment);
            if (reader == null) {
                reader = SegmentReader.open(storage, incarnation, segment, end.offsetIn(segment), null);
                readers.put(segment, reader);
            }
            return reader;
        }

        @Override
        public void close() throws IOException {
            for (SegmentReader reader : readers.values()) {
                reader.close();
            }
        }
    }
}
