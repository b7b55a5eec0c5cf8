// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.examples.manual.MarkdownPage;
import io.paxos.internal.base.PlainText;
import io.paxos.tables.Table;
import io.paxos.typed.Codec;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Export and import. */
class TableImportTest extends ToolTestBase {
    sealed interface Payment {
        record Card(String number) implements Payment {}

        record Cash(long cents) implements Payment {}
    }

    record Mixed(
            String text,
            BigDecimal amount,
            @Nullable Integer boxed,
            double ratio,
            Payment payment,
            List<OrderState> states,
            Map<String, Instant> times) {}

    record OldJob(String note, long due, int priority) {}

    record NewJob(String comment, Instant due) {}

    TableImportTest(@TempDir Path home) throws IOException {
        super(home);
    }

    /** Imports the export into this node and into an empty one, and compares the rows. */
    private <K, V> void assertSurvives(Table<K, V> table) throws IOException {
        Map<K, V> expected = node.rowsOf(table);
        String export = node.run("table export --schema " + table.name()).assertSucceeded();
        node.importText(table.name(), export).assertSucceeded();
        assertEquals(expected, node.rowsOf(table));
        try (var empty = new ToolCluster(home)) {
            empty.importText(table.name(), export).assertSucceeded();
            assertEquals(expected, empty.rowsOf(table));
        }
    }

    @Test
    void eachDigitAndCharacterSurvives() throws IOException {
        Table<String, Mixed> table = Table.of("mixed", String.class, Mixed.class);
        var amount = new BigDecimal("12345678901234567890.123456789012345678900");
        Map<String, Instant> times = Map.of("t", Instant.EPOCH);
        var cash = new Payment.Cash(Long.MAX_VALUE);
        node.put(table, "😀\n", new Mixed("ü😀\033[2J", amount, null, Double.NaN, cash, List.of(), times));
        node.put(table, "", new Mixed("", amount, 1, -0.0, new Payment.Card("4"), List.of(OrderState.PAID), Map.of()));

        assertEquals(
                "{\"key\":\"😀\\n\",\"value\":{\"text\":\"ü😀\\u001b[2J\",\"amount\":" + amount
                        + ",\"boxed\":null,\"ratio\":\"NaN\",\"payment\":{\"@type\":\"Cash\",\"cents\":"
                        + Long.MAX_VALUE + "},\"states\":[],\"times\":{\"t\":\"1970-01-01T00:00:00Z\"}},"
                        + "\"format\":2}\n",
                node.run("table scan mixed --prefix 😀").assertSucceeded());
        assertSurvives(table);
    }

    @Test
    void theValuesOfACodecSurvive() throws IOException {
        Table<Integer, String> texts = Table.of("texts", Integer.class, Codec.STRING);
        List<String> values = List.of("", "null", "{ \"a\": 1 }", "{\"a\":1}", "\0", "7\n");
        IntStream.range(0, values.size()).forEach(i -> node.put(texts, i, values.get(i)));

        assertEquals("""
                {"key":0,"text":""}
                {"key":1,"text":"null"}
                {"key":2,"text":"{ \\"a\\": 1 }"}
                {"key":3,"value":{"a":1}}
                {"key":4,"bytes":"AA=="}
                {"key":5,"value":7,"format":2}
                """, node.run("table export texts").assertSucceeded());
        assertSurvives(texts);
    }

