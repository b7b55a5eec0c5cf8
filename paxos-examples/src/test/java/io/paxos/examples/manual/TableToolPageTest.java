// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.examples.kv.Main;
import io.paxos.examples.table.ToolCluster;
import io.paxos.tables.Index;
import io.paxos.tables.Table;
import io.paxos.tables.Tables;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of "Repair rows after a bug" against a running node. */
class TableToolPageTest {
    record Sale(String status, int cents) {}

    private static final Table<Integer, Sale> ORDERS = Table.of("orders", Integer.class, Sale.class);
    private static final Index<Integer, Sale> BY_STATUS = ORDERS.index("status");

    @Test
    void theRepairUndoesTheBugAndKeepsLaterWrites(@TempDir Path home) throws IOException {
        List<String> blocks = MarkdownPage.read("docs/one-log/table-tool.md")
                .section("Repair rows after a bug")
                .codeBlocks("sh");
        Map<String, String> variables =
                Map.of("PAXOS_ADMIN_SECRET", ToolCluster.SECRET, "CLASSPATH", System.getProperty("java.class.path"));
        try (var node = new ToolCluster(home);
                var shell = new ShellSession(home, variables)) {
            Tables tables = node.tables();
            Map<Integer, Sale> expected = new HashMap<>(put(tables, 0, 3_100, "OPEN"));
            Instant start = timeBetweenSlots();
            put(tables, 0, 3_000, "EXPIRED");
            put(tables, 5_000, 5_002, "EXPIRED");
            tables.update(rows -> rows.delete(ORDERS, 3_001));
            Instant end = timeBetweenSlots();
            for (int id : List.of(7, 3_050, 5_001, 6_000)) {
                expected.putAll(put(tables, id, id + 1, "PAID"));
            }

            String java = "java -XX:TieredStopAtLevel=1 -Dlogback.configurationFile=logback.xml ";
            shell.run("set -e; paxos-kv() { " + java + Main.class.getName() + " \"$@\"; }");
            shell.run(blocks.get(0)
                    .replace("http://127.0.0.1:8001", node.url())
                    .replace("data/n1", node.directory().toString()));
            shell.run(blocks.get(1));
            shell.run(blocks.get(2).replaceFirst("START=.*", "START=" + start).replaceFirst("END=.*", "END=" + end));
            shell.run(blocks.get(3));
            String summary = shell.run(blocks.get(4));

            Instant firstDamage =
                    Instant.parse(shell.run("grep -m 1 EXPIRED changes.txt").split(" ", 2)[0]);
            assertTrue(firstDamage.isAfter(start) && firstDamage.isBefore(end), firstDamage::toString);
            assertEquals("imported 3,001 rows into orders, and skipped 2\n", summary);
            assertEquals(summary, shell.run(blocks.get(4)));
            assertTrue(shell.logs().contains("3,000 rows were changed, 2 inserted and 1 deleted"), shell::logs);
            assertTrue(shell.logs().contains("line 10: the row 7 of orders was changed again"), shell::logs);
            assertEquals(
                    expected,
                    tables.read(rows -> rows.scan(BY_STATUS).stream()
                            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue))));
        }
    }

    private static Map<Integer, Sale> put(Tables tables, int from, int to, String status) {
        Map<Integer, Sale> written = new HashMap<>();
        for (List<Integer> ids : IntStream.range(from, to)
                .boxed()
                .gather(Gatherers.windowFixed(500))
                .toList()) {
            written.putAll(tables.update(rows -> ids.stream()
                    .collect(Collectors.toMap(id -> id, id -> rows.put(ORDERS, id, new Sale(status, id))))));
        }
        return written;
    }

    /** Lets the clock advance on both sides, because the times of the log have a limited resolution. */
    private static Instant timeBetweenSlots() {
        Instant middle = Instant.now().plusSeconds(1);
        while (Instant.now().isBefore(middle.plusSeconds(1))) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
        }
        return middle;
    }
}
