// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.hostlog;

import java.util.List;

/**
 * What a batch, or the whole log, holds for one replica.
 *
 * @param incarnation identifies the replica's directory
 * @param lastRecord all records up to this one are durable, in the replica's segments or as pieces
 */
public record ReplicaEntry(long incarnation, long lastRecord, Kind kind, List<SegmentPiece> pieces) {
    /** The effect on the replica's earlier entries. The ordinals are stored. */
    public enum Kind {
        ADDS,
        REPLACES,
        LEAVES
    }

    public ReplicaEntry {
        if (lastRecord < 0 || lastRecord > 1L << 62) {
            throw new IllegalArgumentException("entry: record " + lastRecord + " is out of range");
        }
    }

    /** Returns the part that the next batch repeats. */
    ReplicaEntry withoutPieces() {
        return new ReplicaEntry(incarnation, lastRecord, kind, List.of());
    }
}