    @Test
    void renamedConvertedAndDroppedFieldsOfARenamedTableSurvive() throws IOException {
        node.put(Table.of("tasks", Integer.class, OldJob.class), 1, new OldJob("old", 1_000, 3));
        node.tables().rename("tasks", "jobs");
        Table<Integer, NewJob> jobs = Table.of("jobs", Integer.class, NewJob.class)
                .renamed("note", "comment")
                .converting("due", Long.class, Instant::ofEpochMilli)
                .dropping("priority");
        node.put(jobs, 2, new NewJob("new", Instant.EPOCH));

        assertEquals("""
                {"key":1,"value":{"comment":"old","due":1000,"priority":3}}
                {"key":2,"value":{"comment":"new","due@2":"1970-01-01T00:00:00Z"}}
                """, node.run("table export jobs").assertSucceeded());
        assertSurvives(jobs);
        node.replace("jobs 1", "{\"comment\":\"x\",\"due@2\":\"1970-01-01T00:00:00Z\"}")
                .assertSucceeded();
        assertEquals(new NewJob("x", Instant.EPOCH), node.rowsOf(jobs).get(1));
        node.replace("jobs 1", "{\"note\":\"a\",\"comment\":\"b\",\"due\":1}")
                .assertFailed(1, "has both note and comment, which are one field");
        node.run("table put jobs 3", "{\"comment\":\"x\",\"due\":0}").assertSucceeded();
        assertEquals(new NewJob("x", Instant.EPOCH), node.rowsOf(jobs).get(3));
    }

    @Test
    void largeRowsAndTheirIndexesReachAnEmptyCluster() throws IOException {
        Table<Integer, String> large = Table.of("large", Integer.class, String.class);
        IntStream.range(0, 8).forEach(i -> node.put(large, i, "x".repeat(250_000)));
        assertSurvives(large);

        putOrder(1, "a", 5);
        String export = node.run("table export orders --schema").assertSucceeded();
        try (var empty = new ToolCluster(home)) {
            empty.importText("orders", line(1, "a", 5)).assertFailed(1, "import the output of 'table export --schema'");
            empty.importText("orders", export).assertSucceeded();
            assertEquals(
                    5,
                    empty.tables()
                            .read(rows -> rows.get(BY_INVOICE, "a"))
                            .orElseThrow()
                            .cents());
        }
    }

