// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.backup;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.journal.InspectedJournal;
import io.paxos.internal.journal.SurvivingLog;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.snapshot.DivergenceMarker;
import io.paxos.internal.snapshot.SnapshotException;
import io.paxos.internal.snapshot.SnapshotMeta;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.internal.storage.ChannelFile;
import io.paxos.internal.storage.PortableFiles;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes one backup of a node. A backup is the newest intact snapshot and the chosen log after it,
 * under a header that names the cluster. That of a {@link PlainLog} begins at the oldest snapshot instead.
 *
 * <p>A node records its commit index shortly after it acknowledges a command. So the log of a running node is read
 * again, until every slot that it held at the first reading is known as chosen.
 */
public final class BackupWriter {
    /** A store on disk needs no snapshot, so the directory can hold a state that a backup cannot reach. */
    private static final String DIRECT_RESTORE = "; if the node cannot run, restore from its directory";

    /** Maximum number of readings of a running node's log. The pause between two of them doubles. */
    static final int READINGS_MAX = 6;

    static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Storage storage;
    private final BackupObserver observer;
    private final boolean allowsStale;
    private final List<Long> damagedSnapshots = new ArrayList<>();

    /** The highest slot that the node held at the first reading, or -1 before it. */
    private long wantedSlot = -1;

    /** Whether the damage in the last reading is real, and not the effect of a concurrent write. */
    private boolean isDamageCertain;

    /** The slot at which the backup must end, or {@code Long.MAX_VALUE} for the end of the log. */
    private long lastSlotMax = Long.MAX_VALUE;

    private boolean isPlainLog;

    /** The time of day in milliseconds. */
    private LongSupplier clock;

    private interface CopyAttempt {
        SnapshotId run(BackupContent content, SnapshotMeta header) throws IOException;
    }

    /**
     * @param storage the directory of a running or stopped node
     * @param epochMillis the time of day
     * @param allowsStale whether a missing or damaged slot causes only a warning
     */
    public BackupWriter(Storage storage, BackupObserver observer, long epochMillis, boolean allowsStale) {
        this.storage = storage;
        this.observer = observer;
        this.clock = () -> epochMillis;
        this.allowsStale = allowsStale;
    }

    /** Lets the backup end exactly at this applied slot. It then needs a snapshot that is not newer. */
    public BackupWriter endingAt(long slot) {
        lastSlotMax = slot;
        wantedSlot = slot;
        return this;
    }

    /** Throws if {@link #writeToFile} would refuse the path, whatever it holds. */
    public static void checkTarget(Path directory, Path path) throws IOException {
        var _ = new BackupTarget(path, directory);
    }

    /**
     * Replaces the target atomically.
     *
     * @param directory the path of the node's directory, which must not contain the target
     */
    public SnapshotId writeToFile(Path directory, Path path) throws IOException {
        BackupTarget target = new BackupTarget(path, directory);
        return copyNewest(target.directory, (content, header) -> {
            target.requireReplaceable(header); // fails before a long copy
            Path temporary = target.createTemporary();
            try (OutputStream out = new StorageOutputStream(
                    new ChannelFile(PortableFiles.open(temporary, Set.of(StandardOpenOption.WRITE))))) {
                SnapshotId id = content.writeTo(
                        out, path.toString(), header, bytes -> observer.progress(bytes, content.bytes()));
                target.replaceWith(temporary, header, observer);
                return id;
            } finally {
                PortableFiles.deleteIfExists(temporary);
            }
        });
    }

    /** Verifies the snapshot, and then writes the backup. The stream is flushed and stays open. */
    public SnapshotId writeToStream(OutputStream out) throws IOException {
        return copyNewest(null, (content, header) -> {
            long verified = content.snapshotBytes();
            long total = verified + content.bytes();
            content.verify(bytes -> observer.progress(bytes, total));
            try {
                return content.writeTo(out, "(stream)", header, bytes -> observer.progress(verified + bytes, total));
            } catch (SnapshotException failed) {
                // The stream already holds some bytes, so no other snapshot may be tried.
                throw new IOException(failed.getMessage(), failed);
            }
        });
    }

    /**
     * Takes the date from this clock after the log is read. A restore to a time relies on the date: a backup of a
     * running node must hold no command that was chosen after it.
     */
    public BackupWriter datedBy(LongSupplier epochMillis) {
        clock = epochMillis;
        return this;
    }

