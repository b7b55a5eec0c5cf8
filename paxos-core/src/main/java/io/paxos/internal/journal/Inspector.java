// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.journal.InspectedJournal.Damage;
import io.paxos.internal.journal.InspectedJournal.End;
import io.paxos.internal.journal.InspectedJournal.Line;
import io.paxos.internal.journal.InspectedJournal.Listener;
import io.paxos.internal.journal.InspectedJournal.Owner;
import io.paxos.internal.journal.InspectedJournal.Reading;
import io.paxos.internal.journal.InspectedJournal.Refusal;
import io.paxos.internal.journal.InspectedJournal.Segment;
import io.paxos.internal.journal.InspectedJournal.Summary;
import io.paxos.internal.journal.RecoveryCase.DirectoryState;
import io.paxos.internal.journal.RecoveryCase.Place;
import io.paxos.internal.journal.RecoveryCase.Proof;
import io.paxos.internal.journal.RecoveryCase.RecordState;
import io.paxos.internal.journal.RecoveryCase.SegmentState;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.storage.ResourceShortageException;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFile;
import io.paxos.internal.storage.StorageIo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Builds one {@link InspectedJournal} by observing a {@link Recovery} on a read-only storage. */
final class Inspector implements RecoveryObserver {

    private static final int DAMAGE_REPORTS_MAX = 1_000;
    private static final long PROGRESS_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final SettledView storage;
    private final LongSupplier nanoClock;
    private final Listener listener;
    private final TreeMap<Long, SegmentNotes> segments = new TreeMap<>();
    private final List<Damage> damage = new ArrayList<>();
    private long damageCount;
    private long bytesTotal;
    private long lastProgressNanos;
    private @Nullable Identity identity;
    private @Nullable Recovery recovery;
    private @Nullable Summary summary;
    private @Nullable End end;
    private @Nullable RecoveryTable refusingRow;
    private @Nullable Refusal refusal;

    /** The facts collected about one log file (segment). */
    private static final class SegmentNotes {
        private final long sequence;
        private long bytes;
        private String header = "cannot be read";
        private int generation;
        private long firstRecord;
        private long lastRecord;
        private long records;
        private Reading reading = Reading.NOT_READ;

        SegmentNotes(long sequence) {
            this.sequence = sequence;
        }

        Segment toSegment() {
            return new Segment(
                    SegmentHeader.fileName(sequence),
                    sequence,
                    bytes,
                    header,
                    generation,
                    firstRecord,
                    lastRecord,
                    records,
                    reading);
        }
    }

    Inspector(Storage storage, LongSupplier nanoClock, Listener listener) {
        this.storage = new SettledView(storage, this::onBytesRead);
        this.nanoClock = nanoClock;
        this.listener = listener;
        this.lastProgressNanos = nanoClock.getAsLong();
    }

    InspectedJournal run() throws IOException {
        boolean isRunning = JournalDirectory.isLocked(storage);
        for (long sequence : JournalDirectory.segments(storage)) {
            segments.put(sequence, new SegmentNotes(sequence));
        }
        JournalDirectory directory = open();
        segments.values().forEach(this::noteHeader);
        if (!isRunning && directory != null) {
            read(directory);
            isRunning = hasNodeStarted(directory);
        }
        if (isRunning) {
            // A running node changes the files, so the findings are unreliable.
            damage.clear();
            damageCount = 0;
            summary = null;
            end = null;
            refusingRow = RecoveryTable.IN_USE;
            recordRefusal(new JournalException(
                    JournalException.Kind.LOCKED, "journal directory " + storage + ": a node has it open"));
        }
        Owner owner = identity == null ? null : Owner.of(identity);
        var listed = segments.values().stream().map(SegmentNotes::toSegment).toList();
        return new InspectedJournal(
                storage.toString(), isRunning, owner, listed, summary, damage, damageCount, end, refusal);
    }

    private @Nullable JournalDirectory open() throws IOException {
        try {
            JournalDirectory directory = JournalDirectory.readIdentityOnly(storage);
            identity = directory.identity();
            return directory;
        } catch (JournalException refused) {
            DirectoryState state = switch (refused.kind()) {
                case NOT_FORMATTED -> segments.isEmpty() ? DirectoryState.EMPTY : DirectoryState.IDENTITY_MISSING;
                case UNSUPPORTED -> DirectoryState.IDENTITY_NEWER;
                default -> DirectoryState.IDENTITY_DAMAGED;
            };
            refusingRow = RecoveryTable.rowFor(
                    new RecoveryCase(state, SegmentState.MISSING, Place.LAST, RecordState.END_OF_FILE, Proof.NONE));
            recordRefusal(refused);
        } catch (AccessDeniedException | ResourceShortageException denied) {
            throw denied;
        } catch (IOException unreadable) {
            recordRefusal(unreadable);
        }
        return null;
    }

    /** Returns whether a node has started during the inspection, even if it has stopped again. */
    private boolean hasNodeStarted(JournalDirectory directory) throws IOException {
        if (JournalDirectory.isLocked(storage)) {
            return true;
        }
        try {
            return !JournalDirectory.readIdentityOnly(storage).identity().equals(directory.identity());
        } catch (JournalException unreadable) {
            return true; // the identity has changed since the first read
        }
    }

