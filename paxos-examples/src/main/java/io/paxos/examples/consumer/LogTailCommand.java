// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.consumer;

import static io.paxos.examples.cli.BadFlagException.checkFlag;
import static io.paxos.examples.cli.BadFlagException.readFlags;

import io.paxos.LogPage;
import io.paxos.LogReader;
import io.paxos.examples.cli.OptionRange;
import io.paxos.examples.cli.Subcommand;
import io.paxos.examples.kv.LogFamily;
import io.paxos.examples.kv.ParallelTasks;
import io.paxos.examples.table.TableTail;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.tables.state.UpdateBatchCodec;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code log tail}: prints the entries of the log. It sets no hold. */
@Command(
        name = "tail",
        sortOptions = false,
        description = {
            "Prints one line for each entry of the log: its position, its commit time if it has one, and its command.",
            "Commands appear as the store applies them: INCR is ADD, and a TICK expires keys.",
            "For tables, --server or --data prints each change of a row instead: time, slot, table, key and value."
        },
        footer = {"", "Exit code: 0 done; 1 failed; 2 invalid flags; 3 the output is closed or full."})
final class LogTailCommand extends Subcommand implements Callable<Integer> {

    private static final Logger LOG = Loggers.of(LogTailCommand.class);

    private static final int OUTPUT_FAILED = 3;
    private static final Duration FOLLOW_WAIT = Duration.ofSeconds(5);

    /** If the last slots hold no entries, the last read takes this long. */
    private static final Duration END_WAIT = Duration.ofMillis(100);

    @Mixin
    private LogRange range = new LogRange();

    @Option(names = "--count", paramLabel = "N")
    private long count = Long.MAX_VALUE;

    @Mixin
    private LogServers.OptionalServers servers = new LogServers.OptionalServers();

    @Mixin
    private TableTail tables = new TableTail();

    private boolean hasMetTables;
    private final Set<Integer> reported = new HashSet<>();

    @Override
    public Integer call() throws Exception {
        OptionRange.require("--count", count, 1, Long.MAX_VALUE);
        if (!tables.isSet()) {
            checkFlag(servers.isSet(), "give --servers for the entries of a log, or --server or --data for tables");
            return servers.run(this::print);
        }
        checkFlag(
                !servers.isSet() && !spec.commandLine().getParseResult().hasMatchedOption("--from"),
                "for tables, use --server with an admin port, or --data and --since; not --servers or --from");
        return tables.run(readFlags(servers.login::read), count, err());
    }

    private int print(LogFamily logs) throws InterruptedException {
        try (ParallelTasks tasks = new ParallelTasks("log-tail")) {
            reportChildren(logs);
            if (range.follows() && logs.includesChildren()) {
                tasks.start(() -> {
                    while (true) {
                        TimeUnit.MILLISECONDS.sleep(LogFamily.POLL_MILLIS);
                        reportChildren(logs);
                    }
                });
            }
            return printEntries(logs.reader());
        }
    }

    /** The positions of two groups overlap, so their entries cannot share one output. */
    private void reportChildren(LogFamily logs) {
        try {
            for (int child : logs.children()) {
                if (reported.add(child)) {
                    err().println("group " + child + " was split from this log, and has the later entries of its keys;"
                            + " print them with 'log tail --group " + child + "'");
                }
            }
        } catch (CompletionException failure) {
            LOG.debug("cannot list the groups", failure); // The log itself may be readable.
        }
    }

    private int printEntries(LogReader reader) throws InterruptedException {
        PrintWriter out = out();
        Position from = range.start(reader);
        Position end = range.end(reader);
        long remaining = count;
        do { // The first read is unconditional, so that a position beyond the end is an error.
            LogPage page = read(reader, from);
            for (Entry entry : page.entries()) {
                if (remaining > 0 && entry.position().compareTo(end) < 0) {
                    out.print(EntryText.of(entry) + System.lineSeparator()); // println would flush each line
                    remaining--;
                    explainTables(entry);
                }
            }
            // Both calls flush. System.out hides its failures from the writer that wraps it.
            if (out.checkError() || System.out.checkError()) {
                return OUTPUT_FAILED;
            }
            from = page.next();
        } while (remaining > 0 && from.compareTo(end) < 0);
        return CommandLine.ExitCode.OK;
    }

    /** An entry does not tell which of its updates have committed. */
    private void explainTables(Entry entry) {
        if (!hasMetTables && UpdateBatchCodec.isBatch(entry.command())) {
            hasMetTables = true;
            err().println("this log has tables; to see their rows, use --server with an admin port, or --data");
        }
    }

    private LogPage read(LogReader reader, Position from) throws InterruptedException {
        return range.call(() -> reader.readAndWait(from, range.follows() ? FOLLOW_WAIT : END_WAIT));
    }
}
