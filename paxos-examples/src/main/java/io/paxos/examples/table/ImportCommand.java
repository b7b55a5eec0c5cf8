// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import static io.paxos.internal.base.Checks.checkArgument;
import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.CommandTooLargeException;
import io.paxos.PaxosException;
import io.paxos.examples.cli.Subcommand;
import io.paxos.examples.kv.Main.OperatorException;
import io.paxos.internal.base.PlainText;
import io.paxos.internal.tables.batch.UpdateAttempt;
import io.paxos.internal.tables.catalog.CatalogRow;
import io.paxos.internal.tables.remote.RemoteRows;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.RowKeys;
import io.paxos.internal.tables.state.UpdateRecord.Write;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code table import}: checks all lines, and then writes their rows in many updates. */
@Command(
        name = "import",
        sortOptions = false,
        description = {
            "Inserts or replaces a row for each line of an export. A line whose value is null deletes its row.",
            "All lines are checked before the first write. Other rows stay as they are."
        })
final class ImportCommand extends Subcommand implements Callable<Integer> {
    /** The members apply no other command during one page. */
    private static final int PAGE_ROWS_MAX = 400;

    private static final int FAILURES_MAX = 5;

    @Parameters(index = "0", paramLabel = "TABLE", description = "The name of the table.")
    private String name = "";

    @Parameters(index = "1", paramLabel = "FILE", description = "The JSON lines, or - for standard input.")
    private String file = "";

    @Option(names = "--unchecked", description = "Accept fields and values that the schema does not know.")
    private boolean isUnchecked;

    @Mixin
    private TableServer server = new TableServer();

    @Override
    public Integer call() throws IOException, OperatorException {
        return server.run(tables -> {
            try (RowSpool spool = new RowSpool();
                    InputStream in = file.equals("-") ? System.in : open(Path.of(file))) {
                Optional<KnownTable> existing = tables.read(rows -> KnownTable.find(rows, name));
                var check = new ImportCheck(spool);
                KnownTable table = check.read(new InputLines(in), name, existing, !isUnchecked, err());
                try (RemoteRows state = tables.open()) {
                    check.compare(table, state, err());
                }
                if (existing.isEmpty()) {
                    create(tables, table);
                }
                write(tables, table, spool, check.late);
            }
        });
    }

    private static InputStream open(Path path) throws IOException {
        checkIo(Files.isReadable(path) && !Files.isDirectory(path), path + " is no readable file");
        return Files.newInputStream(path);
    }

    private void create(ReachedTables tables, KnownTable table) {
        tables.update("create " + name, (update, _) -> {
            checkArgument(
                    Arrays.equals(CatalogRow.read(update, table.prefix()).prefix(), table.prefix())
                            && update.get(RowKeys.declarationOf(table.prefix())) == null,
                    "the table " + name + " is being created, renamed or dropped; repeat the import");
            table.create(update);
        });
    }

    private void write(ReachedTables tables, KnownTable table, RowSpool spool, BitSet late) throws IOException {
        var progress = new RowProgress(err(), "imported");
        try {
            for (boolean isLate : List.of(false, true)) {
                spool.forEachPage(PAGE_ROWS_MAX, each -> late.get(each.line()) == isLate, page -> {
                    writePage(tables, table, page, isLate);
                    progress.add(page.size());
                });
            }
        } catch (RuntimeException failed) {
            err().printf(
                            Locale.ROOT,
                            "at least %,d of %,d rows were written; it is safe to repeat the import%n",
                            progress.rows(),
                            spool.count());
            throw failed;
        }
        out().printf(Locale.ROOT, "imported %,d rows into %s%n", progress.rows(), PlainText.oneLine(name));
    }

    /** A page has the same effect if it commits twice, so an unknown outcome needs no care. */
    private void writePage(ReachedTables tables, KnownTable table, List<RowSpool.NumberedRow> page, boolean isLate) {
        String description = "import " + page.size() + " rows into " + name + ", from "
                + table.keys().format(page.getFirst().row().key());
        for (int failures = 1; ; failures++) {
            try {
                tables.update(description, (update, _) -> writeRows(update, table, page, isLate));
                return;
            } catch (CommandTooLargeException tooLarge) {
                if (page.size() == 1) {
                    throw tooLarge;
                }
                writePage(tables, table, page.subList(0, page.size() / 2), isLate);
                writePage(tables, table, page.subList(page.size() / 2, page.size()), isLate);
                return;
            } catch (PaxosException failed) {
                if (failures == FAILURES_MAX || !(failed.isTransient() || failed.mayHaveBeenApplied())) {
                    throw failed;
                }
            }
        }
    }

    /** @param isLate whether the rows may exchange unique values, so that all must give up theirs first */
    private void writeRows(UpdateAttempt update, KnownTable checked, List<RowSpool.NumberedRow> page, boolean isLate) {
        KnownTable table = KnownTable.require(update, name);
        checkArgument(
                Arrays.equals(table.prefix(), checked.prefix()) && table.keys().equals(checked.keys()),
                "the table " + name + " was replaced during the import");
        for (RowSpool.NumberedRow each : page) {
            byte[] value = each.row().value();
            update.expect(KeySpan.of(each.row().key()));
            if (value != null) {
                table.uniqueSpansOf(value).values().forEach(update::expect);
            }
        }
        if (isLate) {
            page.forEach(each -> table.write(update, new Write(each.row().key(), null)));
        }
        page.forEach(each -> table.write(update, each.row()));
    }
}
