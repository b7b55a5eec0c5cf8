// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.store.rocksdb;

import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.WriteBufferManager;

/**
 * The memory and the open files that the stores of a process may use together. The stores of a host share one cache,
 * and one limit for their write buffers. So the bound is that of a single store, whatever their number. Thread-safe.
 */
public final class RocksMemory implements AutoCloseable {

    /** The most files that one store keeps open. */
    public static final int OPEN_FILES_MAX = 1_024;

    private static final long WRITE_BUFFER_BYTES_MAX = 64 << 20;
    private static final long WRITE_BUFFER_BYTES_MIN = 64 << 10;
    private static final int WRITE_BUFFERS = 3;
    private static final int OPEN_FILES_MIN = 20;

    /** The native objects of a host. Each open store has its own reference to them. */
    private record Shared(LRUCache cache, WriteBufferManager writeBuffers) {}

    private final long cacheBytes;
    private final int stores;
    private final int openFiles;
    private @Nullable Shared shared;

    private RocksMemory(long cacheBytes, int stores, int openFiles, @Nullable Shared shared) {
        this.cacheBytes = cacheBytes;
        this.stores = stores;
        this.openFiles = openFiles;
        this.shared = shared;
    }

    /** Returns the memory of a single store. It needs no {@link #close}. */
    public static RocksMemory ofOneStore(long cacheBytes, int openFiles) {
        return new RocksMemory(cacheBytes, 1, openFiles, null);
    }

    /**
     * Returns the memory of a host. Load {@link RocksNative} first.
     *
     * @param stores the expected number of stores. If there are more, they flush earlier
     * @param openFiles the descriptors of all stores together. Each store gets at least 20
     */
    public static RocksMemory sharedBy(int stores, long cacheBytes, int openFiles) {
        long writeBytes = WRITE_BUFFERS * WRITE_BUFFER_BYTES_MAX;
        LRUCache cache = new LRUCache(cacheBytes + writeBytes); // the write buffers are charged to the cache
        return new RocksMemory(
                cacheBytes, stores, openFiles, new Shared(cache, new WriteBufferManager(writeBytes, cache)));
    }

    /** Sets the limits of one store. Returns the cache that the caller must close, or null if the cache is shared. */
    synchronized @Nullable LRUCache applyTo(Options options, BlockBasedTableConfig table) {
        // Full buffers of idle stores must leave space, or a busy store would flush after each write.
        long share = 2 * WRITE_BUFFER_BYTES_MAX / stores;
        options.setWriteBufferSize(Math.max(WRITE_BUFFER_BYTES_MIN, Math.min(WRITE_BUFFER_BYTES_MAX, share)))
                .setMaxWriteBufferNumber(WRITE_BUFFERS)
                .setMaxOpenFiles(Math.max(OPEN_FILES_MIN, Math.min(OPEN_FILES_MAX, openFiles / stores)));
        if (shared != null) {
            options.setWriteBufferManager(shared.writeBuffers).setTableFormatConfig(table.setBlockCache(shared.cache));
            return null;
        }
        LRUCache own = new LRUCache(cacheBytes);
        options.setTableFormatConfig(table.setBlockCache(own));
        return own;
    }

    /** Returns the bytes that the shared cache and the write buffers currently hold. */
    public synchronized long sharedBytes() {
        return shared == null ? 0 : shared.cache.getUsage();
    }

    /** Releases the shared objects. Open stores continue to work. */
    @Override
    public synchronized void close() {
        if (shared != null) {
            shared.writeBuffers.close();
            shared.cache.close();
            shared = null;
        }
    }
}
