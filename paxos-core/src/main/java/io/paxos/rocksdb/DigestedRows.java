// SPDX-License-Identifier: Apache-2.0
package io.paxos.rocksdb;

import static io.paxos.internal.base.Checks.checkPresent;
import static io.paxos.internal.base.Checks.checkState;

import io.paxos.internal.storage.PortableFiles;
import io.paxos.internal.store.RowHash;
import io.paxos.internal.store.UnusableMark;
import io.paxos.internal.store.rocksdb.HashSlotSums;
import io.paxos.internal.store.rocksdb.RetainedRange;
import io.paxos.internal.store.rocksdb.RocksNative;
import io.paxos.internal.store.rocksdb.RocksStore;
import io.paxos.model.HashSlotRange;
import io.paxos.model.HashSlots;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The rows of all tables in one store, with their digest. {@code docs/reference/snapshot-format.md} describes the
 * format.
 *
 * <p>The lock protects RocksDB's transaction, because a concurrent use would crash the process.
 */
final class DigestedRows {
    /** The first byte of each table's rows. */
    static final byte TABLE_LETTER = 't';

    private static final byte[] HEADER_ROW = {'p'};
    private static final byte FORMAT = 1;

    /** The store can hold rows that a split has dropped. Older releases would serve them, and refuse this format. */
    private static final byte FORMAT_WITH_DROPPED_ROWS = 2;

    private static final int HEADER_BYTES = 1 + Long.BYTES;

    /** Marks a fork until its {@link #retain}. The parent has verified its rows, and its keys are paused. */
    private static final String FORK_FILE = "forked";

    private static final RetainedRange.RowLayout LAYOUT = new RetainedRange.RowLayout() {
        @Override
        public byte letter() {
            return TABLE_LETTER;
        }

        @Override
        public int hashSlotOf(byte[] row) {
            return HashSlots.of(Arrays.copyOfRange(row, 2 + row[1], row.length));
        }
    };

    /** @param digests the digest of each hash slot; null if the machine has no keys */
    private record OpenRows(
            RocksStore store, RetainedRange range, @Nullable HashSlotSums digests) {}

    /** @param value null if the row did not exist */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record EarlierRow(byte[] row, byte @Nullable [] value) {}

    private final Supplier<RocksStore> stores;
    private final boolean isKeyed;

    /** The rows before each write of the running command, newest first. A save point would rebuild the whole batch. */
    private final Deque<EarlierRow> undoLog = new ArrayDeque<>();

    /** The hash slots that the running command may write. */
    private final Set<Integer> writable = new HashSet<>();

    private boolean commandHasKeys;

    private volatile @Nullable OpenRows opened;
    private volatile @Nullable Path directory;
    private volatile @Nullable Throwable failure;
    private long digest;

    /** @param stores creates a closed store, after the native library is loaded */
    DigestedRows(Supplier<RocksStore> stores, boolean isKeyed) {
        this.stores = stores;
        this.isKeyed = isKeyed;
    }

    synchronized void open(Path newDirectory, boolean verifiesRows) throws IOException {
        checkState(opened == null, "the store is already open; create one state machine for each replica");
        requireUsablePath(newDirectory);
        UnusableMark.requireNone(newDirectory);
        RocksNative.load();
        RocksStore opening = stores.get();
        opening.createIfEmpty(newDirectory, HEADER_ROW, header(FORMAT, 0));
        digest = digestIn(opening.peek(newDirectory, HEADER_ROW));
        boolean isFork = Files.exists(newDirectory.resolve(FORK_FILE));
        if (verifiesRows && !isFork && digest != digestOfRows(opening, newDirectory)) {
            throw UnusableMark.write(newDirectory, UnusableMark.WRONG_ROWS);
        }
        opening.open(newDirectory);
        RetainedRange range = new RetainedRange(opening, LAYOUT);
        try {
            range.load();
            opened = new OpenRows(opening, range, isKeyed ? loadDigests(opening, range.valid()) : null);
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        } finally {
            if (opened == null) {
                range.stop();
                opening.close();
            }
        }
        undoLog.clear();
        failure = null;
        directory = newDirectory;
    }

    private HashSlotSums loadDigests(RocksStore store, HashSlotRange valid) {
        HashSlotSums digests = new HashSlotSums(store, 1);
        if (!digests.load(digest)) {
            store.visitCommittedWhile(new byte[] {TABLE_LETTER}, new byte[] {TABLE_LETTER + 1}, (row, value) -> {
                digests.add(LAYOUT.hashSlotOf(row), 0, isIn(valid, row) ? RowHash.ofRow(row, value) : 0);
                return true;
            });
        }
        return digests;
    }

