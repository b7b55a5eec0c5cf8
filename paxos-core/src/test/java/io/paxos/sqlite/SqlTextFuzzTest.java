// SPDX-License-Identifier: Apache-2.0
package io.paxos.sqlite;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/** Fuzzes the splitting of scripts. In {@code mvn verify}, Jazzer runs only the seeds. */
class SqlTextFuzzTest {

    static Stream<byte[]> scripts() {
        return Stream.of(
                        "",
                        "SELECT ';' -- ;\n; /* ; */ SELECT [;], \"$1\\\"",
                        "CREATE TRIGGER t AFTER DELETE ON a BEGIN SELECT CASE 1 WHEN 1 THEN 2 END; END; DROP TABLE a",
                        "CREATE TRIGGER t; 'open; /* open")
                .map(script -> script.getBytes(UTF_8));
    }

    @MethodSource("scripts")
    @FuzzTest(maxDuration = "1m")
    void statementsArePartsOfTheScriptInItsOrder(byte[] bytes) {
        String script = new String(bytes, UTF_8);
        int end = 0;
        for (SqlText statement : SqlText.split(script)) {
            int start = script.indexOf(statement.text(), end);
            assertTrue(start >= 0 && !statement.text().isEmpty(), statement::text);
            assertEquals(statement.text().length(), statement.keywords().length());
            end = start + statement.text().length();
        }
    }
}
