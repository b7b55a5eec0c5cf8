// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.operator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

class LayoutRequestFuzzTest {
    static Stream<byte[]> requests() {
        return Stream.of(
                        "add n7 10.0.0.7:7101 ZONE b%22 WAIT 5",
                        "drain n2 FORCE CHECK",
                        "replace n3 n8 [::1]:1",
                        "move 7 n4,n5,n1",
                        "split 7 AT 9000 CHECK",
                        "split TO 64",
                        "split 7 CANCEL",
                        "resolve 7 3 FORCE",
                        "restore ALL /a%20b/%00",
                        "snapshot 99999999999 STALE",
                        "restore 1 /%")
                .map(text -> text.getBytes(UTF_8));
    }

    @MethodSource("requests")
    @FuzzTest(maxDuration = "1m")
    void requestIsReadOrRefused(byte[] bytes) {
        List<String> words = List.of(new String(bytes, UTF_8).split(" ", -1));
        check(() -> LayoutRequest.parseHost(words));
        check(() -> LayoutRequest.parseGroup(words));
        check(() -> LayoutRequest.parseTransaction(words));
    }

    private static void check(Supplier<LayoutRequest> parser) {
        try {
            String logged = parser.get().goal().toString();
            assertEquals(1, logged.lines().count(), logged);
        } catch (IllegalArgumentException refused) {
            assertFalse(refused instanceof NumberFormatException, refused::toString);
        }
    }
}
