// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.paxos.Metric;
import io.paxos.PaxosNode;
import io.paxos.micrometer.PaxosMetrics;
import io.paxos.testing.TestCluster;
import io.paxos.typed.Codec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** An operator sees the use of the quota, and the tables that cause it. */
class VisibleQuotaTest {
    private static final Table<Integer, byte[]> BLOBS = blobs("blobs");

    /** The quota counts 95 bytes for each row, and four for its key. */
    private static final int ROW_BYTES = 99;

    private static Table<Integer, byte[]> blobs(String name) {
        return Table.of(name, Integer.class, Codec.BYTES);
    }

    private static Tables tablesOf(TestCluster<TableMachine> cluster) {
        return cluster.machine(cluster.node(1)).tables().withTimeout(Duration.ofSeconds(60));
    }

    private static Map<String, Double> metrics(PaxosNode node, String prefix) {
        return node.metrics().all().stream()
                .filter(metric -> metric.key().startsWith(prefix))
                .collect(Collectors.toMap(metric -> metric.key().substring(prefix.length()), Metric::value));
    }

    @Test
    void aFullQuotaHasItsOwnCodeAndMetricsUntilRowsAreDeleted() {
        try (var cluster = TestCluster.of(1, () -> new TableMachine().bytesMax(42_000))) {
            PaxosNode node = cluster.node(1);
            Tables tables = tablesOf(cluster);
            tables.update(rows -> rows.put(BLOBS, 1, new byte[30_000]));
            assertEquals(List.of(), node.health().codes());

            tables.update(rows -> rows.put(BLOBS, 2, new byte[10_000]));
            assertThrows(TableException.class, () -> tables.update(rows -> rows.put(BLOBS, 3, new byte[10_000])));
            assertThrows(TableException.class, () -> tables.updateOnce("a", "", Codec.BYTES, _ -> new byte[22_000]));

            assertEquals(List.of("quota"), node.health().codes());
            assertTrue(node.health().isReady());
            double usedBytes = (double) cluster.machine(node).replica.usage().bytes();
            assertEquals(
                    Map.of("used", usedBytes, "requests", 0.0, "limit", 42_000.0, "refusals", 2.0),
                    metrics(node, "paxos.quota."));
            assertEquals(
                    Map.of("rows.blobs", 2.0, "size.blobs", 40_000.0 + 2 * ROW_BYTES), metrics(node, "paxos.table."));
            assertEquals(0.0, metrics(node, "paxos.tasks.failing.").get("state_machine"));

            tables.update(rows -> rows.delete(BLOBS, 1));
            assertEquals(List.of(), node.health().codes());
        }
    }

    @Test
    void aTableHasItsPresentNameOnANodeThatNeverUsesIt() {
        try (var cluster = TestCluster.of(2, TableMachine::new)) {
            PaxosNode other = cluster.node(2);
            Tables tables = tablesOf(cluster);
            String odd = "a with the key b";
            tables.update(rows -> rows.put(blobs(odd), 1, new byte[1]));
            cluster.await(
                    "the first name", () -> metrics(other, "paxos.table.rows.").equals(Map.of(odd, 1.0)));

            List<Metric> before = other.metrics().all();
            tables.update(rows -> rows.put(blobs(odd), 2, new byte[1]));
            cluster.await(
                    "the second row", () -> metrics(other, "paxos.table.rows.").equals(Map.of(odd, 2.0)));
            assertSame(metricOf(before, odd), metricOf(other.metrics().all(), odd));

            assertTrue(tables.rename(odd, "new"));
            cluster.await(
                    "the new name", () -> metrics(other, "paxos.table.rows.").equals(Map.of("new", 2.0)));

            assertTrue(tables.drop("cleanup", "new"));
            cluster.await(
                    "the end of its series",
                    () -> metrics(other, "paxos.table.").isEmpty());
        }
    }

    private static Metric metricOf(List<Metric> all, String table) {
        return all.stream()
                .filter(metric -> metric.key().equals("paxos.table.rows." + table))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void namesWithInvisibleCharactersShareOnePrintableSeries() {
        try (var cluster = TestCluster.of(1, TableMachine::new)) {
            for (String name : List.of("a\nb", "a\tb")) {
                tablesOf(cluster).update(rows -> rows.put(blobs(name), 1, new byte[1]));
            }

            assertEquals(Map.of("a b", 2.0), metrics(cluster.node(1), "paxos.table.rows."));
        }
    }

    @Test
    void atMost256TablesHaveSeries() {
        try (var cluster = TestCluster.of(1, TableMachine::new)) {
            var all = IntStream.range(0, 257).mapToObj(i -> blobs("t" + i)).toList();
            tablesOf(cluster).update(rows -> {
                all.forEach(table -> rows.put(table, 1, new byte[1]));
                return null;
            });

            assertEquals(256, metrics(cluster.node(1), "paxos.table.rows.").size());
        }
    }

    @Test
    void micrometerGetsTheQuotaAndATableThatAppearsLater() {
        var registry = new SimpleMeterRegistry();
        try (var cluster = TestCluster.of(1, () -> new TableMachine().bytesMax(42_000))) {
            new PaxosMetrics(cluster.node(1)).bindTo(registry);

            tablesOf(cluster).update(rows -> rows.put(BLOBS, 1, new byte[1]));

            cluster.await("the meter", () -> registry.find("paxos.table.size").gauge() != null);
            assertEquals(
                    ROW_BYTES + 1,
                    registry.get("paxos.table.size")
                            .tag("table", "blobs")
                            .gauge()
                            .value());
            assertEquals(42_000, registry.get("paxos.quota.limit").gauge().value());
            assertEquals(
                    0, registry.get("paxos.quota.refusals").functionCounter().count());
        }
    }
}
