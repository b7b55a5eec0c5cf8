// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.hostlog.ReplicaEntry;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.storage.Storage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.stream.Stream;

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

    /**
     * Returns whether the entry provably comes from this directory, although another one has the same incarnation. Each
     * record states the promise in force. The owner of that ballot votes in only one group, unless it is a witness.
     */
    static boolean isFromGroupOf(ReplicaEntry entry, Identity identity) {
        Founding founding = identity.founding();
        MembershipHistory history = identity.history();
        return entry.pieces().stream()
                .filter(piece -> piece.bytes().length >= RecordHeader.BYTES)
                .flatMap(piece -> Stream.ofNullable(RecordHeader.decode(ByteBuffer.wrap(piece.bytes()))))
                .map(header -> header.promised().owner())
                .filter(leader -> !leader.isWitness() && !leader.equals(identity.self()))
                .anyMatch(leader -> (founding != null && founding.membership().isVoter(leader))
                        || (history != null && history.hasVoter(leader)));
    }
}