    private SnapshotId copyNewest(@Nullable Path spoolDirectory, CopyAttempt attempt) throws IOException {
        requireState(SurvivingLog.ownerOf(storage), storage); // also throws if this is no node's directory
        var failures = new SourceFailures(storage, observer);
        isPlainLog = PlainLog.isIn(storage);
        while (true) {
            try (BackupContent content = readUntilCurrent(spoolDirectory, failures)) {
                DivergenceMarker.requireAbsent(storage);
                String shortfall = checkCompleteness(content);
                String lostEntries = content.lostEntries();
                if (lostEntries != null && isDamageCertain) { // Otherwise the running node has just trimmed them.
                    shortfall = warnOrRefuse(shortfall == null ? lostEntries : lostEntries + ", and " + shortfall);
                }
                SnapshotId id;
                try {
                    id = attempt.run(content, content.headerFor(SurvivingLog.ownerOf(storage), clock.getAsLong()));
                } catch (SnapshotException failed) {
                    skipIfDamaged(content.snapshotSlot(), failed);
                    continue;
                }
                warnOfDamage(content);
                content.failureScan().reportTo(observer);
                if (shortfall != null) {
                    observer.warning(shortfall);
                }
                return id;
            }
        }
    }

    private BackupContent readUntilCurrent(@Nullable Path spoolDirectory, SourceFailures failures) throws IOException {
        List<String> earlierDamage = List.of();
        for (int reading = 1; ; reading++) {
            BackupContent content = read(spoolDirectory, failures);
            boolean isFinal = false;
            try {
                if (wantedSlot < 0 && content.isLogReadable()) {
                    wantedSlot = content.highestSlot();
                }
                boolean isCurrent = content.isLogReadable()
                        && content.lastSlot() >= wantedSlot
                        && (content.damage().isEmpty() || reading > 1);
                boolean isStopped = !isCurrent && !SurvivingLog.isInUse(storage);
                if (isStopped) {
                    content.addVotesOfOnlyVoter(SurvivingLog.ownerOf(storage));
                }
                isDamageCertain = isStopped || content.damage().equals(earlierDamage);
                isFinal = isCurrent || isStopped || reading == READINGS_MAX;
                if (isFinal) {
                    return content;
                }
                earlierDamage = content.damage();
            } finally {
                if (!isFinal) {
                    content.close();
                }
            }
            LockSupport.parkNanos(FIRST_PAUSE_NANOS << (reading - 1));
        }
    }

    /** A running node can trim the start of a plain log during the reading, which then begins again. */
    private BackupContent read(@Nullable Path spoolDirectory, SourceFailures failures) throws IOException {
        for (int attempt = 1; ; attempt++) {
            BackupContent content = null;
            try {
                long newestSlot = isPlainLog ? newestOf(usableSnapshots()) : 0;
                content = open(spoolDirectory, failures);
                content.readLog(
                        damagedSnapshots.stream().reduce(Math.max(newestSlot, content.snapshotSlot()), Math::max));
                return content;
            } catch (IOException | RuntimeException failed) {
                if (content != null) {
                    content.close();
                }
                if (!isPlainLog || attempt == READINGS_MAX || !SurvivingLog.isInUse(storage)) {
                    throw failed;
                }
            }
        }
    }

    /** Lists the directory for each attempt, because a running node replaces its snapshots. */
    private BackupContent open(@Nullable Path spoolDirectory, SourceFailures failures) throws IOException {
        SurvivingLog plainLog = isPlainLog ? new SurvivingLog(storage, bytes -> {}) : null;
        while (true) {
            List<Long> usable = usableSnapshots();
            List<Long> starts = plainLog == null ? List.of() : PlainLog.startsOf(plainLog, usable);
            long slot = starts.isEmpty() ? newestOf(usable) : starts.getFirst();
            try {
                SnapshotSource snapshot = slot == 0 ? null : SnapshotSource.open(storage, SnapshotSource.fileOf(slot));
                if (snapshot != null && snapshot.meta().slot() != slot) {
                    snapshot.close();
                    damagedSnapshots.add(slot);
                } else {
                    var spool = new LogSpool(slot, spoolDirectory);
                    return new BackupContent(storage, snapshot, plainLog, spool, lastSlotMax, failures);
                }
            } catch (SnapshotException failed) {
                if (!(failed.getCause() instanceof NoSuchFileException)
                        || SnapshotSource.slotsIn(storage).contains(slot)) {
                    skipIfDamaged(slot, failed);
                }
            }
        }
    }

