// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.paxos.PaxosNode;
import io.paxos.internal.tables.state.BatchSender;
import io.paxos.internal.tables.state.RowKeys;
import io.paxos.internal.tables.state.TableReplica;
import io.paxos.internal.tables.state.UpdateBatch;
import io.paxos.internal.tables.state.UpdateBatchCodec;
import io.paxos.internal.tables.state.UpdateRecord;
import io.paxos.internal.tables.state.UpdateVerdict;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A turn expires only with a later command. These clusters have none, so each node must end its own turn. */
class UnusedTurnsTest {
    /** Reads a row that does not exist as if it did. */
    private static final UpdateRecord LOSING_RETRY = new UpdateRecord(
            true,
            List.of(new UpdateRecord.Read(
                    RowKeys.concat(RowKeys.prefixOf("t"), new byte[] {1}), UpdateRecord.Read.PRESENT)),
            List.of(),
            List.of(),
            List.of());

    private static void queueForTurn(PaxosNode node) {
        var sender = new BatchSender(node.node().number(), 1 << 20, 1_000);
        byte[] batch = UpdateBatchCodec.encode(new UpdateBatch(sender, 0, List.of(), List.of(LOSING_RETRY)));
        byte[] verdicts = node.submit(batch).join();
        assertEquals(
                UpdateVerdict.Kind.LOST,
                UpdateVerdict.decode(verdicts).getFirst().kind());
    }

    @Test
    void idleNodesGiveUpTheirTurnsOneAfterTheOther() {
        try (var cluster = SwitchedCluster.start(3, TableMachine::new)) {
            cluster.nodes().forEach(UnusedTurnsTest::queueForTurn);

            TableReplica replica = cluster.machine(cluster.node(3)).replica;
            cluster.await("the last turn has ended", () -> !replica.hasTurn(3));
            assertFalse(replica.hasTurn(1) || replica.hasTurn(2));
        }
    }
}
