// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.internal.storage.DirectoryTree;
import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Detects that the volume of a node's store is not mounted. The node would otherwise fetch the whole state onto the
 * volume of its log.
 *
 * <p>An empty mount point looks like a volume from which the operator has moved the store away. Two empty files
 * distinguish them: one on the store's volume, and one next to the log that expects the first.
 */
final class StoreVolume {
    private static final String LOG_FILE = "has-store";
    private static final String VOLUME_FILE = "volume";

    private StoreVolume() {}

    /**
     * Checks the directory of a node that has found no store.
     *
     * @param mayCreate whether a missing directory is acceptable. It cannot be a mount point
     */
    static void requireMounted(Path directory, boolean mayCreate) throws IOException {
        Path volume = volumeOf(directory);
        if (new FileStorage(directory).status(LOG_FILE) == null || (mayCreate && Files.notExists(volume))) {
            return;
        }
        if (new FileStorage(volume).status(VOLUME_FILE) == null) {
            throw new IOException(volume + " is not the directory that held this node's store; mount the store's"
                    + " disk. If the store is lost, delete " + volume.resolveSibling(LOG_FILE)
                    + ", and the node fetches the state");
        }
    }

    /** Records the volume of an open store. */
    static void record(Path directory) throws IOException {
        createIfMissing(new FileStorage(volumeOf(directory)), VOLUME_FILE);
        createIfMissing(new FileStorage(directory), LOG_FILE);
    }

    private static void createIfMissing(Storage storage, String name) throws IOException {
        if (storage.status(name) == null) {
            try (StorageFile file = storage.create(name)) {
                file.force();
            }
            storage.force();
        }
    }

    private static Path volumeOf(Path directory) {
        return DirectoryProbes.storesIn(directory).resolve(DirectoryTree.ROOT);
    }
}
