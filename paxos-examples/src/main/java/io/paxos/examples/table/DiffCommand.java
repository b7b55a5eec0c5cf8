// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import static io.paxos.examples.cli.BadFlagException.checkFlag;
import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.PastState;
import io.paxos.examples.backup.PastOptions;
import io.paxos.examples.cli.OptionRange;
import io.paxos.examples.cli.Subcommand;
import io.paxos.examples.kv.Main.OperatorException;
import io.paxos.internal.tables.remote.RemoteRows;
import io.paxos.internal.tables.state.KeySpan;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code table diff}: prints the import lines that undo the changes between two past states. It reads both itself,
 * because the rows that a truncated export lacks would count as inserted, and the import would delete them.
 */
@Command(
        name = "diff",
        sortOptions = false,
        description = {
            "Prints the lines for 'table import' that undo the changes of a table between two times.",
            "Each line has a condition, so the import skips a row that was changed again later."
        })
final class DiffCommand extends Subcommand implements Callable<Integer> {
    @Parameters(paramLabel = "TABLE", description = TableCommand.TABLE_HELP)
    private String name = "";

    @Option(names = "--since", paramLabel = "TIME", description = "Begin at this time, such as 2027-01-05T12:33:00Z.")
    private @Nullable String time;

    @Option(names = "--since-slot", paramLabel = "SLOT", description = "Begin with this slot.")
    private @Nullable Long slot;

    @Mixin
    private PastOptions end = new PastOptions();

    /** The rows at the start, by their keys. */
    private final TreeMap<byte[], byte[]> earlier = new TreeMap<>(KeySpan.ORDER);

    private @Nullable KnownTable earlierTable;

    @Override
    public Integer call() throws IOException, OperatorException {
        checkFlag((time == null) != (slot == null), "give either --since or --since-slot");
        checkFlag(end.hasTarget(), "give --until or --until-slot, because all later writes would be undone too");
        OptionRange.requireIfSet("--since-slot", slot, 1, Long.MAX_VALUE);
        Instant since = time == null ? null : PastOptions.parseTime("--since", time);
        PastState after = end.select();
        PastState before = since != null ? after.before(since) : after.beforeSlot(Objects.requireNonNull(slot));
        checkFlag(before.slot() <= after.slot(), "the start lies after the end");
        err().println("comparing " + before + " with " + after);
        var _ = PastTables.run(before, (_, _) -> {}, this::remember);
        return PastTables.run(after, (_, _) -> {}, this::compare);
    }

    private void remember(ReachedTables tables) {
        try (RemoteRows state = tables.open()) {
            earlierTable = KnownTable.find(state, name).orElse(null);
            if (earlierTable != null) {
                state.visit(KeySpan.startingWith(earlierTable.prefix()), row -> earlier.put(row.key(), row.value()));
            }
        }
    }

    private void compare(ReachedTables tables) throws IOException {
        List<String> inserted = new ArrayList<>();
        List<String> changed = new ArrayList<>();
        List<String> deleted = new ArrayList<>();
        try (RemoteRows state = tables.open()) {
            KnownTable table = KnownTable.require(state, name);
            checkArgument(
                    earlierTable != null
                            && Arrays.equals(earlierTable.prefix(), table.prefix())
                            && earlierTable.keys().equals(table.keys()),
                    "at the start, the table " + name + " did not exist, or had another name or key");
            state.visit(KeySpan.startingWith(table.prefix()), row -> {
                byte[] former = earlier.remove(row.key());
                if (!Arrays.equals(former, row.value())) {
                    (former == null ? inserted : changed).add(lineOf(table, row.key(), former, row.value()));
                }
            });
            earlier.forEach((key, former) -> deleted.add(lineOf(table, key, former, null)));
        }
        RowOutput.print(
                Stream.of(inserted, changed, deleted).flatMap(List::stream).toList());
        err().printf(
                        Locale.ROOT,
                        "%,d rows were changed, %,d inserted and %,d deleted%n",
                        changed.size(),
                        inserted.size(),
                        deleted.size());
    }

    private static String lineOf(KnownTable table, byte[] key, byte @Nullable [] former, byte @Nullable [] later) {
        return "{\"key\":" + table.keys().format(key) + "," + contentOf(table, former) + ",\"if\":{"
                + contentOf(table, later) + "}}";
    }

    private static String contentOf(KnownTable table, byte @Nullable [] value) {
        return value == null
                ? RowLines.ABSENT
                : RowLines.formatContent(value, table.catalog().row());
    }
}
