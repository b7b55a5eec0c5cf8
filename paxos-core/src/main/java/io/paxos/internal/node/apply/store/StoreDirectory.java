// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply.store;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.base.ThrowingRunnable;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.snapshot.OfferedCheckpoints;
import io.paxos.internal.snapshot.ReceivedStores;
import io.paxos.internal.snapshot.SnapshotMeta;
import io.paxos.internal.snapshot.StoreArchive;
import io.paxos.internal.snapshot.WriteThrottle;
import io.paxos.internal.storage.DirectoryTree;
import io.paxos.internal.storage.IoFailures;
import io.paxos.internal.storage.Storage;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Opens, flushes, copies and replaces the store.
 *
 * <pre>
 *   received ──▶ new ── filled and flushed ──▶ next ──▶ current ── replaced ──▶ old ──▶ deleted
 *                                                          └── copied ──▶ checkpoint ──▶ packed or offered
 * </pre>
 *
 * <p>Only a complete, durable store has the name {@code next} or {@code current}. Startup finishes the replacement if
 * it finds {@code next}. It deletes the other directories.
 *
 * <p>The lock keeps the snapshot thread out of the store while the applying thread replaces it. Commits take no lock.
 */
final class StoreDirectory {
    private static final String CURRENT = StoreArchive.CURRENT;
    private static final String NEW = "new";
    private static final String NEXT = StoreArchive.NEXT;
    private static final String OLD = "old";
    private static final String CHECKPOINT = "checkpoint";

    /** Begins the name of a copy while {@link #CHECKPOINT} cannot be deleted. Startup deletes it like an offer. */
    private static final String SUBSTITUTE_PREFIX = "checkpoint-substitute-";

    private static final int SUBSTITUTES_MAX = 8;

    private final DiskApplication application;
    private final DirectoryTree tree;
    private boolean isOpen;

    /** The number of substitute names that may exist. */
    private int substitutes;

    private volatile @Nullable IOException flushFailure;

    StoreDirectory(DiskApplication application) {
        this.application = application;
        this.tree = application.tree();
    }

    /** Finishes or deletes what an interrupted replacement or copy has left. Returns whether a store exists. */
    boolean recover() throws IOException {
        if (!tree.exists(DirectoryTree.ROOT)) {
            return false;
        }
        tree.force(DirectoryTree.ROOT); // the last process may have been killed right after a rename
        for (String name : tree.directories()) {
            if (List.of(OLD, NEW, ReceivedStores.RECEIVED).contains(name)) {
                tree.delete(name);
            } else if (name.equals(CHECKPOINT) || OfferedCheckpoints.isCheckpoint(name)) {
                tree.tryDelete(name); // each use of such a name deletes it first
            }
        }
        StoreFork.deleteLeftovers(tree);
        if (tree.exists(NEXT)) {
            makeNextCurrent();
        }
        return tree.exists(CURRENT);
    }

    /** Opens the store, and flushes it. After a kill, its last commits may exist only in the page cache. */
    synchronized void openCurrent() throws IOException {
        try {
            open(CURRENT);
            flush();
        } catch (IOException failed) {
            throw new IOException(
                    this + " cannot be opened: " + IoFailures.describe(failed)
                            + "; repair the cause, or move the store away, and the node fetches the state",
                    failed);
        }
    }

    /** Discards the open transaction, and possibly the commits since the last flush. */
    synchronized void reopen() throws IOException {
        requireNoFailedFlush();
        close();
        openCurrent();
    }

    private void open(String directory) throws IOException {
        application.open(directory);
        isOpen = true;
    }

    void commit(Map<Long, byte[]> metadata) throws IOException {
        requireNoFailedFlush();
        application.commit(metadata);
    }

    byte @Nullable [] metadata(long key) throws IOException {
        return application.metadata(key);
    }

    /** Makes all commits durable. After a failure, nothing is committed or flushed: a second fsync proves nothing. */
    synchronized void flush() throws IOException {
        requireOpen();
        try {
            application.flush();
            tree.force(CURRENT); // the store may have created files
        } catch (IOException failed) {
            flushFailure = failed;
            throw failed;
        }
    }

    private void requireOpen() throws IOException {
        requireNoFailedFlush();
        checkIo(isOpen, "the store is closed");
    }

    private void requireNoFailedFlush() throws IOException {
        IOException failure = flushFailure;
        if (failure != null) {
            throw new IOException("an earlier flush failed: " + IoFailures.describe(failure), failure);
        }
    }

    long estimateBytes() throws IOException {
        return tree.estimateBytes(CURRENT);
    }

