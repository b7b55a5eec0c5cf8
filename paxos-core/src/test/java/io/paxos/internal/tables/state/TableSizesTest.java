// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

import static io.paxos.internal.tables.state.SampleBatches.apply;
import static io.paxos.internal.tables.state.SampleBatches.batch;
import static io.paxos.internal.tables.state.SampleBatches.put;
import static io.paxos.internal.tables.state.SampleBatches.row;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TableSizesTest {
    private static final byte[] TABLE = RowKeys.prefixOf("t");
    private static final byte[] OTHER = RowKeys.prefixOf("other");
    private static final byte[] ENTRY = RowKeys.concat(CatalogKeys.entriesOf(TABLE, 0), new byte[] {1, 2});

    @Test
    void aTableHasItsRowsAndTheBytesOfItsIndexesAlsoAfterARestore() throws IOException {
        var replica = new TableReplica(1 << 30);
        byte[] declaration = RowKeys.declarationOf(TABLE);
        apply(replica, batch(1, 0, put(row(1)), put(row(2)), put(ENTRY), put(declaration), put(OTHER)), 0);
        TableReplica restored = SampleBatches.restored(SampleBatches.snapshotOf(replica), 1 << 30);

        for (TableReplica each : List.of(replica, restored)) {
            assertEquals(new TableSize(2, 97 + 97 + 99), each.sizeOf(TABLE));
            assertEquals(new TableSize(1, 96), each.sizeOf(OTHER));
            assertEquals(new TableSize(0, 0), each.sizeOf(RowKeys.prefixOf("unknown")));
        }
    }

    @Test
    void aReplacedRowCountsOnceAndAnEmptiedTableLeavesNoEntry() {
        var rows = new RowStore();
        rows.put(row(1), new byte[1], 1);
        rows.put(ENTRY, new byte[0], 1);
        rows.put(row(1), new byte[10], 2);
        rows.remove(row(2));
        assertEquals(new TableSize(1, 106 + 98), rows.sizes().of(TABLE));

        rows.remove(row(1));
        assertEquals(new TableSize(0, 98), rows.sizes().of(TABLE));

        rows.remove(ENTRY);
        assertEquals(0, rows.sizes().tableCount());
    }
}
