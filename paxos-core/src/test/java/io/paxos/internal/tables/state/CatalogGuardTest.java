// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

import static io.paxos.internal.tables.state.SampleBatches.apply;
import static io.paxos.internal.tables.state.SampleBatches.batch;
import static io.paxos.internal.tables.state.SampleBatches.put;
import static io.paxos.internal.tables.state.SampleBatches.row;
import static io.paxos.internal.tables.state.UpdateVerdict.Kind.COMMITTED;
import static io.paxos.internal.tables.state.UpdateVerdict.Kind.LOST;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CatalogGuardTest {
    /** A batch of library 0.6.0 looks like these. It can still be in flight when its sender has been upgraded. */
    @Test
    void aWriteThatWasCapturedBeforeItsCatalogLosesAlsoAfterARestore() throws IOException {
        var replica = new TableReplica(1 << 30);
        apply(replica, batch(1, 0, put(CatalogKeys.catalogOf(row(0)))), 0);
        TableReplica restored = SampleBatches.restored(SampleBatches.snapshotOf(replica), 1 << 30);
        byte[] ofOtherTable = RowKeys.prefixOf("other");

        for (TableReplica each : List.of(replica, restored)) {
            assertEquals(List.of(LOST, COMMITTED), apply(each, batch(2, 0, put(row(1)), put(ofOtherTable)), 0));
            assertEquals(List.of(COMMITTED), apply(each, batch(2, 2, put(row(1))), 0));
        }
    }

    @Test
    void aWriteChangesTheLaterNameOfItsTableAlsoAfterARestore() throws IOException {
        byte[] laterName = RowKeys.prefixOf("later");
        var alias = new UpdateRecord.Write(CatalogKeys.catalogOf(laterName), CatalogKeys.catalogOf(row(0)));
        var replica = new TableReplica(1 << 30);
        apply(replica, batch(1, 0, new UpdateRecord(false, List.of(), List.of(), List.of(alias), List.of())), 0);
        TableReplica restored = SampleBatches.restored(SampleBatches.snapshotOf(replica), 1 << 30);
        long before = restored.changeVersionOf(RowKeys.tableOf(laterName));

        assertEquals(List.of(COMMITTED), apply(restored, batch(2, 2, put(row(1))), 0));

        assertTrue(restored.changeVersionOf(RowKeys.tableOf(laterName)) > before);
    }
}
