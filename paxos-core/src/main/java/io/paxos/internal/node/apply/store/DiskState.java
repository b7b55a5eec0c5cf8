// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply.store;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.base.GroupSections;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.InstallResult;
import io.paxos.internal.node.apply.LogApplier;
import io.paxos.internal.node.apply.RestorePoint;
import io.paxos.internal.node.apply.SnapshotFiles;
import io.paxos.internal.node.apply.StartupState;
import io.paxos.internal.snapshot.CommitTimeSection;
import io.paxos.internal.snapshot.OfferedCheckpoints;
import io.paxos.internal.snapshot.ReceivedStores;
import io.paxos.internal.snapshot.SnapshotMeta;
import io.paxos.internal.snapshot.SnapshotReader;
import io.paxos.internal.snapshot.SnapshotWriter;
import io.paxos.internal.snapshot.StoreArchive;
import io.paxos.internal.snapshot.WriteThrottle;
import io.paxos.internal.storage.DirectoryTree;
import io.paxos.internal.storage.IoFailures;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFailureException;
import io.paxos.model.FoundingId;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state of a node whose application has a store. Opens the store at startup, moves its base, and converts between
 * the store and snapshots. This invariant holds on disk:
 *
 * <pre>
 *   floor of the log ≤ slot of the base ≤ slot of the store
 * </pre>
 *
 * <p>To the driver, the base is a restored snapshot. The store is often ahead of the journal, because applying waits
 * for no local write. The node learns those slots through the protocol, and replays them from the result batches.
 * Treating the store's slot as an installed snapshot would trim the whole log. A, B and C could then restart at slots
 * 100, 99 and 98, and C would fetch the whole state.
 *
 * <p>The applying thread calls the methods, unless they state otherwise.
 */
public final class DiskState {
    private final DiskApplication application;
    private final StoreDirectory store;
    private final LogApplier applier;
    private final SnapshotFiles files;
    private final OfferedCheckpoints offered;
    private final ReceivedStores received;

    /** The contents of the open store; null before the start. */
    private @Nullable StoreMetadata metadata;

    private @Nullable ResultBatches results;
    private volatile FoundingId founding = FoundingId.NONE;

    /** The slot of the committed base. The snapshot thread reads it. */
    private volatile long baseSlot;

    private volatile boolean isStopping;

    /** @param applier has applied nothing yet, and calls the application */
    public DiskState(DiskApplication application, LogApplier applier, SnapshotFiles files) {
        this.application = application;
        this.store = new StoreDirectory(application);
        this.applier = applier;
        this.files = files;
        this.offered = new OfferedCheckpoints(application.tree());
        this.received = new ReceivedStores(application.tree());
        files.serve(offered);
    }

    /** Sets the cluster. Any thread may call this, before the first slot. */
    public void setFounding(Founding adopted) {
        founding = adopted.id();
        applier.setFoundingMembership(adopted.membership());
    }

    // ---- starting -------------------------------------------------------------------------------------------

    /**
     * Opens the store, if there is one, and loads its base. Selects a snapshot if the log cannot continue the store.
     *
     * @throws IOException if the store is unusable or belongs to another cluster; it stays unchanged
     */
    public StartupState open(DurableState recovered) throws IOException {
        if (recovered.founding() != null) {
            setFounding(recovered.founding());
        }
        if (store.recover()) {
            store.openCurrent();
            load();
        } else if (store.isForked()) {
            store.beginWithFork(this::rebaseFork);
            load();
        }
        files.store().unpackInto(received);
        return StartupState.findForStore(files.store(), lowestSlotToInstall(recovered));
    }

    private void rebaseFork() throws IOException {
        StoreMetadata forked = StoreMetadata.load(store);
        StoreBase base = StoreFork.readBase(application.tree(), forked.head().nextBatch());
        if (forked.head().slot() != base.slot()) {
            throw new IOException("the forked store is at slot " + forked.head().slot() + " instead of " + base.slot()
                    + "; fork must copy exactly the last commit");
        }
        forked.commitBase(founding, base);
    }

    /**
     * Installs the snapshot that {@link #open} has selected, or creates a missing store. If the result is below the
     * floor, the node must fetch the state.
     */
    public RestorePoint start(SnapshotId snapshot, long floor) throws IOException {
        try {
            if (!snapshot.isNone()) {
                install(snapshot, founding);
            } else if (metadata == null) {
                store.replace(null, 0, StoreMetadata.ofEmpty(store)::commitState);
                load();
            } else if (baseSlot < floor && floor <= storeSlot()) {
                advanceBase(floor);
            }
        } catch (StoreFailedException failed) {
            throw new IOException(failed.getMessage(), failed);
        }
        return applier.snapshots().restorePoint(0);
    }

    /** A snapshot that the log can reach is not worth its installation. */
    private long lowestSlotToInstall(DurableState recovered) {
        boolean continuesLog = metadata != null && storeSlot() >= recovered.floor();
        return continuesLog
                ? Math.max(baseSlot, Math.max(recovered.floor(), recovered.knownChosen())) + 1
                : Math.max(1, recovered.floor());
    }

