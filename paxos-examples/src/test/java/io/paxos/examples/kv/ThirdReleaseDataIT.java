// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static io.paxos.examples.kv.ThirdReleaseData.DISK;
import static io.paxos.examples.kv.ThirdReleaseData.GROUPS;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.ClusterLayout;
import io.paxos.GroupLayout;
import io.paxos.examples.kv.cluster.HostBackend;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.Ports;
import io.paxos.transport.netty.admin.HttpAnswer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Starts this build on the stores, groups, holds and backups of the third release. Both clusters were killed. */
@Tag("slow")
@Timeout(300)
class ThirdReleaseDataIT {

    private static final Path ARCHIVES = Path.of("src", "test", "resources", "compatibility");
    private static final List<String> HOLD = List.of("audit-1");

    @TempDir
    Path home;

    @Test
    void everyNodeOpensItsStoreAndTheLogCopyContinues() throws Exception {
        Archives.extract(ARCHIVES.resolve("ed6c8c23-disk.zip"), home);
        try (Ports.Range ports = Ports.reserve(1901, 3);
                KvCluster cluster = new KvCluster(home).withMemberPorts(ports)) {
            int[] adminPorts = KvCluster.freePorts(3);
            IntStream.range(0, 3)
                    .forEach(node -> embed(cluster, node, "--store=disk", "--admin-port=" + adminPorts[node]));
            for (int node = 0; node < 3; node++) {
                cluster.awaitReady(node);
                DISK.assertStateOfCluster(cluster.port(node));
                assertEquals(1_264 + 4, keyCount(cluster.port(node)));
                // A node that had replaced its store from a peer would have lost the start of its log.
                assertEquals("0", cluster.info(node, "floor_slot"));
                assertEquals("0", cluster.info(node, "damaged_places"));
                assertEquals("[n1, n2, n3]", cluster.info(node, "voters"));
                int adminPort = adminPorts[node];
                KvCluster.await(
                        "the hold", () -> HttpAnswer.get(adminPort, "/metrics").is(200, "reader=\"audit-1\""));
            }
            DISK.assertSessionsContinue(cluster.port(1));

            List<String> copied = continueCopy(cluster, DISK, "");
            assertBegins(copied, 1_321, "aa520aefd26d2b0d21cb612f0d0b3f1d253e00778c8e407a4ac3c7df00337a9c");
            String tail = log(cluster, "tail --count " + copied.size()).assertSucceeded();
            assertEquals(copied, tail.lines().toList());
        }
    }

    @Test
    void theDirectoryOfAKilledNodeIsRestoredWithItsStore() throws Exception {
        int port = Ports.free();
        KvServer server = restore("n3", port);
        try (server) {
            DISK.assertStateOfCluster(port);
            assertEquals(1_264 + 4, keyCount(port));
            DISK.assertSessionsContinue(port);
        }
    }

    @Test
    void theBackupOfAStoreIsRestored() throws Exception {
        int port = Ports.free();
        KvServer server = restore("n1.backup", port);
        try (server) {
            DISK.assertBackupContinues(port);
            assertEquals(1_261, keyCount(port));
        }
    }

    @Test
    void everyHostOpensItsGroupsAndTheLogCopyContinues() throws Exception {
        Archives.extract(ARCHIVES.resolve("ed6c8c23-groups.zip"), home);
        try (Ports.Range ports = Ports.reserve(1861, 4);
                KvCluster cluster = new KvCluster(home).withMemberPorts(ports)) {
            IntStream.range(0, 3).forEach(node -> embed(cluster, node, "--groups=4"));
            embed(cluster, 3, "--groups=4", "--join", "--advertise=" + cluster.memberAddress(3));
            new GroupOperator(cluster, home).await("status @1,@2,@3,@4", 0);
            assertPlacement(cluster);
            for (ThirdReleaseData group : GROUPS) {
                List<NodeId> voters = layoutOf(cluster, group.group()).voters();
                assertEquals(3, voters.size());
                for (NodeId voter : voters) {
                    group.assertStateOfCluster(cluster.port(voter.number() - 1));
                }
                group.assertSessionsContinue(cluster.port(voters.get(0).number() - 1));
            }
            KvCluster.await(
                    "a count of all keys",
                    () -> IntStream.range(0, 4)
                                    .map(node -> keyCount(cluster.port(node)))
                                    .sum()
                            == 1_264 + 4);

            List<String> copied = continueCopy(cluster, GROUPS.get(3), " --group 4");
            assertBegins(copied, 426, "2a6031b569187a2766850f100ff7bc0d48be1780da0a23c7176bf5289e127f94");
        }
    }

