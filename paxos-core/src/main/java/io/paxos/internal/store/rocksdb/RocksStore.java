// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.store.rocksdb;

import static io.paxos.internal.base.Checks.checkPresent;
import static io.paxos.internal.base.Checks.checkState;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.FlushOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteBatchWithIndex;
import org.rocksdb.WriteOptions;

/**
 * Sorted rows in RocksDB, with one open transaction. Reads see its writes. Each storage error is thrown, as an
 * {@link UncheckedIOException} if the method declares no other.
 *
 * <p>There is no write-ahead log, because the node's log can repeat the commits after the last {@link #flush}. With a
 * single column family, RocksDB writes whole commits to disk, in order. So a crash leaves the state of one commit.
 *
 * <p>{@link #flush} and {@link #checkpoint} may run on a second thread, but not during {@link #open} or {@link #close}.
 * Any thread may call {@link #compact} at any time.
 */
public final class RocksStore {

    /** The first byte of the rows that hold the node's metadata. */
    public static final char METADATA_LETTER = 'm';

    /** A transaction keeps its native memory for the next one, unless it has exceeded this size. */
    private static final long RETAINED_BYTES_MAX = 8 << 20;

    /** The native objects of an open store. Using a closed one would crash the process. */
    private record Handles(
            RocksSettings settings,
            RocksDB db,
            ReadOptions reads,
            WriteOptions writes,
            CompactRangeOptions compaction,
            Path directory,
            RocksDamage damage) {}

    private interface RocksAction {
        void run() throws RocksDBException, IOException;
    }

    private final RocksMemory memory;

    /** Keeps the native objects alive during a compaction. */
    private final Object compactionLock = new Object();

    private volatile @Nullable Handles handles;
    private @Nullable WriteBatchWithIndex transaction;
    private long transactionBytes;

    /** Creates a closed store. Load {@link RocksNative} before any other call. */
    public RocksStore(RocksMemory memory) {
        this.memory = memory;
    }

    /** Creates a store with one durable row, unless the directory holds any file. No other method creates a store. */
    public void createIfEmpty(Path directory, byte[] row, byte[] value) throws IOException {
        if (!RocksCopies.filesIn(directory).isEmpty()) {
            return;
        }
        try (RocksSettings settings = new RocksSettings(memory);
                RocksDB db = RocksDB.open(settings.options.setCreateIfMissing(true), directory.toString());
                WriteOptions writes = new WriteOptions().setDisableWAL(true)) {
            db.put(writes, row, value);
            flush(db);
        } catch (RocksDBException failed) {
            throw failure(failed);
        }
    }

    /**
     * Reads a row of a closed store, and changes no file. {@link #open} would delete the files that it cannot place.
     */
    public byte @Nullable [] peek(Path directory, byte[] row) throws IOException {
        try (RocksSettings settings = new RocksSettings(memory);
                RocksDB db = RocksDB.openReadOnly(settings.options, directory.toString())) {
            return db.get(row);
        } catch (RocksDBException failed) {
            throw RocksDamage.openFailure(failed, directory);
        }
    }

    /** Visits the rows of a closed store from {@code first} to just before {@code end}, and changes no file. */
    public static void visitClosed(Path directory, byte[] first, byte[] end, BiConsumer<byte[], byte[]> visitor)
            throws IOException {
        try (RocksSettings settings = RocksCopies.verificationSettings();
                RocksDB db = RocksDB.openReadOnly(settings.options, directory.toString());
                Slice bound = new Slice(end);
                ReadOptions reads = new ReadOptions().setIterateUpperBound(bound);
                RocksIterator rows = db.newIterator(reads)) {
            for (rows.seek(first); rows.isValid(); rows.next()) {
                visitor.accept(rows.key(), rows.value());
            }
            rows.status();
        } catch (RocksDBException failed) {
            throw RocksDamage.openFailure(failed, directory);
        }
    }

