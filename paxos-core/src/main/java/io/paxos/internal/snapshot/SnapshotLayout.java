// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

/**
 * Offsets and sizes of a snapshot file: one header page, chunks, and an end chunk. The layout is fixed; see
 * {@code docs/reference/snapshot-format.md}.
 * <pre>
 * chunk  kind u8 | 0 u24 | length u32 | payload | CRC32C u32
 * end    payload = chunks u64 | session bytes u64 | state bytes u64 | file length u64
 * </pre>
 *
 * <p>Each chunk's checksum covers the previous checksum, and the chunk's own head (kind and length) and payload. This
 * detects chunks that are swapped, missing or from another file. The last checksum therefore covers the whole file. A
 * separate CRC of the file would add nothing, because the CRC of data followed by its own CRC is constant.
 */
final class SnapshotLayout {

    static final int FORMAT_VERSION = 1;
    static final int HEADER_BYTES = 4096;

    /** Chunks with the client sessions come first. State chunks follow, then log chunks, then one end chunk. */
    static final byte KIND_SESSIONS = 1;

    static final byte KIND_STATE = 2;
    static final byte KIND_END = 3;

    /**
     * Log entries, which only a {@linkplain SnapshotMeta#isRestored restored} snapshot contains. The payloads form a
     * sequence of {@code slot u64 | length u32 | value}.
     */
    static final byte KIND_LOG = 4;

    static final int CHUNK_HEAD_BYTES = 8;
    static final int PAYLOAD_BYTES_MAX = 64 << 10;
    static final int END_PAYLOAD_BYTES = 4 * Long.BYTES;
    static final int CRC_BYTES = Integer.BYTES;
    static final int END_CHUNK_BYTES = CHUNK_HEAD_BYTES + END_PAYLOAD_BYTES + CRC_BYTES;
    static final int FILE_BYTES_MIN = HEADER_BYTES + END_CHUNK_BYTES;

    // Offsets in the buffer for one chunk: previous checksum, head (kind and length), payload, checksum. The first
    // three are adjacent, so one pass over the buffer computes the chunk's checksum.
    static final int BUFFER_HEAD_OFFSET = CRC_BYTES;
    static final int BUFFER_PAYLOAD_OFFSET = BUFFER_HEAD_OFFSET + CHUNK_HEAD_BYTES;
    static final int BUFFER_BYTES = BUFFER_PAYLOAD_OFFSET + PAYLOAD_BYTES_MAX + CRC_BYTES;

    private SnapshotLayout() {}
}
