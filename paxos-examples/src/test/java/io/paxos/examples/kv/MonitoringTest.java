// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static io.paxos.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.PaxosNode;
import io.paxos.build.Prerequisites;
import io.paxos.examples.kv.resp.RespProbe;
import io.paxos.model.Position;
import io.paxos.tables.Table;
import io.paxos.tables.TableMachine;
import io.paxos.tables.Tables;
import io.paxos.tables.WorkQueue;
import io.paxos.testing.TestCluster;
import io.paxos.transport.netty.Ports;
import io.paxos.transport.netty.admin.AdminServer;
import io.paxos.transport.netty.admin.HttpAnswer;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.typed.Codec;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Watches three servers as an operator does: over HTTP and JMX, with {@code status}, and with a real Prometheus. */
@Tag("slow")
class MonitoringTest {
    private static final Path ALERTS = Path.of("..", "docs", "alerts.yml").toAbsolutePath();
    private static final Pattern OF_TABLES = Pattern.compile("paxos_(queue|quota|table)_");

    @TempDir
    Path home;

    private final int[] adminPorts = KvCluster.freePorts(KvCluster.NODES);
    private KvCluster cluster;

    @BeforeEach
    void prepare() {
        cluster = new KvCluster(home);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void probesPageAndStatusFollowFoundingHandOverAndFailures() {
        assertStatus(4, "no answer from 127.0.0.1:" + cluster.port(0));
        start(0);
        await(0, "/ready", 503, "not founded yet");
        await(0, "/live", 200, "");
        await(0, "/", 200, "Not ready");
        startAll();
        cluster.makeLeader(2);
        assertStatus(0, "n3 +leader +yes +\\d+ +0 +no");
        await(0, "/restartable", 200, "restartable");

        cluster.stop(2);
        await(0, "/ready", 200, "");
        await(0, "/restartable", 503, "n1 cannot reach the voter n3");
        await(0, "/", 200, "n3 is unreachable");
        await(0, "/status", 200, "\"member_n3\":{\"role\":\"voter\",\"reachable\":false");
        assertStatus(3, "n3 +- +no +- +- +- +no answer");

        cluster.stop(1);
        await(0, "/ready", 503, "no leader is known");
        await(0, "/live", 200, "");
        assertStatus(4, "n1 .* no leader is known");
    }

    @Test
    void aLostVoteAndAFullStoreAreReportedWhileTheNodesStayReady() throws IOException {
        startAll();
        cluster.makeLeader(0);
        cluster.stop(2);
        cluster.wipe(2);
        cluster.embed(2, List.of("--admin-port=" + adminPorts[2], "--join", "--store-bytes-max=50"));
        await(2, "/ready", 200, "");

        await(2, "/admitted", 503, "this node waits for member replace");
        await(0, "/admitted", 200, "");
        await(2, "/restartable", 503, "n3 has no vote");
        await(0, "/restartable", 503, "n3 has no vote");
        assertStatus(5, "restart no node now: n3 has no vote");

        assertEquals("+OK\r\n", RespProbe.ask(cluster.port(2), "SET first " + "x".repeat(50)));
        assertTrue(RespProbe.ask(cluster.port(2), "SET second 2").startsWith("-OOM"));
        await(2, "/ready", 200, "the store is full");
        await(2, "/", 200, "the store is full");
        await(2, "/metrics", 200, "limit=\"store\",node=\"n3\"} 1.0");
        assertStatus(5, "n3 .* the store is full");

        assertEquals(":1\r\n", RespProbe.ask(cluster.port(2), "DEL first"));
        assertFalse(cluster.info(2, "reasons").contains("store"));
    }

    @Test
    void aScrapeHasExactlyTheDocumentedMetricsAndAgreesWithJmx() throws Exception {
        String ofTables = scrapeWithTables();
        for (int node = 0; node < KvCluster.NODES; node++) {
            cluster.embed(
                    node,
                    List.of(
                            "--admin-port=" + adminPorts[node],
                            "--client-port=" + cluster.remotePort(node),
                            "--log-reads"));
        }
        startAll();
        for (int node = 0; node < KvCluster.NODES; node++) {
            assertEquals("+OK\r\n", RespProbe.ask(cluster.port(node), "SET key value"));
            try (PaxosClient client = PaxosClient.builder()
                    .address("127.0.0.1", cluster.remotePort(node))
                    .connect()) {
                client.reader().hold("audit", Position.FIRST).join();
            }
            await(node, "/metrics", 200, "paxos_log_hold_lag");
            await(node, "/metrics", 200, "paxos_member_lag");
            String scrape = scrape(node);
            assertEquals(
                    documentedMetrics(),
                    findAll(
                            "# TYPE paxos_(\\S+?)(?:_max)? ",
                            scrape.replaceAll("transport_\\w+", "transport_*_total")));
            findAll("(paxos_\\w+)", Files.readString(ALERTS)).stream()
                    .filter(name -> !name.startsWith("paxos_group"))
                    .forEach(name -> assertTrue(
                            (OF_TABLES.matcher(name).find() ? ofTables : scrape).contains(name + "{"), name));
            assertSamePositiveValue(node, "commands.done", "commands_total{outcome=\"done\"}");
            assertSamePositiveValue(node, "slots.applied", "slots_applied{}");
            assertSamePositiveValue(node, "member.reachable.n2", "member_reachable{member=\"n2\"}");
            assertSamePositiveValue(node, "consensus.latency.ms.p50", "consensus_latency_ms{percentile=\"p50\"}");
            assertSamePositiveValue(node, "availability.pct", "availability_pct{}");
        }

        System.gc();
        var address = new SoakServers.Address("127.0.0.1", cluster.port(0), adminPorts[0]);
        eventually("the figures of the process", () -> {
            var figures = new SoakServers(List.of(address)).figuresIn(scrape(0), address);
            return Stream.of(SoakResource.HEAP, SoakResource.NATIVE, SoakResource.THREADS, SoakResource.FILES)
                    .allMatch(resource -> figures.get(resource) > 0);
        });
        cluster.member(0, "remove n3").assertSucceeded();
        eventually("the metrics of n3 disappear", () -> !scrape(0).contains("member=\"n3\""));
    }

    /** The key-value server has no tables, so another node shows the metrics of tables and queues. */
    private static String scrapeWithTables() throws IOException {
        Duration timeout = Duration.ofMinutes(1);
        try (var nodes = TestCluster.builder(TableMachine::new)
                        .voters(1)
                        .timeout(timeout)
                        .start();
                AdminServer admin =
                        AdminServer.on("127.0.0.1", 0).server(nodes.node(1)).start()) {
            Tables tables = nodes.machine(nodes.node(1)).tables().withTimeout(timeout);
            tables.update(rows -> rows.enqueue(WorkQueue.of("mails", Codec.LONG), 1L));
            tables.update(rows -> rows.put(Table.of("counts", Long.class, Codec.LONG), 1L, 1L));
            return HttpAnswer.get(admin.localAddress().getPort(), "/metrics").body();
        }
    }

    /** A rule that keeps the label would otherwise fire with the same text for each group. */
    @Test
    void everyRuleOnAMetricOfReplicasNamesTheGroupOrAggregates() throws Exception {
        String scrape;
        try (KvHosts hosts = new KvHosts(home, 1, "--groups=1", "--replicas=1", "--log-reads")) {
            hosts.embed(1, "--admin-port=" + adminPorts[0], "--client-port=" + hosts.sparePort(1));
            hosts.awaitReady();
            PaxosNode replica = hosts.host(1).group(1).orElseThrow().node();
            replica.reader().hold("audit", Position.FIRST).join();
            await(0, "/metrics", 200, "paxos_log_hold_limit_bytes");
            scrape = scrape(0) + TransactionCommandsTest.scrapeAfterTransaction() + scrapeWithTables();
        }
        Set<String> ofReplicas = findAll("(paxos_\\w+)\\{[^}]*group=", scrape);
        for (String rule : Files.readString(ALERTS).split("- alert: ", -1)) {
            for (String metric : findAll("(paxos_\\w+)", rule)) {
                boolean isOfOneLog = metric.startsWith("paxos_witness"); // The scrape of a node has it.
                assertTrue(isOfOneLog || scrape.contains(metric + "{"), metric);
                boolean isAggregated = rule.contains("without (group) (" + metric);
                assertTrue(!ofReplicas.contains(metric) || isAggregated || rule.contains("$labels.group"), rule);
            }
        }
    }

    @Test
    void alertsFireAtTheirStatedLevels() {
        Tools.Run test = Tools.run(program("promtool"), "test", "rules", "src/test/resources/alerts-test.yml");

        assertTrue(test.isFine(), test.output());
    }

    @Test
    void promtoolAcceptsTheAlertRules() throws IOException {
        long rules = Files.readAllLines(ALERTS).stream()
                .filter(line -> line.strip().startsWith("- alert:"))
                .count();

        Tools.Run check = Tools.run(program("promtool"), "check", "rules", ALERTS.toString());

        assertTrue(check.isFine() && check.output().contains("SUCCESS: " + rules + " rules found"), check.output());
    }

    @Test
    void prometheusScrapesThreeNodesAndNoticesALostMember() throws IOException {
        String program = program("prometheus");
        int port = Ports.free();
        Path configuration = Files.writeString(
                home.resolve("prometheus.yml"), """
                global: {scrape_interval: 500ms, evaluation_interval: 200ms}
                rule_files: ['%s']
                scrape_configs:
                  - job_name: paxos
                    static_configs: [{targets: ['127.0.0.1:%s', '127.0.0.1:%s', '127.0.0.1:%s']}]
                """.formatted(ALERTS, adminPorts[0], adminPorts[1], adminPorts[2]));
        Process prometheus = new ProcessBuilder(
                        program,
                        "--config.file=" + configuration,
                        "--storage.tsdb.path=" + home.resolve("tsdb"),
                        "--web.listen-address=127.0.0.1:" + port,
                        "--scrape.discovery-reload-interval=100ms")
                .redirectErrorStream(true)
                .redirectOutput(new File("target", "prometheus.log"))
                .start();
        try {
            startAll();
            awaitResult(port, "sum(paxos_ready) == 3 and sum(paxos_leader) == 1 and sum(paxos_member_reachable) == 9");
            awaitResult(port, "histogram_quantile(0.99, paxos_journal_force_seconds_bucket) > 0");
            assertDashboardHasData(port);
            cluster.stop(2);
            awaitResult(port, "count(ALERTS{alertname='PaxosMemberUnreachable', member='n3'}) == 2");
            awaitResult(port, "count(ALERTS{alertname='PaxosNodeDown'}) == 1");
        } finally {
            KvCluster.kill(prometheus);
        }
    }

    /** A rate needs writes between two scrapes. The comparison drops a result that is not a number. */
    private void assertDashboardHasData(int port) throws IOException {
        JsonNode panels = new JsonMapper()
                .readTree(ALERTS.resolveSibling("dashboard.json"))
                .get("panels");
        List<String> queries = panels.findValuesAsString("expr");
        assertEquals(22, queries.size());
        String ofTables = scrapeWithTables();
        for (String template : queries) {
            String query = template.replace("$cluster", "paxos-kv").replace("$__rate_interval", "1m") + " >= 0";
            if (OF_TABLES.matcher(query).find()) {
                findAll("(paxos_\\w+)", query).forEach(name -> assertTrue(ofTables.contains(name + "{"), name));
                awaitResult(port, "absent(" + query + ")");
                continue;
            }
            KvCluster.await(
                    "data for " + query,
                    () -> RespProbe.ask(cluster.port(0), "SET key value").startsWith("+OK") && hasResult(port, query));
        }
    }

    @Test
    void badOptionsAndUnusablePortsAreNamed() throws IOException {
        server("--admin-port=65536").assertFailed(2, "--admin-port: 65536 is outside");
        server("--admin-port=" + cluster.port(0)).assertFailed(2, "already a port for members or clients");
        server("--log-format=xml").assertFailed(2, "'xml' is not text or json");
        CommandRun.of("status", "localhost").assertFailed(2, "not of the form host:port");
        CommandRun.of("status", ",").assertFailed(2, "not of the form host:port");
        try (ServerSocket silent = new ServerSocket(adminPorts[0], 1, InetAddress.getLoopbackAddress())) {
            server("--admin-port=" + silent.getLocalPort()).assertFailed(1, "is taken");
            CommandRun status = CommandRun.of("status", "--timeout-millis=50", "127.0.0.1:" + silent.getLocalPort());
            assertTrue(status.exitCode() == 4 && status.out().contains("timed out"), status::toString);
        }
        assertFalse(Files.exists(home.resolve("n1")));
    }

    private CommandRun server(String option) {
        return CommandRun.of(Stream.concat(cluster.serverArguments(0).stream(), Stream.of(option))
                .toArray(String[]::new));
    }

    private void start(int node) {
        cluster.embed(node, List.of("--admin-port=" + adminPorts[node]));
    }

    private void startAll() {
        IntStream.range(0, KvCluster.NODES)
                .filter(node -> !cluster.isAlive(node))
                .forEach(this::start);
        IntStream.range(0, KvCluster.NODES).forEach(cluster::awaitReady);
    }

    private String scrape(int node) {
        return HttpAnswer.get(adminPorts[node], "/metrics").body();
    }

    private void await(int node, String path, int code, String text) {
        KvCluster.await(
                code + " " + text + " at " + path,
                () -> HttpAnswer.get(adminPorts[node], path).is(code, text));
    }

    private void assertStatus(int exitCode, String pattern) {
        String addresses = IntStream.range(0, KvCluster.NODES)
                .mapToObj(node -> "127.0.0.1:" + cluster.port(node))
                .collect(Collectors.joining(","));
        KvCluster.await("exit code " + exitCode + " with " + pattern, () -> {
            CommandRun run = CommandRun.of("status", addresses);
            return run.exitCode() == exitCode
                    && Pattern.compile(pattern).matcher(run.out()).find();
        });
    }

    private void assertSamePositiveValue(int node, String attribute, String series) {
        eventually(attribute + " equals " + series, () -> {
            String scrape =
                    scrape(node).replaceAll("(cluster|node)=\"[^\"]*\",?", "").replace(",}", "}");
            double value = attribute(node, "paxos." + attribute);
            return value > 0
                    && findAll(Pattern.quote("paxos_" + series) + " (\\S+)", scrape).stream()
                            .anyMatch(text -> Double.parseDouble(text) == value);
        });
    }

    private static double attribute(int node, String name) {
        try {
            ObjectName bean = new ObjectName("io.paxos:type=Node,cluster=paxos-kv,node=n" + (node + 1));
            return (Double) ManagementFactory.getPlatformMBeanServer().getAttribute(bean, name);
        } catch (JMException e) {
            throw new AssertionError(e);
        }
    }

    private static Set<String> documentedMetrics() throws IOException {
        String page = Files.readString(ALERTS.resolveSibling("reference/metrics.md"));
        int start = page.indexOf("| Metric |");
        Set<String> firstCells = findAll("(?m)^\\|([^|]+)", page.substring(start, page.indexOf("\n\n", start)));
        return findAll("`([^`]+)`", String.join(" ", firstCells));
    }

    private static Set<String> findAll(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static void awaitResult(int port, String query) {
        KvCluster.await("result for " + query, () -> hasResult(port, query));
    }

    private static boolean hasResult(int port, String query) {
        String path = "/api/v1/query?query=" + URLEncoder.encode(query, UTF_8);
        return HttpAnswer.get(port, path).is(200, "\"value\"");
    }

    /** Finds a program of the Prometheus package, or skips the test. */
    private static String program(String name) {
        Path unpacked = Path.of("target", "prometheus", "usr", "bin", name);
        String program = Files.isExecutable(unpacked) ? unpacked.toString() : name;
        if (!Tools.run(program, "--version").isFine()) {
            Prerequisites.missing(name + " is not installed; run .ci/install");
        }
        return program;
    }
}
