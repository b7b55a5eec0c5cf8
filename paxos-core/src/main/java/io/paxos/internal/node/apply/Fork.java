// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.model.Founding;
import io.paxos.internal.node.apply.store.StoreFork;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.internal.snapshot.SnapshotStore;
import io.paxos.internal.snapshot.WriteThrottle;
import io.paxos.internal.storage.DirectoryTree;
import io.paxos.internal.storage.Storage;
import java.io.IOException;
import java.util.List;

/**
 * A replica's state at the end of the slot in which a split cut its range. The host writes it into the child's
 * directory, or releases it. A replica never writes there itself, because it can replay that slot at any later time.
 *
 * @param version the version of the cut; see {@link GroupRange#version}
 * @param slot the last slot that the state includes. The child's log continues after it
 */
public record Fork(long version, long slot, Content content) {

    /** The state, or the reason for its absence. Exactly one method is called, once, on any thread. */
    public interface Content {

        /**
         * Makes the state durable in the directory of a replica that has never started.
         *
         * @param stores the place of that replica's store
         */
        void writeTo(Founding founding, Storage directory, DirectoryTree stores) throws IOException;

        void release();
    }

    /** Returns the slot of the durable fork in the directory of a replica that has never started, or 0. */
    public static long slotIn(Storage directory, DirectoryTree stores) throws IOException {
        List<Long> snapshots = SnapshotSource.slotsIn(directory);
        if (snapshots.isEmpty()) {
            return StoreFork.slotIn(stores);
        }
        directory.force(); // The last process may have died between the rename and its force.
        return snapshots.get(0);
    }

    /** Returns the content for a state in memory. It becomes the child's first snapshot. */
    public static Content ofSnapshot(SnapshotContent snapshot) {
        return new Content() {
            @Override
            public void writeTo(Founding founding, Storage directory, DirectoryTree stores) throws IOException {
                SnapshotStore store;
                try {
                    store = SnapshotStore.open(directory);
                } catch (IOException failed) {
                    release();
                    throw failed;
                }
                var _ = new SnapshotFiles(store).write(founding, snapshot, WriteThrottle.NONE);
            }

            @Override
            public void release() {
                snapshot.state().release();
            }
        };
    }

    /** Returns the content of a fork that has failed. The host then cancels the split, and the parent continues. */
    public static Content ofFailure(Exception failure) {
        return new Content() {
            @Override
            public void writeTo(Founding founding, Storage directory, DirectoryTree stores) throws IOException {
                throw new IOException("the state machine cannot fork: " + failure, failure);
            }

            @Override
            public void release() {}
        };
    }
}
