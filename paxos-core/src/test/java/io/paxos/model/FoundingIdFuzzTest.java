// SPDX-License-Identifier: Apache-2.0
package io.paxos.model;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

final class FoundingIdFuzzTest {

    static Stream<byte[]> texts() {
        return Stream.of("", "none", "0".repeat(32), "-1".repeat(16), "F0e1".repeat(8))
                .map(text -> text.getBytes(UTF_8));
    }

    @MethodSource("texts")
    @FuzzTest(maxDuration = "1m")
    void anIdIsPrintedAsItWasParsedOrRefused(byte[] bytes) {
        String text = new String(bytes, UTF_8);
        try {
            FoundingId id = FoundingId.parse(text);
            assertEquals(text.toLowerCase(Locale.ROOT), id.isNone() ? "0".repeat(32) : id.toString());
        } catch (IllegalArgumentException refused) {
            assertTrue(refused.getMessage().endsWith("is not 32 hexadecimal digits"));
        }
    }
}
