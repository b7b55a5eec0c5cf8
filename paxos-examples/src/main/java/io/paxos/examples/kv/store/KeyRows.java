// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

import io.paxos.internal.store.rocksdb.RetainedRange;
import io.paxos.internal.store.rocksdb.RocksStore;
import io.paxos.model.HashSlots;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the rows of single keys: the {@link KeyRecord}, the pieces of the value, and the index entries. It
 * treats expired keys like all others.
 *
 * <p>One key is <em>selected</em>, and its record stays on the heap. A command can thus inspect and change a key
 * repeatedly, with one read and one write. Call {@link #writeBack} before a commit, and before visiting rows.
 */
final class KeyRows {

    private static final KeyRecord EMPTY = new KeyRecord(Keyspace.NEVER, 0, 0, new byte[0]);

    /** Finds all rows of a key from its {@link RowKind#KEY} row. */
    static final RetainedRange.RowLayout LAYOUT = new RetainedRange.RowLayout() {
        @Override
        public byte letter() {
            return RowKind.KEY.first()[0];
        }

        @Override
        public int hashSlotOf(byte[] row) {
            return HashSlots.of(RowKind.nameOf(row));
        }

        @Override
        public List<byte[]> companionsOf(byte[] row, byte[] value) {
            byte[] key = RowKind.nameOf(row);
            KeyRecord record = decode(value);
            List<byte[]> companions = new ArrayList<>();
            companions.add(RowKind.SCAN.row(ScanPage.hash(key), key));
            if (record.hasDeadline()) {
                companions.add(RowKind.DEADLINE.row(record.deadlineMillis(), key));
            }
            for (int i = 0; i < record.pieces(); i++) {
                companions.add(pieceRow(record.valueId(), i));
            }
            return companions;
        }
    };

    private final RocksStore store;
    private final LongSupplier newValueId;

    private byte @Nullable [] selectedKey;
    private @Nullable KeyRecord stored;
    private @Nullable KeyRecord current;
    private boolean changed;
    private long freedBytes;

    KeyRows(RocksStore store, LongSupplier newValueId) {
        this.store = store;
        this.newValueId = newValueId;
    }

    /** Selects the key, and returns its record or null. */
    @Nullable
    KeyRecord select(byte[] key) {
        if (!Arrays.equals(key, selectedKey)) {
            writeBack();
            byte[] encoded = store.get(RowKind.KEY.row(key));
            stored = encoded == null ? null : decode(encoded);
            current = stored;
            selectedKey = key;
        }
        return current;
    }

    static KeyRecord decode(byte[] encoded) {
        try {
            return KeyRecord.decode(encoded);
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed.getMessage(), malformed);
        }
    }

    byte[] valueOf(KeyRecord record) {
        if (record.pieces() == 0) {
            return record.tail();
        }
        ByteBuffer value = ByteBuffer.allocate(record.length());
        for (int i = 0; i < record.pieces(); i++) {
            byte[] piece = store.get(pieceRow(record.valueId(), i));
            if (piece == null || piece.length != KeyRecord.PIECE_BYTES) {
                String problem = "the store lacks piece " + i + " of value " + record.valueId();
                throw new UncheckedIOException(problem, new IOException(problem));
            }
            value.put(piece);
        }
        return value.put(record.tail()).array();
    }

    /** Replaces the value of the selected key, or adds the key. */
    void setValue(byte[] value) {
        replaceFromPiece(0, value);
    }

    /** Appends to the value of the selected key, or adds the key. */
    void append(byte[] suffix) {
        KeyRecord old = currentOrEmpty();
        byte[] end = Arrays.copyOf(old.tail(), old.tail().length + suffix.length);
        System.arraycopy(suffix, 0, end, old.tail().length, suffix.length);
        replaceFromPiece(old.pieces(), end);
    }

    private void replaceFromPiece(int firstPiece, byte[] bytes) {
        KeyRecord old = currentOrEmpty();
        int pieces = firstPiece + bytes.length / KeyRecord.PIECE_BYTES;
        long valueId = pieces == 0 ? 0 : old.pieces() == 0 ? newValueId.getAsLong() : old.valueId();
        int offset = 0;
        for (int i = firstPiece; i < pieces; i++, offset += KeyRecord.PIECE_BYTES) {
            store.put(pieceRow(valueId, i), Arrays.copyOfRange(bytes, offset, offset + KeyRecord.PIECE_BYTES));
        }
        deletePiecesFrom(pieces);
        byte[] tail = offset == 0 ? bytes : Arrays.copyOfRange(bytes, offset, bytes.length);
        set(new KeyRecord(old.deadlineMillis(), pieces * KeyRecord.PIECE_BYTES + tail.length, valueId, tail));
    }

    /** Sets the deadline of the selected key, which must exist. */
    void setDeadline(long deadlineMillis) {
        set(currentOrEmpty().withDeadline(deadlineMillis));
    }

    /** Deletes the selected key. */
    void delete() {
        deletePiecesFrom(0);
        set(null);
    }

    private void deletePiecesFrom(int firstPiece) {
        KeyRecord old = currentOrEmpty();
        for (int i = firstPiece; i < old.pieces(); i++) {
            store.delete(pieceRow(old.valueId(), i));
        }
    }

    private static byte[] pieceRow(long valueId, int index) {
        return RowKind.VALUE.row(valueId, bytesOf(index));
    }

    private static byte[] bytesOf(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    private KeyRecord currentOrEmpty() {
        return current == null ? EMPTY : current;
    }

    private void set(@Nullable KeyRecord record) {
        current = record;
        changed = true;
    }

    /** Writes the record of the selected key into the open transaction, with the index entries that have changed. */
    void writeBack() {
        byte[] key = selectedKey;
        if (!changed || key == null) {
            return;
        }
        KeyRecord before = stored;
        KeyRecord after = current;
        boolean keepsDeadline = before != null && after != null && before.deadlineMillis() == after.deadlineMillis();
        if (before != null && before.hasDeadline() && !keepsDeadline) {
            store.delete(RowKind.DEADLINE.row(before.deadlineMillis(), key));
        }
        if (after != null) {
            store.put(RowKind.KEY.row(key), after.encode());
            if (!keepsDeadline) {
                store.put(RowKind.SCAN.row(ScanPage.hash(key), key), KvCommand.bytesOf(after.deadlineMillis()));
            }
            if (after.hasDeadline() && !(keepsDeadline && before != null && before.length() == after.length())) {
                store.put(RowKind.DEADLINE.row(after.deadlineMillis(), key), bytesOf(after.length()));
            }
        } else if (before != null) {
            store.delete(RowKind.KEY.row(key));
            store.delete(RowKind.SCAN.row(ScanPage.hash(key), key));
        }
        freedBytes += Math.max(0, entryBytes(key, before) - entryBytes(key, after));
        stored = after;
        changed = false;
    }

    private static long entryBytes(byte[] key, @Nullable KeyRecord record) {
        return Keyspace.entryBytes(key, record == null ? Keyspace.ABSENT : record.length());
    }

    /** Returns the total size that deleted keys and shortened values have lost since {@link #forget}. */
    long freedBytes() {
        return freedBytes;
    }

    /** Writes the selected key back, and selects none. */
    void deselect() {
        writeBack();
        selectedKey = null;
    }

    /** Drops the selection with its unwritten changes. */
    void forget() {
        freedBytes = 0;
        selectedKey = null;
        changed = false;
    }
}
