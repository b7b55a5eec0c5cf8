// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.backup;

import io.paxos.internal.journal.InspectedJournal;
import io.paxos.internal.journal.JournalException;
import io.paxos.internal.journal.SlotTimes.Mark;
import io.paxos.internal.journal.SlotTimesFile;
import io.paxos.internal.journal.SurvivingLog;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.snapshot.DivergenceMarker;
import io.paxos.internal.snapshot.SnapshotException;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.internal.snapshot.SnapshotSource.LogTarget;
import io.paxos.internal.storage.Storage;
import io.paxos.model.ClusterId;
import io.paxos.model.FoundingId;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The directory of a running or stopped node as the source of a past state. Not thread-safe. */
public final class PastDirectory implements PastSource {
    private final Storage storage;
    private final boolean hasStore;
    private final ClusterId cluster;
    private final Founding founding;
    private final SurvivingLog log;
    private final long logBytes;
    private final boolean countsVotes;
    private final List<Span> spans;
    private final List<Long> stateSlots;
    private final List<Mark> times;
    private final long completeUntilMillis;

    /**
     * Verifies the log, and lists the snapshots.
     *
     * @param epochMillis returns the time of day
     */
    public PastDirectory(Storage storage, boolean hasStore, LongSupplier epochMillis) throws IOException {
        InspectedJournal.Owner owner = ownerOf(storage);
        BackupWriter.requireState(owner, storage);
        DivergenceMarker.requireAbsent(storage);
        PastSources.requireStateMachine(!hasStore && PlainLog.isIn(storage), storage);
        this.storage = storage;
        this.hasStore = hasStore;
        this.cluster = owner.cluster();
        this.founding = BackupWriter.requireFounding(owner, storage);
        boolean isRunning = SurvivingLog.isInUse(storage);
        this.log = isRunning ? readRunning(storage) : new SurvivingLog(storage, bytes -> {});
        this.logBytes = SurvivingLog.bytesIn(storage);
        this.countsVotes = !isRunning && BackupContent.hasAlwaysVotedAlone(owner);
        this.spans = findSpans();
        this.stateSlots = findStates(isRunning);
        this.times = new ArrayList<>(SlotTimesFile.read(storage, founding.id()));
        long endMillis = isRunning ? epochMillis.getAsLong() : RestoreTiming.lastWriteMicrosOf(storage) / 1_000;
        times.removeIf(mark -> isRunning && mark.slot() > lastSlot()); // They are newer than the reading of the log.
        long notedMillis = times.isEmpty() ? 0 : times.getLast().epochMillis();
        times.add(new Mark(lastSlot(), Math.max(endMillis, notedMillis)));
        boolean isWhole = isRunning ? notedMillis > 0 : SlotTimesFile.isWholeIn(storage);
        this.completeUntilMillis = isWhole ? times.getLast().epochMillis() : notedMillis;
    }

    @Override
    public long completeUntilMillis() {
        return completeUntilMillis;
    }

    private static InspectedJournal.Owner ownerOf(Storage storage) throws IOException {
        try {
            return SurvivingLog.ownerOf(storage);
        } catch (JournalException unusable) {
            if (unusable.kind() == JournalException.Kind.UNSUPPORTED) {
                throw unusable;
            }
            throw new IOException(storage + " holds no usable log; name a node's directory, or a backup", unusable);
        }
    }

    /** Reads again until the node has recorded its acknowledged slots as chosen. See {@link BackupWriter}. */
    private static SurvivingLog readRunning(Storage storage) throws IOException {
        long wantedSlot = -1;
        for (int reading = 1; ; reading++) {
            boolean isLast = reading == BackupWriter.READINGS_MAX;
            try {
                var log = new SurvivingLog(storage, bytes -> {});
                wantedSlot = wantedSlot < 0 ? log.highestSlot() : wantedSlot;
                if (isLast || (log.knownChosen() >= wantedSlot && (log.damage().isEmpty() || reading > 1))) {
                    return log;
                }
            } catch (IOException trimmedOrUnreadable) {
                if (isLast) {
                    throw trimmedOrUnreadable;
                }
            }
            LockSupport.parkNanos(BackupWriter.FIRST_PAUSE_NANOS << (reading - 1));
        }
    }

