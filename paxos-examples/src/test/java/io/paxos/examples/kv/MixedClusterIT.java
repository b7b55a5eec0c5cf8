// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.transport.netty.admin.HttpAnswer;
import io.paxos.transport.netty.client.PaxosClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades a cluster of the last release node by node under load, after a rollback before the last node. */
@Tag("upgrade")
class MixedClusterIT {

    @TempDir
    Path home;

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void aRollingUpgradeAndItsRollbackLoseNothing() throws IOException {
        try (KvCluster cluster = new KvCluster(home)) {
            IntConsumer startCurrent = node -> cluster.embed(
                    node,
                    Stream.concat(options(node).stream(), Stream.of(KvCluster.NO_EARLY_SNAPSHOTS))
                            .toList());
            IntConsumer startReleased = node -> cluster.embedReleased(node, options(node));
            IntStream.range(0, KvCluster.NODES).forEach(startReleased);
            IntStream.range(0, KvCluster.NODES).forEach(cluster::awaitReady);
            try (CountingClients clients = CountingClients.start(cluster, "MixedClusterIT")) {
                clients.awaitProgress();
                ObjIntConsumer<IntConsumer> replaceFirst = (start, nodes) -> IntStream.range(0, nodes)
                        .forEach(node -> replace(cluster, clients, node, start, hasStore(node)));
                replaceFirst.accept(startCurrent, KvCluster.NODES - 1);
                changeMembersAndBack(cluster, clients);
                replaceFirst.accept(startReleased, KvCluster.NODES - 1);
                replaceFirst.accept(startCurrent, KvCluster.NODES);
                clients.stopAndCheck();
            }
        }
    }

    /** The rise needs the report of the released member, which then applies it and keeps it in its snapshot. */
    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void theAgreedReleaseRisesInAMixedClusterAndSurvivesARollback() {
        String automatic = "--automatic-release-max=2";
        int[] adminPorts = KvCluster.freePorts(2);
        try (KvCluster cluster = new KvCluster(home)) {
            cluster.embed(0, List.of(automatic, "--admin-port=" + adminPorts[0]));
            cluster.embed(1, List.of(automatic));
            cluster.embedReleased(2, List.of(automatic, "--admin-port=" + adminPorts[1]));
            IntStream.range(0, KvCluster.NODES).forEach(cluster::awaitReady);
            IntStream.of(adminPorts).forEach(MixedClusterIT::awaitRise);

            String snapshotSlot = takeSnapshot(cluster, 0);
            cluster.stop(0);
            cluster.embedReleased(0, List.of("--admin-port=" + adminPorts[0]));

            cluster.awaitReady(0);
            assertEquals(snapshotSlot, cluster.info(0, "snapshot_slot"));
            awaitRise(adminPorts[0]);
        }
    }

    private static void awaitRise(int adminPort) {
        KvCluster.await(
                "the rise", () -> HttpAnswer.get(adminPort, "/info").body().contains("agreed_release:2"));
    }

    /** Node n2 keeps its keys in a store. Each version then opens the store of the other. */
    private static boolean hasStore(int node) {
        return node == 1;
    }

    private static List<String> options(int node) {
        return hasStore(node) ? List.of("--store=disk") : List.of();
    }

    /** While the second node is down, the only quorum consists of one node of each version. */
    private static void replace(
            KvCluster cluster, CountingClients clients, int node, IntConsumer start, boolean hasStore) {
        String snapshotSlot = takeSnapshot(cluster, node);
        clients.awaitProgress();
        cluster.stop(node);
        clients.awaitProgress();
        start.accept(node);
        cluster.awaitReady(node);
        clients.awaitProgress();
        if (hasStore) { // A node with a store deletes its snapshots at a start.
            long flushedSlot = Long.parseLong(cluster.info(node, "flushed_slot"));
            assertTrue(flushedSlot >= Long.parseLong(snapshotSlot), () -> cluster.logText(node));
        } else {
            assertEquals(snapshotSlot, cluster.info(node, "snapshot_slot"), () -> cluster.logText(node));
        }
        assertEquals("0", cluster.info(node, "damaged_places"), () -> cluster.logText(node));
    }

    /**
     * Only n3 runs the released program. Each version leads one change. In between, every write needs the votes of both
     * versions. The rollback later shows that the release reads the records of these changes.
     */
    private static void changeMembersAndBack(KvCluster cluster, CountingClients clients) {
        cluster.makeLeader(0);
        cluster.member(2, "demote n2").assertSucceeded();
        awaitVoters(cluster, "[n1, n3]");
        clients.awaitProgress();
        cluster.makeLeader(2);
        cluster.member(0, "promote n2").assertSucceeded();
        awaitVoters(cluster, "[n1, n2, n3]");
        clients.awaitProgress();
    }

    private static void awaitVoters(KvCluster cluster, String voters) {
        KvCluster.await(
                "voters " + voters + " on every node",
                () -> IntStream.range(0, KvCluster.NODES)
                        .allMatch(node -> cluster.info(node, "voters").equals(voters)));
    }

    private static String takeSnapshot(KvCluster cluster, int node) {
        String previous = cluster.info(node, "snapshot_slot");
        try (KvClient client = new KvClient()) {
            client.callUntilAnswered(cluster.port(node), "SET snapshot-of " + node);
            client.callUntilAnswered(cluster.port(node), "BGSAVE");
        }
        KvCluster.await(
                "new snapshot", () -> !cluster.info(node, "snapshot_slot").equals(previous));
        return cluster.info(node, "snapshot_slot");
    }

    /** The tool for the log is a {@link PaxosClient}. The others use the Redis port and the node's directory. */
    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void theToolsOfTheReleaseOperateThisBuild() throws IOException {
        Path copy = home.resolve("copy.txt");
        Path backup = home.resolve("n1.backup");
        try (KvCluster cluster = new KvCluster(home);
                KvClient client = new KvClient()) {
            String server = "--server=127.0.0.1:" + cluster.port(0);
            String remote = "127.0.0.1:" + cluster.remotePort(0);
            cluster.embed(0, List.of("--client-port=" + cluster.remotePort(0), "--log-reads"));
            IntStream.range(1, KvCluster.NODES).forEach(node -> cluster.embed(node, List.of()));
            IntStream.range(0, KvCluster.NODES).forEach(cluster::awaitReady);
            client.callUntilAnswered(cluster.port(0), "SET written-by this-build");

            runTool("log", "copy", "--servers=" + remote, "--hold=copy", copy.toString());
            runTool("member", "demote", "n2", server);
            runTool("backup", "--data=" + home.resolve("n1"), "--to=" + backup, server);

            assertTrue(Files.readString(copy, StandardCharsets.ISO_8859_1).contains("written-by"));
            awaitVoters(cluster, "[n1, n3]");
            CommandRun.of("backup", "verify", backup.toString()).assertSucceeded();
        }
    }

    private static void runTool(String... arguments) throws IOException {
        List<String> command = KvCluster.java(CurrentServer.SHORT_RUN, ReleasedServer.program(), List.of(arguments));
        Tools.must(command.toArray(String[]::new));
    }
}
