// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import io.paxos.internal.message.Message.SnapshotOrder;
import io.paxos.internal.message.Message.SnapshotRequest;
import io.paxos.internal.node.driver.ApplyFeed;
import io.paxos.internal.node.driver.FrameSender;
import io.paxos.model.NodeId;

/**
 * The policy of a witness. It takes snapshots like a node with a state in memory, but they hold only the members. So it
 * offers none of them, and it fetches the oldest one, to keep as much log as possible.
 */
final class WitnessPolicy extends MemoryPolicy {
    private final FrameSender outbox;

    WitnessPolicy(
            SnapshotPorts ports,
            SnapshotSchedule schedule,
            SnapshotFetch fetch,
            ApplyFeed feed,
            ReplayCost cost,
            FrameSender outbox) {
        super(ports, schedule, feed, cost);
        this.outbox = outbox;
        fetch.preferOldest();
    }

    @Override
    public boolean trimsAtAnySlot() {
        return true;
    }

    @Override
    public boolean takeRequest(NodeId from, SnapshotRequest request) {
        outbox.send(from, SnapshotServer.noSnapshot(request.nonce()));
        return true;
    }

    @Override
    public boolean takeOrder(NodeId from, SnapshotOrder order, boolean canServe, long nowMillis) {
        outbox.send(from, SnapshotServer.noSnapshot(order.nonce()));
        return true;
    }
}
