// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

final class PageCursorTest {
    @Test
    void theTextNeverChanges() {
        assertEquals("-eje7AH_AA", PageCursor.encode("t upwards", new byte[] {1, -1, 0}));
    }

    @Test
    void theLongestPositionPassesAndALongerOneIsRefused() {
        assertArrayEquals(new byte[1_024], PageCursor.decode("t", PageCursor.encode("t", new byte[1_024])));
        assertThrows(
                IllegalArgumentException.class, () -> PageCursor.decode("t", PageCursor.encode("t", new byte[1_025])));
    }

    static Stream<byte[]> texts() {
        String valid = PageCursor.encode("t", new byte[] {1, 2, 3});
        return Stream.of(valid, valid + "==", valid.substring(1), valid + "A", "", "A", "../%00", "\u00e9")
                .map(text -> text.getBytes(UTF_8));
    }

    @MethodSource("texts")
    @FuzzTest(maxDuration = "1m")
    void aTextIsTheCursorOfItsPositionOrIsRefused(byte[] bytes) {
        String text = new String(bytes, UTF_8);
        byte[] position;
        try {
            position = PageCursor.decode("t", text);
        } catch (IllegalArgumentException refused) {
            assertEquals("the cursor does not come from a page of this scan", refused.getMessage());
            return;
        }
        assertEquals(text, PageCursor.encode("t", position));
    }
}
