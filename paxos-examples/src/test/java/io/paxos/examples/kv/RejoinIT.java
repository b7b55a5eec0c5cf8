// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server process loses its data directory while clients increment counters (S18). */
@Tag("slow")
class RejoinIT {

    private static final int LOST = 2;

    @TempDir
    Path home;

    @Test
    void aNodeWhoseDirectoryWasLostIsRefusedAndFollowsWhenToldToAndNothingIsLost() throws IOException {
        try (KvCluster cluster = KvCluster.start(home, List.of(), 2);
                CountingClients clients = CountingClients.start(cluster, "RejoinIT")) {
            clients.awaitProgress();
            cluster.kill(LOST);
            cluster.wipe(LOST);
            clients.awaitProgress();

            cluster.start(LOST);
            KvCluster.await(
                    "log line for the refusal",
                    () -> cluster.logText(LOST).contains("this directory was wiped or replaced: n"));
            assertEquals("no", cluster.info(LOST, "ready"));
            cluster.kill(LOST);

            cluster.start(LOST, List.of("--join"));
            cluster.awaitReady(LOST);
            assertEquals("follower_without_vote", cluster.info(LOST, "role"));
            clients.awaitProgress();
            cluster.kill(LOST);

            cluster.start(LOST);
            cluster.awaitReady(LOST);
            assertEquals("follower_without_vote", cluster.info(LOST, "role"), "the role is persistent");
            assertTrue(cluster.isAlive(LOST));
            clients.awaitProgress();
            clients.stopAndCheck();
        }
    }
}