    private void noteHeader(SegmentNotes notes) {
        String name = SegmentHeader.fileName(notes.sequence);
        try (StorageFile file = storage.open(name)) {
            notes.bytes = file.size();
            bytesTotal += notes.bytes;
            ByteBuffer bytes = ByteBuffer.allocate(SegmentHeader.BYTES);
            StorageIo.readFully(file, name, bytes, 0);
            SegmentHeader header = SegmentHeader.decode(bytes.flip(), name);
            notes.generation = header.generation();
            notes.firstRecord = header.firstRecord();
            boolean isForeign = identity != null && identity.activated() && !header.belongsTo(identity);
            notes.header = (isForeign ? SegmentState.FOREIGN : SegmentState.WHOLE).description;
        } catch (JournalException unreadable) {
            notes.header = SegmentState.ofUnreadable(unreadable).description;
        } catch (IOException unreadable) {
            notes.header = "cannot be read";
        }
    }

    private void read(JournalDirectory directory) throws IOException {
        Recovery newRecovery = new Recovery(directory, storage.load(directory.identity()), this);
        recovery = newRecovery;
        long timestamp = 0;
        MembershipHistory missingHistory = null;
        try {
            newRecovery.read();
            RecoveredLog completeLog = newRecovery.result().log();
            completeLog.indexTail();
            ChosenValueReader reader =
                    new ChosenValueReader(storage, directory.identity().self().incarnation(), completeLog.index());
            DurableStateBuilder state = completeLog.stateBuilder();
            missingHistory = state.missingHistory(directory, reader);
            timestamp = JournalReadView.lastAgreedTime(storage, reader, state.knownChosen(), state);
        } catch (AccessDeniedException | ResourceShortageException denied) {
            throw denied; // the node's own process may be able to read the file
        } catch (IOException refused) {
            recordRefusal(refused);
        }
        RecoveredLog log = newRecovery.result().log();
        for (long sequence : newRecovery.result().superseded()) {
            notes(sequence).reading = Reading.SUPERSEDED;
        }
        Identity nextIdentity =
                directory.identity().withBoot(directory.identity().boot() + 1, DurableWatermark.NOTHING);
        LogSummary logSummary = log.stateBuilder().summary();
        if (missingHistory != null) {
            nextIdentity = nextIdentity.withHistory(missingHistory);
        }
        var state = log.stateBuilder().toState(nextIdentity, timestamp);
        summary = new Summary(
                state, logSummary.knownChosen(), logSummary.highestSlot(), log.lastRecord(), log.provenRecord());
    }

    private void recordRefusal(IOException refused) {
        JournalException.Kind kind = refused instanceof JournalException known ? known.kind() : null;
        String label = refusingRow == null ? null : refusingRow.label();
        // The message of a file system exception may be only a path. Its type gives the reason.
        String message = refused instanceof FileSystemException ? null : refused.getMessage();
        refusal = new Refusal(kind, label, message == null ? refused.toString() : message);
    }

    private SegmentNotes notes(long sequence) {
        return segments.computeIfAbsent(sequence, SegmentNotes::new);
    }

    // ---- events of the recovery ----

    @Override
    public void onSegment(long segment) {
        notes(segment).reading = Reading.READ;
    }

    @Override
    public void onRecord(long segment, long offset, RecordHeader header) {
        SegmentNotes notes = notes(segment);
        if (notes.firstRecord == 0) {
            notes.firstRecord = header.sequence();
        }
        notes.lastRecord = header.sequence();
        notes.records++;
        listener.record(new Line(
                SegmentHeader.fileName(segment),
                offset,
                header.sequence(),
                header.type().name().toLowerCase(Locale.ROOT).replace('_', ' '),
                header.slot(),
                header.ballot(),
                header.promised(),
                header.forcedUpTo(),
                header.payloadLength()));
    }

    @Override
    public void onDamage(JournalDamage place, RecoveryTable row) {
        // Recovery still accepts the records of a segment with a damaged header, so it reports that damage with the
        // table row RECORD_WHOLE.
        boolean isHeader = row == RecoveryTable.RECORD_WHOLE;
        Damage report = new Damage(place, place.kind(), isHeader ? "take its records" : row.decision().description);
        damageCount++;
        if (damage.size() < DAMAGE_REPORTS_MAX) {
            damage.add(report);
        }
        listener.damage(report);
    }

    @Override
    public void onEnd(String file, long offset, long trailingBytes, long lastRecord, RecoveryTable row, String detail) {
        boolean isTorn = row == RecoveryTable.TORN_TAIL;
        end = new End(file, offset, Math.max(0, trailingBytes), isTorn, row.label(), detail);
    }

    @Override
    public void onRefusal(RecoveryTable row) {
        refusingRow = row;
    }

    private void onBytesRead(long bytes) {
        if (recovery == null) {
            return; // only segment headers have been read
        }
        long now = nanoClock.getAsLong();
        if (now - lastProgressNanos >= PROGRESS_INTERVAL_NANOS) {
            lastProgressNanos = now;
            listener.progress(Math.min(bytes, bytesTotal), bytesTotal);
        }
    }
}
