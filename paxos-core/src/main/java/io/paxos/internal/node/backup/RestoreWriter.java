// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.backup;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.journal.InspectedJournal;
import io.paxos.internal.journal.JournalException;
import io.paxos.internal.journal.PlainLogMarker;
import io.paxos.internal.journal.RestoreDirectory;
import io.paxos.internal.journal.SurvivingLog;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Membership;
import io.paxos.internal.node.failure.SkipNote;
import io.paxos.internal.node.failure.SkipPermit;
import io.paxos.internal.snapshot.DivergenceMarker;
import io.paxos.internal.snapshot.SnapshotCopy;
import io.paxos.internal.snapshot.SnapshotException;
import io.paxos.internal.snapshot.SnapshotMeta;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.internal.snapshot.SnapshotSource.LogTarget;
import io.paxos.internal.snapshot.SnapshotStore;
import io.paxos.internal.snapshot.StoreArchive;
import io.paxos.internal.storage.DirectoryTree;
import io.paxos.internal.storage.FileStatus;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageOutputStream;
import io.paxos.model.ClusterId;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import io.paxos.model.SessionId;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Restores a backup or a surviving directory. The new directory gets an empty log and one <em>restored snapshot</em>.
 * That file holds the old state, if there is one, and the old log after it. A node that loads it applies this log, and
 * then continues at the snapshot's own, much higher slot.
 *
 * <p>The old commands must keep their positions. Suppose one command acquires a lock, and a later one releases it with
 * the first one's position as a fencing token. At other positions the release would fail, although it was acknowledged.
 * A {@link PlainLog} has no such state, and its entries must stay readable, so they become {@link MovedEntries}.
 */
public final class RestoreWriter {
    /**
     * The number of slots to skip after the old log if the clock is unusable. At 20,000 slots per second, it covers 21
     * months.
     */
    static final long FALLBACK_GAP_SLOTS = 1L << 40;

    /** Passes on the retained entries of a plain log's backup. */
    private interface BackupEntries {
        void accept(LogTarget target) throws IOException;
    }

    private final Storage target;
    private final ClusterId cluster;
    private final MemberId voter;
    private final FoundingId foundingId;
    private final long epochMicros;
    private final BackupObserver observer;
    private final RestoreTiming timing;
    private @Nullable Consumer<ClusterId> groupCheck;
    private @Nullable GroupRange range;
    private boolean refusesEmptyLog;
    private boolean skipsFailedCommands;
    private boolean skipsIfSourceHasFailed;
    private boolean isPlainLog;
    private long highestOmittedSlot;
    private BackupEntries backupEntries = entries -> {};
    private SourceFailures failures = new SourceFailures();
    private Consumer<byte[]> tableCheck = tables -> {};

    /**
     * Prepares one restore.
     *
     * @param random the source of the new ids of the directory and the cluster
     * @param epochMicros the time of day
     */
    public RestoreWriter(
            Storage target, ClusterId cluster, NodeId node, Random random, long epochMicros, BackupObserver observer) {
        this.target = target;
        this.cluster = cluster;
        // Setting the lowest bit avoids 0, which means NONE for both ids.
        this.voter = new MemberId(node, new Incarnation(random.nextLong() | 1));
        this.foundingId = new FoundingId(random.nextLong() | Long.MIN_VALUE, random.nextLong() | 1);
        this.epochMicros = epochMicros;
        this.observer = observer;
        this.timing = new RestoreTiming(epochMicros, observer);
    }

    /**
     * Returns whether a restore has founded this log of a group. It sets the highest bit of the id, and the placement
     * never does. Release 0.4.0 left that bit to chance, but every restore begins with a single voter.
     *
     * @param replicas the number of voters with which the placement founds a group
     */
    public static boolean hasFounded(Founding founding, int replicas) {
        return founding.id().high() < 0 || founding.membership().voters().size() < replicas;
    }

