// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.storage.DirectoryTree;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFile;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Empty files that keep the finding of a comparison. Internal: applications must not depend on this class.
 * <pre>
 *   stopped-as-diverged    the store and the snapshots are wrong, so the next start discards them
 *   withheld-release-N     a process of release N may compute the wrong state again, so it withholds its state at first
 *   withheld-state         no majority has decided, so each process keeps the state, but withholds it at first
 * </pre>
 *
 * <p>The wrong state outlives the process that found the difference, and later results need not reveal it again.
 * Without the marker, a restarted node would answer reads from that state, and pass it on to members and backups.
 */
public final class DivergenceMarker {
    private static final Logger LOG = Loggers.of(DivergenceMarker.class);

    private static final String FILE = "stopped-as-diverged";
    private static final String WITHHELD_PREFIX = "withheld-";
    private static final String RELEASE_PREFIX = WITHHELD_PREFIX + "release-";
    private static final String DISPUTE_FILE = WITHHELD_PREFIX + "state";
    private static final String SNAPSHOT_SUFFIX = ".diverged";

    /** Refuses a start on a marked store. Another start cannot help. */
    public static final class MarkedStoreException extends IOException {
        private static final long serialVersionUID = 1L;

        private MarkedStoreException(String message) {
            super(message);
        }
    }

    private DivergenceMarker() {}

    /** Marks the store and the snapshots as wrong. */
    public static void create(Storage directory) {
        create(directory, FILE);
    }

    /** Like {@link #create(Storage)}, after a majority has contradicted a state machine of this release. */
    public static void createForRelease(Storage directory, int release) {
        create(directory, RELEASE_PREFIX + release);
        create(directory);
    }

    /** Marks a state that differs from another one without a majority. */
    public static void createForDispute(Storage directory) {
        create(directory, DISPUTE_FILE);
    }

    /** Creates the file durably. Only logs a failure, because the node must end its service in any case. */
    private static void create(Storage directory, String name) {
        try {
            if (directory.status(name) == null) {
                try (StorageFile marker = directory.create(name)) {
                    marker.force();
                }
            }
            directory.force();
        } catch (IOException failed) {
            LOG.error("{}: cannot create the file {}. Replace the state before a restart", directory, name, failed);
        }
    }

    /** Deletes all markers. Only logs a failure, because the next process compares the state again. */
    public static void clear(Storage directory) {
        try {
            for (String name : markersIn(directory)) {
                directory.delete(name);
            }
            directory.force();
        } catch (IOException failed) {
            LOG.info("{}: cannot delete the files that mark a diverged state", directory, failed);
        }
    }

    /** Returns whether a process of this release must withhold its state. Deletes the markers of other releases. */
    public static boolean demandsWithholding(Storage directory, int release) throws IOException {
        boolean isMarked = false;
        for (String name : markersIn(directory)) {
            if (name.equals(DISPUTE_FILE) || name.equals(RELEASE_PREFIX + release)) {
                isMarked = true;
            } else if (name.startsWith(RELEASE_PREFIX)) {
                directory.delete(name);
                directory.force();
            }
        }
        return isMarked;
    }

    private static List<String> markersIn(Storage directory) throws IOException {
        return directory.list().stream()
                .filter(name -> name.equals(FILE) || name.startsWith(WITHHELD_PREFIX))
                .sorted()
                .toList();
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
                    describe(directory, FILE) + "; move " + stores.describe(StoreArchive.newestIn(stores))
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
        List<String> markers = markersIn(directory);
        if (!markers.isEmpty()) {
            throw new IOException(describe(directory, String.join(" and the file ", markers))
                    + "; use another node. If no other copy exists, delete "
                    + (markers.size() == 1 ? "that file" : "those files"));
        }
    }

    private static String describe(Storage directory, String name) {
        return directory + " holds the file " + name + ", because its state differs from the cluster's";
    }
}
