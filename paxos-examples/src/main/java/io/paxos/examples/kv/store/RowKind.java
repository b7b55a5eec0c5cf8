// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

import io.paxos.internal.store.rocksdb.RocksStore;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The kinds of rows in a {@link RocksStore}. The key of a row is its kind's letter, an optional big-endian number, and
 * an optional name. {@code docs/reference/snapshot-format.md} describes the values. The engine uses the letters c and
 * x.
 */
enum RowKind {
    /** Indexes keys by their deadline. */
    DEADLINE('d'),
    /** The single {@link KeyspaceHeader}. */
    HEADER('h'),
    /** The {@link KeyRecord} of each key. */
    KEY('k'),
    /** The node's metadata. */
    METADATA(RocksStore.METADATA_LETTER),
    /** The last {@link #DEADLINE} row that was deleted after its expiry. */
    RECLAIMED('r'),
    /** Indexes keys by their {@link ScanPage#hash}. */
    SCAN('s'),
    /** The pieces of long values. */
    VALUE('v'),
    /** The tickets of {@link WatchedKeys}. */
    WATCH('w');

    private static final int NUMBERED_BYTES = 1 + Long.BYTES;

    private final byte letter;

    RowKind(char letter) {
        this.letter = (byte) letter;
    }

    /** Returns the lowest row key of this kind. */
    byte[] first() {
        return new byte[] {letter};
    }

    /** Returns a key above all rows of this kind. */
    byte[] end() {
        return new byte[] {(byte) (letter + 1)};
    }

    byte[] row(byte[] name) {
        return ByteBuffer.allocate(1 + name.length).put(letter).put(name).array();
    }

    byte[] row(long number) {
        return ByteBuffer.allocate(NUMBERED_BYTES).put(letter).putLong(number).array();
    }

    byte[] row(long number, byte[] name) {
        return ByteBuffer.allocate(NUMBERED_BYTES + name.length)
                .put(letter)
                .putLong(number)
                .put(name)
                .array();
    }

    /** Returns the name in a row key without a number. */
    static byte[] nameOf(byte[] row) {
        return Arrays.copyOfRange(row, 1, row.length);
    }

    /** Returns the number and the name in a row key that has both. */
    static RankedKey rankedKeyOf(byte[] row) {
        return new RankedKey(ByteBuffer.wrap(row).getLong(1), Arrays.copyOfRange(row, NUMBERED_BYTES, row.length));
    }
}
