// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import io.paxos.internal.message.Message.SnapshotPiece;
import io.paxos.internal.message.Message.SnapshotRequest;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.internal.node.apply.SnapshotReadRequest;
import io.paxos.model.NodeId;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Serves a bounded number of concurrent requests for snapshot pieces. Keeps no state per transfer, because the receiver
 * chooses the pieces and the rate.
 */
final class SnapshotServer {

    /** Maximum number of reads in progress, across all members. */
    private static final int READS_MAX = 64;

    private final int pieceBytesMax;
    private final TreeMap<Long, PendingPieceRequest> pendingRequests = new TreeMap<>();
    private long lastId;

    private record PendingPieceRequest(NodeId requester, long nonce) {}

    /** @param to the requesting node */
    record Answer(NodeId to, SnapshotPiece piece) {}

    SnapshotServer(int pieceBytesMax) {
        this.pieceBytesMax = pieceBytesMax;
    }

    /**
     * Registers a request, and returns the file read that will serve it. If too many reads are in progress, returns
     * null, and the requester retries later.
     */
    @Nullable
    SnapshotReadRequest beginRead(NodeId requester, SnapshotRequest request) {
        if (pendingRequests.size() >= READS_MAX) {
            return null;
        }
        lastId++;
        pendingRequests.put(lastId, new PendingPieceRequest(requester, request.nonce()));
        return new SnapshotReadRequest(
                lastId, request.wanted(), request.offset(), Math.min(request.length(), pieceBytesMax));
    }

    /** Returns the answer for a finished read, or null if the read is unknown. */
    @Nullable
    Answer finishRead(SnapshotReadRequest read, SnapshotId id, Value piece) {
        PendingPieceRequest request = pendingRequests.remove(read.id());
        if (request == null) {
            return null;
        }
        // A request without a snapshot has a slot as its offset, which can exceed the size of the file.
        long offset = Math.min(read.offset(), id.bytes());
        return new Answer(request.requester(), new SnapshotPiece(request.nonce(), id, offset, piece));
    }

    /** Returns the answer of a node that has no snapshot for a request. */
    static SnapshotPiece noSnapshot(long nonce) {
        return new SnapshotPiece(nonce, SnapshotId.NONE, 0, Value.of(new byte[0]));
    }
}
