// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.internal.journal.SegmentedJournal;
import io.paxos.internal.snapshot.StoreArchive;
import io.paxos.internal.storage.DirectoryTree;
import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.storage.FileTree;
import io.paxos.internal.storage.PathCheck;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** Reads facts about a data directory. A failure gives an empty result and never stops the node. */
public final class DirectoryProbes {

    private DirectoryProbes() {}

    /** Returns the place of a node's stores, which need not exist. */
    public static FileTree storesIn(Path directory) {
        return new FileTree(PathCheck.locate(directory).resolve(StoreArchive.STORE_DIRECTORY));
    }

    /**
     * Returns whether the directory holds a store.
     *
     * @throws IOException if a symbolic link hides the store, or would be replaced with it
     */
    public static boolean hasStore(Path directory) throws IOException {
        FileTree stores = storesIn(directory);
        Path root = stores.resolve(DirectoryTree.ROOT);
        if (Files.isSymbolicLink(root) && !Files.exists(root)) {
            throw new IOException(root + " is a link to a missing directory; mount the store's disk");
        }
        if (Files.isSymbolicLink(stores.resolve(StoreArchive.CURRENT))) {
            throw new IOException(stores.describe(StoreArchive.CURRENT) + " is a link, and the node must be able to"
                    + " replace it; link " + root + " instead");
        }
        return Files.isDirectory(root) && stores.exists(StoreArchive.newestIn(stores));
    }

    /** Returns a function that measures the usable space with one system call. */
    static Supplier<OptionalLong> freeBytes(Path directory) {
        try {
            FileStore store = Files.getFileStore(directory);
            return () -> freeBytes(store);
        } catch (IOException unavailable) {
            return OptionalLong::empty;
        }
    }

    private static OptionalLong freeBytes(FileStore store) {
        try {
            return OptionalLong.of(store.getUsableSpace());
        } catch (IOException unavailable) {
            return OptionalLong.empty();
        }
    }

    /** Returns the modification time of the newest snapshot file, in milliseconds since the epoch. */
    static OptionalLong newestSnapshotMillis(Path directory) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "snapshot-*.snap")) {
            OptionalLong newest = OptionalLong.empty();
            for (Path file : files) {
                newest = OptionalLong.of(Math.max(
                        newest.orElse(0), Files.getLastModifiedTime(file).toMillis()));
            }
            return newest;
        } catch (IOException | DirectoryIteratorException unavailable) {
            return OptionalLong.empty();
        }
    }

    /** Returns whether the directory certainly holds no log. An unreadable one may hold a log. */
    public static boolean isUnformatted(Path directory) {
        try {
            return Files.notExists(directory) || !SegmentedJournal.isFormatted(new FileStorage(directory));
        } catch (IOException unavailable) {
            return false;
        }
    }
}
