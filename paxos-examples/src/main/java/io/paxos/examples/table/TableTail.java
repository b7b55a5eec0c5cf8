// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import static io.paxos.examples.cli.BadFlagException.checkFlag;
import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.PastState;
import io.paxos.examples.admin.SecretOption;
import io.paxos.examples.backup.PastOptions;
import io.paxos.examples.kv.Main.OperatorException;
import io.paxos.examples.login.ServerLogin;
import io.paxos.internal.tables.batch.RowSource;
import io.paxos.internal.tables.remote.ChangesAnswer;
import io.paxos.internal.tables.remote.RemoteRows;
import io.paxos.internal.tables.remote.TableQuery;
import io.paxos.internal.tables.state.RowKeys;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options and the work of {@code log tail} for tables. */
public final class TableTail {
    private static final long POLL_MILLIS = 100;

    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    @Option(
            names = "--server",
            paramLabel = "URL",
            description = "Follow the rows of tables from now on, through this admin port.")
    private String server = "";

    @Mixin
    private SecretOption secret = new SecretOption();

    @Option(
            names = "--data",
            paramLabel = "PATH",
            description = "Print the past changes of rows from a node's directory or a backup. Can be repeated.")
    private List<Path> sources = new ArrayList<>();

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "With --data, begin at this time, such as 2027-01-05T12:30:00Z (default: the oldest).")
    private @Nullable String since;

    @Option(names = "--table", paramLabel = "TABLE", description = "Print only the changes of this table.")
    private @Nullable String table;

    @Option(names = "--key", paramLabel = "KEY", description = "With --table, print only the changes of this row.")
    private @Nullable String key;

    /** Returns whether any of these options is given. */
    public boolean isSet() {
        return !server.isEmpty() || !sources.isEmpty() || since != null || table != null || key != null;
    }

    /** Prints at most this number of lines, and returns the exit code. */
    public int run(ServerLogin login, long linesMax, PrintWriter err) throws IOException, OperatorException {
        checkFlag(
                server.isEmpty() != sources.isEmpty(),
                "for tables, give either --server to follow the rows, or --data for their past");
        checkFlag(key == null || table != null, "--key needs --table");
        checkFlag(since == null || server.isEmpty(), "--since needs --data");
        var lines = new ChangeLines(table, key, linesMax);
        return server.isEmpty()
                ? replay(lines, err)
                : ReachedTables.run(TableServer.linkTo(server, login, secret), tables -> follow(tables, lines, err));
    }

    private void follow(ReachedTables tables, ChangeLines lines, PrintWriter err)
            throws IOException, InterruptedException {
        byte[] prefix = tables.read(this::selectedPrefix);
        long next = poll(tables, TableQuery.ReadChanges.BEGINS, prefix).next();
        err.println("following the changes from now on; for earlier ones, use --data with the node's directory");
        while (!lines.isDone()) {
            ChangesAnswer answer = poll(tables, next, prefix);
            next = answer.next();
            if (!answer.changes().isEmpty()) {
                try (RemoteRows state = tables.open()) {
                    lines.print(answer.changes(), state, _ -> TIME.format(Instant.now()));
                }
            }
            lines.flush();
            TimeUnit.MILLISECONDS.sleep(answer.changes().isEmpty() ? POLL_MILLIS : 1);
        }
    }

    private byte[] selectedPrefix(RowSource state) {
        if (table == null) {
            return Arrays.copyOf(RowKeys.prefixOf(""), 1);
        }
        KnownTable known = KnownTable.require(state, table);
        return key == null ? known.prefix() : known.keyOf(key);
    }

    private static ChangesAnswer poll(ReachedTables tables, long next, byte[] prefix) throws IOException {
        byte[] answer = tables.query(new TableQuery.ReadChanges(next, prefix));
        checkIo(
                answer.length > 0,
                "some changes are missing, because the output was too slow, or the node has restarted; select a table"
                        + " or a key, or use --data");
        return ChangesAnswer.decode(answer);
    }

    private int replay(ChangeLines lines, PrintWriter err) throws IOException, OperatorException {
        Instant start = since == null ? null : PastOptions.parseTime("--since", since);
        PastState all = PastState.of(sources.toArray(Path[]::new));
        err.println(all.describeReach());
        boolean startsLater = start != null
                && all.timeOf(all.firstSlot()).filter(start::isAfter).isPresent();
        long first =
                1 + (startsLater ? all.before(Objects.requireNonNull(start)).slot() : all.firstSlot());
        LongFunction<String> times = slot -> all.timeOf(slot).map(TIME::format).orElse("-");
        var failure = new AtomicReference<@Nullable Exception>();
        return PastTables.run(
                all.replayingFrom(first),
                (changes, state) -> {
                    try {
                        if (failure.get() == null
                                && !changes.isEmpty()
                                && changes.getFirst().slot() >= first) {
                            lines.forgetTables();
                            lines.print(changes, state, times);
                        }
                    } catch (IOException | IllegalArgumentException failed) {
                        failure.set(failed);
                    }
                },
                tables -> {
                    Exception failed = failure.get();
                    if (failed != null) {
                        throw new IOException(failed.getMessage(), failed);
                    }
                    lines.flush();
                    if (!lines.hasPrinted()) {
                        var _ = tables.read(this::selectedPrefix); // Refuses a misspelled name.
                    }
                });
    }
}
