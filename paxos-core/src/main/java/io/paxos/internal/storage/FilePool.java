// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the files that many directories keep open for writing. It closes the least recently used ones, and their next
 * use opens them again. Internal: applications must not depend on this class. Thread-safe.
 */
public final class FilePool {
    /** This share of the limit stays open even if unused. So a small host never needs a descriptor for a write. */
    private static final int KEPT_DIVISOR = 16;

    private final int filesMax;

    /** The open files that no thread uses, oldest first, each with the value of {@link #sweeps} at its last use. */
    private final Map<PooledFile, Long> unused = new LinkedHashMap<>();

    private long sweeps;

    /** @param filesMax the most open files, besides those that a call is using */
    public FilePool(int filesMax) {
        this.filesMax = filesMax;
    }

    /** Returns a view of the directory whose writable files belong to this pool. Renames must use that view. */
    public Storage viewOf(Storage directory) {
        return new PooledStorage(directory, this);
    }

    /** Returns whether {@link #closeIdle} has work now, or will have at its next call. */
    public synchronized boolean hasSurplus() {
        return unused.size() > filesMax / KEPT_DIVISOR;
    }

    /** Closes the files that were not used since the previous call. May wait for the disk. */
    public void closeIdle() {
        long current;
        synchronized (this) {
            current = sweeps++;
        }
        closeOldest(filesMax / KEPT_DIVISOR, current);
    }

    /** Makes space for one more file. */
    void beforeOpen() {
        closeOldest(filesMax - 1, Long.MAX_VALUE);
    }

    /** Frees some descriptors, because the process may have none left. */
    void onFailedOpen() {
        int half;
        synchronized (this) {
            half = unused.size() / 2;
        }
        closeOldest(half, Long.MAX_VALUE);
    }

    private void closeOldest(int kept, long usedBefore) {
        for (PooledFile file = takeOldest(kept, usedBefore); file != null; file = takeOldest(kept, usedBefore)) {
            file.suspend();
        }
    }

    private synchronized @Nullable PooledFile takeOldest(int kept, long usedBefore) {
        if (unused.size() <= kept) {
            return null;
        }
        Map.Entry<PooledFile, Long> oldest = unused.entrySet().iterator().next();
        PooledFile file = oldest.getValue() < usedBefore ? oldest.getKey() : null;
        unused.remove(file);
        return file;
    }

    synchronized void add(PooledFile file) {
        unused.put(file, sweeps);
    }

    synchronized void remove(PooledFile file) {
        unused.remove(file);
    }
}
