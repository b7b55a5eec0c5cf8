// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.message.Message.SnapshotPiece;
import io.paxos.internal.message.Message.SnapshotRequest;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.internal.node.driver.state.SnapshotReceiver;
import io.paxos.internal.node.work.HeldWork;
import io.paxos.internal.node.work.SnapshotTask;
import io.paxos.internal.protocol.Notice;
import io.paxos.model.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The log reaches the slot of an incoming snapshot. That snapshot must not become durable, because it has no log index.
 * A restart would restore it, and lose the held positions before it.
 */
class OvertakenSnapshotTest {

    private final TurnedCluster cluster = new TurnedCluster(3);
    private final TurnedNode leader = cluster.settle();
    private final TurnedNode node = cluster.followers().get(0);
    private final NodeId source = cluster.followers().get(1).self.node();
    private final SnapshotReceiver snapshots = node.driver.snapshotReceiver();

    @Test
    void snapshotOfAnAppliedSlotIsNotPublished() {
        SnapshotId id = beginFetchOfTheNextSlot();
        snapshots.onSnapshotNeeded(new Notice.SnapshotNeeded(source, id.slot() + 100));
        assertEquals(List.of(new SnapshotTask.StopReceiving(true)), chooseSlotAndStore(id));
    }

    @Test
    void snapshotOfASlotThatWaitsForTheStateMachineIsNotPublished() {
        SnapshotId id = beginFetchOfTheNextSlot();
        node.applyStuck = true;
        assertEquals(List.of(new SnapshotTask.StopReceiving(true)), chooseSlotAndStore(id));
    }

    private SnapshotId beginFetchOfTheNextSlot() {
        cluster.run(1_000);
        SnapshotId id = new SnapshotId(node.driver.status().applied() + 1, 100, 7);
        snapshots.onSnapshotNeeded(new Notice.SnapshotNeeded(source, id.slot()));
        node.turn(cluster.nowMillis);
        var request = (SnapshotRequest) node.sent.get(0).frame().message();
        snapshots.onPiece(source, new SnapshotPiece(request.nonce(), id, 0, Value.of(new byte[1])));
        assertEquals(List.of(new SnapshotTask.Receive(id)), HeldWork.takeAll(node.held().snapshotTasks));
        return id;
    }

    private List<SnapshotTask> chooseSlotAndStore(SnapshotId id) {
        leader.submit("x", 5_000);
        cluster.run(200);
        snapshots.onStored(id, id.bytes());
        return HeldWork.takeAll(node.held().snapshotTasks);
    }
}
