// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.Snapshot;
import io.paxos.examples.kv.node.ExpiryTicker;
import io.paxos.internal.store.rocksdb.RetainedRange;
import io.paxos.internal.store.rocksdb.RocksStore;
import io.paxos.model.HashSlotRange;
import io.paxos.model.HashSlots;
import java.io.DataInput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A keyspace in a {@link RocksStore}. The heap holds only the {@link KeyCounters} and the {@link WatchedKeys}, whose
 * size is bounded. Reads skip the keys that a split has moved, until the {@link RetainedRange} has deleted them.
 *
 * <p>Any number of keys can expire in one command, and deleting them all would need an unbounded transaction. So expiry
 * only updates the counters, and all reads skip the expired rows. Later commits <em>reclaim</em> those rows, a few at a
 * time, also on an idle store. Members reclaim at different times, which no reply reveals.
 */
final class DiskKeyspace implements Keyspace {

    /** Each commit reclaims expired keys of at least this {@link Keyspace#entryBytes size}, if they exist. */
    private static final int RECLAIMED_BYTES_MIN = 32 << 10;

    /** Further bytes reclaimed for each byte that a commit writes, so that reclaiming keeps up with new keys. */
    private static final int RECLAIM_FACTOR = 4;

    /** Bounds the heap for reclaiming. */
    private static final int RECLAIMED_BYTES_MAX = 16 << 20;

    /** Bounds the search for the next deadline, because deleted index entries remain until a compaction. */
    private static final long LOOKAHEAD_MILLIS = ExpiryTicker.IDLE_MILLIS_MAX;

    /** An import commits in steps of this size, because a transaction stays in native memory. */
    private static final int IMPORT_STEP_BYTES = 4 << 20;

    private final RocksStore store;
    private final KeyRows rows;
    private final KeyCounters counters;
    private final RetainedRange range;
    private volatile KeyspaceHeader header = new KeyspaceHeader();
    private WatchedKeys watchedKeys = new WatchedKeys();

    DiskKeyspace(RocksStore store) {
        this.store = store;
        this.rows = new KeyRows(store, () -> ++header.lastValueId);
        this.counters = new KeyCounters(store);
        this.range = new RetainedRange(store, KeyRows.LAYOUT);
    }

    /** Opens the store, or creates one in an empty directory. A store without a known header stays unchanged. */
    void open(Path directory) throws IOException {
        byte[] headerRow = RowKind.HEADER.first();
        store.createIfEmpty(directory, headerRow, new KeyspaceHeader().encode());
        byte[] encoded = store.peek(directory, headerRow);
        if (encoded == null) {
            throw new IOException("the store has no header, so it is damaged or belongs to another program");
        }
        KeyspaceHeader loaded = KeyspaceHeader.decode(encoded);
        store.open(directory);
        rows.forget();
        watchedKeys = new WatchedKeys(loaded.lastTicket, this::storeTicket);
        try {
            store.visitWhile(RowKind.WATCH.first(), RowKind.WATCH.end(), (row, ticket) -> {
                watchedKeys.load(RowKind.nameOf(row), ticket);
                return true;
            });
            range.load();
            counters.load(loaded, range.valid());
        } catch (IOException | UncheckedIOException failed) {
            close();
            throw failed instanceof UncheckedIOException unchecked ? unchecked.getCause() : (IOException) failed;
        }
        header = loaded;
    }

    void close() throws IOException {
        range.stop();
        store.close();
    }

    private void storeTicket(byte[] key, byte @Nullable [] ticket) {
        if (ticket == null) {
            store.delete(RowKind.WATCH.row(key));
        } else {
            store.put(RowKind.WATCH.row(key), ticket);
        }
    }

    void commit(Map<Long, byte[]> metadata) throws IOException {
        rows.writeBack();
        if (header.expiredKeys > 0) {
            reclaim(Math.min(RECLAIMED_BYTES_MAX, RECLAIMED_BYTES_MIN + RECLAIM_FACTOR * store.transactionBytes()));
        }
        header.lastTicket = watchedKeys.lastTicket();
        header.hasDroppedRows = range.hasDroppedRows();
        store.put(RowKind.HEADER.first(), header.encode());
        store.putMetadata(metadata);
        counters.save();
        range.commit();
    }

    boolean hasDroppedRows() {
        return range.hasDroppedRows();
    }

    boolean hasExpiredRows() {
        return header.expiredKeys > 0;
    }

    /** See {@link KeyRows#freedBytes}. */
    long freedBytes() {
        return rows.freedBytes();
    }

