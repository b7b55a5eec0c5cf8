// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import io.paxos.examples.cli.Subcommand;
import picocli.CommandLine.Command;

/** {@code table}: reads and changes the rows of any service on tables. */
@Command(
        name = "table",
        description = "Reads and changes the tables of a service, without its classes.",
        subcommands = {
            TableReadCommands.ListTables.class,
            TableReadCommands.GetRow.class,
            TableReadCommands.ScanRows.class,
            TableWriteCommands.PutRow.class,
            TableWriteCommands.DeleteRow.class,
            TableReadCommands.ExportRows.class,
            ImportCommand.class,
            DiffCommand.class,
            QueueCommand.class
        },
        footer = {"", "Example:", "  paxos-kv table get orders 812 --server http://127.0.0.1:8001"})
public final class TableCommand extends Subcommand {
    static final String TABLE_HELP = "The name of the table.";
    static final String KEY_HELP = "The key. A record is JSON, such as '{\"tenant\":\"acme\",\"id\":7}'.";
}
