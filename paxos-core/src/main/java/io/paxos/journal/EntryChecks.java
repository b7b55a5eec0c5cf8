// SPDX-License-Identifier: Apache-2.0
package io.paxos.journal;

import io.paxos.hostlog.ReplicaEntry;
import io.paxos.storage.Storage;
import java.io.IOException;
import java.nio.file.NoSuchFileException;

/** Decides whether an entry of the host log fits the directory that has its incarnation. */
final class EntryChecks {
    private EntryChecks() {}

    /**
     * Returns whether the entry is from before the last join of a directory that needs the host log.
     *
     * <p>The identity proves the last record before that join, and a current entry never ends earlier. Release 0.4.0
     * left two exceptions. It joined with the record 0. It also kept the flag when a new segment raised the proof.
     */
    static boolean isOutdated(ReplicaEntry entry, Identity identity, Storage storage) throws IOException {
        return entry.lastRecord() != 0
                && entry.lastRecord() < identity.forced().record()
                && !isProofOfLastSegment(identity, storage);
    }

    private static boolean isProofOfLastSegment(Identity identity, Storage storage) throws IOException {
        try (SegmentReader reader = SegmentReader.open(
                storage, identity.self().incarnation(), identity.lastSegment(), SegmentHeader.BYTES, null)) {
            return reader.header().published().record() == identity.forced().record();
        } catch (JournalException | NoSuchFileException damaged) {
            return false;
        }
    }
}
