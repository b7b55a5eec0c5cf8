// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply.store;

import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.apply.Application;
import io.paxos.internal.node.apply.LogApplier;
import io.paxos.internal.node.apply.OldClusterReplay;
import io.paxos.internal.node.apply.SnapshotFiles;
import io.paxos.internal.snapshot.SnapshotMeta;
import io.paxos.internal.snapshot.SnapshotReader;
import java.io.IOException;

/**
 * Completes a new store from a snapshot, so that the snapshot's slot becomes its base. The store is open. It holds the
 * files of the snapshot if that is an archive, and is empty otherwise.
 *
 * <p>The store becomes the node's only when it is complete. Commits before that need no consistent metadata.
 */
final class StoreImport {
    /** The slots of an old cluster's log are committed in steps of this size. */
    private static final int COMMIT_EVERY_BYTES = 1 << 20;

    private final StoreDirectory store;
    private final Application application;
    private final LogApplier applier;
    private final SnapshotReader reader;
    private final SnapshotMeta meta;
    private long uncommittedBytes;

    StoreImport(StoreDirectory store, Application application, LogApplier applier, SnapshotReader reader) {
        this.store = store;
        this.application = application;
        this.applier = applier;
        this.reader = reader;
        this.meta = reader.meta();
    }

    void run() throws IOException {
        StoreMetadata metadata = meta.isArchive() ? StoreMetadata.load(store) : StoreMetadata.ofEmpty(store);
        requireCluster(metadata.head(), reader.id(), meta);
        if (meta.isRestored()) {
            importOldCluster(metadata);
        } else if (!meta.isArchive()) {
            restoreState();
            metadata.commitBase(meta.founding(), baseOf(metadata, meta.agreedTimeMillis(), reader.sessions()));
        } else {
            requireBase(metadata.head(), reader.id(), meta);
        }
    }

    /** Checks an open store that has arrived as files. It needs no completion. */
    static void checkReceived(StoreDirectory store, SnapshotId id, SnapshotMeta meta) throws IOException {
        StoreHead head = StoreMetadata.load(store).head();
        requireCluster(head, id, meta);
        requireBase(head, id, meta);
    }

    private static void requireCluster(StoreHead head, SnapshotId id, SnapshotMeta meta) throws IOException {
        if (head.slot() > 0 && !head.founding().equals(meta.storeFounding())) {
            throw new IOException("the store in snapshot " + id + " belongs to another cluster than its log;"
                    + " mount the survivor's own store, and restore again");
        }
    }

    private static void requireBase(StoreHead head, SnapshotId id, SnapshotMeta meta) throws IOException {
        if (head.baseSlot() != meta.slot()) {
            throw new IOException("snapshot " + id + " holds a store whose base is at slot " + head.baseSlot()
                    + "; a checkpoint must include all earlier commits");
        }
    }

    private StoreBase baseOf(StoreMetadata metadata, long agreedTimeMillis, byte[] tables) {
        return new StoreBase(
                meta.slot(), agreedTimeMillis, tables, metadata.head().nextBatch());
    }

    private void restoreState() throws IOException {
        try {
            application.restore(reader.state());
        } catch (UnsupportedOperationException unsupported) {
            throw new IOException(
                    "snapshot " + reader.id() + " comes from a state machine in memory; implement restore() to import"
                            + " it",
                    unsupported);
        }
        SnapshotFiles.requireFullyRead(reader.id(), reader.readToEnd());
    }

    /** Replays what the old store includes, and applies the rest of the old log at its old positions. */
    private void importOldCluster(StoreMetadata metadata) throws IOException {
        var replay = new OldClusterReplay(applier, reader);
        long storeSlot = meta.isArchive() ? metadata.head().slot() : meta.stateSlot();
        if (storeSlot < meta.stateSlot() || storeSlot >= meta.slot()) {
            throw new IOException("the restored store is at slot " + storeSlot + ", but its log continues after slot "
                    + meta.stateSlot() + "; mount the survivor's store and restore again, or use a backup");
        }
        if (meta.isArchive()) {
            StoreBase base = metadata.readBase();
            replay.replayStore(
                    base,
                    new ResultBatches(
                            metadata, meta::founding, applier.snapshots().newStoredHashes()));
        } else {
            applier.snapshots().beginOldCluster(reader.sessions(), meta.agreedTimeMillis());
            if (storeSlot > 0) {
                restoreState();
            }
        }
        replay.applyLog(storeSlot, old -> commitIfDue(metadata, old));
        metadata.commitBase(
                meta.founding(),
                baseOf(metadata, applier.agreedTimeMillis(), applier.snapshots().encodeTables()));
    }

    private void commitIfDue(StoreMetadata metadata, Proposal old) {
        uncommittedBytes += old.value().length();
        if (uncommittedBytes >= COMMIT_EVERY_BYTES) {
            uncommittedBytes = 0;
            try {
                metadata.commitState();
            } catch (IOException failed) {
                throw new StoreFailedException("commit", old.slot(), failed);
            }
        }
    }
}