    @Test
    void anImportTakesFilesAsPeopleSaveThem() throws IOException {
        putOrder(1, "a", 0);
        int cents = 0;
        for (String end : List.of("\n", "\r\n", "\r")) {
            for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE")) {
                String lines = line(1, "ä", ++cents) + line(2, "b", cents);
                String saved = "\ufeff" + lines.strip().replace("\n", end + " " + end + end);

                assertEquals(
                        "imported 2 rows into orders\n",
                        node.importBytes("orders", saved.getBytes(Charset.forName(charset)))
                                .assertSucceeded());
                assertEquals(lines, node.run("table export orders").assertSucceeded());
            }
        }
    }

    @Test
    void anImportSwapsUniqueValuesAndDeletesRows() throws IOException {
        List.of(1, 2, 3).forEach(id -> putOrder(id, "i" + id, 0));
        String rows = line(1, "i2", 1) + line(2, "i1", 2) + line(4, "i3", 4);

        node.importText("orders", rows + "{\"key\":3,\"value\":null}").assertSucceeded();

        assertEquals(rows, node.run("table export orders").assertSucceeded());
        assertEquals(
                2,
                node.tables()
                        .read(state -> state.get(BY_INVOICE, "i1"))
                        .orElseThrow()
                        .cents());
    }

    @Test
    void anUndoSkipsALineWhoseUniqueValueStaysTakenAndWritesTheOthers() throws IOException {
        putOrder(1, "i2", 0);
        putOrder(2, "i1", 9);
        putOrder(3, "i3", 0);
        String condition = "{\"key\":%d,\"value\":%s,\"if\":{\"value\":%s}}\n";
        String undo = condition.formatted(1, json("i1", 0), json("i2", 0))
                + condition.formatted(2, json("i2", 0), json("i1", 0))
                + condition.formatted(3, json("i3", 3), json("i3", 0))
                + condition.formatted(4, json("i5", 0), "null");
        putOrder(5, "i5", 0);

        assertEquals(
                "imported 1 rows into orders, and skipped 3\n",
                node.importText("orders", undo).assertSucceeded());

        assertEquals(
                line(1, "i2", 0) + line(2, "i1", 9) + line(3, "i3", 3) + line(5, "i5", 0),
                node.run("table export orders").assertSucceeded());
    }

    @Test
    void aDiffNeedsItsEnd() {
        ToolCluster.tool(
                        "table diff orders --since-slot 1 --from",
                        node.directory().toString())
                .assertFailed(2, "give --until or --until-slot");
    }

    @Test
    void anExchangeThatSpansTwoUpdatesIsRefusedBeforeTheFirst() throws IOException {
        putOrder(0, "i0", 0);
        node.importText("orders", linesOf(id -> line(id, "i" + id, 0))).assertSucceeded();

        node.importText("orders", linesOf(id -> line(id, "i" + (499 - id), 0)))
                .assertFailed(1, "line 1: it takes a unique value from line 500; move that line before it");
    }

    private static String linesOf(IntFunction<String> line) {
        return IntStream.range(0, 500).mapToObj(line).collect(Collectors.joining());
    }

    @Test
    void aBadLineIsNamedAndNothingIsWritten() throws IOException {
        putOrder(1, "a", 5);
        String start = line(2, "b", 1) + "\r\n";
        Map<String, String> faults = Map.of(
                line(2, "c", 1),
                "line 1 has the same key",
                line(3, "b", 1),
                "line 1 has the same values in the unique index of orders on invoice",
                line(3, "a", 1),
                "the row 1 of orders has the same values in the unique index of orders on invoice; change or"
                        + " delete that row first",
                line(3, "c", 1).replace("OPEN", "X"),
                "the field state must be one of [OPEN, PAID]",
                line(3, "ä", 1),
                PlainText.NOT_UTF_8,
                "{\"key\":3}",
                "expected one object with \"key\" and \"value\" on each line",
                "{\"key\":3,\"text\":\"x\"}",
                "the table holds JSON, so the line needs a \"value\"");

        for (Map.Entry<String, String> fault : faults.entrySet()) {
            node.importBytes("orders", (start + fault.getKey()).getBytes(StandardCharsets.ISO_8859_1))
                    .assertFailed(1, "line 3: " + fault.getValue() + ". Nothing was written");
        }
        node.importText("orders", start + line(3, "c", 1).substring(0, 30)).assertFailed(1, "line 3: ");
        node.importText("orders", start + line(3, "c", 1).strip() + line(4, "d", 1))
                .assertFailed(1, "line 3: ");
        assertEquals(line(1, "a", 5), node.run("table export orders").assertSucceeded());
    }

    @Test
    void anExportDuringTransfersIsOneState() {
        Table<Integer, Long> accounts = Table.of("accounts", Integer.class, Long.class);
        node.tables().update(rows -> {
            IntStream.range(0, 4_000).forEach(id -> rows.put(accounts, id, 0L));
            return true;
        });
        var isDone = new AtomicBoolean();
        CompletableFuture<Void> transfers = CompletableFuture.runAsync(
                () -> {
                    while (!isDone.get()) {
                        node.tables()
                                .update(rows -> rows.put(
                                                accounts,
                                                0,
                                                rows.get(accounts, 0).orElseThrow() - 1)
                                        + rows.put(
                                                accounts,
                                                3_999,
                                                rows.get(accounts, 3_999).orElseThrow() + 1));
                    }
                },
                task -> Thread.ofPlatform().start(task));
        try {
            for (Set<String> firsts = new HashSet<>(); firsts.size() < 3; ) {
                String export = node.run("table export accounts").assertSucceeded();
                List<String> values = MarkdownPage.findAll("\"value\":(-?\\d+)", export);
                assertEquals(4_000, values.size());
                assertEquals(0, values.stream().mapToLong(Long::parseLong).sum());
                firsts.add(values.getFirst());
            }
        } finally {
            isDone.set(true);
            transfers.join();
        }
    }
}
