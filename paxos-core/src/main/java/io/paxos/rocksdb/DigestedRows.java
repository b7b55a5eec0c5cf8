// SPDX-License-Identifier: Apache-2.0
package io.paxos.rocksdb;

import io.paxos.rocksdb.engine.RocksNative;
import io.paxos.rocksdb.engine.RocksStore;
import io.paxos.store.RowHash;
import io.paxos.store.UnusableMark;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The rows of all tables in one store, with their digest. {@code docs/snapshot-format.md} describes the format.
 *
 * <p>The lock protects RocksDB's transaction, because a concurrent use would crash the process.
 */
final class DigestedRows {
    /** The first byte of each table's rows. */
    static final byte TABLE_LETTER = 't';

    private static final byte[] HEADER_ROW = {'p'};
    private static final byte FORMAT = 1;
    private static final int HEADER_BYTES = 1 + Long.BYTES;

    /** @param value null if the row did not exist */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record EarlierRow(byte[] row, byte @Nullable [] value) {}

    private final Supplier<RocksStore> stores;

    /** The rows before each write of the running command, newest first. A save point would rebuild the whole batch. */
    private final Deque<EarlierRow> undoLog = new ArrayDeque<>();

    private volatile @Nullable RocksStore store;
    private volatile @Nullable Path directory;
    private volatile @Nullable Throwable failure;
    private long digest;

    /** @param stores creates a closed store, after the native library is loaded */
    DigestedRows(Supplier<RocksStore> stores) {
        this.stores = stores;
    }

    synchronized void open(Path newDirectory, boolean verifiesRows) throws IOException {
        if (store != null) {
            throw new IllegalStateException("the store is already open; create one state machine for each replica");
        }
        requireUsablePath(newDirectory);
        UnusableMark.requireNone(newDirectory);
        RocksNative.load();
        RocksStore opening = stores.get();
        opening.createIfEmpty(newDirectory, HEADER_ROW, header(0));
        digest = digestIn(opening.peek(newDirectory, HEADER_ROW));
        if (verifiesRows && digest != digestOfRows(newDirectory)) {
            throw UnusableMark.write(newDirectory, UnusableMark.WRONG_ROWS);
        }
        opening.open(newDirectory);
        undoLog.clear();
        failure = null;
        directory = newDirectory;
        store = opening;
    }

    private static void requireUsablePath(Path directory) throws IOException {
        OptionalInt unusable =
                RocksNative.unusableCharacter(directory.toString(), System.getProperty("sun.jnu.encoding", "UTF-8"));
        if (unusable.isPresent()) {
            throw new IOException(String.format(
                    Locale.ROOT,
                    "RocksDB cannot use the character U+%04X in the path %s; rename the directory",
                    unusable.getAsInt(),
                    directory));
        }
    }

    private static byte[] header(long digest) {
        return ByteBuffer.allocate(HEADER_BYTES).put(FORMAT).putLong(digest).array();
    }

    static long digestIn(byte @Nullable [] header) throws IOException {
        if (header == null || header.length == 0) {
            throw new IOException("the store has no header, so it is damaged or belongs to another program");
        }
        if (header[0] != FORMAT || header.length != HEADER_BYTES) {
            throw new IOException("the store's header has the format " + header[0] + " and " + header.length
                    + " bytes; it is damaged, or needs a newer version of this library");
        }
        return ByteBuffer.wrap(header).getLong(1);
    }

    private static long digestOfRows(Path closedStore) throws IOException {
        long[] sum = {0};
        RocksStore.visitClosed(
                closedStore,
                new byte[] {TABLE_LETTER},
                new byte[] {TABLE_LETTER + 1},
                (row, value) -> sum[0] += hash(row, value));
        return sum[0];
    }

    private static long hash(byte[] row, byte @Nullable [] value) {
        return value == null ? 0 : new RowHash().add(row).add(value).value();
    }

    synchronized byte @Nullable [] get(byte[] row) {
        return usableStore().get(row);
    }

    synchronized void visitWhile(byte[] first, byte[] end, BiPredicate<byte[], byte[]> visitor) {
        usableStore().visitWhile(first, end, visitor);
    }

    /** Writes a row, or deletes it if the value is null. Returns whether it existed. */
    synchronized boolean write(byte[] row, byte @Nullable [] value) {
        byte[] old = get(row);
        if (old != null || value != null) {
            undoLog.push(new EarlierRow(row, old));
            replace(row, old, value);
        }
        return old != null;
    }

    private void replace(byte[] row, byte @Nullable [] old, byte @Nullable [] value) {
        if (value == null) {
            usableStore().delete(row);
        } else {
            usableStore().put(row, value);
        }
        digest += hash(row, value) - hash(row, old);
    }

    /** Restores the rows that the running command has written. */
    synchronized void undoCommand() {
        while (!undoLog.isEmpty()) {
            EarlierRow earlier = undoLog.pop();
            replace(earlier.row, get(earlier.row), earlier.value);
        }
    }

    /** Keeps the command's writes. Throws if the command has caught an error of the storage. */
    synchronized void endCommand() {
        usableStore();
        undoLog.clear();
    }

    /** Fails every later call until the next {@link #open}, so that an incomplete command never commits. */
    void fail(Throwable cause) {
        if (failure == null) {
            failure = cause;
        }
    }

    synchronized long digest() {
        usableStore();
        return digest;
    }

    synchronized void commit(Map<Long, byte[]> metadata) throws IOException {
        RocksStore open = usableStore();
        try {
            open.put(HEADER_ROW, header(digest));
            open.putMetadata(metadata);
            open.commit();
        } catch (IOException | UncheckedIOException failed) {
            fail(failed);
            throw failed;
        }
    }

    synchronized byte @Nullable [] metadata(long key) {
        return usableStore().metadata(key);
    }

    void flush() throws IOException {
        usableStore().flush();
    }

    void checkpoint(Path emptyDirectory) throws IOException {
        RocksStore open = usableStore();
        open.checkpoint(emptyDirectory);
        if (digestIn(open.peek(emptyDirectory, HEADER_ROW)) != digestOfRows(emptyDirectory)) {
            IOException verdict = UnusableMark.write(Objects.requireNonNull(directory), UnusableMark.WRONG_ROWS);
            fail(verdict);
            throw verdict;
        }
    }

    synchronized void close() throws IOException {
        RocksStore closing = store;
        store = null;
        if (closing != null) {
            closing.close();
        }
    }

    private RocksStore usableStore() {
        Throwable cause = failure;
        RocksStore open = store;
        if (cause != null) {
            throw new IllegalStateException("the store has failed: " + cause.getMessage(), cause);
        }
        if (open == null) {
            throw new IllegalStateException("the store is closed; its node opens it at the start");
        }
        return open;
    }
}
