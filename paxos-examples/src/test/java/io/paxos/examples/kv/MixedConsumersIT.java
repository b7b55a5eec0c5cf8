// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.PaxosNode;
import io.paxos.StateMachine;
import io.paxos.consumer.ConsumerPosition;
import io.paxos.internal.facade.LogMark;
import io.paxos.testing.TestCluster;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A consumer of the last release and one of this build take turns, and share their stored position. */
@Tag("upgrade")
@Timeout(300)
class MixedConsumersIT {
    @TempDir
    Path home;

    @Test
    void eachContinuesExactlyWhereTheOtherHasStopped() throws Exception {
        Method released = ReleasedServer.link(NoteConsumer.class).getDeclaredMethod("catchUp", int.class, Path.class);
        released.setAccessible(true);
        Path position = home.resolve("position");
        try (var cluster = TestCluster.builder(() -> StateMachine.NONE)
                        .voters(1)
                        .configure(builder -> builder.logRetainedBytes(1 << 20))
                        .start();
                var endpoint = NettyClientEndpoint.on("127.0.0.1", 0)
                        .gateway(cluster.leader().clients())
                        .logReads(true)
                        .start()) {
            int port = endpoint.localAddress().getPort();
            for (int round = 1; round <= 2; round++) {
                assertEquals(write(cluster.leader(), "old " + round), released.invoke(null, port, position));
                assertFalse(hasChecksum(position));

                assertEquals(write(cluster.leader(), "new " + round), NoteConsumer.catchUp(port, position));
                assertTrue(hasChecksum(position));
                assertEquals(List.of(), released.invoke(null, port, position));
            }
            assertEquals(List.of(), NoteConsumer.catchUp(port, position));
        }
    }

    private static List<String> write(PaxosNode node, String prefix) {
        List<String> notes = List.of(prefix + "a", prefix + "b", prefix + "c");
        notes.forEach(note -> node.submitAndWait(note.getBytes(UTF_8), Duration.ofSeconds(30)));
        return notes;
    }

    private static boolean hasChecksum(Path file) throws Exception {
        var stored = ConsumerPosition.parse(Files.readString(file));
        return LogMark.decode(stored.next()).checksum() != 0;
    }
}
