// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import static io.paxos.internal.base.Checks.checkState;

import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.storage.IoFailures;
import io.paxos.internal.storage.Storage;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Begins, resumes and deletes the transfers of a {@link SnapshotStore}. A transfer consists of a partial file, and for
 * an {@link IncomingArchive} also of a directory. Only one thread at a time may change them.
 */
final class PartialSnapshots {

    private static final Logger LOG = Loggers.of(PartialSnapshots.class);

    private final SnapshotStore store;
    private final Storage storage;
    private final long forceEveryBytes;

    private @Nullable IncomingSnapshot incoming;
    /** Null if the state is in memory. */
    private @Nullable ReceivedStores receivedStores;

    PartialSnapshots(SnapshotStore store, Storage storage, long forceEveryBytes) {
        this.store = store;
        this.storage = storage;
        this.forceEveryBytes = forceEveryBytes;
    }

    /** See {@link SnapshotStore#receive}. */
    IncomingSnapshot receive(SnapshotId id) throws SnapshotException {
        checkState(!isReceiving(), "snapshot store " + storage + ": a snapshot is being received");
        String part = SnapshotFileNames.part(id);
        store.requireNewer(id.slot(), part);
        deleteExcept(id);
        IncomingSnapshot transfer = null;
        if (store.list().contains(part)) {
            transfer = IncomingSnapshot.resume(this, storage, id, forceEveryBytes);
            if (transfer == null) {
                delete(part);
            }
        }
        if (transfer == null) {
            transfer = IncomingSnapshot.begin(this, storage, id, forceEveryBytes);
        }
        incoming = transfer;
        return transfer;
    }

    private boolean isReceiving() {
        return incoming != null && incoming.isOpen();
    }

    SnapshotFile openToRead(String name) throws SnapshotException {
        return SnapshotFile.open(storage, name);
    }

    /** Turns a complete, forced partial file into a snapshot. */
    void publish(SnapshotId id, WriteThrottle throttle) throws SnapshotException {
        store.publish(id, SnapshotFileNames.part(id), throttle);
    }

    /** Returns the newest partial snapshot above the slot, or null. */
    @Nullable
    SnapshotId newestAbove(long slot) throws SnapshotException {
        SnapshotId newest = null;
        for (String name : store.list()) {
            SnapshotId id = SnapshotFileNames.idOfPart(name);
            if (id != null && id.slot() > (newest == null ? slot : newest.slot())) {
                newest = id;
            }
        }
        return newest;
    }

    /** Receives archives as files from now on. Deletes files that belong to no partial file. */
    void unpackInto(ReceivedStores stores) throws SnapshotException {
        receivedStores = stores;
        if (store.partial() == null) {
            deleteReceivedFiles();
        }
    }

    @Nullable
    ReceivedStores receivedStores() {
        return receivedStores;
    }

    /** Frees the space of an earlier attempt, and returns whether the archive should arrive as files. */
    boolean prepareToUnpack(SnapshotId id) {
        deleteReceivedFiles();
        return receivedStores != null && !receivedStores.needsSpaceOf(storage, id);
    }

    /** Keeps only the newest transfer above the slot. Does nothing during a transfer. */
    void deleteUpTo(long slot) throws SnapshotException {
        if (!isReceiving()) {
            deleteExcept(newestAbove(slot));
        }
    }

    void deleteExcept(@Nullable SnapshotId kept) throws SnapshotException {
        for (String name : store.list()) {
            if (SnapshotFileNames.isPart(name) && (kept == null || !name.equals(SnapshotFileNames.part(kept)))) {
                delete(name);
            }
        }
    }

    /** Deletes a partial file, and the files of a store that belong to it. */
    void delete(String name) {
        store.deleteLeftover(name);
        deleteReceivedFiles();
    }

    private void deleteReceivedFiles() {
        try {
            if (receivedStores != null) {
                receivedStores.deleteTransfer();
            }
        } catch (IOException failed) {
            LOG.warn("{}: a partly received store cannot be deleted: {}", storage, IoFailures.describe(failed));
        }
    }
}