    /** Resumes after the last reclaimed key, because the rows before it are tombstones. */
    private void reclaim(long bytesMax) {
        byte[] first = Objects.requireNonNullElse(store.get(RowKind.RECLAIMED.first()), RowKind.DEADLINE.first());
        List<byte[]> expired = new ArrayList<>();
        long[] bytesLeft = {bytesMax};
        byte[][] last = {first};
        HashSlotRange valid = range.valid();
        store.visitWhile(first, RowKind.DEADLINE.row(header.nowMillis), (row, length) -> {
            byte[] key = RowKind.rankedKeyOf(row).key();
            if (valid.containsKey(key)) {
                expired.add(key);
            }
            last[0] = row;
            bytesLeft[0] -= Keyspace.entryBytes(row, ByteBuffer.wrap(length).getInt());
            return bytesLeft[0] > 0 && expired.size() < header.expiredKeys;
        });
        expired.forEach(this::selectForWrite);
        rows.writeBack();
        store.put(RowKind.RECLAIMED.first(), last[0]);
    }

    /** Selects the key. Returns its record, or null if it is missing or has expired. */
    private @Nullable KeyRecord select(byte[] key) {
        KeyRecord record = range.valid().containsKey(key) ? rows.select(key) : null;
        return record == null || hasPassed(record.deadlineMillis()) ? null : record;
    }

    /** Like {@link #select}, but reclaims the key if it has expired. */
    private @Nullable KeyRecord selectForWrite(byte[] key) {
        if (range.hasDroppedRows()) {
            range.prepareWrite(HashSlots.of(key));
        }
        KeyRecord record = rows.select(key);
        if (record == null || !hasPassed(record.deadlineMillis())) {
            return record;
        }
        rows.delete();
        counters.addExpired(key, -1);
        return null;
    }

    private boolean hasPassed(long deadlineMillis) {
        return deadlineMillis < header.nowMillis;
    }

    @Override
    public long size() {
        return header.keys;
    }

    @Override
    public long keyBytes() {
        return header.keyBytes;
    }

    @Override
    public long bytes() {
        return header.bytes;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        KeyRecord record = select(key);
        return record == null ? null : rows.valueOf(record);
    }

    @Override
    public int lengthOf(byte[] key) {
        return lengthOf(select(key));
    }

    private static int lengthOf(@Nullable KeyRecord record) {
        return record == null ? ABSENT : record.length();
    }

    @Override
    public void put(byte[] key, byte[] value) {
        int oldLength = lengthOf(selectForWrite(key));
        rows.setValue(value);
        onValueChange(key, oldLength, value.length);
    }

    @Override
    public void append(byte[] key, byte[] suffix) {
        int oldLength = lengthOf(selectForWrite(key));
        rows.append(suffix);
        onValueChange(key, oldLength, Math.max(0, oldLength) + suffix.length);
    }

    @Override
    public boolean remove(byte[] key) {
        KeyRecord old = select(key);
        if (old == null) {
            return false;
        }
        rows.delete();
        if (old.hasDeadline()) {
            counters.addDeadline(key, -1);
        }
        onValueChange(key, old.length(), ABSENT);
        return true;
    }

    private void onValueChange(byte[] key, int oldLength, int newLength) {
        counters.addValue(key, oldLength, newLength);
        watchedKeys.onChange(key);
    }

    @Override
    public boolean holdsKeyOutside(HashSlotRange owned) {
        return counters.hasKeyOutside(owned);
    }

    @Override
    public void retain(HashSlotRange kept) {
        rows.deselect();
        range.retain(kept);
        counters.retain(kept);
        watchedKeys.retain(kept);
    }

    @Override
    public boolean visitKeysWhile(Predicate<byte[]> visitor) {
        rows.writeBack();
        HashSlotRange valid = range.valid();
        return store.visitWhile(RowKind.KEY.first(), RowKind.KEY.end(), (row, record) -> {
            byte[] key = RowKind.nameOf(row);
            return hasPassed(KvCommand.numberOf(record)) || !valid.containsKey(key) || visitor.test(key);
        });
    }

    @Override
    public void visitByHashWhile(long firstHash, Predicate<RankedKey> visitor) {
        rows.writeBack();
        HashSlotRange valid = range.valid();
        store.visitWhile(RowKind.SCAN.row(Math.max(0, firstHash)), RowKind.SCAN.end(), (row, deadline) -> {
            RankedKey entry = RowKind.rankedKeyOf(row);
            return hasPassed(KvCommand.numberOf(deadline)) || !valid.containsKey(entry.key()) || visitor.test(entry);
        });
    }