    @Test
    void theBackupsOfAllGroupsAreRestored() throws Exception {
        Archives.extract(ARCHIVES.resolve("ed6c8c23-groups.zip"), home);
        int port = Ports.free();
        KvServer server = RestoreTarget.start(home, port, "--groups=4", "--replicas=1", "--restoring");
        try (server) {
            RestoreTarget.restoreAllGroups(home.resolve("backups"), port);
            for (ThirdReleaseData group : GROUPS) {
                group.assertBackupContinues(port);
            }
            KvCluster.await("a count of all keys", () -> keyCount(port) == 1_261);
        }
    }

    private static void assertPlacement(KvCluster cluster) {
        assertEquals(
                List.of("n1 a", "n2 b", "n3 c", "n4 d"),
                layout(cluster).hosts().stream()
                        .map(host -> host.node() + " " + host.zone())
                        .toList());
        assertEquals(
                List.of("0 false", "4096 true", "8192 false", "12288 false"),
                layout(cluster).groups().stream()
                        .map(group -> group.firstHashSlot() + " " + group.isPinned())
                        .toList());
        assertEquals(KvHosts.nodes(4, 3, 2), layoutOf(cluster, 2).target());
        assertEquals(KvHosts.nodes(2, 3, 4), layoutOf(cluster, 2).voters());
        Map<NodeId, List<String>> holds = Map.of(new NodeId(1), HOLD, new NodeId(2), HOLD, new NodeId(3), HOLD);
        KvCluster.await(
                "the holds", () -> layoutOf(cluster, 4).holds().reported().equals(holds));
        for (int node = 0; node < 3; node++) {
            HostBackend backend = (HostBackend) cluster.server(node).backend();
            assertEquals(
                    HOLD,
                    DetailedStatus.of(
                                    backend.host().group(4).orElseThrow().node().status())
                            .holds());
        }
    }

    private static ClusterLayout layout(KvCluster cluster) {
        return ((HostBackend) cluster.server(0).backend()).host().layout();
    }

    private static GroupLayout layoutOf(KvCluster cluster, int group) {
        return layout(cluster).group(group).orElseThrow();
    }

    private static void embed(KvCluster cluster, int node, String... more) {
        List<String> options = new ArrayList<>(cluster.remoteOption(node));
        options.add("--log-reads");
        options.addAll(List.of(more));
        cluster.embed(node, options);
    }

    /** Continues the copy that was killed with the cluster, and returns all its entries. */
    private List<String> continueCopy(KvCluster cluster, ThirdReleaseData data, String options) throws IOException {
        Path copy = home.resolve("audit.txt");
        log(cluster, "copy --hold audit-1" + options, copy.toString()).assertSucceeded();
        List<String> entries = Files.readAllLines(copy, ISO_8859_1).stream()
                .filter(line -> !line.startsWith("#"))
                .toList();
        data.assertHoldsTheLoad(entries);
        return entries;
    }

    private static void assertBegins(List<String> entries, int count, String sha256) {
        assertEquals(sha256, ThirdReleaseData.sha256(String.join("\n", entries.subList(0, count)) + "\n"));
    }

    private static CommandRun log(KvCluster cluster, String command, String... more) {
        List<String> arguments = new ArrayList<>(List.of(("log " + command).split(" ", -1)));
        arguments.add(IntStream.range(0, 3)
                .mapToObj(node -> "127.0.0.1:" + cluster.remotePort(node))
                .collect(Collectors.joining(",", "--servers=", "")));
        arguments.addAll(List.of(more));
        return CommandRun.of(arguments.toArray(String[]::new));
    }

    private static int keyCount(int port) {
        try (KvClient client = new KvClient()) {
            return Integer.parseInt(client.callUntilAnswered(port, "DBSIZE").substring(1));
        }
    }

    private KvServer restore(String source, int port) throws Exception {
        Archives.extract(ARCHIVES.resolve("ed6c8c23-disk.zip"), home);
        BackupDates.fixAge(home.resolve(source));
        String from = "--from=" + home.resolve(source);
        CommandRun.of("restore", from, "--to=" + home.resolve("restored"), "--id=n1", "--cluster-name=restored")
                .assertSucceeded();
        return RestoreTarget.start(home, port, "--store=disk");
    }
}
