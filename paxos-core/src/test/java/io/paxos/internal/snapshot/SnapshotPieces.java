// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import io.paxos.internal.model.SnapshotId;
import java.nio.ByteBuffer;

/** Reads the raw bytes of a snapshot, as a transfer does. */
public final class SnapshotPieces {

    private SnapshotPieces() {}

    /** The result is shorter at the end of the file. */
    public static byte[] read(SnapshotStore store, SnapshotId id, long offset, int length) throws SnapshotException {
        ByteBuffer piece = ByteBuffer.allocate((int) Math.max(0, Math.min(length, id.bytes() - offset)));
        store.readBytes(id, offset, piece);
        return piece.array();
    }
}
