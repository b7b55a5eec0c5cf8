// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Founding;
import io.paxos.internal.storage.StorageIo;
import io.paxos.model.FoundingId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * Gives a journal its founding and an empty first segment, without a start. The first start then uses that segment.
 * Any later start begins a new one, because an earlier process may have left a torn write.
 */
final class FirstSegment {
    /** The header, and space for the records of an election and a few commands. */
    static final int BYTES = 2 * SegmentHeader.BYTES;

    private FirstSegment() {}

    /** Writes the segment before the identity. After a crash between them, the next attempt replaces the segment. */
    static void create(JournalDirectory directory, Founding founding, long floor) throws IOException {
        Founding stored = directory.identity().founding();
        if (stored != null && !stored.equals(founding)) {
            throw new IllegalStateException(
                    "journal: founding " + founding.id() + " after founding " + stored.id() + " was adopted");
        }
        if (directory.identity().activated()) {
            return;
        }
        directory.deleteSegments(Recovery.run(directory, 0).superseded());
        Identity activated = directory.identity().withFounding(founding).withActivation(1);
        ByteBuffer content = ByteBuffer.allocate(BYTES);
        headerOf(activated, new Checkpoint(Ballot.NONE, 0, floor, floor, floor)).encode(content);
        String name = SegmentHeader.fileName(1);
        directory
                .publish(name, directory.storage().create(JournalDirectory.temporaryName(name)), file -> {
                    StorageIo.writeFully(file, content.clear(), 0);
                    return file;
                })
                .close();
        directory.writeIdentity(activated);
    }

    /** Returns whether no process has written to the segment. Each one stores its boot before its first record. */
    static boolean isUnused(Identity beforeStart, Recovery.Result found) {
        return beforeStart.boot() == 0
                && beforeStart.activated()
                && found.lastSegment() == 1
                && found.log().lastRecord() == 0
                && found.log().beforeTail().equals(Checkpoint.EMPTY)
                && found.damage().isEmpty();
    }

    /** Returns the header of the first segment, whose records follow the given state. */
    static SegmentHeader headerOf(Identity identity, Checkpoint before) {
        FoundingId founding = Objects.requireNonNull(identity.founding()).id();
        return new SegmentHeader(
                founding, identity.cluster(), identity.self(), 1, 1, 1, DurableWatermark.NOTHING, before);
    }
}