    /** Reads the values only if the log is damaged, because opening it has verified all records. */
    private List<Span> findSpans() throws IOException {
        List<Span> found = new ArrayList<>();
        long first = log.floor() + 1;
        long last = log.damage().isEmpty() ? log.knownChosen() : log.floor();
        while (first > 0) {
            for (List<Proposal> page = pageFrom(last + 1); !page.isEmpty(); page = pageFrom(last + 1)) {
                last = page.getLast().slot();
            }
            if (last >= first) {
                found.add(new Span(first, last));
            }
            first = last < log.knownChosen() ? log.nextReadableAfter(last + 1) : 0;
            last = first - 1;
        }
        return found;
    }

    private List<Proposal> pageFrom(long slot) throws IOException {
        List<Proposal> page = log.chosenFrom(slot);
        return page.isEmpty() && countsVotes
                ? Stream.ofNullable(log.voteIn(slot)).toList()
                : page;
    }

    private List<Long> findStates(boolean isRunning) throws IOException {
        List<Long> slots = new ArrayList<>(SnapshotSource.slotsIn(storage));
        slots.removeIf(slot -> hasStore && !isExact(slot));
        if (log.floor() == 0) {
            slots.add(0L);
        }
        long logEnd = logEnd();
        if (isRunning && slots.stream().anyMatch(slot -> slot >= log.floor() && slot <= logEnd)) {
            slots.removeIf(slot -> slot > logEnd); // The node has written it after its log was read.
        }
        return slots;
    }

    /** The copy of a store can hold later slots than its name states. See {@link PastBackup}. */
    private boolean isExact(long slot) {
        try (SnapshotSource snapshot = SnapshotSource.open(storage, SnapshotSource.fileOf(slot))) {
            return !snapshot.meta().isArchive() || snapshot.meta().isRestored();
        } catch (SnapshotException expiredOrDamaged) {
            return false;
        }
    }

    private long logEnd() {
        return Math.max(log.knownChosen(), spans.isEmpty() ? 0 : spans.getLast().last());
    }

    @Override
    public ClusterId cluster() {
        return cluster;
    }

    @Override
    public FoundingId founding() {
        return founding.id();
    }

    @Override
    public Membership membership() {
        return founding.membership();
    }

    @Override
    public List<Long> stateSlots() {
        return stateSlots;
    }

    @Override
    public @Nullable SnapshotSource openState(long slot) throws IOException {
        if (slot == 0) {
            return null;
        }
        SnapshotSource snapshot;
        try {
            snapshot = SnapshotSource.open(storage, SnapshotSource.fileOf(slot));
        } catch (SnapshotException failed) {
            throw failed.getCause() instanceof NoSuchFileException ? lost("the snapshot of slot " + slot) : failed;
        }
        if (snapshot.meta().slot() != slot || !snapshot.meta().founding().equals(founding.id())) {
            snapshot.close();
            throw new IOException("the snapshot of slot " + slot + " in " + storage
                    + " belongs to another slot or cluster; move it away");
        }
        return snapshot;
    }

    @Override
    public List<Span> log() {
        return spans;
    }

    @Override
    public long logBytes() {
        return logBytes;
    }

    @Override
    public void copyLog(Span slots, LogTarget target, BackupObserver observer) throws IOException {
        var failures = new SourceFailures(storage, observer);
        long next = slots.first();
        while (next <= slots.last()) {
            for (Proposal chosen : requirePageFrom(next)) {
                if (next <= slots.last()) {
                    target.append(next++, failures.annotate(chosen).value());
                }
            }
        }
    }

    private List<Proposal> requirePageFrom(long slot) throws IOException {
        try {
            List<Proposal> page = pageFrom(slot);
            if (!page.isEmpty()) {
                return page;
            }
        } catch (IOException unreadable) {
            throw new IOException(lost("slot " + slot).getMessage(), unreadable);
        }
        throw lost("slot " + slot);
    }

    private IOException lost(String part) {
        return new IOException(part + " in " + storage
                + " has become unreadable. A running node may have deleted it meanwhile; run the restore again");
    }

    @Override
    public long lastSlot() {
        return stateSlots.stream().reduce(logEnd(), Math::max);
    }

    @Override
    public long highestSlot() {
        return Math.max(lastSlot(), log.highestSlot());
    }

    @Override
    public List<Mark> times() {
        return times;
    }

    @Override
    public boolean hasStore() {
        return hasStore;
    }

    @Override
    public String toString() {
        return storage.toString();
    }
}