    /** Continues at the base of the open store. */
    private void load() throws IOException {
        StoreMetadata loaded = StoreMetadata.load(store);
        StoreHead head = loaded.head();
        if (head.slot() > 0 && !head.founding().equals(founding)) {
            throw new IOException(store
                    + (founding.isNone()
                            ? " holds a state, but the node's log is new; mount the log's disk, or move the store away"
                            : " belongs to another cluster; move it away"));
        }
        metadata = loaded;
        StoredHashes hashes = applier.snapshots().newStoredHashes();
        hashes.load(loaded);
        results = new ResultBatches(loaded, () -> founding, hashes);
        results.loadRange();
        baseSlot = head.baseSlot();
        applier.snapshots().continueAt(loaded.readBase(), results);
    }

    /** Discards the open transaction, and continues at the base. */
    public void reopen() throws IOException {
        store.reopen();
        load();
    }

    // ---- installing -----------------------------------------------------------------------------------------

    /**
     * Replaces the state with a snapshot, unless the applied state is at least as new.
     *
     * @param expected as in {@link SnapshotFiles#restore}
     * @throws IOException if that fails. The node must apply nothing afterwards, and the next start tries again
     */
    public InstallResult install(SnapshotId id, @Nullable FoundingId expected) throws IOException {
        SnapshotMeta unpacked = received.take(id);
        boolean isApplied = id.slot() <= applier.applied();
        boolean isStored = metadata != null && id.slot() <= storeSlot();
        if (unpacked != null && (isApplied || isStored)) {
            store.deleteReceived();
        }
        if (isApplied) {
            return applier.snapshots().installResult(id, true);
        }
        if (isStored) {
            advanceBase(id.slot()); // the state must not go back
        } else if (unpacked != null) {
            replaceWithReceived(id, unpacked);
        } else {
            replaceStore(id, expected);
        }
        applier.sessions().reportAll();
        return applier.snapshots().installResult(id, false);
    }

    private void replaceWithReceived(SnapshotId id, SnapshotMeta meta) throws IOException {
        founding = meta.founding();
        baseSlot = 0; // cancels a copy
        try {
            store.replaceWithReceived(() -> StoreImport.checkReceived(store, id, meta));
        } catch (IOException failed) {
            throw new IOException(
                    "the store of snapshot " + id + " cannot be installed: " + IoFailures.describe(failed)
                            + "; repair the cause and restart, and the node fetches the state again",
                    failed);
        }
        load();
    }

    private void replaceStore(SnapshotId id, @Nullable FoundingId expected) throws IOException {
        boolean isArchive;
        try (SnapshotReader reader = files.open(id, expected)) {
            isArchive = reader.meta().isArchive();
            founding = reader.meta().founding();
            baseSlot = 0; // cancels a copy, and protects the snapshot until the store holds its state
            if (reader.meta().isRestored()) {
                files.findSkipsInOldLog(id, applier);
            }
            StoreImport completion = new StoreImport(store, application, applier, reader);
            try {
                store.replace(isArchive ? reader.state() : null, StoreArchive.withReserve(id.bytes()), completion::run);
            } catch (IOException failed) {
                throw isArchive && !reader.meta().isRestored() ? withRemedy(id, failed) : failed;
            }
        }
        load();
        if (isArchive) {
            files.store().deleteUpTo(id.slot());
        }
    }

    /** Each start installs the same copy again, and only the operator can tell whether another one would work. */
    private static IOException withRemedy(SnapshotId copy, IOException failed) {
        return new IOException(
                "snapshot " + copy + " cannot be installed: " + IoFailures.describe(failed)
                        + "; repair the cause, or move the snapshot away, and the node fetches another one",
                failed);
    }

    /** Moves the base to a slot that the store includes, without the log. */
    private void advanceBase(long slot) throws IOException {
        applier.snapshots().replayStored(slot);
        commitBase(applier.snapshots().captureBase());
        store.flush();
    }

    // ---- flushing and copying -------------------------------------------------------------------------------

    /** Captures the tables after the last applied slot. */
    public StoreFlush capture(ApplyTask.Flush request) {
        return new StoreFlush(
                request,
                applier.snapshots().captureBase(),
                applier.state().history(),
                applier.recording().sampleIndex());
    }

    /** Commits a base. Returns false if an installation has provided a later one. */
    public boolean commitBase(StoreBase base) {
        if (base.slot() > baseSlot) {
            try {
                Objects.requireNonNull(metadata).commitBase(founding, base);
            } catch (IOException failed) {
                throw new StoreFailedException("commit", base.slot(), failed);
            }
            baseSlot = base.slot();
        }
        return base.slot() == baseSlot;
    }

    /** Removes obsolete metadata from the store. Call it after {@link #commitBase}, if a copy follows. */
    public void shrinkForCopy() {
        try {
            Objects.requireNonNull(metadata).commitDeletions();
        } catch (IOException failed) {
            throw new StoreFailedException("commit", baseSlot, failed);
        }
    }

    /** Makes the committed base durable. Runs on the snapshot thread. */
    public void flush(StoreBase base) {
        try {
            store.flush();
        } catch (IOException failed) {
            throw new StoreFailedException("flush", base.slot(), failed);
        }
    }

