// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * How much of an {@link IncomingArchive} is durable. This record follows the header in the partial file.
 *
 * <pre>
 *   archiveBytes u64 | checksum u32 | entriesLength u32 | the header of each entry
 * </pre>
 *
 * <p>It needs no checksum of its own, because a resumed transfer computes {@code checksum} again from the files. Its
 * first byte is 0, which no chunk begins with.
 *
 * @param archiveBytes the length of the archive's durable prefix, which ends with a chunk
 * @param checksum the checksum of that chunk
 * @param entries the entries that begin in the prefix; only the last one can be incomplete
 */
record TransferProgress(long archiveBytes, int checksum, List<ArchiveEntry> entries) {

    /** The size of the fields before the entries. */
    static final int HEAD_BYTES = Long.BYTES + 2 * Integer.BYTES;

    private static final int ENTRIES_BYTES_MAX = 64 << 20;

    static ByteBuffer encodeHead(long archiveBytes, int checksum, int entriesBytes) {
        return ByteBuffer.allocate(HEAD_BYTES)
                .putLong(archiveBytes)
                .putInt(checksum)
                .putInt(entriesBytes)
                .flip();
    }

    /** @throws IOException if the file holds no plausible progress */
    static TransferProgress read(ChunkSource file, long fileBytes) throws IOException {
        ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES);
        file.read(head, SnapshotLayout.HEADER_BYTES);
        long archiveBytes = head.flip().getLong();
        int checksum = head.getInt();
        int entriesBytes = head.getInt();
        if (head.get(0) != 0 || entriesBytes <= 0 || entriesBytes > Math.min(ENTRIES_BYTES_MAX, fileBytes)) {
            throw new IOException(file.path() + " holds no progress of a transfer");
        }
        ByteBuffer headers = ByteBuffer.allocate(entriesBytes);
        file.read(headers, SnapshotLayout.HEADER_BYTES + HEAD_BYTES);
        headers.flip();
        List<ArchiveEntry> entries = new ArrayList<>();
        long leftBytes = archiveBytes - entriesBytes;
        while (headers.hasRemaining() && leftBytes >= 0) {
            ArchiveEntry entry = ArchiveEntry.decode(headers);
            entries.add(entry);
            leftBytes -= entry.length();
        }
        if (headers.hasRemaining() || leftBytes > 0) {
            throw new IOException(file.path() + " holds a progress that does not end in its last entry");
        }
        return new TransferProgress(archiveBytes, checksum, entries);
    }

    /** Returns the size of the entries' headers. */
    int entriesBytes() {
        return entries.stream().mapToInt(entry -> entry.header().length).sum();
    }

    /** Returns the number of bytes that the last entry lacks. */
    long missingBytes() {
        return entriesBytes() + entries.stream().mapToLong(ArchiveEntry::length).sum() - archiveBytes;
    }
}
