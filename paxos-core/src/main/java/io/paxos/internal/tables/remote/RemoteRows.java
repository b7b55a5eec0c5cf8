// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.remote;

import static io.paxos.internal.base.Checks.checkPresent;

import io.paxos.Outcome;
import io.paxos.PaxosException;
import io.paxos.ReadLevel;
import io.paxos.ReadResult;
import io.paxos.internal.tables.batch.CallFailures;
import io.paxos.internal.tables.batch.OpenState;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.KeySpans;
import io.paxos.internal.tables.state.StoredRow;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One state of a member, as a remote function sees it. The first read makes the member capture its state, and later
 * ones name that capture. If the member has lost it, all further reads fail. Not thread-safe.
 */
public final class RemoteRows implements OpenState {
    /** Sends all queries to one member, while that answers. */
    public interface QueryPort {
        /** Waits for the answer, or throws a {@link PaxosException}. */
        ReadResult<byte[]> ask(ReadLevel level, byte[] query);

        /** Tells the member that it may drop a capture. Never blocks. */
        void end(long capture);
    }

    /** Beyond this size, the rows are forgotten. The member still has them. */
    private static final long CACHED_BYTES_MAX = 8 << 20;

    /** Approximates the heap of a cached row or range, without its arrays. */
    private static final int OVERHEAD_BYTES = 150;

    private static final int PAGE_ROWS_MIN = 32;
    private static final int PAGE_ROWS_MAX = 4_096;

    private final QueryPort port;
    private final ReadLevel level;
    private final long capture;
    private final Consumer<TableSettings> onSettings;
    private final TreeMap<byte[], RowsAnswer.VersionedRow> rows = new TreeMap<>(KeySpan.ORDER);
    private final ArrayDeque<KeySpan> expected = new ArrayDeque<>();
    private KeySpans covered = KeySpans.exact();
    private long cachedBytes;
    private int pageRows = PAGE_ROWS_MIN;

    private long version = TableQuery.ReadRows.OPENS;
    private long slot;
    private boolean mayHoldCapture;
    private @Nullable TableSettings settings;
    private @Nullable RuntimeException failure;

    /**
     * @param capture a random number
     * @param onSettings receives the settings of the member that has captured the state
     */
    public RemoteRows(QueryPort port, ReadLevel level, long capture, Consumer<TableSettings> onSettings) {
        this.port = port;
        this.level = level;
        this.capture = capture;
        this.onSettings = onSettings;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        StoredRow row = first(KeySpan.of(key), false);
        return row == null ? null : row.value();
    }

    /** Returns the version of the update that has written a row, or 0 if there is no such row. */
    public long versionOf(byte[] key) {
        RowsAnswer.VersionedRow row = find(KeySpan.of(key), false);
        return row == null ? 0 : row.version();
    }

    @Override
    public @Nullable StoredRow first(KeySpan span, boolean isDescending) {
        RowsAnswer.VersionedRow found = find(span, isDescending);
        return found == null
                ? null
                : new StoredRow(found.row().key(), found.row().value().clone());
    }

    private RowsAnswer.@Nullable VersionedRow find(KeySpan span, boolean isDescending) {
        KeySpan rest = span;
        while (!rest.isEmpty()) {
            KeySpan known = covered.leadingPartOf(rest, isDescending);
            if (known == null) {
                fetch(List.of(rest), isDescending);
                known = checkPresent(covered.leadingPartOf(rest, isDescending), "the answer lacks the first range");
            }
            var entry = known.firstIn(rows, isDescending);
            if (entry != null) {
                return entry.getValue();
            }
            rest = isDescending ? rest.before(known.from()) : rest.atLeast(known.to());
        }
        return null;
    }

    @Override
    public boolean isRemote() {
        return true;
    }

    @Override
    public void expect(KeySpan span) {
        if (isMissing(span)) {
            expected.add(span);
        }
    }

    private boolean isMissing(KeySpan span) {
        return !span.isEmpty() && covered.leadingPartOf(span, false) == null;
    }

    private void fetch(List<KeySpan> needed, boolean isDescending) {
        if (cachedBytes > CACHED_BYTES_MAX) {
            rows.clear();
            covered = KeySpans.exact();
            cachedBytes = 0;
        }
        List<KeySpan> spans = new ArrayList<>(needed);
        while (spans.size() < TableQuery.ITEMS_MAX && !expected.isEmpty()) {
            KeySpan next = expected.remove();
            if (isMissing(next) && needed.stream().noneMatch(span -> Arrays.equals(span.from(), next.from()))) {
                spans.add(next);
            }
        }
        RowsAnswer answer = ask(new TableQuery.ReadRows(capture, version, pageRows, isDescending, spans));
        answer.covered().forEach(covered::add);
        cachedBytes += (long) OVERHEAD_BYTES * answer.covered().size();
        for (RowsAnswer.VersionedRow each : answer.rows()) {
            rows.put(each.row().key(), each);
            cachedBytes +=
                    (long) OVERHEAD_BYTES + each.row().key().length + each.row().value().length;
        }
        pageRows = answer.rows().size() >= pageRows ? Math.min(PAGE_ROWS_MAX, 4 * pageRows) : pageRows;
        spans.subList(needed.size(), spans.size()).reversed().stream()
                .filter(this::isMissing)
                .forEach(expected::addFirst);
    }

    private RowsAnswer ask(TableQuery.ReadRows query) {
        if (failure != null) {
            throw failure;
        }
        try {
            mayHoldCapture = true;
            ReadResult<byte[]> result = port.ask(settings == null ? level : ReadLevel.LOCAL, query.encode());
            if (result.value().length == 0) {
                throw CallFailures.refusal(
                        Outcome.Reason.OVERLOADED,
                        "the member has stopped answering, or has dropped the state of this read, because it was idle"
                                + " for a minute or kept too many replaced rows; repeat the read");
            }
            RowsAnswer answer = RowsAnswer.decode(result.value());
            if (settings == null) {
                settings = answer.settings();
                version = answer.version();
                slot = result.slot();
                onSettings.accept(answer.settings());
            }
            return answer;
        } catch (RuntimeException failed) {
            failure = failed;
            throw failed;
        }
    }

    /** Returns the failure of a read, also if the function has caught it. */
    public @Nullable RuntimeException failure() {
        return failure;
    }

    /** Returns the settings of the member. Like the next two methods, it captures a state if no read has done so. */
    public TableSettings settings() {
        if (settings == null) {
            fetch(List.of(), false);
        }
        return Objects.requireNonNull(settings);
    }

    public long version() {
        var _ = settings();
        return version;
    }

    @Override
    public long slot() {
        var _ = settings();
        return slot;
    }

    @Override
    public void close() {
        if (mayHoldCapture) {
            mayHoldCapture = false;
            port.end(capture);
        }
    }
}
