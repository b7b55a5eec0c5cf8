// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

import io.paxos.internal.model.CorruptValueException;
import java.nio.ByteBuffer;

/**
 * Finds the two optional sections that precede the other tables of a snapshot or a store. Backups and stores use this
 * class, so that they need not decode the second section.
 *
 * <pre>
 *   the {@link GroupRange} | marker i32, length u32, the tables of the exchange
 * </pre>
 */
public final class GroupSections {
    /** Begins the section of the exchange. Earlier releases refuse it as an unknown session table. */
    public static final int EXCHANGE_MARKER = -7;

    /** The same for version 2, which release 0.4.0 refuses. */
    public static final int UPGRADED_EXCHANGE_MARKER = -9;

    public static final int EXCHANGE_HEADER_BYTES = 2 * Integer.BYTES;

    /** The size of empty tables of the exchange. They hold the identity 0, the slot 1, and then only zeros. */
    private static final int EMPTY_EXCHANGE_BYTES = 98;

    private GroupSections() {}

    /** Returns whether encoded tables have the section of the exchange. Their first bytes suffice. */
    public static boolean hasExchange(byte[] tables) {
        ByteBuffer in = ByteBuffer.wrap(tables);
        var unusedRange = GroupRange.readSection(in);
        return isAtExchange(in);
    }

    /** Returns whether the section of the exchange begins at the buffer's position. */
    public static boolean isAtExchange(ByteBuffer in) {
        int first = in.remaining() < Integer.BYTES ? 0 : in.getInt(in.position());
        return first == EXCHANGE_MARKER || first == UPGRADED_EXCHANGE_MARKER;
    }

    /**
     * Returns the encoded tables after both sections.
     *
     * @throws CorruptValueException if the range or a length is malformed
     */
    public static ByteBuffer skip(byte[] tables) {
        ByteBuffer in = ByteBuffer.wrap(tables);
        var unusedRange = GroupRange.readSection(in);
        if (in.remaining() >= EXCHANGE_HEADER_BYTES && isAtExchange(in)) {
            int length = in.position(in.position() + Integer.BYTES).getInt();
            if (length < 0 || length > in.remaining()) {
                throw new CorruptValueException("the tables of the exchange claim " + length + " bytes");
            }
            in.position(in.position() + length);
        }
        return in;
    }

    /** Returns the sections of encoded tables, but with empty tables for the exchange. They only mark its use. */
    public static byte[] summarize(byte[] tables) {
        int rangeBytes = GroupRange.ofTables(tables) == null ? 0 : GroupRange.SECTION_BYTES;
        int exchangeBytes = hasExchange(tables) ? EXCHANGE_HEADER_BYTES + EMPTY_EXCHANGE_BYTES : 0;
        ByteBuffer out = ByteBuffer.allocate(rangeBytes + exchangeBytes).put(tables, 0, rangeBytes);
        if (exchangeBytes > 0) {
            out.putInt(EXCHANGE_MARKER).putInt(EMPTY_EXCHANGE_BYTES).putLong(0).putLong(1);
        }
        return out.array();
    }
}
