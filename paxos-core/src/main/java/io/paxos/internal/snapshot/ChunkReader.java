// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.storage.Crc32c;
import java.nio.ByteBuffer;

/**
 * Reads a snapshot chunk by chunk, and verifies each chunk before exposing it. The chunks come from a file that may
 * still be growing, or from the pieces of a transfer. {@link SnapshotLayout} describes the format.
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

    /** The number of bytes of the next chunk that {@link #take} has collected. */
    private int takenBytes;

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
        int chunkBytes = requireHead();
        if (limit - position < chunkBytes) {
            return false;
        }
        buffer.limit(SnapshotLayout.BUFFER_HEAD_OFFSET + chunkBytes);
        file.read(buffer, position + SnapshotLayout.CHUNK_HEAD_BYTES);
        verifyChunk(chunkBytes);
        return true;
    }

    /**
     * Consumes bytes that follow the {@link #takenPosition}, up to the end of the next chunk. Reads no file.
     *
     * @return true if that chunk is complete and verified
     * @throws SnapshotException for a bad chunk, whose bytes are then dropped
     */
    boolean take(ByteBuffer bytes) throws SnapshotException {
        if (isAtEnd() || !collect(bytes, SnapshotLayout.CHUNK_HEAD_BYTES)) {
            return false;
        }
        try {
            int chunkBytes = requireHead();
            if (!collect(bytes, chunkBytes)) {
                return false;
            }
            verifyChunk(chunkBytes);
        } catch (SnapshotException damaged) {
            takenBytes = 0;
            throw damaged;
        }
        takenBytes = 0;
        return true;
    }

    /** Returns whether the buffer now holds the wanted number of the next chunk's bytes. */
    private boolean collect(ByteBuffer bytes, int wantedBytes) {
        int count = Math.max(0, Math.min(bytes.remaining(), wantedBytes - takenBytes));
        bytes.get(buffer.clear().array(), SnapshotLayout.BUFFER_HEAD_OFFSET + takenBytes, count);
        takenBytes += count;
        return takenBytes >= wantedBytes;
    }

    /** Checks kind and length before the length is used for a read. Returns the size of the whole chunk. */
    private int requireHead() throws SnapshotException {
        int head = buffer.getInt(SnapshotLayout.BUFFER_HEAD_OFFSET);
        int payloadBytes = buffer.getInt(SnapshotLayout.BUFFER_HEAD_OFFSET + 4);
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
        return SnapshotLayout.CHUNK_HEAD_BYTES + payloadBytes + SnapshotLayout.CRC_BYTES;
    }

    /** Verifies the chunk in the buffer, and makes it the current one. */
    private void verifyChunk(int chunkBytes) throws SnapshotException {
        byte nextKind = buffer.get(SnapshotLayout.BUFFER_HEAD_OFFSET);
        int payloadBytes = buffer.getInt(SnapshotLayout.BUFFER_HEAD_OFFSET + 4);
        int crcOffset = SnapshotLayout.BUFFER_PAYLOAD_OFFSET + payloadBytes;
        int expected = Crc32c.of(buffer.putInt(0, checksum), 0, crcOffset);
        if (buffer.getInt(crcOffset) != expected) {
            throw damaged("the chunk does not match its checksum, or does not follow the previous chunk");
        }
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
        checksum = expected;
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

    /** Returns the offset of the next byte for {@link #take}. */
    long takenPosition() {
        return position + takenBytes;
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
