// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

import io.paxos.internal.base.Sha256;
import io.paxos.internal.tables.state.UpdateRecord.RangeRead;
import io.paxos.internal.tables.state.UpdateRecord.Read;
import io.paxos.internal.tables.state.UpdateRecord.Write;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** Builds batches by hand, and applies them. */
final class SampleBatches {
    private SampleBatches() {}

    static byte[] row(int number) {
        return RowKeys.concat(RowKeys.prefixOf("t"), new byte[] {(byte) number});
    }

    static UpdateBatch batch(int node, long version, UpdateRecord... updates) {
        return new UpdateBatch(new BatchSender(node, 1 << 20, 1_000), version, List.of(), List.of(updates));
    }

    /** An update that has seen the row, and overwrites it. */
    static UpdateRecord change(int number, boolean wantsTurn) {
        return new UpdateRecord(
                wantsTurn,
                List.of(new Read(row(number), Read.PRESENT)),
                List.of(),
                List.of(new Write(row(number), new byte[] {1})),
                List.of());
    }

    static UpdateRecord put(byte[] key) {
        return new UpdateRecord(false, List.of(), List.of(), List.of(new Write(key, new byte[] {2})), List.of());
    }

    static byte[] requestKey(int number) {
        return RowKeys.compactRequestOf(
                Arrays.copyOf(Sha256.of(Integer.toString(number).getBytes(StandardCharsets.UTF_8)), 16));
    }

    /** Stores a compact request that has the size of one with the result {@code true}. */
    static UpdateRecord request(int number) {
        byte[] key = requestKey(number);
        return new UpdateRecord(
                false,
                List.of(new Read(key, Read.ABSENT)),
                List.of(),
                List.of(new Write(key, new byte[21])),
                List.of());
    }

    /** Uses each part of the format. On an empty state, its last update loses, and queues a turn. */
    static UpdateBatch complete() {
        byte[] request = RowKeys.requestOf(new byte[] {'r'});
        var second = new UpdateRecord(
                false,
                List.of(new Read(request, Read.ABSENT), new Read(row(1), 0)),
                List.of(new RangeRead(new KeySpan(row(0), row(9)), 1, List.of(0))),
                List.of(new Write(request, new byte[] {3}), new Write(row(2), null)),
                List.of(new byte[] {4, 5}));
        return new UpdateBatch(
                new BatchSender(2, 1 << 20, 1_000), 0, List.of(7), List.of(put(row(1)), second, change(3, true)));
    }

    static Entry entryOf(byte[] command, long timeMillis) {
        return new Entry(new Position(9, 0), timeMillis, SessionId.NONE, command);
    }

    static List<UpdateVerdict.Kind> apply(TableReplica replica, UpdateBatch batch, long timeMillis) {
        return UpdateVerdict.decode(replica.apply(entryOf(UpdateBatchCodec.encode(batch), timeMillis))).stream()
                .map(UpdateVerdict::kind)
                .toList();
    }

    static byte[] snapshotOf(TableReplica replica) throws IOException {
        var bytes = new ByteArrayOutputStream();
        replica.snapshot().writeTo(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    static TableReplica restored(byte[] snapshot, long heapBytes) throws IOException {
        var replica = new TableReplica(heapBytes);
        replica.restore(new DataInputStream(new ByteArrayInputStream(snapshot)));
        return replica;
    }
}
