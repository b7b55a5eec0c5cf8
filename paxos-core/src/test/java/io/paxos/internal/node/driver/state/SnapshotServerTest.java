// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.internal.node.apply.SnapshotReadRequest;
import io.paxos.model.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

class SnapshotServerTest {
    @Test
    void aRequestBeyondTheEndOfTheFileGetsAnEmptyPiece() {
        SnapshotId small = new SnapshotId(90_000, 500, 1);
        Value empty = Value.of(new byte[0]);
        SnapshotServer server = new SnapshotServer(100);
        for (SnapshotId wanted : List.of(SnapshotId.NONE, small)) {
            SnapshotReadRequest read =
                    server.beginRead(new NodeId(2), new Message.SnapshotRequest(7, wanted, 80_000, 100));
            assertEquals(
                    new Message.SnapshotPiece(7, small, 500, empty),
                    server.finishRead(read, small, empty).piece());
        }
    }
}
