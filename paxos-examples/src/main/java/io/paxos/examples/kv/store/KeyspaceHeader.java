// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The format version and the counters of a {@link DiskKeyspace}. Each commit stores them, so a start reads no keys. The
 * apply thread changes the fields. Any thread may read the volatile ones.
 */
final class KeyspaceHeader {

    private static final byte VERSION = 1;
    private static final byte VERSION_WITH_DROPPED_ROWS = 2;
    private static final int BYTES = 2 + 9 * Long.BYTES;

    /** Whether rows of keys that a split has moved can exist. Older releases would serve them, and refuse the store. */
    boolean hasDroppedRows;

    volatile boolean extended;
    long keys;
    long keyBytes;
    volatile long bytes;

    /** The number of keys that have a deadline and have not expired. */
    long expiringKeys;

    /** The number of expired keys whose rows still exist. No other counter includes them. */
    long expiredKeys;

    volatile long nowMillis;
    volatile long nextDeadlineMillis = Keyspace.NEVER;
    long lastValueId;
    long lastTicket = WatchedKeys.NO_TICKET;

    byte[] encode() {
        return ByteBuffer.allocate(BYTES)
                .put(hasDroppedRows ? VERSION_WITH_DROPPED_ROWS : VERSION)
                .put((byte) (extended ? 1 : 0))
                .putLong(keys)
                .putLong(keyBytes)
                .putLong(bytes)
                .putLong(expiringKeys)
                .putLong(expiredKeys)
                .putLong(nowMillis)
                .putLong(nextDeadlineMillis)
                .putLong(lastValueId)
                .putLong(lastTicket)
                .array();
    }

    static KeyspaceHeader decode(byte[] encoded) throws IOException {
        if (encoded.length > 0 && encoded[0] != VERSION && encoded[0] != VERSION_WITH_DROPPED_ROWS) {
            throw new IOException("store format " + Byte.toUnsignedInt(encoded[0])
                    + " is unknown: this release reads formats 1 and 2; run the release that wrote the store");
        }
        if (encoded.length != BYTES || (encoded[1] & ~1) != 0) {
            throw new IOException("the store holds a malformed header of " + encoded.length + " bytes");
        }
        ByteBuffer in = ByteBuffer.wrap(encoded).position(1);
        KeyspaceHeader header = new KeyspaceHeader();
        header.hasDroppedRows = encoded[0] == VERSION_WITH_DROPPED_ROWS;
        header.extended = in.get() == 1;
        header.keys = in.getLong();
        header.keyBytes = in.getLong();
        header.bytes = in.getLong();
        header.expiringKeys = in.getLong();
        header.expiredKeys = in.getLong();
        header.nowMillis = in.getLong();
        header.nextDeadlineMillis = in.getLong();
        header.lastValueId = in.getLong();
        header.lastTicket = in.getLong();
        return header;
    }
}
