// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.NodeId;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LayoutRequestTest {
    @Test
    void aPathAndAZoneSurviveAsOneWord() {
        String path = Path.of("my 'backups' + 100% \u00e4").toAbsolutePath().toString();
        String word = LayoutRequest.encode(path);
        assertTrue(word.matches("[\\w%/.*-]+"), word);
        assertEquals(
                new LayoutGoal.RestoreGroups(OptionalInt.empty(), Path.of(path), false),
                LayoutRequest.parseGroup(List.of("restore", "all", word)).goal());
        assertEquals(
                new LayoutGoal.AddHost(new NodeId(7), "a:1", "\"b+", false),
                LayoutRequest.parseHost(List.of("add", "n7", "a:1", "zone", LayoutRequest.encode("\"b+")))
                        .goal());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            HOST add n7                    | the address of n7 is missing
            HOST add n7 a:1 ZONE a%20b     | zone: use 1 to 64 printable ASCII characters, without spaces
            HOST drain n2 n3               | 'n3' is none of WAIT, CHECK
            HOST replace n3 n3 a:1 | n3 cannot succeed itself; name it once, and change its address with host add
            HOST remove n3                 | 'remove' is none of LIST, ADD, DRAIN, REPLACE
            GROUP move 0 n1                | the group '0' is not an integer in 1..1000000
            GROUP split to 0               | the number of groups '0' is not an integer in 1..16384
            GROUP split 1 at 16384         | the hash slot '16384' is not an integer in 1..16383
            GROUP split 1 at 5 cancel      | 'cancel' is none of WAIT, CHECK
            GROUP restore 1 backups        | 'backups' is not an absolute path
            GROUP restore 1 /100%          | '/100%' has an invalid escape; write % as %25
            """)
    void aMistakeIsNamed(String request, String message) {
        List<String> words = List.of(request.split(" "));
        Function<List<String>, LayoutRequest> parser =
                words.get(0).equals("HOST") ? LayoutRequest::parseHost : LayoutRequest::parseGroup;
        assertEquals(
                message,
                assertThrows(IllegalArgumentException.class, () -> parser.apply(words.subList(1, words.size())))
                        .getMessage());
    }
}