    /**
     * Copies the store. The caller must close the copy.
     *
     * @param check runs first, and throws if the copy must not begin
     */
    synchronized Checkpoint checkpoint(ThrowingRunnable<IOException> check) throws IOException {
        requireOpen();
        check.run();
        String name = freeCheckpointName();
        Checkpoint checkpoint = new Checkpoint(name);
        try {
            tree.createDirectory(name);
            application.checkpoint(name);
            return checkpoint;
        } catch (IOException failed) {
            try (checkpoint) {
                throw failed;
            }
        }
    }

    /** Deletes the earlier copies, and returns an unused name. On Windows, a reader can keep a copy from deletion. */
    private String freeCheckpointName() throws IOException {
        String free = tree.tryDelete(CHECKPOINT) ? CHECKPOINT : null;
        for (int number = 1; number <= substitutes || free == null; number++) {
            substitutes = Math.max(substitutes, number);
            if (tree.tryDelete(SUBSTITUTE_PREFIX + number) && free == null) {
                free = SUBSTITUTE_PREFIX + number;
            }
            checkIo(free != null || number < SUBSTITUTES_MAX, tree.describe(CHECKPOINT) + " cannot be deleted");
        }
        return free;
    }

    /** The files of a copy. Closing deletes them, unless they were offered. */
    final class Checkpoint implements Closeable {
        private final String name;

        private Checkpoint(String name) {
            this.name = name;
        }

        long bytes() throws IOException {
            return StoreArchive.bytesIn(tree, name);
        }

        SnapshotId offerIn(OfferedCheckpoints offered, SnapshotMeta meta, WriteThrottle throttle) throws IOException {
            return offered.offer(name, meta, throttle);
        }

        void packTo(DataOutput out) throws IOException {
            StoreArchive.pack(tree, name, out);
        }

        @Override
        public void close() {
            try {
                tree.tryDelete(name);
            } catch (IOException ignored) {
                // The snapshot is complete. The next copy deletes the files first, and reports a lasting failure.
            }
        }
    }

    /**
     * Replaces the store, and opens the new one.
     *
     * @param archive the files of the new store, or null to begin with an empty one
     * @param neededBytes the space that the archive needs. If less is free, the old store is deleted first, because
     *     the archive is durable. Otherwise the old store stays until the new one has opened
     * @param fill completes the new store, and commits it
     */
    synchronized void replace(@Nullable DataInputStream archive, long neededBytes, ThrowingRunnable<IOException> fill)
            throws IOException {
        requireNoFailedFlush();
        close();
        tree.createDirectory(NEW);
        if (archive != null) {
            long usableBytes = tree.usableBytes();
            if (usableBytes != Storage.UNKNOWN_BYTES && usableBytes < neededBytes) {
                deleteCurrent();
            }
            StoreArchive.unpack(archive, tree, NEW);
        }
        complete(NEW, fill);
    }

    /**
     * Replaces the store with one that has arrived as files, and opens it.
     *
     * @param check throws if the new store is unsuitable. The old one then stays
     */
    synchronized void replaceWithReceived(ThrowingRunnable<IOException> check) throws IOException {
        requireNoFailedFlush();
        close();
        tree.rename(ReceivedStores.RECEIVED, NEW);
        complete(NEW, check);
    }

    boolean isForked() throws IOException {
        return tree.exists(StoreFork.FORKED);
    }

    /**
     * Makes a fork the first store of a child, and opens it. A crash leaves the fork in its place.
     *
     * @param rebase gives the open fork the child's metadata. It may run again after a crash
     */
    synchronized void beginWithFork(ThrowingRunnable<IOException> rebase) throws IOException {
        complete(StoreFork.FORKED, rebase);
        StoreFork.deleteLeftovers(tree);
    }

    void deleteReceived() throws IOException {
        tree.delete(ReceivedStores.RECEIVED);
    }

    private void complete(String directory, ThrowingRunnable<IOException> fill) throws IOException {
        open(directory);
        fill.run();
        application.flush();
        close();
        tree.force(directory);
        tree.rename(directory, NEXT);
        tree.force(DirectoryTree.ROOT);
        makeNextCurrent();
        open(CURRENT);
    }

    private void makeNextCurrent() throws IOException {
        deleteCurrent();
        tree.rename(NEXT, CURRENT);
        tree.force(DirectoryTree.ROOT);
    }

    /** Renames the store first, because a partly deleted store could open with a part of its data. */
    private void deleteCurrent() throws IOException {
        if (tree.exists(CURRENT)) {
            tree.rename(CURRENT, OLD);
            tree.force(DirectoryTree.ROOT);
            tree.delete(OLD);
        }
    }

    synchronized void close() throws IOException {
        if (isOpen) {
            isOpen = false;
            application.close();
        }
    }

    @Override
    public String toString() {
        return tree.describe(CURRENT);
    }
}
