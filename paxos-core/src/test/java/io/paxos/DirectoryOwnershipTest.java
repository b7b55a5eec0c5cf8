// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.transport.InProcessNetwork;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A running node checks its directory even while it writes nothing. */
final class DirectoryOwnershipTest {

    @Test
    void idleNodeRestoresItsLockFileAndStopsWithoutItsIdentity(@TempDir Path directory) throws Exception {
        try (PaxosNode node = PaxosNode.builder()
                .cluster("c")
                .node("n1")
                .voters("n1")
                .directory(directory)
                .formatIfEmpty(true)
                .transport(new InProcessNetwork().transport(new NodeId(1)))
                .stateMachine(Entry::command)
                .start()) {
            node.awaitReady(Duration.ofSeconds(30));
            Files.delete(directory.resolve("lock"));
            eventually("the lock file is back", () -> Files.exists(directory.resolve("lock")));
            assertTrue(node.health().isLive());

            Files.delete(directory.resolve("identity"));
            eventually("the node stops", () -> !node.health().isLive());
            assertTrue(
                    node.health().toString().contains("its identity file was deleted or replaced"),
                    node.health()::toString);
        }
    }
}
