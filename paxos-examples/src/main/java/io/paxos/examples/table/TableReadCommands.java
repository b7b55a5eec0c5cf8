// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import io.paxos.examples.cli.OptionRange;
import io.paxos.examples.cli.Subcommand;
import io.paxos.examples.kv.Main.OperatorException;
import io.paxos.internal.base.PlainText;
import io.paxos.internal.tables.batch.RowSource;
import io.paxos.internal.tables.catalog.StoredIndex;
import io.paxos.internal.tables.remote.RemoteRows;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.MemberBudgets;
import io.paxos.internal.tables.state.StoredRow;
import io.paxos.internal.tables.state.TableSize;
import io.paxos.internal.tables.state.TableUsage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that read rows. Each sees one consistent state. */
final class TableReadCommands {
    private TableReadCommands() {}

    @Command(name = "list", sortOptions = false, description = "Shows each table with its size and its schema.")
    static final class ListTables extends Subcommand implements Callable<Integer> {
        @Mixin
        private TableSource source = new TableSource();

        @Override
        public Integer call() throws IOException, OperatorException {
            return source.run(err(), tables -> {
                List<String> lines = new ArrayList<>();
                for (KnownTable table : tables.read(KnownTable::all)) {
                    describe(
                            table, tables.usage(List.of(table.prefix())).sizes().getFirst(), lines);
                }
                TableUsage usage = tables.usage(List.of()).usage();
                long quotaBytes = usage.budgets().quotaBytes();
                lines.add(String.format(Locale.ROOT, "all rows and stored requests use %,d bytes", usage.bytes())
                        + (quotaBytes == MemberBudgets.UNLIMITED
                                ? ""
                                : String.format(Locale.ROOT, " of the quota of %,d", quotaBytes)));
                RowOutput.print(lines.stream().map(PlainText::oneLine).toList());
            });
        }

        private static void describe(KnownTable table, TableSize size, List<String> lines) {
            lines.add(String.format(Locale.ROOT, "%s: %,d rows, %,d bytes", table.name(), size.rows(), size.bytes()));
            lines.add("  key    " + table.keys().type());
            lines.add("  value  " + RowText.describe(table.catalog().row()));
            for (StoredIndex index : table.indexes()) {
                boolean isReady = index.state() == StoredIndex.State.READY;
                lines.add("  index  " + table.catalog().describe(index.definition()) + (isReady ? "" : " (building)"));
            }
        }
    }

    @Command(
            name = "get",
            sortOptions = false,
            description = "Prints the value of a row. Standard error gets its version, which put and delete need.")
    static final class GetRow extends Subcommand implements Callable<Integer> {
        @Parameters(index = "0", paramLabel = "TABLE", description = TableCommand.TABLE_HELP)
        private String name = "";

        @Parameters(index = "1", paramLabel = "KEY", description = TableCommand.KEY_HELP)
        private String key = "";

        @Mixin
        private TableSource source = new TableSource();

        @Override
        public Integer call() throws IOException, OperatorException {
            return source.run(err(), tables -> {
                try (RemoteRows state = tables.open()) {
                    KnownTable table = KnownTable.require(state, name);
                    byte[] rowKey = table.keyOf(key);
                    byte[] value = state.get(rowKey);
                    if (value == null) {
                        throw new IllegalArgumentException(table.describe(rowKey) + " does not exist");
                    }
                    RowOutput.print(List.of(new RowLines(table).formatValue(value)));
                    err().println("version " + state.versionOf(rowKey));
                }
            });
        }
    }

    @Command(name = "scan", sortOptions = false, description = "Prints some rows as JSON lines, ordered by key.")
    static final class ScanRows extends Subcommand implements Callable<Integer> {
        @Parameters(paramLabel = "TABLE", description = TableCommand.TABLE_HELP)
        private String name = "";

        @Option(
                names = "--prefix",
                paramLabel = "KEY",
                description = "The beginning of a text, or the first components of a record.")
        private @Nullable String prefix;

        @Option(names = "--after", paramLabel = "KEY", description = "Begin after this key.")
        private @Nullable String after;

        @Option(names = "--limit", paramLabel = "N", description = "The maximum number of rows (default: 100).")
        private long limit = 100;

        @Mixin
        private TableSource source = new TableSource();

        @Override
        public Integer call() throws IOException, OperatorException {
            OptionRange.require("--limit", limit, 1, Long.MAX_VALUE);
            return source.run(err(), tables -> {
                try (RemoteRows state = tables.open()) {
                    KnownTable table = KnownTable.require(state, name);
                    byte[] start = prefix == null
                            ? table.prefix()
                            : table.keyWith(table.keys()
                                    .parsePrefix(prefix, table.catalog().keyConstants()));
                    KeySpan span = KeySpan.startingWith(start);
                    RowSource.Cursor rows = state.scan(after == null ? span : span.after(table.keyOf(after)), false);
                    long count = copy(table, rows, limit, new RowOutput(System.out), new RowProgress(err(), "printed"));
                    if (count == limit && rows.next() != null) {
                        err().println("there are more rows; use --after with the last key, or raise --limit");
                    }
                }
            });
        }
    }

    @Command(name = "export", sortOptions = false, description = "Prints all rows of one state as JSON lines.")
    static final class ExportRows extends Subcommand implements Callable<Integer> {
        @Parameters(paramLabel = "TABLE", description = TableCommand.TABLE_HELP)
        private String name = "";

        @Option(names = "--schema", description = "Begin with a line by which an import can create the table.")
        private boolean includesSchema;

        @Mixin
        private TableSource source = new TableSource();

        @Override
        public Integer call() throws IOException, OperatorException {
            return source.run(err(), tables -> {
                try (RemoteRows state = tables.open()) {
                    KnownTable table = KnownTable.require(state, name);
                    var out = new RowOutput(System.out);
                    if (includesSchema) {
                        out.println(new RowLines(table).formatSchema());
                    }
                    RowSource.Cursor rows = state.scan(KeySpan.startingWith(table.prefix()), false);
                    long count = copy(table, rows, Long.MAX_VALUE, out, new RowProgress(err(), "exported"));
                    err().printf(Locale.ROOT, "exported %,d rows, as of slot %d%n", count, state.slot());
                }
            });
        }
    }

    /** Returns the number of the printed rows. */
    private static long copy(KnownTable table, RowSource.Cursor rows, long limit, RowOutput out, RowProgress progress)
            throws IOException {
        var lines = new RowLines(table);
        StoredRow row;
        while (progress.rows() < limit && (row = rows.next()) != null) {
            out.println(lines.format(row));
            progress.add(1);
        }
        out.flush();
        return progress.rows();
    }
}
