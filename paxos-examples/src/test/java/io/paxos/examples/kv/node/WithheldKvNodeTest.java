// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.node;

import static io.paxos.examples.kv.node.InProcessKvNode.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.ReadLevel;
import io.paxos.examples.kv.KvCluster;
import io.paxos.examples.kv.RespSocket;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.transport.InProcessNetwork;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The Redis port of a node whose state the others contradict. */
@Tag("slow")
@Timeout(120)
class WithheldKvNodeTest {
    /** {@code SET k 700}, as the log holds it. */
    private static final byte[] WRONG_WRITE = HexFormat.of().parseHex("01020002" + "000000016b" + "00000003373030");

    private final InProcessNetwork network = new InProcessNetwork();

    @TempDir
    Path home;

    private InProcessKvNode start(int id) throws IOException {
        Duration timeout = id == 3 ? Duration.ofSeconds(3) : TIMEOUT; // ONCE tries until its timeout.
        return new InProcessKvNode(home, id, 3, network.transport(new NodeId(id)), timeout);
    }

    @Test
    void noCommandGetsAnAnswerFromTheWrongState() throws Exception {
        try (var first = start(1);
                var second = start(2);
                var wrong = start(3);
                RespSocket local = wrong.connect()) {
            List.of(first, second, wrong).forEach(each -> each.node.awaitReady(TIMEOUT));
            assertEquals("+OK", local.ask("READONLY"));
            var entry = new Entry(Position.FIRST, 0, SessionId.NONE, WRONG_WRITE);
            wrong.node.read(ReadLevel.LOCAL, () -> wrong.machine.apply(entry)).join();

            assertEquals("+OK", first.ask("SET other 1")); // Another result would stop the node instead.
            KvCluster.await(
                    "the finding",
                    () -> wrong.node.health().reasons().toString().contains("answers nothing"));

            for (String command : List.of("GET k", "MGET k", "STRLEN k", "DBSIZE", "SCAN 0", "INCR k")) {
                assertRefused(wrong.ask(command));
                assertRefused(local.ask(command));
            }
            assertTrue(wrong.ask("ONCE me 1 INCR k").startsWith("-UNKNOWN "));
            assertEquals("$1 1", second.ask("GET other"));
        }
    }

    private static void assertRefused(String reply) {
        assertTrue(reply.startsWith("-TRYAGAIN ") && reply.contains("so it answers nothing"), reply);
    }
}
