// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.ReadLevel;
import io.paxos.ReadResult;
import io.paxos.internal.tables.remote.RemoteRows;
import io.paxos.internal.tables.remote.TableQuery;
import io.paxos.internal.tables.remote.TableSettings;
import io.paxos.internal.tables.state.BatchSender;
import io.paxos.internal.tables.state.RowKeys;
import io.paxos.internal.tables.state.TableReplica;
import io.paxos.internal.tables.state.UpdateBatchCodec;
import io.paxos.internal.tables.state.UpdateRecord;
import io.paxos.internal.tables.state.UpdateRecord.Write;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A member without a node, and the remote states that read it. */
final class RemoteReadsFixture implements RemoteRows.QueryPort {
    static final byte[] PREFIX = RowKeys.prefixOf("rows");
    static final TableSettings SETTINGS = new TableSettings(7, true, 1 << 20, 3_600_000);

    final TableReplica replica = new TableReplica(Long.MAX_VALUE);
    final TableQueries queries = new TableQueries(replica, new ReadCaptures(replica, 1 << 30), () -> SETTINGS, 4);
    long nowMillis;
    int roundTrips;
    private long captures;
    private long slot;

    static byte[] key(int number) {
        return RowKeys.concat(
                PREFIX, ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
    }

    void put(int number, byte @Nullable [] value) {
        commit(List.of(), number, value);
    }

    /** Makes an update that loses. */
    void putAndLose(int number, byte[] value) {
        commit(List.of(new UpdateRecord.Read(key(-1), UpdateRecord.Read.PRESENT)), number, value);
    }

    private void commit(List<UpdateRecord.Read> reads, int number, byte @Nullable [] value) {
        var update = new UpdateRecord(false, reads, List.of(), List.of(new Write(key(number), value)), List.of());
        var sender = BatchSender.ofRemoteCall(Integer.MAX_VALUE, 1);
        var entry = new Entry(
                new Position(++slot, 0), 0, SessionId.NONE, UpdateBatchCodec.encodeRemote(sender, 7, 0, update));
        queries.onApplied(entry, replica.apply(entry));
    }

    RemoteRows open() {
        return new RemoteRows(this, ReadLevel.LOCAL, ++captures, _ -> {});
    }

    byte[] answer(TableQuery query) {
        return queries.answer(query.encode(), nowMillis);
    }

    @Override
    public ReadResult<byte[]> ask(ReadLevel level, byte[] query) {
        roundTrips++;
        return new ReadResult<>(queries.answer(query, nowMillis), slot, Optional.empty());
    }

    @Override
    public void end(long capture) {
        var _ = answer(new TableQuery.EndReads(List.of(capture)));
    }
}