    /** Restores a backup, or a single snapshot file. */
    public RestoredSlots restoreBackup(SnapshotSource backup) throws IOException {
        checkOldNameIfKnown(backup.meta().cluster());
        timing.useBackupDate(backup.meta().backupEpochMillis());
        LongConsumer progress = bytes -> observer.progress(bytes, backup.bytes());
        isPlainLog = backup.meta().chain() == SnapshotMeta.PLAIN_LOG_CHAIN && range == null;
        if (!isPlainLog) {
            return write(membershipsOf(backup.meta()), OldState.of(backup), null, progress);
        }
        long first = PlainLog.firstEntrySlotOf(backup);
        backupEntries = moved -> backup.copyLog(first, backup.meta().slot(), moved, progress);
        return write(membershipsOf(backup.meta()), OldState.beforeEntries(backup, first), null, progress);
    }

    /** Restores a past state. If its saved state is damaged, starts from an older one. */
    public RestoredSlots restorePast(PastPlan plan) throws IOException {
        checkOldNameIfKnown(plan.sources().cluster());
        RestoreDirectory.requireEmpty(target);
        plan.sources().timeOf(plan.slot()).ifPresent(time -> timing.useSlotDate(time.toEpochMilli()));
        highestOmittedSlot = plan.sources().highestSlot();
        SourceFailures skips = plan.findLaterSkips();
        for (PastSources.Start start : plan.starts()) {
            try (SnapshotSource saved = start.source().openState(start.slot())) {
                List<Membership> old =
                        saved == null ? List.of(start.source().membership()) : membershipsOf(saved.meta());
                OldState state = plan.stateFrom(start, saved, skips, observer);
                long total = state.bytes() + plan.sources().logBytes();
                return write(old, state, null, bytes -> observer.progress(Math.min(bytes, total), total));
            } catch (SnapshotException failed) {
                if (failed.kind() != SnapshotException.Kind.DAMAGED) {
                    throw failed;
                }
                observer.warning("skipped the damaged saved state of slot " + start.slot() + " in " + start.source());
            }
        }
        throw new IOException("each saved state that leads to slot " + plan.slot() + " is damaged; add a backup");
    }

    /**
     * Restores the directory of a stopped node.
     *
     * @param stores the place of the node's store, or null if it has none
     */
    public RestoredSlots restoreDirectory(Storage source, @Nullable DirectoryTree stores) throws IOException {
        checkIo(!SurvivingLog.isInUse(source), source + " is in use by a running node; stop it first");
        Founding oldFounding = foundingOf(source);
        DivergenceMarker.requireAbsent(source);
        RestoreDirectory.requireEmpty(target);
        timing.useFileDates(source);
        failures = new SourceFailures(source, observer);
        List<Long> snapshots = SnapshotSource.slotsIn(source);
        FileStatus newest = snapshots.isEmpty() ? null : source.status(SnapshotSource.fileOf(snapshots.get(0)));
        long logBytes = SurvivingLog.bytesIn(source);
        long stateBytes = stores != null
                ? StoreArchive.bytesIn(stores, StoreArchive.newestIn(stores))
                : newest == null ? 0 : newest.bytes();
        long total = 2 * logBytes + stateBytes; // the log is verified, and then copied
        SurvivingLog log = new SurvivingLog(source, bytes -> observer.progress(bytes, total));
        LongConsumer progress = bytes -> observer.progress(Math.min(logBytes + bytes, total), total);
        isPlainLog = stores == null && range == null && PlainLog.isIn(source);
        for (long slot : isPlainLog ? PlainLog.startsOf(log, snapshots) : snapshots) {
            if (slot == 0) {
                break;
            }
            if (stores != null && slot <= log.knownChosen()) {
                break; // only a snapshot that the node has not installed yet can be newer than its store and log
            }
            try (SnapshotSource snapshot = SnapshotSource.open(source, SnapshotSource.fileOf(slot))) {
                BackupWriter.requireSameCluster(snapshot.meta(), oldFounding, source);
                RestoredSlots slots = write(membershipsOf(snapshot.meta()), OldState.of(snapshot), log, progress);
                if (isPlainLog && slot > log.floor()) {
                    observer.warning(PlainLog.describeLoss(log, slot) + "; another survivor may have them");
                }
                return slots;
            } catch (SnapshotException failed) {
                if (failed.kind() != SnapshotException.Kind.DAMAGED) {
                    throw failed;
                }
                observer.warning("skipped the damaged snapshot of slot " + slot);
            }
        }
        if (stores != null) {
            observer.warning("only the first start can check the store in " + source + "; keep the old directories");
            return write(
                    List.of(oldFounding.membership()),
                    OldState.ofStore(stores, oldFounding.id(), log.floor()),
                    log,
                    progress);
        }
        requireStartOfLog(log, source, oldFounding.membership());
        return write(List.of(oldFounding.membership()), OldState.NONE, log, progress);
    }

