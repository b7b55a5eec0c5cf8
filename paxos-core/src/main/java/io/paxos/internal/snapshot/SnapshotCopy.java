// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.internal.storage.DirectoryTree;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;

/**
 * Writes the content of a {@link SnapshotSource} under a new header, and therefore with new checksums. It buffers one
 * chunk, and is not thread-safe. Internal: applications must not depend on this class.
 */
public final class SnapshotCopy {
    private final ChunkWriter chunks;

    /**
     * Writes the header.
     *
     * @param out receives the file; the caller flushes and closes it
     * @param name the name of the destination, for messages
     */
    public SnapshotCopy(SnapshotMeta meta, OutputStream out, String name) throws SnapshotException {
        chunks = new ChunkWriter((bytes, position) -> write(bytes, out, name), meta);
    }

    private static void write(ByteBuffer bytes, OutputStream out, String name) throws SnapshotException {
        try {
            out.write(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
        } catch (IOException failed) {
            throw SnapshotException.failed(name, "cannot be written", failed);
        }
    }

    void appendChunk(ChunkReader source) throws SnapshotException {
        chunks.append(source.kind(), source.array(), source.payloadOffset(), source.payloadLength());
    }

    /**
     * Appends a log entry. Only the first snapshot of a {@linkplain SnapshotMeta#isRestored restored cluster} holds log
     * entries. They follow the state in the file, so copy any {@link SnapshotSource} before calling this method.
     */
    public void appendSlot(long slot, Value value) throws SnapshotException {
        byte[] entry = ByteBuffer.allocate(Long.BYTES + Integer.BYTES + value.length())
                .putLong(slot)
                .putInt(value.length())
                .put(value.buffer())
                .array();
        chunks.append(SnapshotLayout.KIND_LOG, entry, 0, entry.length);
    }

    /** Writes the end of the file, and returns its id. */
    public SnapshotId finish() throws SnapshotException {
        return chunks.end();
    }

    /**
     * Appends the files of a closed store as the state.
     *
     * @param progress receives the number of bytes so far
     */
    public void appendArchive(DirectoryTree tree, String directory, LongConsumer progress) throws IOException {
        ArchiveView archive = ArchiveView.of(tree, directory);
        long[] total = {0};
        ArchiveView.Sink sink = (bytes, from, length) -> {
            chunks.appendState(bytes, from, length);
            total[0] += length;
            progress.accept(total[0]);
        };
        archive.copyTo(sink, archive.bytes());
    }

    /** Appends the replicated tables. They must be the first content. */
    public void appendTables(byte[] tables) throws SnapshotException {
        chunks.append(SnapshotLayout.KIND_SESSIONS, tables, 0, tables.length);
    }
}
