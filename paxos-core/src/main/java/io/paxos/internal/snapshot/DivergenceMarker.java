// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.storage.DirectoryTree;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFile;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * An empty file that marks the store and the snapshots of a node as wrong. Internal: applications must not depend on
 * this class.
 *
 * <p>The wrong state outlives the process that found the difference, and later results need not reveal it again.
 * Without the marker, a restarted node would answer reads from that state, and pass it on to members and backups.
 */
public final class DivergenceMarker {
    private static final Logger LOG = Loggers.of(DivergenceMarker.class);

    private static final String FILE = "stopped-as-diverged";
    private static final String SNAPSHOT_SUFFIX = ".diverged";

    /** Refuses a start on a marked store. Another start cannot help. */
    public static final class MarkedStoreException extends IOException {
        private static final long serialVersionUID = 1L;

        private MarkedStoreException(String message) {
            super(message);
        }
    }

    private DivergenceMarker() {}

    /** Creates the marker durably. Only logs a failure, because the node must stop in any case. */
    public static void create(Storage directory) {
        try {
            if (directory.status(FILE) == null) {
                try (StorageFile marker = directory.create(FILE)) {
                    marker.force();
                }
            }
            directory.force();
        } catch (IOException failed) {
            LOG.error("{}: cannot create the file {}. Replace the state before a restart", directory, FILE, failed);
        }
    }

    /**
     * Ensures that a node starts without a marked state. Renames its snapshots, and then deletes the marker.
     *
     * @param stores the place of the node's store; null if the state is in memory
     * @throws MarkedStoreException if the marked store still exists. It is too large to stay next to its replacement
     */
    public static void discardMarkedState(Storage directory, @Nullable DirectoryTree stores) throws IOException {
        if (directory.status(FILE) == null) {
            return;
        }
        if (stores != null && stores.exists(StoreArchive.newestIn(stores))) {
            throw new MarkedStoreException(
                    describe(directory) + "; move " + stores.describe(StoreArchive.newestIn(stores))
                            + " away, and the node fetches the state. See docs/one-log/operations.md");
        }
        for (long slot : SnapshotSource.slotsIn(directory)) {
            String name = SnapshotSource.fileOf(slot);
            String newName = name + SNAPSHOT_SUFFIX;
            directory.rename(name, newName);
            LOG.warn("{}: renamed a snapshot of the diverged state to {}; delete it when done", directory, newName);
        }
        directory.force();
        directory.delete(FILE);
        directory.force();
    }

    /** Refuses a marked directory as the source of a backup or a restore. */
    public static void requireAbsent(Storage directory) throws IOException {
        if (directory.status(FILE) != null) {
            throw new IOException(
                    describe(directory) + "; use another node. If no other copy exists, delete that file");
        }
    }

    private static String describe(Storage directory) {
        return directory + " holds the file " + FILE + ", because its state differs from the cluster's";
    }
}
