// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.internal.tables.remote.ChangesAnswer;
import io.paxos.internal.tables.remote.RowsAnswer;
import io.paxos.internal.tables.remote.TableQuery;
import io.paxos.internal.tables.remote.TableSettings;
import io.paxos.internal.tables.remote.UsageAnswer;
import io.paxos.internal.tables.state.RowKeys;
import io.paxos.internal.tables.state.StateCapture;
import io.paxos.internal.tables.state.TableReplica;
import io.paxos.internal.tables.state.TableSize;
import io.paxos.model.Entry;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Supplier;

/**
 * Answers the {@link TableQuery queries} of remote clients and tools, and keeps a capture for each of their functions.
 * The caller passes the time of a steady clock. Thread-safe.
 */
public final class TableQueries {
    /** A capture ends after this time without a query, because its client may have vanished. */
    static final long IDLE_MILLIS_MAX = 60_000;

    /** A further capture ends the one that has been idle longest. */
    static final int CAPTURES_MAX = 16_384;

    private static final byte[] NOT_AVAILABLE = {};

    private record KeptCapture(ReadCaptures.OpenCapture state, long usedMillis) {}

    private final TableReplica replica;
    private final ReadCaptures reads;
    private final Supplier<TableSettings> settings;
    private final RecentChanges changes;

    /** In the order of their last use. Guarded by this object's monitor. */
    private final LinkedHashMap<Long, KeptCapture> captures = new LinkedHashMap<>();

    /** @param seed differs between two starts of the member */
    public TableQueries(TableReplica replica, ReadCaptures reads, Supplier<TableSettings> settings, long seed) {
        this.replica = replica;
        this.reads = reads;
        this.settings = settings;
        this.changes = new RecentChanges(seed);
    }

    /**
     * Answers a query between two commands.
     *
     * @throws IllegalArgumentException if the query is malformed
     */
    public byte[] answer(byte[] query, long nowMillis) {
        if (query.length == RowKeys.PREFIX_BYTES) {
            return replica.query(query);
        }
        return switch (TableQuery.decode(query)) {
            case TableQuery.ReadRows rows -> answer(rows, nowMillis);
            case TableQuery.EndReads(List<Long> ended) -> {
                ended.forEach(this::end);
                yield new byte[0];
            }
            case TableQuery.ReadVersion version ->
                ByteBuffer.allocate(Long.BYTES)
                        .putLong(replica.changeVersionOf(RowKeys.tableOf(version.prefix())))
                        .array();
            case TableQuery.ReadUsage usage -> {
                List<TableSize> sizes =
                        usage.prefixes().stream().map(replica::sizeOf).toList();
                yield new UsageAnswer(settings.get(), replica.usage(), replica.changeVersion(), sizes).encode();
            }
            case TableQuery.ReadTurn(int call) ->
                new byte[] {(byte) (replica.hasTurn(call) && !replica.hasActiveTurn(call) ? 1 : 0)};
            case TableQuery.ReadChanges since -> {
                ChangesAnswer answer = changes.answer(since, nowMillis);
                yield answer == null ? NOT_AVAILABLE : answer.encode();
            }
        };
    }

    /** A late copy of a first query replaces its capture. So each further query must also name the version. */
    private synchronized byte[] answer(TableQuery.ReadRows query, long nowMillis) {
        boolean opens = query.version() == TableQuery.ReadRows.OPENS;
        if (opens) {
            end(query.capture());
            if (captures.size() == CAPTURES_MAX) {
                end(captures.firstEntry().getKey());
            }
            captures.put(query.capture(), new KeptCapture(reads.open(), nowMillis));
        }
        KeptCapture kept = captures.get(query.capture());
        StateCapture state = kept == null ? null : kept.state.findCapture();
        if (kept == null || state == null || (!opens && state.version() != query.version())) {
            return NOT_AVAILABLE;
        }
        captures.putLast(query.capture(), new KeptCapture(kept.state, nowMillis));
        return RowsAnswer.of(settings.get(), state, query).encode();
    }

    private synchronized void end(long capture) {
        KeptCapture kept = captures.remove(capture);
        if (kept != null) {
            kept.state.close();
        }
    }

    /** Ends what no client has used for a minute. */
    public synchronized void expire(long nowMillis) {
        while (!captures.isEmpty() && nowMillis - captures.firstEntry().getValue().usedMillis > IDLE_MILLIS_MAX) {
            end(captures.firstEntry().getKey());
        }
        changes.expire(nowMillis);
    }

    public void onApplied(Entry entry, byte[] result) {
        changes.onApplied(entry, result);
    }

    /** A snapshot has replaced the state. */
    public void onRestored() {
        changes.stopRecording();
    }
}
