// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.examples.kv.KvClient.Outcome;
import io.paxos.transport.netty.admin.HttpAnswer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The leader's real file system fills up (hazard S13). Skipped, with a printed reason, where loop mounts do not
 * work.
 */
class FullDiskIT {

    /** A log segment has 64 MiB. The journal allocates the next segment when the current one is half full. */
    private static final long DISK_BYTES = 256L << 20;

    private static final long LEFT_BYTES = 70L << 20;
    private static final int VALUE_BYTES = 512 << 10;
    private static final int VALUES_MAX = 100;

    @TempDir
    Path home;

    private final List<LoopDisk> disks = new ArrayList<>();
    private final int[] adminPorts = KvCluster.freePorts(KvCluster.NODES);

    @Test
    void theLeaderHandsOverBeforeItsDiskIsFullAndComesBackWhenThereIsSpace() {
        try {
            for (int node = 0; node < KvCluster.NODES; node++) {
                disks.add(LoopDisk.mountOrSkip("FullDiskIT", home.resolve(id(node)), DISK_BYTES));
            }
            try (KvCluster cluster = new KvCluster(home)) {
                for (int node = 0; node < KvCluster.NODES; node++) {
                    cluster.start(node, List.of("--admin-port=" + adminPorts[node]));
                }
                IntStream.range(0, KvCluster.NODES).forEach(cluster::awaitReady);
                try (CountingClients clients = CountingClients.start(cluster, "FullDiskIT")) {
                    clients.awaitProgress();
                    fillTheLeadersDisk(cluster, clients);
                }
            }
        } finally {
            disks.forEach(LoopDisk::close);
        }
    }

    private static String id(int node) {
        return "n" + (node + 1);
    }

    private void fillTheLeadersDisk(KvCluster cluster, CountingClients clients) {
        int leader = cluster.awaitLeader();
        disks.get(leader).fillButFor(LEFT_BYTES);
        writeUntilAnotherLeads(cluster, leader);
        String votes = cluster.info(leader, "highest_vote_slot");
        clients.awaitProgress();
        clients.awaitProgress();

        assertTrue(cluster.isAlive(leader), () -> cluster.logText(leader));
        assertEquals(votes, cluster.info(leader, "highest_vote_slot"));
        assertEquals("no", cluster.info(leader, "ready"));
        assertTrue(HttpAnswer.get(adminPorts[leader], "/ready").is(503, "disk full"));
        assertEquals(200, HttpAnswer.get(adminPorts[leader], "/live").code());
        String error = ".* ERROR " + id(leader) + ": disk full: journal directory "
                + home.resolve(id(leader)) + ": cannot reserve space or files for the log: "
                + "No space left on device\\. This node does not vote until the disk has free space";
        List<String> said = cluster.logText(leader)
                .lines()
                .filter(line -> line.contains("disk full"))
                .toList();
        assertTrue(said.stream().anyMatch(line -> line.matches(error)), said::toString);
        String handedOver = id(leader) + ": transfers leadership and takes no commands";
        assertTrue(cluster.logText(leader).contains(handedOver), () -> cluster.logText(leader));

        cluster.kill(leader);
        clients.awaitProgress();
        disks.get(leader).free();
        cluster.start(leader);
        cluster.awaitReady(leader);
        KvCluster.await("healthy node", () -> cluster.info(leader, "reasons").isEmpty());
        clients.awaitProgress();
        clients.stopAndCheck();
    }

    private static void writeUntilAnotherLeads(KvCluster cluster, int leader) {
        String value = "x".repeat(VALUE_BYTES);
        int written = 0;
        try (KvClient client = new KvClient()) {
            while (written < VALUES_MAX && !cluster.logText(leader).contains("disk full")) {
                KvClient.Answer answer =
                        client.set(cluster.port((leader + 1) % KvCluster.NODES), "big-" + written % 4, value);
                assertTrue(answer.outcome() != Outcome.UNKNOWN, answer::toString);
                written++;
            }
        }
        System.out.println("FullDiskIT: after " + written + " values of " + VALUE_BYTES + " bytes the disk is full");
        KvCluster.await("another leader", () -> {
            int now = cluster.awaitLeader();
            return now != leader && cluster.info(now, "ready").equals("yes");
        });
    }
}