    public void open(Path directory) throws IOException {
        checkState(handles == null, "the store is already open");
        RocksSettings settings = new RocksSettings(memory);
        try {
            RocksDamage damage = new RocksDamage(directory);
            damage.verifyIfMarked(settings);
            RocksDB db = RocksDB.open(settings.options, directory.toString());
            WriteOptions writes = new WriteOptions().setDisableWAL(true);
            handles = new Handles(settings, db, new ReadOptions(), writes, newCompactionOptions(), directory, damage);
        } catch (RocksDBException failed) {
            throw RocksDamage.openFailure(failed, directory);
        } finally {
            if (handles == null) {
                settings.close();
            }
        }
    }

    private static CompactRangeOptions newCompactionOptions() {
        return new CompactRangeOptions()
                .setExclusiveManualCompaction(false)
                .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized)
                .setCanceled(false);
    }

    private Handles handles() {
        return checkPresent(handles, "the store is closed");
    }

    private WriteBatchWithIndex transaction() {
        if (transaction == null) {
            handles();
            transaction = new WriteBatchWithIndex(/* overwriteKey= */ true);
        }
        return transaction;
    }

    /** Returns the size of the keys and values that the open transaction has written. */
    public long transactionBytes() {
        return transactionBytes;
    }

    public byte @Nullable [] get(byte[] row) {
        Handles open = handles();
        try {
            return transaction().getFromBatchAndDB(open.db, open.reads, row);
        } catch (RocksDBException failed) {
            throw uncheckedFailure(failed);
        }
    }

    public void put(byte[] row, byte[] value) {
        try {
            transaction().put(row, value);
            transactionBytes += row.length + value.length;
        } catch (RocksDBException failed) {
            throw uncheckedFailure(failed);
        }
    }

    public void delete(byte[] row) {
        try {
            transaction().delete(row);
            transactionBytes += row.length;
        } catch (RocksDBException failed) {
            throw uncheckedFailure(failed);
        }
    }

    /**
     * Visits the rows from {@code first} to just before {@code end}, until the visitor returns false. The visitor may
     * write only outside this range.
     *
     * @return whether the visitor accepted all rows
     */
    public boolean visitWhile(byte[] first, byte[] end, BiPredicate<byte[], byte[]> visitor) {
        RocksDB db = handles().db;
        // The bound stops RocksDB from skipping over the tombstones after the range.
        try (Slice bound = new Slice(end);
                ReadOptions reads = new ReadOptions().setIterateUpperBound(bound);
                RocksIterator committed = db.newIterator(reads);
                RocksIterator rows = transaction().newIteratorWithBase(committed, reads)) {
            return visitFrom(first, rows, visitor);
        }
    }

    /** Like {@link #visitWhile}, without the open transaction and the cache. A second thread may call it. */
    public boolean visitCommittedWhile(byte[] first, byte[] end, BiPredicate<byte[], byte[]> visitor) {
        try (Slice bound = new Slice(end);
                ReadOptions reads =
                        new ReadOptions().setIterateUpperBound(bound).setFillCache(false);
                RocksIterator rows = handles().db.newIterator(reads)) {
            return visitFrom(first, rows, visitor);
        }
    }

    private boolean visitFrom(byte[] first, RocksIterator rows, BiPredicate<byte[], byte[]> visitor) {
        try {
            for (rows.seek(first); rows.isValid(); rows.next()) {
                if (!visitor.test(rows.key(), rows.value())) {
                    return false;
                }
            }
            rows.status(); // an error also ends the loop
            return true;
        } catch (RocksDBException failed) {
            throw uncheckedFailure(failed);
        }
    }

    /** Deletes rows atomically, outside the open transaction. A second thread may call it, and yields to commits. */
    void deleteCommitted(List<byte[]> rows) throws IOException {
        try (WriteBatch batch = new WriteBatch();
                WriteOptions writes = new WriteOptions().setDisableWAL(true).setLowPri(true)) {
            for (byte[] row : rows) {
                batch.delete(row);
            }
            handles().db.write(writes, batch);
        } catch (RocksDBException failed) {
            throw failure(failed);
        }
    }

    /** Writes the node's metadata into the open transaction. An empty value deletes its key. */
    public void putMetadata(Map<Long, byte[]> metadata) {
        metadata.forEach((key, value) -> {
            if (value.length == 0) {
                delete(metadataRow(key));
            } else {
                put(metadataRow(key), value);
            }
        });
    }

    public byte @Nullable [] metadata(long key) {
        return get(metadataRow(key));
    }

    private static byte[] metadataRow(long key) {
        return ByteBuffer.allocate(1 + Long.BYTES)
                .put((byte) METADATA_LETTER)
                .putLong(key)
                .array();
    }

    /** Applies the open transaction atomically, without making it durable. */
    public void commit() throws IOException {
        Handles open = handles();
        open.damage.requireNone();
        run(() -> open.db.write(open.writes, transaction()));
        if (transactionBytes > RETAINED_BYTES_MAX) {
            releaseTransaction();
        } else {
            transaction().clear();
            transactionBytes = 0;
        }
    }

    private void releaseTransaction() {
        if (transaction != null) {
            transaction.close();
            transaction = null;
        }
        transactionBytes = 0;
    }

    /** Makes all earlier commits durable. */
    public void flush() throws IOException {
        run(() -> flush(handles().db));
    }

    private static void flush(RocksDB db) throws RocksDBException {
        try (FlushOptions options = new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true)) {
            db.flush(options);
        }
    }

    /** Flushes the store, and creates a copy from hard links. Reads all blocks, so that damage does not spread. */
    public void checkpoint(Path emptyDirectory) throws IOException {
        run(() -> {
            RocksCopies.link(handles().db, emptyDirectory);
            RocksCopies.verify(emptyDirectory);
        });
    }

    /** Like {@link #checkpoint}, but reads no block. Without a concurrent commit, the copy holds the last one. */
    public void fork(Path emptyDirectory) throws IOException {
        Handles open = handles();
        open.damage.requireNone();
        run(() -> {
            flush(open.db); // Unlike the flush of the copy, this one waits for no compaction.
            RocksCopies.link(open.db, emptyDirectory);
        });
    }

    /** Returns the size of the files that hold the flushed rows. */
    public long fileBytes() throws IOException {
        try {
            return handles().db.getLongProperty("rocksdb.live-sst-files-size");
        } catch (RocksDBException failed) {
            throw failure(failed);
        }
    }

    /** Returns the free space of the store's volume. */
    public long usableBytes() {
        return handles().directory.toFile().getUsableSpace();
    }

    /** Flushes the store, and rewrites its files without the deleted rows. {@link #close} ends this early. */
    public void compact() throws IOException {
        synchronized (compactionLock) {
            Handles open = handles;
            if (open != null) {
                run(() -> open.db.compactRange(open.db.getDefaultColumnFamily(), null, null, open.compaction));
            }
        }
    }

    /** Discards the open transaction. Has no effect on a closed store. */
    public void close() throws IOException {
        Handles open = handles;
        if (open == null) {
            return;
        }
        handles = null;
        releaseTransaction();
        open.compaction.setCanceled(true);
        try {
            synchronized (compactionLock) {
                open.db.closeE();
            }
        } catch (RocksDBException failed) {
            throw failure(failed);
        } finally {
            open.compaction.close();
            open.reads.close();
            open.writes.close();
            open.settings.close();
        }
    }

    private void run(RocksAction action) throws IOException {
        try {
            action.run();
        } catch (RocksDBException failed) {
            throw failure(failed);
        }
    }

    private IOException failure(RocksDBException cause) {
        Handles open = handles;
        if (open != null) {
            open.damage.onFailure(cause);
        }
        return RocksDamage.failure(cause);
    }

    private UncheckedIOException uncheckedFailure(RocksDBException cause) {
        IOException failure = failure(cause);
        return new UncheckedIOException(failure.getMessage(), failure);
    }
}
