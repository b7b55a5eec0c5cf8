// SPDX-License-Identifier: Apache-2.0
package io.paxos.snapshot;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Assembles and verifies the chunks of a snapshot that is not stored in a file. Not thread-safe. */
final class ChunkAssembler implements ChunkSource {

    /** Handles the current chunk of the reader, which has verified it. */
    @FunctionalInterface
    interface ChunkHandler {
        void onChunk(ChunkReader chunks) throws IOException;
    }

    private final ChunkSource header;
    private final ChunkReader chunks;
    /** The bytes that have arrived, from {@link #pendingOffset} on. */
    private final ByteBuffer pending = ByteBuffer.allocate(SnapshotLayout.BUFFER_BYTES);

    private long pendingOffset = SnapshotLayout.HEADER_BYTES;

    /** @param header holds the snapshot's header */
    ChunkAssembler(ChunkSource header) throws SnapshotException {
        this.header = header;
        this.chunks = new ChunkReader(this);
        chunks.readHeader();
    }

    /**
     * Adds the next bytes, and passes each chunk that they complete to the handler.
     *
     * @throws SnapshotException of kind {@code DAMAGED} for a bad chunk; continue from {@link #offset}
     */
    void add(ByteBuffer bytes, ChunkHandler handler) throws IOException {
        while (bytes.hasRemaining() && !chunks.isAtEnd()) {
            int count = Math.min(bytes.remaining(), pending.remaining());
            pending.put(bytes.slice(bytes.position(), count));
            bytes.position(bytes.position() + count);
            try {
                while (chunks.next(offset())) {
                    handler.onChunk(chunks);
                }
                pending.flip()
                        .position((int) (chunks.position() - pendingOffset))
                        .compact();
            } catch (IOException failed) {
                pending.clear();
                throw failed;
            } finally {
                pendingOffset = chunks.position();
            }
        }
    }

    /** Returns the offset of the next expected byte. */
    long offset() {
        return pendingOffset + pending.position();
    }

    ChunkReader chunks() {
        return chunks;
    }

    @Override
    public void read(ByteBuffer target, long position) throws SnapshotException {
        if (position < SnapshotLayout.HEADER_BYTES) {
            header.read(target, position);
        } else {
            target.put(pending.slice((int) (position - pendingOffset), target.remaining()));
        }
    }

    @Override
    public String path() {
        return header.path();
    }
}
