// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.OverloadedException;
import io.paxos.internal.tables.state.BatchSender;
import io.paxos.internal.tables.state.RowKeys;
import io.paxos.internal.tables.state.TableReplica;
import io.paxos.internal.tables.state.UpdateBatch;
import io.paxos.internal.tables.state.UpdateBatchCodec;
import io.paxos.internal.tables.state.UpdateRecord;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ReadCapturesTest {
    private static final byte[] KEY = RowKeys.prefixOf("t");
    private static final long BUDGET_BYTES = 15_000;

    private final TableReplica replica = new TableReplica(1 << 30);
    private final ReadCaptures reads = new ReadCaptures(replica, BUDGET_BYTES);

    private void replaceTheOnlyRow(int mark) {
        byte[] value = Arrays.copyOf(new byte[] {(byte) mark}, 10_000);
        var update =
                new UpdateRecord(false, List.of(), List.of(), List.of(new UpdateRecord.Write(KEY, value)), List.of());
        var batch = new UpdateBatch(new BatchSender(1, BUDGET_BYTES, 1), 0, List.of(), List.of(update));
        replica.apply(new Entry(new Position(1, 0), 0, SessionId.NONE, UpdateBatchCodec.encode(batch)));
    }

    @Test
    void oneLongReadSurvivesAnyNumberOfChangesAndShortReads() {
        replaceTheOnlyRow(0);
        var oldest = reads.open();

        for (int i = 1; i < 20; i++) {
            replaceTheOnlyRow(i);
            try (var outer = reads.open();
                    var inner = reads.open()) {
                assertEquals(i, outer.get(KEY)[0]);
                assertEquals(i, inner.get(KEY)[0]);
            }
        }

        assertEquals(0, oldest.get(KEY)[0]);
    }

    @Test
    void aSlowFunctionLosesItsCaptureWithoutAnotherRead() {
        var evictions = new AtomicInteger();
        for (int i = 0; i < 2; i++) {
            replaceTheOnlyRow(i);
            reads.open(replica.capture(), evictions::incrementAndGet);
        }
        replaceTheOnlyRow(2);

        reads.trim(replica.usage());

        assertEquals(1, evictions.get());
    }

    @Test
    void theOldestReadFailsIfAllKeepMoreThanTheBudget() {
        List<ReadCaptures.OpenCapture> open = new ArrayList<>();

        for (int i = 0; i < 3; i++) {
            replaceTheOnlyRow(i);
            open.add(reads.open());
        }

        assertThrows(OverloadedException.class, () -> open.get(0).get(KEY));
        assertEquals(1, open.get(1).get(KEY)[0]);
    }
}
