// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.examples.kv.resp.RespProbe;
import io.paxos.transport.netty.admin.HttpAnswer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups of groups, and a release without groups. A host that is killed runs as a process. */
@Tag("slow")
class GroupRestoreIT {
    @TempDir
    Path home;

    @Test
    void threeServersRestoreOneGroupAndSurviveAKill() {
        restoreOneGroupAndKillAHost("memory");
    }

    @Test
    void aConsistentBackupOfTransactionsIsRestoredWithoutForce() throws Exception {
        try (KvCluster cluster =
                KvCluster.start(home, List.of("--groups=4", "--cross-slot", "--commit-time"), KvCluster.NODES)) {
            GroupOperator operator = new GroupOperator(cluster, home);
            operator.write(0, "saved");
            assertEquals("+OK", RespProbe.ask(cluster.port(0), "MSET a 1 b 1").strip());
            operator.run("backup --consistent --data ~/n1 --to ~/all --server @1")
                    .assertFailed(2, "neither --data");
            assertEquals(
                    "n2 has written a consistent backup of groups 1, 2, 3, 4.",
                    operator.run("backup --consistent --to ~/all --server @2")
                            .assertSucceeded()
                            .strip());
            operator.run("backup --consistent --to ~/all --server @3").assertFailed(1, "holds a consistent backup");
            assertTrue(operator.run("backup verify ~/all").assertSucceeded().contains("The backup is consistent"));
            operator.write(0, "lost");
        }
        try (KvHosts next = new KvHosts(home.resolve("next"), 1, "--groups=4", "--replicas=1", "--restoring")) {
            next.embed(1);
            String server = "127.0.0.1:" + next.port(1);
            CommandRun.of(
                            "group",
                            "restore",
                            "all",
                            "--from",
                            home.resolve("all").toString(),
                            "--server",
                            server)
                    .assertSucceeded();
            assertEquals("$1 1", next.ask(1, "GET b"));
        }
        Files.delete(home.resolve("all/manifest"));
        String verified = CommandRun.of("backup", "verify", home.resolve("all").toString())
                .assertSucceeded();
        assertTrue(verified.contains("The backup is not consistent"), verified);
    }

    private void restoreOneGroupAndKillAHost(String store) {
        try (KvCluster cluster = new KvCluster(home)) {
            int[] adminPorts = KvCluster.freePorts(KvCluster.NODES);
            for (int node = 0; node < KvCluster.NODES; node++) {
                List<String> options = List.of("--groups=4", "--store=" + store, "--admin-port=" + adminPorts[node]);
                if (node == 0) {
                    cluster.start(node, options);
                } else {
                    cluster.embed(node, options);
                }
            }
            IntStream.range(0, KvCluster.NODES).forEach(cluster::awaitReady);
            GroupOperator operator = new GroupOperator(cluster, home);
            operator.write(0, "older");
            operator.run("backup --data ~/n1 --to ~/all --server @1").assertSucceeded();
            operator.write(0, "saved");
            operator.run("backup --data ~/n2 --to ~/all --server @2").assertSucceeded();
            operator.run("backup verify ~/all").assertSucceeded();
            operator.write(0, "lost");

            operator.run("group restore 3 --from ~/all --force --server @1").assertSucceeded();
            awaitSleepWithLeaders(adminPorts);
            cluster.kill(0);
            awaitSleepWithLeaders(adminPorts[1], adminPorts[2]);
            operator.assertValues(1, 4, group -> group == 3 ? "saved" : "lost");
        }
    }

    @ParameterizedTest
    @Tag("thorough")
    @ValueSource(strings = {"memory", "disk"})
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void aRestoreOfOneGroupAndOfAllReturnsTheStateOfTheBackups(String store) throws IOException {
        restoreOneGroupAndKillAHost(store);

        Path second = Files.createDirectory(home.resolve("second"));
        List<String> options = List.of("--groups=4", "--store=" + store, "--restoring", "--cluster-name=second");
        try (KvCluster cluster = KvCluster.start(second, options)) {
            GroupOperator operator = new GroupOperator(cluster, home);
            assertTrue(operator.await("status @1,@2,@3", 4).contains("group 4: stopped until group restore"));
            Path part = Files.createDirectory(home.resolve("part"));
            Files.copy(home.resolve("all/group-2-n2.backup"), part.resolve("group-2-n2.backup"));
            operator.run("group restore all --from ~/part --server @2").assertFailed(1, "lacks groups 1, 3, 4");
            assertEquals(
                    "restored groups 1, 3, 4. By the clock of n3, the oldest backup is AGE old",
                    operator.run("group restore all --from ~/all --server @3")
                            .assertSucceeded()
                            .strip()
                            .replaceFirst("(\\d+ min )?\\d+ s", "AGE"));
            operator.await("status @1,@2,@3", 0);
            cluster.kill(2);
            operator.assertValues(0, 4, group -> "saved");
            operator.write(1, "newer");
            operator.assertValues(0, 4, group -> "newer");
        }
    }

    /** Sends no request to any group. */
    private static void awaitSleepWithLeaders(int... adminPorts) {
        KvCluster.await(
                "four sleeping groups with leaders",
                () -> sum("paxos_groups_led", adminPorts) == 4 && sum("paxos_groups_awake", adminPorts) == 0);
    }

    private static double sum(String metric, int[] adminPorts) {
        return IntStream.of(adminPorts)
                .mapToDouble(port -> HttpAnswer.get(port, "/metrics")
                        .body()
                        .lines()
                        .filter(line -> line.startsWith(metric + "{"))
                        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                        .findFirst()
                        .orElse(Double.NaN))
                .sum();
    }
}
