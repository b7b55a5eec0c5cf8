// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** Checks a classification of messages against a table, which must name every message exactly once. */
public final class MessageTable {

    private MessageTable() {}

    /** The lines of the table have the form {@code answer: Message Message}. An answer may have several lines. */
    public static void assertClassified(Function<Message, String> classification, String table) {
        Map<String, String> expected = new TreeMap<>();
        table.lines().map(line -> line.split(": ", 2)).forEach(row -> {
            for (String name : row[1].split(" ", -1)) {
                assertNull(expected.put(name, row[0]), name + " is listed twice");
            }
        });
        for (Class<?> type : Message.class.getPermittedSubclasses()) {
            Message sample = SampleFrames.messages().stream()
                    .filter(type::isInstance)
                    .findFirst()
                    .orElseThrow();
            assertEquals(expected.remove(type.getSimpleName()), classification.apply(sample), type.getSimpleName());
        }
        assertEquals(Map.of(), expected, "these messages do not exist");
    }
}