    /** Throws if {@link #restoreDirectory} would refuse the source. Its node may be running. Writes nothing. */
    public void checkDirectory(Storage source, boolean hasStore) throws IOException {
        Founding oldFounding = foundingOf(source);
        DivergenceMarker.requireAbsent(source);
        if (hasStore) {
            return;
        }
        for (long slot : SnapshotSource.slotsIn(source)) {
            try (SnapshotSource snapshot = SnapshotSource.open(source, SnapshotSource.fileOf(slot))) {
                BackupWriter.requireSameCluster(snapshot.meta(), oldFounding, source);
                snapshot.verify(bytes -> observer.progress(bytes, snapshot.bytes()));
                return;
            } catch (SnapshotException failed) {
                if (failed.kind() != SnapshotException.Kind.DAMAGED) {
                    throw failed;
                }
            }
        }
        requireStartOfLog(new SurvivingLog(source, bytes -> {}), source, oldFounding.membership());
    }

    /** Accepts the empty log of a group's founder. A group that has never had a leader has no other source. */
    private void requireStartOfLog(SurvivingLog log, Storage source, Membership founders) throws IOException {
        boolean isEmpty = log.highestSlot() == 0 && log.damage().isEmpty();
        MemberId owner = SurvivingLog.ownerOf(source).member();
        if (isEmpty && log.floor() == 0 && groupCheck != null && founders.isVoter(owner)) {
            checkIo(
                    !refusesEmptyLog,
                    source + " has never stored a command, but other voters may have; use another survivor or a"
                            + " backup. To restore an empty group, add --force, or pass isForced");
            observer.warning(source + " has never stored a command, so the restored group is empty. Another survivor"
                    + " may hold acknowledged commands");
        } else if (log.chosenFrom(1).isEmpty() && log.voteIn(1) == null) {
            throw new IOException(source
                    + " holds neither an intact snapshot nor the start of the log; mount its store if it has"
                    + " one, or use another survivor or a backup");
        }
    }

    private Founding foundingOf(Storage source) throws IOException {
        InspectedJournal.Owner owner;
        try {
            owner = SurvivingLog.ownerOf(source);
        } catch (JournalException unusable) {
            if (unusable.kind() == JournalException.Kind.UNSUPPORTED) {
                throw unusable;
            }
            throw new IOException(
                    source + " holds no usable log of a node; restore from a backup, or from one snapshot file",
                    unusable);
        }
        checkOldName(owner.cluster());
        BackupWriter.requireState(owner, source);
        return BackupWriter.requireFounding(owner, source);
    }

    /**
     * Replaces the rule that the cluster needs a new name. A group keeps its name, because its old replicas are
     * stopped.
     *
     * @param check throws if the source's cluster name is not acceptable
     */
    public void restoreAsGroup(Consumer<ClusterId> check) {
        groupCheck = check;
        timing.isGroup = true;
    }

    /** Refuses the empty log of a founder, because the other voters may have acknowledged commands without it. */
    public void refuseEmptyLog() {
        refusesEmptyLog = true;
    }

