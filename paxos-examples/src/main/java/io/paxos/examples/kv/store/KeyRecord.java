// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * What a store on disk holds for one key. A value consists of full <em>pieces</em>, which have their own rows, and a
 * shorter <em>tail</em>. So a new deadline or an {@code APPEND} never rewrites a long value.
 *
 * @param deadlineMillis the last millisecond in which the key exists, or {@link Keyspace#NEVER}
 * @param length the length of the whole value
 * @param valueId names the pieces; 0 if the value has none
 * @param tail the bytes after the last piece
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record KeyRecord(long deadlineMillis, int length, long valueId, byte[] tail) {

    /** The length of a piece. It is part of the format. */
    static final int PIECE_BYTES = 4 << 10;

    private static final int FIELDS_BYTES = Long.BYTES + Integer.BYTES + Long.BYTES;

    int pieces() {
        return length / PIECE_BYTES;
    }

    boolean hasDeadline() {
        return deadlineMillis != Keyspace.NEVER;
    }

    KeyRecord withDeadline(long newDeadlineMillis) {
        return new KeyRecord(newDeadlineMillis, length, valueId, tail);
    }

    byte[] encode() {
        return ByteBuffer.allocate(FIELDS_BYTES + tail.length)
                .putLong(deadlineMillis)
                .putInt(length)
                .putLong(valueId)
                .put(tail)
                .array();
    }

    static KeyRecord decode(byte[] bytes) throws IOException {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        int length = bytes.length < FIELDS_BYTES ? Keyspace.ABSENT : in.getInt(Long.BYTES);
        if (length < 0 || length > KvCommand.VALUE_BYTES_LIMIT || bytes.length != FIELDS_BYTES + length % PIECE_BYTES) {
            throw new IOException("the store holds a malformed record of " + bytes.length + " bytes");
        }
        KeyRecord record = new KeyRecord(in.getLong(), in.getInt(), in.getLong(), new byte[length % PIECE_BYTES]);
        in.get(record.tail);
        return record;
    }
}
