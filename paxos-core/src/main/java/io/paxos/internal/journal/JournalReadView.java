// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.model.Batch;
import io.paxos.internal.model.CorruptValueException;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.storage.Storage;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The view that reading threads have of the journal: the readable slots and the known damage. The readable range grows
 * only after a force (fsync).
 */
final class JournalReadView {

    private static final int DAMAGE_DESCRIBED_MAX = 1_000;

    private final ChosenValueReader reader;
    private final UnknownSlots unknownSlots;
    private final CopyOnWriteArrayList<JournalDamage> damage;

    /** The old segments until all of them are verified, and then null. */
    private volatile @Nullable DeferredSegments deferred;

    private volatile Bounds readable = new Bounds(0, 0);

    /** The readable slots: those above the last trimmed slot (the floor), up to the commit index (known chosen). */
    private record Bounds(long floor, long knownChosen) {}

    /**
     * Creates a view without readable slots.
     *
     * @param found the damage that recovery found
     */
    JournalReadView(ChosenValueReader reader, UnknownSlots unknownSlots, List<JournalDamage> found) {
        this.reader = reader;
        this.unknownSlots = unknownSlots;
        this.damage = new CopyOnWriteArrayList<>(found);
    }

    /** Updates the range of readable slots. The appending thread calls this after it has forced the records to disk. */
    void raiseTo(LogSummary summary) {
        readable = new Bounds(summary.floor(), summary.knownChosen());
    }

    /** Makes the slots of these segments unreadable until their segments are verified. */
    void defer(DeferredSegments segments) {
        deferred = segments;
    }

    boolean isVerified() {
        return deferred == null;
    }

    /** Verifies a deferred segment. After the last one, takes over all findings. */
    void verifyNextSegment() throws IOException {
        DeferredSegments segments = deferred;
        if (segments == null || !segments.verifyNext()) {
            return;
        }
        segments.unknownSlots().forEach(unknownSlots::onRecordsLost);
        unknownSlots.onTrimmed(readable.floor());
        damage.addAll(segments.damage());
        deferred = null;
    }

    List<JournalDamage> damage() {
        return List.copyOf(damage);
    }

    /** Implements {@link Journal#readChosen}. */
    List<Proposal> read(SlotRange slots, int bytesMax) throws IOException {
        Bounds now = readable;
        long last = Math.min(slots.last(), now.knownChosen);
        if (slots.first() <= now.floor || slots.first() > last) {
            // Never read at or below the floor. If the node skipped these slots by installing a snapshot, the log may
            // still hold votes for values that were not chosen.
            return List.of();
        }
        DeferredSegments segments = deferred;
        long lastVerified = segments == null ? last : Math.min(last, segments.requestFrom(slots.first()));
        return slots.first() > lastVerified ? List.of() : readKnown(slots.first(), lastVerified, bytesMax);
    }

    private List<Proposal> readKnown(long first, long last, int bytesMax) throws IOException {
        try {
            List<Proposal> page = reader.read(first, last, bytesMax, unknownSlots);
            if (page.isEmpty() && first > readable.floor()) {
                throw onRecordMissing(first);
            }
            return page;
        } catch (ChosenValueReader.DamagedValueException found) {
            if (first <= readable.floor()) {
                return List.of(); // trimmed during the read
            }
            if (found.isCertain()) {
                unknownSlots.onValueLost(first, found.ballot());
            }
            if (damage.size() < DAMAGE_DESCRIBED_MAX) {
                damage.addIfAbsent(found.damage());
            }
            throw new UnknownSlotsException(
                    new SlotRange(first, first), found.damage().toString(), found.isCertain());
        }
    }

    /** A chosen slot above the floor has no record if damage has destroyed the trim record that covered it. */
    private UnknownSlotsException onRecordMissing(long slot) {
        var missing = new SlotRange(slot, slot);
        unknownSlots.onRecordsLost(missing);
        return new UnknownSlotsException(missing, "the log has no record of the chosen slot " + slot, true);
    }

    /**
     * Returns the timestamp that the leader gave to the last committed slot, or 0 if the log lacks that slot.
     *
     * @param slot the commit index
     */
    static long lastAgreedTime(Storage storage, ChosenValueReader reader, long slot, DurableStateBuilder stateBuilder)
            throws IOException {
        if (slot <= stateBuilder.summary().floor()) {
            return 0;
        }
        List<Proposal> last = reader.read(slot, slot, 0, stateBuilder.unknownSlots());
        try {
            return last.isEmpty() ? 0 : Batch.agreedTimeMillisOf(last.get(0).value());
        } catch (CorruptValueException noBatch) {
            throw new JournalException(
                    JournalException.Kind.DAMAGED,
                    "journal directory " + storage + ": the value of slot " + slot + " is not a valid batch: "
                            + noBatch.getMessage(),
                    noBatch);
        }
    }
}
