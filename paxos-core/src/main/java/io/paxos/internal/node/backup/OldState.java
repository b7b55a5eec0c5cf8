// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.backup;

import io.paxos.internal.snapshot.SnapshotCopy;
import io.paxos.internal.snapshot.SnapshotMeta;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.internal.snapshot.StoreArchive;
import io.paxos.internal.storage.DirectoryTree;
import io.paxos.model.FoundingId;
import java.io.IOException;
import java.util.function.LongConsumer;

/**
 * The state with which a restore begins: a snapshot, the store of a survivor, or nothing.
 *
 * @param slot the old log is needed after this slot
 * @param stateSlot see {@link SnapshotMeta#stateSlot}
 * @param agreedTimeMillis the old cluster's clock at {@code stateSlot}; 0 if unknown
 * @param storeFounding see {@link SnapshotMeta#storeFounding}
 * @param isStore whether this is a survivor's store, which may include any slot of its log
 */
record OldState(
        long slot,
        long stateSlot,
        long agreedTimeMillis,
        long bytes,
        FoundingId storeFounding,
        boolean isStore,
        Content content) {
    static final OldState NONE =
            new OldState(0, 0, 0, 0, FoundingId.NONE, false, (copy, times, failure, progress) -> {});

    @FunctionalInterface
    interface Content {
        /** Writes the state, and reports its times, its log and the number of bytes so far. */
        void copyTo(SnapshotCopy copy, OldTimes times, FailureScan failure, LongConsumer progress) throws IOException;
    }

    static OldState of(SnapshotSource snapshot) {
        SnapshotMeta meta = snapshot.meta();
        return new OldState(
                meta.slot(),
                meta.stateSlot(),
                meta.agreedTimeMillis(),
                snapshot.bytes(),
                meta.storeFounding(),
                false,
                (copy, times, failure, progress) -> {
                    snapshot.copyTo(copy, progress);
                    times.read(snapshot, failure::onEntry);
                    failure.endAt(meta.slot());
                });
    }

    /** Takes the backup of a {@link PlainLog} without its retained entries, which begin at that slot. */
    static OldState beforeEntries(SnapshotSource backup, long firstEntrySlot) {
        SnapshotMeta meta = backup.meta();
        return new OldState(
                meta.slot(),
                meta.stateSlot(),
                meta.agreedTimeMillis(),
                backup.bytes(),
                meta.storeFounding(),
                false,
                (copy, times, failure, progress) -> {
                    backup.copyStateTo(copy);
                    backup.copyLog(1, firstEntrySlot - 1, copy::appendSlot, bytes -> {});
                    times.read(backup, entry -> {});
                });
    }

    /**
     * Takes the files of a store as they are. Only its state machine can read the store's slot, so the restore copies
     * all log after the floor. The new node skips the slots that the store includes.
     */
    static OldState ofStore(DirectoryTree stores, FoundingId founding, long floor) throws IOException {
        String directory = StoreArchive.newestIn(stores);
        long bytes = StoreArchive.bytesIn(stores, directory);
        return new OldState(
                floor,
                floor,
                0,
                bytes,
                founding,
                true,
                (copy, times, failure, progress) -> copy.appendArchive(stores, directory, progress));
    }
}
