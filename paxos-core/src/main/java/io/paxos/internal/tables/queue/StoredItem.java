// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.queue;

import static io.paxos.internal.base.Checks.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.tables.state.TableLimits;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.UUID;

/**
 * The row of an item.
 *
 * @param serial differs between two items that have had the same id
 * @param failure describes its last failure, or is empty
 */
@SuppressWarnings("ArrayRecordComponent") // Items are not compared.
public record StoredItem(ItemPlace place, UUID serial, String failure, byte[] value) {
    /** Leaves space for the other fields. */
    public static final int VALUE_BYTES_MAX = TableLimits.VALUE_BYTES_MAX - 1_024;

    static final int FAILURE_CHARS_MAX = 300;

    private static final int HEAD_BYTES = ItemPlace.HEAD_BYTES + 2 * Long.BYTES + Short.BYTES;

    /** Returns an item that has not failed yet. */
    public static StoredItem of(ItemPlace place, UUID serial, byte[] value) {
        return new StoredItem(place, serial, "", value);
    }

    public String id() {
        return place.id();
    }

    StoredItem movedTo(ItemPlace.Section section, long micros, String lastFailure) {
        String text = lastFailure.substring(0, Math.min(lastFailure.length(), FAILURE_CHARS_MAX));
        return new StoredItem(new ItemPlace(section, micros, id()), serial, text, value);
    }

    byte[] encode() {
        byte[] text = failure.getBytes(UTF_8);
        return place.writeHead(ByteBuffer.allocate(HEAD_BYTES + text.length + value.length))
                .putLong(serial.getMostSignificantBits())
                .putLong(serial.getLeastSignificantBits())
                .putShort((short) text.length)
                .put(text)
                .put(value)
                .array();
    }

    /** @throws IllegalArgumentException if the bytes are no item */
    static StoredItem decode(String id, byte[] row) {
        checkArgument(row.length >= HEAD_BYTES, "the row of an item ends too early");
        ByteBuffer in = ByteBuffer.wrap(row);
        ItemPlace place = ItemPlace.readHead(in, id);
        var serial = new UUID(in.getLong(), in.getLong());
        int textBytes = (int) AllowedRange.require("failure of an item", in.getShort(), 0, row.length - HEAD_BYTES);
        return new StoredItem(
                place,
                serial,
                new String(row, HEAD_BYTES, textBytes, UTF_8),
                Arrays.copyOfRange(row, HEAD_BYTES + textBytes, row.length));
    }
}
