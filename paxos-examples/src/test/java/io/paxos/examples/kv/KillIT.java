// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.build.Effort;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills each node with SIGKILL, and then all nodes together, while clients increment counters. No acknowledged write
 * may be lost, and no write may take effect twice.
 */
class KillIT {

    @TempDir
    Path home;

    @Test
    void everyAcknowledgedIncrementSurvivesAndNoneTakesEffectTwice() {
        try (KvCluster cluster = KvCluster.start(home);
                CountingClients clients = CountingClients.start(cluster, "KillIT")) {
            killInRotation(cluster, clients);
            killAll(cluster);
            clients.awaitProgress();
            clients.stopAndCheck();
        }
    }

    private static void killInRotation(KvCluster cluster, CountingClients clients) {
        clients.awaitProgress();
        // Each round kills every node once: a follower, the leader, and the remaining node.
        for (int round = 0; round < Effort.of(1, 3); round++) {
            int leader = cluster.awaitLeader();
            for (int offset : new int[] {1, 0, 2}) {
                killAndRestart(cluster, clients, (leader + offset) % KvCluster.NODES);
            }
        }
    }

    private static void killAndRestart(KvCluster cluster, CountingClients clients, int node) {
        cluster.kill(node);
        clients.awaitProgress();
        cluster.start(node);
        cluster.awaitReady(node);
        clients.awaitProgress();
    }

    private static void killAll(KvCluster cluster) {
        for (int node = 0; node < KvCluster.NODES; node++) {
            cluster.kill(node);
        }
        for (int node = 0; node < KvCluster.NODES; node++) {
            cluster.start(node);
        }
        for (int node = 0; node < KvCluster.NODES; node++) {
            cluster.awaitReady(node);
        }
    }
}