    /** Returns their slots, newest first. */
    private List<Long> usableSnapshots() throws IOException {
        return SnapshotSource.slotsIn(storage).stream()
                .filter(slot -> slot <= lastSlotMax && !damagedSnapshots.contains(slot))
                .toList();
    }

    private static long newestOf(List<Long> snapshots) {
        return snapshots.isEmpty() ? 0 : snapshots.getFirst();
    }

    private void skipIfDamaged(long slot, SnapshotException failed) throws SnapshotException {
        if (failed.kind() != SnapshotException.Kind.DAMAGED) {
            throw failed;
        }
        damagedSnapshots.add(slot);
    }

    /** Returns a warning if the content lacks slots, or null. Throws if it is empty, or too stale. */
    private @Nullable String checkCompleteness(BackupContent content) throws IOException {
        long last = content.lastSlot();
        if (lastSlotMax != Long.MAX_VALUE && last != lastSlotMax) {
            throw new IOException(storage + " has no snapshot and log that lead to slot " + lastSlotMax);
        }
        if (last == 0) {
            throw new IOException(
                    storage + (damagedSnapshots.isEmpty() ? " holds no snapshot yet" : " holds only damaged snapshots")
                            + "; take one with --server or PaxosNode.snapshot()" + DIRECT_RESTORE);
        }
        long lacking = damagedSnapshots.stream().reduce(wantedSlot, Math::max) - last;
        String end = " after slot " + last + content.describeAge(clock.getAsLong());
        if (isDamageCertain && content.isEndUnknown() && (lacking <= 0 || content.endsAtVote())) {
            return warnOrRefuse("the backup may lack slots" + end + ", because the end of the log is lost: "
                    + content.damage().get(0));
        }
        if (content.isLogReadable() && lacking <= 0) {
            return null;
        }
        String amount = content.isLogReadable() ? lacking + (lacking == 1 ? " slot" : " slots") : "all slots";
        String shortfall = "the backup lacks " + amount + end;
        if (content.endsAtVote()) {
            return shortfall + ", because the node has only voted and does not know the result;"
                    + " a restore from its directory includes the votes";
        }
        if (content.isLogTrimmedAfterSnapshot()) {
            return warnOrRefuse(shortfall + ", because the log is trimmed beyond the snapshot; take a new one with"
                    + " --server or PaxosNode.snapshot()" + DIRECT_RESTORE);
        }
        shortfall += content.isLogReadable()
                ? ", because slot " + (last + 1) + " is missing or damaged"
                : ", because the log cannot be read: " + content.damage().get(0);
        return warnOrRefuse(shortfall);
    }

    /** Returns the shortfall as a warning if a stale backup is allowed. Otherwise throws. */
    private String warnOrRefuse(String shortfall) throws IOException {
        checkIo(allowsStale, shortfall + "; back up another node, or use --allow-stale or BackupOption.ALLOW_STALE");
        return shortfall;
    }

    private void warnOfDamage(BackupContent content) {
        String replacement = content.snapshotSlot() == 0 ? "the log" : "the one of slot " + content.snapshotSlot();
        for (long slot : damagedSnapshots) {
            observer.warning("the snapshot of slot " + slot + " is damaged; copied " + replacement);
        }
        if (isDamageCertain && content.isLogReadable() && !content.damage().isEmpty()) {
            observer.warning("the log is damaged: " + content.damage().get(0));
        }
    }

    static void requireState(InspectedJournal.Owner owner, Storage directory) throws IOException {
        checkIo(
                !owner.member().isWitness(),
                directory + " belongs to a witness, which has no state; use a full member");
    }

    static Founding requireFounding(InspectedJournal.Owner owner, Storage directory) throws IOException {
        Founding founding = owner.founding();
        if (founding == null) {
            throw new IOException(directory + " holds no data, because its node never joined a cluster");
        }
        return founding;
    }

    static void requireSameCluster(SnapshotMeta snapshot, Founding founding, Storage directory) throws IOException {
        if (!snapshot.founding().equals(founding.id())) {
            throw new IOException("the snapshot of slot " + snapshot.slot() + " in " + directory
                    + " belongs to another cluster than the log; move it away");
        }
    }
}
