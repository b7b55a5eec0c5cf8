// SPDX-License-Identifier: Apache-2.0
package io.paxos.driver;

import io.paxos.message.FrameCodec;
import io.paxos.message.Message.SnapshotOrder;
import io.paxos.message.Message.SnapshotPiece;
import io.paxos.message.Message.SnapshotRequest;
import io.paxos.model.NodeId;
import io.paxos.model.SnapshotId;
import io.paxos.model.Value;

/**
 * The policy of a witness. It takes snapshots like a node with a state in memory, but they hold only the members. So it
 * offers none of them, and it fetches the oldest one, to keep as much log as possible.
 */
final class WitnessPolicy extends MemoryPolicy {
    private final DriverParts parts;

    WitnessPolicy(DriverParts parts, SnapshotSchedule schedule, SnapshotFetch fetch) {
        super(parts.workers.snapshots(), schedule);
        this.parts = parts;
        fetch.preferOldest();
    }

    /** Returns the answer of a node that has no snapshot for a request. */
    static SnapshotPiece noSnapshot(long nonce) {
        return new SnapshotPiece(nonce, SnapshotId.NONE, 0, Value.of(new byte[0]));
    }

    @Override
    public boolean trimsAtAnySlot() {
        return true;
    }

    /** An older release would send its whole state to a witness. */
    @Override
    public boolean mayFetchFrom(NodeId node) {
        return parts.ports.frameVersion(node) >= FrameCodec.HOST_VERSION;
    }

    @Override
    public boolean takeRequest(NodeId from, SnapshotRequest request) {
        parts.outbox.send(from, noSnapshot(request.nonce()));
        return true;
    }

    @Override
    public boolean takeOrder(NodeId from, SnapshotOrder order, boolean canServe, long nowMillis) {
        parts.outbox.send(from, noSnapshot(order.nonce()));
        return true;
    }
}
