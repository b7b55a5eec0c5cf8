// SPDX-License-Identifier: Apache-2.0
package io.paxos.snapshot;

import io.paxos.model.SnapshotId;
import io.paxos.storage.Crc32c;
import java.nio.ByteBuffer;

/**
 * Reads a snapshot file chunk by chunk, and verifies each chunk before exposing it. The file may still be growing.
 * {@link SnapshotLayout} describes the format.
 */
final class ChunkReader {

    private final ChunkSource file;
    private final ByteBuffer buffer = ByteBuffer.allocate(SnapshotLayout.BUFFER_BYTES);
    private boolean allowsLogChunks;
    private int checksum;
    private long position;
    private byte kind;
    private int length;
    private long chunkCount;
    private long sessionsBytes;
    private long stateBytes;

    ChunkReader(ChunkSource file) {
        this.file = file;
    }

    /** Reads the header, which must be complete. Call this first. */
    SnapshotMeta readHeader() throws SnapshotException {
        ByteBuffer header = ByteBuffer.allocate(SnapshotLayout.HEADER_BYTES);
        file.read(header, 0);
        SnapshotMeta meta = SnapshotHeader.decode(header, file.path());
        checksum = SnapshotHeader.checksum(header);
        position = SnapshotLayout.HEADER_BYTES;
        allowsLogChunks = meta.isRestored();
        return meta;
    }

    /**
     * Reads and verifies the next chunk.
     *
     * @param limit number of file bytes that are available
     * @return false if no further complete chunk is available
     */
    boolean next(long limit) throws SnapshotException {
        if (isAtEnd() || limit - position < SnapshotLayout.CHUNK_HEAD_BYTES) {
            return false;
        }
        buffer.clear().position(SnapshotLayout.BUFFER_HEAD_OFFSET).limit(SnapshotLayout.BUFFER_PAYLOAD_OFFSET);
        file.read(buffer, position);
        int payloadBytes = buffer.getInt(SnapshotLayout.BUFFER_HEAD_OFFSET + 4);
        byte nextKind = requireHead(buffer.getInt(SnapshotLayout.BUFFER_HEAD_OFFSET), payloadBytes);
        int chunkBytes = SnapshotLayout.CHUNK_HEAD_BYTES + payloadBytes + SnapshotLayout.CRC_BYTES;
        if (limit - position < chunkBytes) {
            return false;
        }
        buffer.limit(SnapshotLayout.BUFFER_HEAD_OFFSET + chunkBytes);
        file.read(buffer, position + SnapshotLayout.CHUNK_HEAD_BYTES);
        buffer.putInt(0, checksum);
        int crcOffset = SnapshotLayout.BUFFER_PAYLOAD_OFFSET + payloadBytes;
        int expected = Crc32c.of(buffer, 0, crcOffset);
        if (buffer.getInt(crcOffset) != expected) {
            throw damaged("the chunk does not match its checksum, or does not follow the previous chunk");
        }
        acceptChunk(nextKind, payloadBytes, chunkBytes);
        checksum = expected;
        return true;
    }

    /** Checks kind and length before the length is used for a read. */
    private byte requireHead(int head, int payloadBytes) throws SnapshotException {
        byte nextKind = (byte) (head >>> 24);
        boolean isKnown = nextKind >= SnapshotLayout.KIND_SESSIONS
                && nextKind <= (allowsLogChunks ? SnapshotLayout.KIND_LOG : SnapshotLayout.KIND_END)
                && (head & 0xffffff) == 0;
        boolean isValidLength = nextKind == SnapshotLayout.KIND_END
                ? payloadBytes == SnapshotLayout.END_PAYLOAD_BYTES
                : payloadBytes >= 1 && payloadBytes <= SnapshotLayout.PAYLOAD_BYTES_MAX;
        if (!isKnown || !isValidLength || (nextKind < kind && nextKind != SnapshotLayout.KIND_END)) {
            throw damaged("the chunk has an invalid kind or length");
        }
        return nextKind;
    }

    private void acceptChunk(byte nextKind, int payloadBytes, int chunkBytes) throws SnapshotException {
        if (nextKind == SnapshotLayout.KIND_END) {
            buffer.position(SnapshotLayout.BUFFER_PAYLOAD_OFFSET);
            boolean totalsMatch = buffer.getLong() == chunkCount
                    && buffer.getLong() == sessionsBytes
                    && buffer.getLong() == stateBytes
                    && buffer.getLong() == position + chunkBytes;
            if (!totalsMatch) {
                throw damaged("the totals in the end chunk do not match the file");
            }
        } else {
            chunkCount++;
        }
        sessionsBytes += nextKind == SnapshotLayout.KIND_SESSIONS ? payloadBytes : 0;
        stateBytes += nextKind == SnapshotLayout.KIND_STATE ? payloadBytes : 0;
        if (sessionsBytes > SnapshotStore.SESSIONS_BYTES_MAX) {
            throw damaged("there are more than " + SnapshotStore.SESSIONS_BYTES_MAX + " bytes of sessions");
        }
        kind = nextKind;
        length = payloadBytes;
        position += chunkBytes;
    }

    /** Reads the next chunk like {@link #next}, but reports the file as damaged if there is none. */
    void requireNext(long limit) throws SnapshotException {
        if (!next(limit)) {
            throw damaged("it is cut short, at " + limit + " bytes");
        }
    }

    /** Returns the offset after the last verified byte. */
    long position() {
        return position;
    }

    /** Returns the checksum of the current chunk, which covers all earlier bytes. */
    int checksum() {
        return checksum;
    }

    /** Returns the size of the state in the verified chunks. */
    long stateBytes() {
        return stateBytes;
    }

    /** Returns the kind of the current chunk. */
    byte kind() {
        return kind;
    }

    boolean isAtEnd() {
        return kind == SnapshotLayout.KIND_END;
    }

    /** Returns the offset of the current payload in {@link #array}. The next read overwrites the payload. */
    int payloadOffset() {
        return SnapshotLayout.BUFFER_PAYLOAD_OFFSET;
    }

    int payloadLength() {
        return length;
    }

    byte[] array() {
        return buffer.array();
    }

    /** Returns the whole current chunk: kind, length, payload and checksum. */
    ByteBuffer chunk() {
        return ByteBuffer.wrap(
                buffer.array(),
                SnapshotLayout.BUFFER_HEAD_OFFSET,
                SnapshotLayout.CHUNK_HEAD_BYTES + length + SnapshotLayout.CRC_BYTES);
    }

    /** Returns the id of the snapshot. Valid after the end chunk has been read. */
    SnapshotId id(SnapshotMeta meta) {
        return new SnapshotId(meta.slot(), position, checksum);
    }

    private SnapshotException damaged(String reason) {
        return SnapshotException.damaged(file.path(), position, reason);
    }
}