    /** Lets the first start skip each old command at which the state machine throws. */
    public void skipFailedCommands() {
        skipsFailedCommands = true;
    }

    /** Like {@link #skipFailedCommands}, but only if the source has waited at a failed command. */
    public void skipIfSourceHasFailed() {
        skipsIfSourceHasFailed = true;
    }

    /** Sets a check of the source's encoded tables. It throws if the rules of the new log could not load them. */
    public void checkTablesWith(Consumer<byte[]> check) {
        tableCheck = check;
    }

    /** Limits the restored group to its present hash slots. Otherwise an old backup would serve a child's keys. */
    public void restrictTo(GroupRange present) {
        range = new GroupRange(present.version(), present.owned(), 0, true);
    }

    /** Lets agreed time continue where the source ends, whatever its age. */
    public void keepAgreedTime() {
        timing.keepsAgreedTime = true;
    }

    /**
     * Lowers a commit time that lies in the future.
     *
     * @param clusterMicros the present commit time of the cluster that a group joins, or 0
     */
    public void resetCommitTime(long clusterMicros) {
        timing.resetsCommitTime = true;
        timing.clusterMicros = clusterMicros;
    }

    private void checkOldNameIfKnown(@Nullable ClusterId oldCluster) {
        if (oldCluster == null && groupCheck != null) {
            throw new IllegalArgumentException("a plain snapshot does not name its group; use a backup or a directory");
        } else if (oldCluster == null) {
            observer.warning(
                    "a plain snapshot does not name its cluster; make sure that '" + cluster + "' is a new name");
        } else {
            checkOldName(oldCluster);
        }
    }

    private void checkOldName(ClusterId oldCluster) {
        if (groupCheck != null) {
            groupCheck.accept(oldCluster);
            timing.isOfSameCluster = oldCluster.equals(cluster);
        } else if (oldCluster.equals(cluster)) {
            throw new IllegalArgumentException(
                    "choose another cluster name than '" + oldCluster + "', so that old members cannot interfere");
        }
    }

    private static List<Membership> membershipsOf(SnapshotMeta meta) {
        return meta.pending() == null ? List.of(meta.membership()) : List.of(meta.membership(), meta.pending());
    }

    private RestoredSlots write(List<Membership> old, OldState state, @Nullable SurvivingLog log, LongConsumer progress)
            throws IOException {
        long highestSlot = Math.max(state.slot(), log == null ? highestOmittedSlot : log.highestSlot());
        long floor = slotAbove(range == null ? highestSlot : highestSlot + 1);
        Membership membership = new Membership(
                1,
                List.of(voter),
                List.of(),
                new QuorumSystem.Majority(),
                old.get(0).alpha());
        SnapshotMeta meta = new SnapshotMeta(
                foundingId,
                membership,
                floor,
                state.agreedTimeMillis(),
                0,
                null,
                null,
                state.stateSlot(),
                0,
                state.storeFounding());
        try (RestoreDirectory directory = RestoreDirectory.begin(target)) {
            directory.beginLog(cluster, new Founding(foundingId, membership), floor);
            PlainLogMarker.update(target, isPlainLog);
            timing.keepsAgreedTime |= isPlainLog; // A jump would let logRetainedAge delete the restored entries.
            var failure = new FailureScan();
            RestoredSlots slots = writeSnapshot(meta, state, log, failure, directory, progress);
            boolean knowsMembers = !state.isStore() || state.slot() == 0; // Only a store knows those of a trimmed log.
            if (!isPlainLog) {
                permitSkips(failure, knowsMembers && failure.isAppliedNowhere(old), floor);
            }
            return slots.continuedAt(directory.complete() + 1);
        }
    }

