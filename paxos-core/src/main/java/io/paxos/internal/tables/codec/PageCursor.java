// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.codec;

import static io.paxos.internal.base.Checks.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.zip.CRC32C;

/**
 * The text with which a scan continues on its next page. It returns from a web client, so it is untrusted. A position
 * can only narrow a scan. The checksum merely reveals a cursor that was damaged, or belongs to another order.
 */
public final class PageCursor {
    private static final int POSITION_BYTES_MAX = 1_024;
    private static final int CHARS_MAX = (Integer.BYTES + POSITION_BYTES_MAX) * 4 / 3 + 1;
    private static final String REFUSAL = "the cursor does not come from a page of this scan";

    private PageCursor() {}

    /** Returns the text for a position. The order names the table or index, the prefix and the direction. */
    public static String encode(String order, byte[] position) {
        var checksum = new CRC32C();
        checksum.update(order.getBytes(UTF_8));
        checksum.update(position);
        ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + position.length)
                .putInt((int) checksum.getValue())
                .put(position);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
    }

    /**
     * Returns the position.
     *
     * @throws IllegalArgumentException unless {@link #encode} has returned the text for this order
     */
    public static byte[] decode(String order, String text) {
        checkArgument(text.length() <= CHARS_MAX, REFUSAL);
        byte[] bytes;
        try {
            bytes = Base64.getUrlDecoder().decode(text);
        } catch (IllegalArgumentException malformed) {
            throw new IllegalArgumentException(REFUSAL, malformed);
        }
        checkArgument(bytes.length >= Integer.BYTES, REFUSAL);
        byte[] position = Arrays.copyOfRange(bytes, Integer.BYTES, bytes.length);
        checkArgument(encode(order, position).equals(text), REFUSAL);
        return position;
    }
}
