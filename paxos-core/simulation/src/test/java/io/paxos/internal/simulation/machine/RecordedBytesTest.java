// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class RecordedBytesTest {

    @Test
    void shortValuesAreShownWhole() {
        assertEquals(
                "\"done\\x0a\" (5 bytes) and \"done\\x0d\\x0a\" (6 bytes)",
                RecordedBytes.difference(bytes("done\n"), bytes("done\r\n")));
        assertEquals("0001 (2 bytes) and \"\" (0 bytes)", RecordedBytes.difference(new byte[] {0, 1}, new byte[0]));
    }

    @Test
    void longValueIsShownWhereItsPrefixEnds() {
        String shown = "a".repeat(24);

        assertEquals(
                "...\"" + shown + "\" (60 bytes) and ...\"" + shown + "b\" (61 bytes), first at byte 60",
                RecordedBytes.difference(bytes("a".repeat(60)), bytes("a".repeat(60) + "b")));
    }

    @Test
    void differenceAfterTheKeptBytesIsStillFound() {
        RecordedBytes first = RecordedBytes.of(bytes("abcdef"), 3);
        RecordedBytes second = RecordedBytes.of(bytes("abcdeg"), 3);

        assertFalse(first.hasSameBytes(second));
        assertEquals("6 and 6 bytes, too many to keep; the first 3 are equal", first.difference(second));
    }

    @Test
    void anotherOrderIsDistinguishedFromOtherContent() {
        RecordedBytes original = RecordedBytes.of(bytes("a1b4"), 0);

        assertTrue(original.hasSameBytesInAnyOrder(RecordedBytes.of(bytes("b4a1"), 0)));
        assertFalse(original.hasSameBytesInAnyOrder(RecordedBytes.of(bytes("a2b3"), 0)));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