    private static boolean isIn(HashSlotRange range, byte[] row) {
        return range.count() == HashSlots.COUNT || range.contains(LAYOUT.hashSlotOf(row));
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

    private static byte[] header(byte format, long digest) {
        return ByteBuffer.allocate(HEADER_BYTES).put(format).putLong(digest).array();
    }

    static long digestIn(byte @Nullable [] header) throws IOException {
        if (header == null || header.length == 0) {
            throw new IOException("the store has no header, so it is damaged or belongs to another program");
        }
        if ((header[0] != FORMAT && header[0] != FORMAT_WITH_DROPPED_ROWS) || header.length != HEADER_BYTES) {
            throw new IOException("the store's header has the format " + header[0] + " and " + header.length
                    + " bytes; it is damaged, or needs a newer version of this library");
        }
        return ByteBuffer.wrap(header).getLong(1);
    }

    private static long digestOfRows(RocksStore reader, Path closedStore) throws IOException {
        HashSlotRange valid = RetainedRange.decode(reader.peek(closedStore, RetainedRange.row()));
        long[] sum = {0};
        RocksStore.visitClosed(
                closedStore,
                new byte[] {TABLE_LETTER},
                new byte[] {TABLE_LETTER + 1},
                (row, value) -> sum[0] += isIn(valid, row) ? RowHash.ofRow(row, value) : 0);
        return sum[0];
    }

    synchronized byte @Nullable [] get(byte[] row) {
        return isIn(usable().range.valid(), row) ? usableStore().get(row) : null;
    }

    synchronized void visitWhile(byte[] first, byte[] end, BiPredicate<byte[], byte[]> visitor) {
        HashSlotRange valid = usable().range.valid();
        usableStore().visitWhile(first, end, (row, value) -> !isIn(valid, row) || visitor.test(row, value));
    }

    /** Limits the writes of the next command to the hash slots of its keys. */
    synchronized void beginCommand(List<byte[]> keys) {
        writable.clear();
        keys.forEach(key -> writable.add(HashSlots.of(key)));
        commandHasKeys = !keys.isEmpty();
    }

    /**
     * Returns whether the running command may write the row. A command without keys may write the hash slots that hold
     * rows, because only those certainly belong to its group.
     */
    synchronized boolean admits(byte[] row) {
        HashSlotSums digests = usable().digests;
        if (digests == null) {
            return true;
        }
        int hashSlot = LAYOUT.hashSlotOf(row);
        if (!commandHasKeys && digests.sum(hashSlot, 0) != 0) {
            writable.add(hashSlot); // It stays writable after the deletion of its last row.
        }
        return writable.contains(hashSlot);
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
        OpenRows open = usable();
        if (open.range.hasDroppedRows()) {
            open.range.prepareWrite(LAYOUT.hashSlotOf(row));
        }
        if (value == null) {
            open.store.delete(row);
        } else {
            open.store.put(row, value);
        }
        long change = RowHash.ofRow(row, value) - RowHash.ofRow(row, old);
        digest += change;
        if (open.digests != null) {
            open.digests.add(LAYOUT.hashSlotOf(row), 0, change);
        }
    }

    /** Drops the rows of all other hash slots, within the open transaction. */
    synchronized void retain(HashSlotRange kept) {
        OpenRows open = usable();
        try {
            PortableFiles.deleteIfExists(Objects.requireNonNull(directory).resolve(FORK_FILE));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        open.range.retain(kept);
        digest -= Objects.requireNonNull(open.digests).retain(kept)[0];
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

    boolean hasFailed() {
        return failure != null;
    }

    synchronized long digest() {
        usableStore();
        return digest;
    }

    synchronized void commit(Map<Long, byte[]> metadata) throws IOException {
        OpenRows open = usable();
        try {
            open.store.put(HEADER_ROW, header(open.range.hasDroppedRows() ? FORMAT_WITH_DROPPED_ROWS : FORMAT, digest));
            if (open.digests != null) {
                open.digests.save(digest);
            }
            open.store.putMetadata(metadata);
            open.range.commit();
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
        if (digestIn(open.peek(emptyDirectory, HEADER_ROW)) != digestOfRows(open, emptyDirectory)) {
            IOException verdict = UnusableMark.write(Objects.requireNonNull(directory), UnusableMark.WRONG_ROWS);
            fail(verdict);
            throw verdict;
        }
    }

    /** See {@link RetainedRange#hasDroppedRows}. */
    boolean hasDroppedRows() {
        return usable().range.hasDroppedRows();
    }

    void fork(Path emptyDirectory) throws IOException {
        usableStore().fork(emptyDirectory);
        Files.createFile(emptyDirectory.resolve(FORK_FILE));
    }

    synchronized void close() throws IOException {
        OpenRows closing = opened;
        opened = null;
        if (closing != null) {
            closing.range.stop();
            closing.store.close();
        }
    }

    private RocksStore usableStore() {
        return usable().store;
    }

    private OpenRows usable() {
        Throwable cause = failure;
        OpenRows open = opened;
        if (cause != null) {
            throw new IllegalStateException("the store has failed: " + cause.getMessage(), cause);
        }
        return checkPresent(open, "the store is closed; its node opens it at the start");
    }
}