    private RestoredSlots writeSnapshot(
            SnapshotMeta meta,
            OldState state,
            @Nullable SurvivingLog log,
            FailureScan failure,
            RestoreDirectory directory,
            LongConsumer progress)
            throws IOException {
        long floor = meta.slot();
        String name = SnapshotSource.fileOf(floor);
        try (OutputStream out = new StorageOutputStream(target.create(name))) {
            SnapshotCopy copy = new SnapshotCopy(meta, out, target + "/" + name);
            OldTimes times = new OldTimes(tableCheck);
            state.content().copyTo(copy, times, failure, progress);
            RestoredSlots slots = new RestoredSlots(state.slot(), state.slot(), state.slot(), floor + 1);
            LogTarget entries = isPlainLog ? new MovedEntries(directory, timing) : copy::appendSlot;
            backupEntries.accept(entries);
            if (log != null) {
                slots = new LogCopy(log, entries, state, times, failures, failure, observer)
                        .run(floor + 1, bytes -> progress.accept(state.bytes() + bytes));
                checkLog(log, slots);
            }
            // The slot before the floor belongs to the range.
            timing.append(times, meta.isArchive(), copy, floor - 1 - RestoreTiming.SLOTS);
            if (range != null) {
                var step = new Command(Command.Kind.RANGE_STEP, SessionId.NONE, 0, 0, 0, range.encode());
                copy.appendSlot(floor - 1, new Batch(0, 0, 0, List.of(step)).encode());
            }
            copy.finish();
            out.flush();
            return slots;
        }
    }

    private void permitSkips(FailureScan failure, boolean isAppliedNowhere, long snapshotSlot) throws IOException {
        SkipNote note = failure.note();
        if (skipsFailedCommands || (skipsIfSourceHasFailed && note != null)) {
            if (note != null && note.kind() == SkipNote.Kind.ENDED) { // The first start would not survive the call.
                var skipped = new SkipNote(SkipNote.Kind.SKIPPED, note.skip());
                SnapshotStore.open(target)
                        .replaceLogEntry(
                                snapshotSlot,
                                note.skip().position().slot(),
                                batch -> SkipNote.addTo(batch, List.of(skipped)));
                observer.warning("skipped the command at position "
                        + note.skip().position() + ": " + note.skip().reason());
            }
            SkipPermit.force(target);
            observer.warning("the first start skips each old command at which the state machine throws, and logs it"
                    + (note == null
                            ? ""
                            : "; the source has failed at position "
                                    + note.skip().position()));
            return;
        }
        failure.reportTo(observer);
        if (note != null && isAppliedNowhere) {
            SkipPermit.markUnappliedFrom(note.skip().position().slot(), target);
        }
    }

    /**
     * Returns a slot above all slots that the old cluster, or a cluster restored from it, can have used. A fixed gap
     * would give two restores of one backup the same slots. So the slot is the time of day in microseconds, which grows
     * faster than any log.
     */
    private long slotAbove(long highestKnown) {
        if (epochMicros > Math.max(highestKnown + 1 + RestoreTiming.SLOTS, FALLBACK_GAP_SLOTS)) {
            return epochMicros;
        }
        observer.warning("the clock is wrong, or was wrong at an earlier restore;"
                + " another restore of this data may repeat positions");
        return highestKnown + FALLBACK_GAP_SLOTS;
    }

    private void checkLog(SurvivingLog log, RestoredSlots slots) throws IOException {
        checkIo(!log.isOutdated(), "a node has started on the old directory during the restore; stop it first");
        log.damage().stream().findFirst().ifPresent(first -> observer.warning("the old log is damaged: " + first));
        long lastCopied = slots.lastCopied();
        if (!slots.afterGaps().isEmpty()) {
            observer.warning("slot " + (slots.last() + 1) + " is missing or damaged. The first start restores the slots"
                    + " up to " + lastCopied + " only if the store includes slot "
                    + slots.afterGaps().lastKey()
                    + "; another survivor may have them all");
        }
        if (log.highestSlot() > lastCopied) {
            observer.warning("slot " + (lastCopied + 1) + " is missing or damaged, so the slots up to "
                    + log.highestSlot() + " were left out; another survivor may have them");
        }
    }
}
