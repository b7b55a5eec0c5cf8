// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import java.nio.ByteBuffer;

/** The bytes of a snapshot, as a {@link ChunkReader} reads them. */
interface ChunkSource {

    /** Fills the buffer with the bytes at this offset of the snapshot. */
    void read(ByteBuffer target, long position) throws SnapshotException;

    /** Returns the name of the snapshot in messages. */
    String path();
}
