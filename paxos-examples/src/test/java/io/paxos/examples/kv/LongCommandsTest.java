// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.examples.kv.node.InProcessKvNode;
import io.paxos.examples.kv.store.CorruptCommandException;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvCommand.Operation;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands with more arguments than an encoded command can have. */
@Timeout(120)
class LongCommandsTest {
    private static final int KEYS = 1_100;

    @TempDir
    Path home;

    /** Repeats the pattern for each key, with its number in place of {@code #}. */
    private static String each(String pattern) {
        return IntStream.range(0, KEYS)
                .mapToObj(key -> pattern.replace("#", String.valueOf(1_000 + key)))
                .collect(Collectors.joining(" "));
    }

    /** Checks an empty server. The function sends commands on a new connection. */
    static void assertAnswersLikeShortCommands(Function<String[], String> server) {
        String keys = each("k#");
        String values = "*" + KEYS + " " + each("$4 #");
        assertEquals("+OK | :1101 | " + values + " | :1100 | :0", server.apply(new String[] {
            "MSET " + each("k# #"), "EXISTS k1000 " + keys, "MGET " + keys, "DEL k2099 " + keys, "DBSIZE"
        }));
        assertEquals(
                "+OK | +OK | *5 +OK :1001 " + values.replaceFirst("1000", "1001") + " :1100 +PONG",
                server.apply(new String[] {
                            "WATCH " + keys,
                            "MULTI",
                            "MSET " + each("k# #"),
                            "INCR k1000",
                            "MGET " + keys,
                            "UNLINK " + keys,
                            "PING",
                            "EXEC"
                        })
                        .replace("+QUEUED | ", ""));
        assertEquals(
                "+OK | +OK | +OK | +QUEUED | *-1",
                server.apply(new String[] {"WATCH " + keys, "SET k2099 changed", "MULTI", "DEL " + keys, "EXEC"}));
    }

    @Test
    void oneLogAnswersThemLikeShortOnes() throws Exception {
        try (InProcessKvNode node = InProcessKvNode.single(home)) {
            assertAnswersLikeShortCommands(node::ask);

            String once = "ONCE me 1 DEL " + each("k#");
            assertEquals(":1 | :1", node.ask(once, once));
            assertTrue(node.ask("MSETNX " + each("k# v")).startsWith("-ERR too many arguments: MSETNX takes at most"));
            assertEquals("+OK", node.ask("SET large " + "v".repeat(3_900)));
            assertTrue(node.ask("MGET " + each("large")).startsWith("-ERR reply is too large"));
        }
    }

    /** Older members would skip such a command, so the log must never hold one. */
    @Test
    void theEncodedFormKeepsItsLimit() {
        var command = new KvCommand(Operation.DEL, Collections.nCopies(1_025, new byte[0]));
        byte[] undivided =
                ByteBuffer.allocate(4 + 4 * 1_025).put(new byte[] {1, 5, 4, 1}).array();

        assertThrows(IllegalStateException.class, command::encode);
        assertThrows(CorruptCommandException.class, () -> KvCommand.decode(undivided));
    }
}