    /**
     * Packs a checkpoint into a snapshot of the flush's slot. Runs on the snapshot thread.
     *
     * @param directory the directory of the snapshots
     */
    public SnapshotId pack(StoreFlush flush, Storage directory, WriteThrottle throttle) throws IOException {
        SnapshotMeta meta = metaOf(flush);
        try (StoreDirectory.Checkpoint checkpoint = store.checkpoint(() -> {
            requireCopyable(flush.base());
            requireSpace(directory.usableBytes(), directory.toString(), store.estimateBytes());
        })) {
            requireSpace(directory.usableBytes(), directory.toString(), checkpoint.bytes());
            try (SnapshotWriter writer = files.store().create(meta, sectionsOf(flush.base()), untilStop(throttle))) {
                checkpoint.packTo(writer.state());
                return writer.finish();
            }
        } catch (UncheckedIOException failed) {
            throw new IOException(failed.getMessage(), failed);
        }
    }

    /**
     * The store holds the tables. For the tools that check backups, an archive repeats the range and the commit time.
     * It marks the use of the exchange with empty tables.
     */
    private static byte[] sectionsOf(StoreBase base) throws IOException {
        var sections = new ByteArrayOutputStream();
        sections.write(GroupSections.summarize(base.tables()));
        long commitMicros = CommitTimeSection.read(GroupSections.skip(base.tables()));
        CommitTimeSection.write(commitMicros, new DataOutputStream(sections));
        return sections.toByteArray();
    }

    /**
     * Returns a checkpoint that other members can fetch, without packing it. Runs on the snapshot thread.
     *
     * @param slotMin the lowest slot of an earlier checkpoint that may be used again
     */
    public SnapshotId offer(StoreFlush flush, long slotMin, WriteThrottle throttle) throws IOException {
        try {
            SnapshotId earlier =
                    offered.findIntact(Math.min(slotMin, flush.base().slot()), untilStop(throttle));
            if (!earlier.isNone()) {
                return earlier;
            }
            offered.deleteUnheld();
            try (StoreDirectory.Checkpoint checkpoint = store.checkpoint(() -> requireCopyable(flush.base()))) {
                return checkpoint.offerIn(offered, metaOf(flush), untilStop(throttle));
            }
        } catch (UncheckedIOException failed) {
            throw new IOException(failed.getMessage(), failed);
        }
    }

    /** Deletes the snapshots up to the slot and the checkpoints, unless a member fetches them. Snapshot thread only. */
    public void deleteCopies(long slot) {
        files.store().deleteUpTo(slot);
        offered.deleteUnheld();
    }

    private SnapshotMeta metaOf(StoreFlush flush) {
        StoreBase base = flush.base();
        return SnapshotFiles.metaOf(
                        flush.request().founding(), flush.history(), base.slot(), base.agreedTimeMillis(), 0)
                .withArchiveOf(founding);
    }

    /** Makes {@link #pack} and {@link #offer} fail soon, because a copy can take hours. Any thread may call this. */
    public void stopCopying() {
        isStopping = true;
    }

    private WriteThrottle untilStop(WriteThrottle throttle) {
        return throttle.observedBy(() -> {
            if (isStopping) {
                throw new UncheckedIOException("the node has stopped", new InterruptedIOException());
            }
        });
    }

    /**
     * Checks the space before the checkpoint too. A checkpoint that copies could fill the disk, and the next commit
     * would stop the node. The member that ordered the copy would then stop the other nodes in turn.
     */
    private void requireCopyable(StoreBase base) throws IOException {
        checkIo(baseSlot == base.slot(), "a received snapshot has replaced the store");
        DirectoryTree tree = application.tree();
        requireSpace(tree.usableBytes(), tree.describe(DirectoryTree.ROOT), store.estimateBytes());
    }

    private static void requireSpace(long usableBytes, String directory, long bytes) throws IOException {
        long neededBytes = StoreArchive.withReserve(bytes);
        if (usableBytes != Storage.UNKNOWN_BYTES && usableBytes < neededBytes) {
            throw StorageFailureException.noSpace("a copy of the store needs " + neededBytes + " free bytes in "
                    + directory + ", which has " + usableBytes);
        }
    }

    /** Returns the last slot that the state includes. During a replay, it is above the applied slot. */
    public long storeSlot() {
        return results == null ? 0 : results.storeSlot();
    }

    /** Returns the slot of the last committed base. Any thread may call this. */
    public long baseSlot() {
        return baseSlot;
    }

    /** See {@link ResultBatches#takeFlushWeight}. */
    public long takeFlushWeight() {
        return results == null ? 0 : results.takeFlushWeight();
    }

    /** Closes the store, when no other thread uses it any more. */
    public void close() throws IOException {
        store.close();
    }

    /** Like {@link #close}, but does not hide why a start has failed. */
    public void closeAfterFailure() {
        try {
            store.close();
        } catch (IOException secondFailure) {
            return; // the first failure names the cause
        }
    }

    @Override
    public String toString() {
        return store.toString();
    }
}
