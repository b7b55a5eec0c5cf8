// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import io.paxos.internal.message.FrameFormat;
import io.paxos.internal.message.Message.SnapshotOrder;
import io.paxos.internal.message.Message.SnapshotRequest;
import io.paxos.internal.node.driver.DriverParts;
import io.paxos.model.NodeId;

/**
 * The policy of a witness. It takes snapshots like a node with a state in memory, but they hold only the members. So it
 * offers none of them, and it fetches the oldest one, to keep as much log as possible.
 */
final class WitnessPolicy extends MemoryPolicy {
    private final DriverParts parts;

    WitnessPolicy(DriverParts parts, SnapshotSchedule schedule, SnapshotFetch fetch, ReplayCost cost) {
        super(parts.workers.snapshots(), schedule, parts.feed, cost);
        this.parts = parts;
        fetch.preferOldest();
    }

    @Override
    public boolean trimsAtAnySlot() {
        return true;
    }

    /** An older release would send its whole state to a witness. */
    @Override
    public boolean mayFetchFrom(NodeId node) {
        return parts.ports.frameVersion(node) >= FrameFormat.HOST_VERSION;
    }

    @Override
    public boolean takeRequest(NodeId from, SnapshotRequest request) {
        parts.outbox.send(from, SnapshotServer.noSnapshot(request.nonce()));
        return true;
    }

    @Override
    public boolean takeOrder(NodeId from, SnapshotOrder order, boolean canServe, long nowMillis) {
        parts.outbox.send(from, SnapshotServer.noSnapshot(order.nonce()));
        return true;
    }
}
