// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.storage.Crc32c;
import java.nio.ByteBuffer;

/**
 * Writes a snapshot file sequentially through a buffer of one chunk. {@link SnapshotLayout} describes the checksums.
 */
final class ChunkWriter {

    /** Receives the bytes of the file, in order. */
    interface Destination {
        void write(ByteBuffer bytes, long position) throws SnapshotException;
    }

    private final Destination file;
    private final long slot;
    private final ByteBuffer buffer = ByteBuffer.allocate(SnapshotLayout.BUFFER_BYTES);
    private byte kind = SnapshotLayout.KIND_SESSIONS;
    private int checksum;
    private long position;
    private long chunkCount;
    private long sessionsBytes;
    private long stateBytes;

    /** Writes the header. */
    ChunkWriter(Destination file, SnapshotMeta meta) throws SnapshotException {
        this.file = file;
        this.slot = meta.slot();
        ByteBuffer header = SnapshotHeader.encode(meta);
        checksum = SnapshotHeader.checksum(header);
        file.write(header, 0);
        position = SnapshotLayout.HEADER_BYTES;
        buffer.position(SnapshotLayout.BUFFER_PAYLOAD_OFFSET);
    }

    /**
     * Appends payload for any kind of chunk except the end chunk. The caller must pass the kinds in the order that
     * {@link SnapshotLayout} defines.
     */
    void append(byte payloadKind, byte[] bytes, int from, int length) throws SnapshotException {
        if (payloadKind != kind) {
            flush();
            kind = payloadKind;
        }
        put(bytes, from, length);
        sessionsBytes += kind == SnapshotLayout.KIND_SESSIONS ? length : 0;
        stateBytes += kind == SnapshotLayout.KIND_STATE ? length : 0;
    }

    void appendState(byte[] bytes, int from, int length) throws SnapshotException {
        append(SnapshotLayout.KIND_STATE, bytes, from, length);
    }

    private void put(byte[] bytes, int from, int length) throws SnapshotException {
        int at = from;
        int end = from + length;
        while (at < end) {
            int space = SnapshotLayout.BUFFER_PAYLOAD_OFFSET + SnapshotLayout.PAYLOAD_BYTES_MAX - buffer.position();
            int count = Math.min(space, end - at);
            buffer.put(bytes, at, count);
            at += count;
            if (count == space) {
                flush();
            }
        }
    }

    /** Writes any buffered payload as a chunk. */
    void flush() throws SnapshotException {
        if (buffer.position() > SnapshotLayout.BUFFER_PAYLOAD_OFFSET) {
            writeChunk();
            chunkCount++;
        }
    }

    private void writeChunk() throws SnapshotException {
        int length = buffer.position() - SnapshotLayout.BUFFER_PAYLOAD_OFFSET;
        buffer.putInt(0, checksum)
                .putInt(SnapshotLayout.BUFFER_HEAD_OFFSET, kind << 24)
                .putInt(SnapshotLayout.BUFFER_HEAD_OFFSET + 4, length);
        checksum = Crc32c.of(buffer, 0, buffer.position());
        buffer.putInt(checksum);
        buffer.flip().position(SnapshotLayout.BUFFER_HEAD_OFFSET);
        int bytes = buffer.remaining();
        file.write(buffer, position);
        position += bytes;
        buffer.clear().position(SnapshotLayout.BUFFER_PAYLOAD_OFFSET);
    }

    /** Writes the end chunk, and returns the id of the snapshot. */
    SnapshotId end() throws SnapshotException {
        flush();
        kind = SnapshotLayout.KIND_END;
        long length = position + SnapshotLayout.END_CHUNK_BYTES;
        buffer.putLong(chunkCount).putLong(sessionsBytes).putLong(stateBytes).putLong(length);
        writeChunk();
        return new SnapshotId(slot, position, checksum);
    }

    /** Returns a destination that reports each step of {@link SnapshotStore#THROTTLE_STEP_BYTES} to the throttle. */
    static Destination throttled(Destination destination, WriteThrottle throttle) {
        return (chunk, position) -> {
            long stepBytes = SnapshotStore.THROTTLE_STEP_BYTES;
            if ((position + chunk.remaining()) / stepBytes > position / stepBytes) {
                throttle.stepDone();
            }
            destination.write(chunk, position);
        };
    }
}
