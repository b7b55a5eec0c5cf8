// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.report;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

class FailedCommandTextFuzzTest {
    static Stream<byte[]> commands() {
        return Stream.of("", "\"", "\\", "a\\x4", "\\xzz\"", "\\x41", "ä\0\n\u007f", "a\ncommand: \"b\"")
                .map(text -> text.getBytes(UTF_8));
    }

    @MethodSource("commands")
    @FuzzTest(maxDuration = "1m")
    void aWholeLineYieldsItsBytesAndACutOneYieldsNone(byte[] command) {
        String line = FailedCommandText.lineOf(command, command.length);
        assertTrue(line.chars().allMatch(each -> each >= ' ' && each <= '~'), line);
        assertArrayEquals(command, FailedCommandText.commandsIn(line).get(0));
        if (command.length > 0) {
            assertEquals(
                    List.of(), FailedCommandText.commandsIn(FailedCommandText.lineOf(command, command.length - 1)));
        }
    }

    @MethodSource("commands")
    @FuzzTest(maxDuration = "1m")
    void anyLineIsReadOrRefused(byte[] bytes) {
        try {
            FailedCommandText.commandsIn("command: \"" + new String(bytes, UTF_8))
                    .forEach(command -> assertTrue(command.length < bytes.length));
        } catch (IllegalArgumentException refused) {
            assertTrue(refused.getMessage().contains("hexadecimal"), refused::toString);
        }
    }
}
