// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.hostlog.HostLog;
import io.paxos.internal.hostlog.HostLogScan;
import io.paxos.internal.hostlog.ReplicaEntry;
import io.paxos.internal.hostlog.SegmentPiece;
import io.paxos.internal.storage.ReadOnlyStorage;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFile;
import io.paxos.internal.storage.StorageIo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.LongConsumer;

/** Shows tools a replica's directory as it would be after settling, without changing a file. */
final class SettledView extends ReadOnlyStorage {
    private static final int ATTEMPTS_MAX = 3;

    private List<SegmentPiece> pieces = List.of();

    SettledView(Storage storage, LongConsumer onProgress) {
        super(storage, onProgress);
    }

    /**
     * Reads the host log next to the directory, if that needs it.
     *
     * @return the identity after settling. It still needs the host log if that lacks the replica, or is older
     */
    Identity load(Identity stored) throws IOException {
        Identity identity = stored;
        for (int attempt = 0; attempt < ATTEMPTS_MAX && identity.needsHostLog(); attempt++) {
            Storage log = sibling(HostLog.DIRECTORY);
            ReplicaEntry entry = log == null
                    ? null
                    : HostLogScan.of(log).entryOf(identity.self().incarnation().bits());
            if (entry != null && !EntryChecks.isOutdated(entry, identity, this)) {
                pieces = entry.pieces();
                return identity.withHostLog(false, entry.lastRecord());
            }
            identity = JournalDirectory.readIdentity(this); // A running replica may have left the log.
        }
        return identity;
    }

    @Override
    public StorageFile open(String name) throws IOException {
        long segment = SegmentHeader.sequenceOf(name);
        List<SegmentPiece> own =
                pieces.stream().filter(piece -> piece.segment() == segment).toList();
        return own.isEmpty() ? super.open(name) : new OverlaidFile(super.open(name), name, own);
    }

    private record OverlaidFile(StorageFile file, String name, List<SegmentPiece> pieces) implements StorageFile {
        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            long end = Math.min(size(), position + target.remaining());
            if (end <= position) {
                return -1;
            }
            ByteBuffer bytes = ByteBuffer.allocate((int) (end - position));
            StorageIo.readFully(file, name, bytes, position);
            for (SegmentPiece piece : pieces) {
                long from = Math.max(position, piece.offset());
                long to = Math.min(end, piece.end());
                if (from < to) {
                    bytes.put((int) (from - position), piece.bytes(), (int) (from - piece.offset()), (int) (to - from));
                }
            }
            target.put(bytes.clear());
            return bytes.capacity();
        }

        @Override
        public long size() throws IOException {
            return Math.max(file.size(), pieces.get(pieces.size() - 1).end());
        }

        @Override
        public int write(ByteBuffer source, long position) throws IOException {
            return file.write(source, position);
        }

        @Override
        public void force() throws IOException {
            file.force();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
