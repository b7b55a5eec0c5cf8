// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.hostlog;

import java.util.ArrayList;
import java.util.List;

/** One replica's part of the host log: the pieces that its segment may lack. The {@link HostLog} guards all fields. */
public final class LogShare {
    final long incarnation;
    long lastRecord;
    int bytes;
    boolean hasLeft;

    /** Whether the next batch will have an entry for this replica. */
    boolean isQueued;

    /** Whether a recovery would find this replica. */
    boolean isDurable;

    private final List<SegmentPiece> pieces = new ArrayList<>();

    /** The number of leading pieces that earlier batches hold. */
    private int writtenCount;

    LogShare(long incarnation) {
        this.incarnation = incarnation;
    }

    void add(SegmentPiece piece) {
        pieces.add(piece);
        bytes += piece.bytes().length;
    }

    void dropPieces() {
        pieces.clear();
        bytes = 0;
        writtenCount = 0;
    }

    /** Returns the changes since the last call. */
    ReplicaEntry takeChanges() {
        ReplicaEntry changes = entryFrom(writtenCount);
        writtenCount = pieces.size();
        isQueued = false;
        return changes;
    }

    ReplicaEntry whole() {
        return entryFrom(0);
    }

    private ReplicaEntry entryFrom(int first) {
        ReplicaEntry.Kind kind = first == 0 ? ReplicaEntry.Kind.REPLACES : ReplicaEntry.Kind.ADDS;
        return new ReplicaEntry(
                incarnation,
                lastRecord,
                hasLeft ? ReplicaEntry.Kind.LEAVES : kind,
                List.copyOf(pieces.subList(first, pieces.size())));
    }
}
