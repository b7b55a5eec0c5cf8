// SPDX-License-Identifier: Apache-2.0
package io.paxos.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import org.junit.jupiter.api.Test;

class HashSlotsTest {

    /** The first value is the check value of CRC-16/XMODEM. The others are answers of {@code CLUSTER KEYSLOT}. */
    @Test
    void keysHaveTheHashSlotsOfRedis() {
        assertEquals(0x31c3, HashSlots.of("123456789"));
        assertEquals(12_182, HashSlots.of("foo"));
        assertEquals(0, HashSlots.of(""));
    }

    @Test
    void onlyTheFirstNonEmptyTagCounts() {
        assertEquals(HashSlots.of("foo"), HashSlots.of("a{foo}{bar}"));
        assertEquals(HashSlots.of("{foo"), HashSlots.of("a{{foo}}"));
        assertNotEquals(HashSlots.of("foo"), HashSlots.of("{}{foo}"));
        assertNotEquals(HashSlots.of("foo"), HashSlots.of("}{foo"));
        assertNotEquals(HashSlots.of("a{}"), HashSlots.of("b{}"));
    }
}
