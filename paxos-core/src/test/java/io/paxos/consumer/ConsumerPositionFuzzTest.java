// SPDX-License-Identifier: Apache-2.0
package io.paxos.consumer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.internal.facade.LogMark;
import io.paxos.internal.model.Slots;
import io.paxos.model.FoundingId;
import io.paxos.model.Position;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

final class ConsumerPositionFuzzTest {
    private static final String LOG = "0000000000000001fffffffffffffffe";

    static Stream<byte[]> texts() {
        return Stream.of(
                        "",
                        "@",
                        "42:0",
                        "0:0@" + LOG,
                        "042:7@" + LOG,
                        "3:1079580380@" + LOG,
                        "1:2147483647@" + LOG,
                        Slots.MAX + ":1073741825@" + LOG,
                        "1:0@" + "0".repeat(32),
                        "1:0@" + LOG + "@")
                .map(text -> text.getBytes(UTF_8));
    }

    @MethodSource("texts")
    @FuzzTest(maxDuration = "1m")
    void aTextIsParsedOrRefusedWithAReason(byte[] bytes) {
        ConsumerPosition position;
        try {
            position = ConsumerPosition.parse(new String(bytes, UTF_8));
        } catch (IllegalArgumentException refused) {
            assertTrue(refused.getMessage().matches("(?s)(consumer position|position|founding id|slot).*"));
            return;
        }
        assertEquals(position, ConsumerPosition.parse(position.toString()));
        assertEquals(position.next(), LogMark.decode(position.next()).encode());
    }

    @Test
    void theTextFormatIsFixed() {
        FoundingId log = new FoundingId(1, -2);

        assertEquals("42:7@" + LOG, new ConsumerPosition(log, new Position(42, 7)).toString());
        assertEquals(new ConsumerPosition(log, new Position(42, 7)), ConsumerPosition.parse("42:7@" + LOG));
        String longest = new ConsumerPosition(log, new Position(Slots.MAX, Integer.MAX_VALUE)).toString();
        assertTrue(longest.length() <= 64, longest);
        assertThrows(IllegalArgumentException.class, () -> new ConsumerPosition(FoundingId.NONE, Position.FIRST));
    }
}