    @Override
    public WatchedKeys watchedKeys() {
        return watchedKeys;
    }

    @Override
    public long nowMillis() {
        return header.nowMillis;
    }

    @Override
    public long nextDeadlineMillis() {
        return header.nextDeadlineMillis;
    }

    @Override
    public void advanceTo(long agreedMillis) {
        if (agreedMillis > header.nowMillis) {
            if (header.nextDeadlineMillis < agreedMillis) {
                expireBefore(agreedMillis);
            }
            header.nowMillis = agreedMillis;
        }
    }

    /** Index entries below the next deadline belong to keys that have already expired, so none is counted twice. */
    private void expireBefore(long agreedMillis) {
        rows.writeBack();
        long[] next = {Math.max(agreedMillis, Math.min(agreedMillis, NEVER - 1 - LOOKAHEAD_MILLIS) + LOOKAHEAD_MILLIS)};
        byte[] first = RowKind.DEADLINE.row(header.nextDeadlineMillis);
        HashSlotRange valid = range.valid();
        store.visitWhile(first, RowKind.DEADLINE.row(next[0]), (row, length) -> {
            RankedKey entry = RowKind.rankedKeyOf(row);
            if (entry.rank() >= agreedMillis) {
                next[0] = entry.rank();
                return false;
            }
            if (valid.containsKey(entry.key())) {
                counters.addExpired(entry.key(), 1);
                counters.addDeadline(entry.key(), -1);
                onValueChange(entry.key(), ByteBuffer.wrap(length).getInt(), ABSENT);
            }
            return header.expiringKeys > 0;
        });
        header.nextDeadlineMillis = header.expiringKeys == 0 ? NEVER : next[0];
    }

    @Override
    public long deadlineOf(byte[] key) {
        KeyRecord record = select(key);
        return record == null ? NEVER : record.deadlineMillis();
    }

    @Override
    public void setDeadline(byte[] key, long deadlineMillis) {
        if (!Objects.requireNonNull(select(key), "the key is missing").hasDeadline()) {
            counters.addDeadline(key, 1);
        }
        rows.setDeadline(deadlineMillis);
        header.nextDeadlineMillis = Math.min(header.nextDeadlineMillis, deadlineMillis);
        watchedKeys.onChange(key);
    }

    @Override
    public boolean removeDeadline(byte[] key) {
        if (deadlineOf(key) == NEVER) {
            return false;
        }
        rows.setDeadline(NEVER);
        counters.addDeadline(key, -1);
        watchedKeys.onChange(key);
        return true;
    }

    @Override
    public boolean isExtended() {
        return header.extended;
    }

    @Override
    public void markExtended() {
        header.extended = true;
    }

    @Override
    public Snapshot capture() {
        throw new UnsupportedOperationException("a store on disk is copied through a checkpoint");
    }

    /**
     * Imports a snapshot of {@link MemoryKeyspace} into a new store. A crash between its commits is safe, because the
     * node uses the store only after its own commit.
     */
    @Override
    public void restore(DataInput in) throws IOException {
        if (header.keys != 0 || header.nowMillis != 0 || header.extended) {
            throw new IllegalStateException("a snapshot can be imported only into a new store");
        }
        header.extended = MemoryKeyspace.readIsExtended(in);
        MapCodec.visit(in, 0, KvCommand.VALUE_BYTES_LIMIT, this::importValue);
        if (header.extended) {
            long nowMillis = in.readLong();
            checkIo(nowMillis >= 0, "agreed time " + nowMillis + " is negative");
            header.nowMillis = nowMillis;
            MapCodec.visit(in, Long.BYTES, Long.BYTES, this::importDeadline);
            watchedKeys.read(in);
        }
    }

    private void importValue(byte[] key, byte[] value) throws IOException {
        put(key, value);
        commitImportIfDue();
    }

    private void commitImportIfDue() throws IOException {
        if (store.transactionBytes() >= IMPORT_STEP_BYTES) {
            store.commit();
        }
    }

    private void importDeadline(byte[] key, byte[] encoded) throws IOException {
        long deadline = KvCommand.numberOf(encoded);
        if (select(key) == null || hasPassed(deadline) || deadline == NEVER) {
            throw new IOException("deadline " + deadline + " is impossible, or its key is missing");
        }
        setDeadline(key, deadline);
        commitImportIfDue();
    }
}
