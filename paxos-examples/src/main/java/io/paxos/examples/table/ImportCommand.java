// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.examples.cli.Subcommand;
import io.paxos.examples.kv.Main.OperatorException;
import io.paxos.internal.tables.catalog.CatalogRow;
import io.paxos.internal.tables.remote.RemoteRows;
import io.paxos.internal.tables.state.RowKeys;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Arrays;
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
                    InputStream in = file.equals("-") ? System.in : InputLines.open(Path.of(file))) {
                Optional<KnownTable> existing = tables.read(rows -> KnownTable.find(rows, name));
                var check = new ImportCheck(spool);
                KnownTable table = check.read(new InputLines(in), name, existing, !isUnchecked, err());
                try (RemoteRows state = tables.open()) {
                    check.compare(table, state, err());
                }
                if (existing.isEmpty()) {
                    create(tables, table);
                }
                out().println(new ImportWriter(tables, table, err()).write(spool, check.late));
            }
        });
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
}
