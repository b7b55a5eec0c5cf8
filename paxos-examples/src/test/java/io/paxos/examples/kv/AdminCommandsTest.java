// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.paxos.Backup;
import io.paxos.PaxosNode;
import io.paxos.examples.lock.LockTable;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.micrometer.PaxosMetrics;
import io.paxos.testing.TestCluster;
import io.paxos.transport.netty.admin.AdminServer;
import io.paxos.transport.netty.admin.HttpAnswer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the operator's commands against the admin ports of an application that is not the key-value server. */
class AdminCommandsTest {

    @TempDir
    Path home;

    private final Map<Integer, AdminServer> servers = new TreeMap<>();
    private TestCluster<LockTable> cluster;
    private String secretFile;

    @BeforeEach
    void start() throws IOException {
        secretFile = Files.writeString(home.resolve("secret"), "\ufeffthe-secret-of-this-test\r\n")
                .toString();
        cluster = TestCluster.of(3, LockTable::new);
        for (int number = 1; number <= 3; number++) {
            servers.put(
                    number,
                    AdminServer.on("127.0.0.1", 0)
                            .server(cluster.node(number))
                            .secret("the-secret-of-this-test")
                            .start());
        }
    }

    @AfterEach
    void stop() {
        cluster.close();
        servers.values().forEach(AdminServer::close);
    }

    private String url(int number) {
        return "http://127.0.0.1:" + servers.get(number).localAddress().getPort() + "/";
    }

    private String urls() {
        return url(1) + "," + url(2) + "," + url(3);
    }

    @Test
    void aReleaseIsConfirmedOnlyIfAllMembersHaveIt() {
        CommandRun.of("confirm", "1", "--server", url(1), "--secret-file", secretFile)
                .assertSucceeded();
        CommandRun.of("confirm", "99", "--server", url(1), "--secret-file", secretFile)
                .assertFailed(1, "first upgrade [n1");
        CommandRun.of("confirm", "0", "--server", url(1), "--secret-file", secretFile)
                .assertFailed(1, "name one release");
        CommandRun.of("confirm", "2", "--server", url(1)).assertFailed(1, "secret");
    }

    @Test
    void aLostDiskIsReportedAndReplaced() {
        assertEquals(
                4, CommandRun.of("status", urls()).assertSucceeded().lines().count());
        cluster.stop(cluster.node(3));
        PaxosNode empty = cluster.start(
                3, new LockTable(), node -> node.directory(home.resolve("new")).join(true));
        servers.get(3).attach(empty);
        cluster.await(
                "status advises against a restart",
                () -> CommandRun.of("status", urls()).exitCode() == 5);
        assertTrue(CommandRun.of("member", "list", "--server", url(1))
                .assertSucceeded()
                .contains("n3 has lost its vote"));

        CommandRun.of("member", "replace", "n3", "--server", urls()).assertFailed(1, "use --secret-file");
        String output = CommandRun.of("member", "replace", "n3", "--server", urls(), "--secret-file", secretFile)
                .assertSucceeded();

        assertTrue(output.contains("is complete"), output);
        cluster.await("status succeeds", () -> CommandRun.of("status", urls()).exitCode() == 0);
    }

    @Test
    void theCommandsForGroupsNameTheOneForASingleLog() {
        CommandRun.of("host", "drain", "n3", "--server", url(1)).assertFailed(1, "use the command member");
        CommandRun.of("backup", "--consistent", "--to", "unused", "--server", url(1), "--secret-file", secretFile)
                .assertFailed(1, "pass --data instead of --consistent");
    }

    @Test
    void transferFindsTheLeader() {
        PaxosNode successor = cluster.followers().get(0);
        String id = successor.status().node().toString();
        cluster.await(
                "the leader knows the health of " + id,
                () -> cluster.leader().status().membership().members().stream()
                        .allMatch(member -> member.knownChosen().orElse(0) > 0));

        CommandRun.of("transfer", "--server", url(successor.status().node().number()), "--secret-file", secretFile)
                .assertFailed(1, id + " does not lead; ask n");
        String output = CommandRun.of("transfer", id, "--server", urls(), "--secret-file", secretFile)
                .assertSucceeded();

        assertEquals(id + " leads", output.strip());
        assertEquals(successor, cluster.leader());
        CommandRun.of("transfer", "--server", url(1).replaceAll("http://|/", ""))
                .assertFailed(1, "as http://HOST:PORT");
        CommandRun.of("status", "https://127.0.0.1:1/status").assertFailed(2, "has no path");
    }

    @Test
    void backupOfARunningNodeWithoutItsPortHoldsWhatItHasAppliedAndWarns() throws IOException {
        Path file = home.resolve("backup");
        String[] backup = {"backup", "--data", cluster.directory(2).toString(), "--to", file.toString()};
        cluster.await("n2 has applied a slot", () -> cluster.node(2).status().applied() > 0);
        long applied = cluster.node(2).status().applied();

        CommandRun running = CommandRun.of(backup);

        running.assertSucceeded();
        assertTrue(running.err().contains("add --server to include every acknowledged write"), running::toString);
        assertTrue(Backup.verify(file).slot() >= applied);
        cluster.stop(cluster.node(2));
        CommandRun stopped = CommandRun.of(backup);
        stopped.assertSucceeded();
        assertFalse(stopped.err().contains("--server"), stopped::toString);
    }

    @Test
    void backupConfirmsTheNodeAndTakesASnapshot() {
        String[] backup = {
            "backup",
            "--data",
            cluster.directory(2).toString(),
            "--to",
            home.resolve("backup").toString(),
            "--server",
            url(2),
            "--secret-file",
            secretFile
        };

        CommandRun.of(backup).assertSucceeded();
        assertTrue(DetailedStatus.of(cluster.node(2).status()).snapshotSlot() > 0);

        cluster.isolate(cluster.node(2));
        CommandRun.of(backup).assertFailed(1, "cannot confirm that it is up to date");
    }

    @Test
    void theBuiltInMetricsHaveTheSeriesOfMicrometer() throws IOException {
        var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        try (var metrics = new PaxosMetrics(cluster.node(1));
                var own = AdminServer.on("127.0.0.1", 0)
                        .server(cluster.node(1))
                        .metrics(registry::scrape)
                        .start()) {
            metrics.bindTo(registry);

            assertEquals(seriesOf(own), seriesOf(servers.get(1)));
        } finally {
            registry.close();
        }
    }

    /** Micrometer adds the maximum of each timer, which Prometheus does not need for a histogram. */
    private static List<String> seriesOf(AdminServer server) {
        return HttpAnswer.get(server.localAddress().getPort(), "/metrics")
                .body()
                .lines()
                .filter(line -> !line.startsWith("# HELP") && !line.contains("_seconds_max"))
                .map(line -> line.startsWith("#") ? line : line.substring(0, line.lastIndexOf(' ')))
                .sorted()
                .toList();
    }

    @Test
    void aMissingSecretIsReportedAlthoughOneServerIsDown() {
        cluster.stop(cluster.node(3));
        servers.get(3).close();

        CommandRun.of("member", "remove", "n3", "--server", urls(), "--wait", "3")
                .assertFailed(1, "use --secret-file");
    }
}
