// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.examples.cli.Subcommand;
import io.paxos.examples.kv.Main.OperatorException;
import io.paxos.internal.tables.state.UpdateRecord.Write;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that change one row. Each names the version that the operator has seen, so no later write is lost. */
final class TableWriteCommands {
    private TableWriteCommands() {}

    abstract static class RowWrite extends Subcommand implements Callable<Integer> {
        @Parameters(index = "0", paramLabel = "TABLE", description = TableCommand.TABLE_HELP)
        private String name = "";

        @Parameters(index = "1", paramLabel = "KEY", description = TableCommand.KEY_HELP)
        private String key = "";

        @Option(
                names = "--if-version",
                paramLabel = "N",
                description = "The version that 'table get' has printed. Omit it only for a new row.")
        private long version;

        @Mixin
        private TableServer server = new TableServer();

        /** Returns the new row. */
        abstract Write change(KnownTable table, byte[] rowKey, byte @Nullable [] present);

        int write(String verb) throws IOException, OperatorException {
            return server.run(tables -> {
                tables.update(verb + " " + name + " " + key, (update, state) -> {
                    KnownTable table = KnownTable.require(update, name);
                    byte[] rowKey = table.keyOf(key);
                    Write row = change(table, rowKey, update.get(rowKey));
                    requireVersion(table.describe(rowKey), state.versionOf(rowKey));
                    table.write(update, row);
                });
                out().println("OK");
            });
        }

        private void requireVersion(String row, long present) {
            checkArgument(present != 0 || version == 0, row + " does not exist; omit --if-version to insert it");
            checkArgument(
                    present == 0 || version != 0,
                    row + " exists; read it with 'table get', and give its version as --if-version");
            checkArgument(present == version, row + " has another version than " + version + "; read it again");
        }
    }

    @Command(
            name = "put",
            sortOptions = false,
            description = "Inserts or replaces a row. It checks the schema, and maintains the indexes.")
    static final class PutRow extends RowWrite {
        @Parameters(
                index = "2",
                arity = "0..1",
                paramLabel = "VALUE",
                description = "The whole value as JSON (default: standard input).")
        private String value = "-";

        private String input = "";

        @Override
        public Integer call() throws IOException, OperatorException {
            if (value.equals("-")) {
                input = readValue(new InputLines(System.in));
            }
            return write("put");
        }

        private static String readValue(InputLines lines) throws IOException, OperatorException {
            var text = new StringBuilder();
            try {
                for (String line = lines.next(); line != null; line = lines.next()) {
                    checkArgument(text.length() < InputLines.LINE_CHARS_MAX, "the value is too large");
                    text.append(line).append('\n');
                }
            } catch (IllegalArgumentException bad) {
                throw new OperatorException("line " + lines.number() + ": " + bad.getMessage());
            }
            return text.toString();
        }

        @Override
        Write change(KnownTable table, byte[] rowKey, byte @Nullable [] present) {
            KeyText.requireDecoded(value);
            checkArgument(
                    table.hasSchema(),
                    "no schema can check the value, because the table has a codec of the application, or has had no"
                            + " write since its upgrade; use 'table import'");
            return new RowLines(table).rowOf(rowKey, JsonTexts.parse(value.equals("-") ? input : value), present);
        }
    }

    @Command(name = "delete", sortOptions = false, description = "Deletes a row, and its entries in all indexes.")
    static final class DeleteRow extends RowWrite {
        @Override
        public Integer call() throws IOException, OperatorException {
            return write("delete");
        }

        @Override
        Write change(KnownTable table, byte[] rowKey, byte @Nullable [] present) {
            checkArgument(present != null, table.describe(rowKey) + " does not exist");
            return new Write(rowKey, null);
        }
    }
}
