// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/** Fuzzes the content of an argument file. In {@code mvn verify}, Jazzer runs only the seeds. */
class ArgumentTextFuzzTest {

    static Stream<byte[]> files() {
        return Stream.of("\ufeff--id n1 # x\r\n--data=\"a \\\" b\" \\\n c#d", "'", "\\", "\"\\", "'' a\\ b")
                .map(text -> text.getBytes(StandardCharsets.UTF_8));
    }

    @MethodSource("files")
    @FuzzTest(maxDuration = "1m")
    void fileIsReadOrRefusedWithItsLine(byte[] content) {
        List<String> words;
        try {
            words = ArgumentText.wordsOf(content);
        } catch (IllegalArgumentException refused) {
            assertTrue(refused.getMessage().startsWith("line "), refused::toString);
            return;
        }
        String quoted = words.stream()
                .map(word -> '"' + word.replace("\\", "\\\\").replace("\"", "\\\"") + '"')
                .collect(Collectors.joining(" "));
        assertEquals(words, ArgumentText.wordsOf(quoted.getBytes(StandardCharsets.UTF_8)));
    }
}
