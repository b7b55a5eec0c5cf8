// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.internal.group.exchange.ExchangeLimits;
import io.paxos.internal.group.exchange.ExchangeTables;
import io.paxos.internal.model.CorruptValueException;
import io.paxos.model.HashSlotRange;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** Backups and stores find the sections of a group, without decoding the tables of the exchange. */
class GroupSectionsTest {
    private static final byte[] RANGE =
            GroupRange.settled(3, new HashSlotRange(5, 9)).encodeSection();
    private static final byte[] EXCHANGE = new ExchangeTables(77, ExchangeLimits.STANDARD).encodeSection();
    private static final byte[] REST = {1, 2, 3, 4, 5, 6, 7, 8, 9};

    private static byte[] join(byte[]... parts) {
        var out = new ByteArrayOutputStream();
        Arrays.stream(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }

    @Test
    void aSummaryHasTheRangeAndEmptyTablesOfTheExchange() {
        byte[] empty = new ExchangeTables(0, ExchangeLimits.STANDARD).encodeSection();

        assertArrayEquals(join(RANGE, empty), GroupSections.summarize(join(RANGE, EXCHANGE, REST)));
        assertArrayEquals(empty, GroupSections.summarize(join(EXCHANGE, REST)));
        assertArrayEquals(RANGE, GroupSections.summarize(join(RANGE, REST)));
        assertArrayEquals(join(), GroupSections.summarize(REST));
    }

    @Test
    void skippingEndsAtTheOtherTables() {
        assertEquals(ByteBuffer.wrap(REST), GroupSections.skip(join(RANGE, EXCHANGE, REST)));
        assertEquals(ByteBuffer.wrap(REST), GroupSections.skip(join(EXCHANGE, REST)));
        assertEquals(ByteBuffer.wrap(REST), GroupSections.skip(REST));
    }

    @Test
    void aTruncatedSectionIsRefused() {
        byte[] truncated = Arrays.copyOf(EXCHANGE, EXCHANGE.length - 1);

        assertThrows(CorruptValueException.class, () -> GroupSections.skip(truncated));
    }
}
