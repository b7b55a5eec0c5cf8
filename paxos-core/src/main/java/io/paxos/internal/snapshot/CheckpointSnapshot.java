// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.storage.DirectoryTree;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Presents the files of a checkpoint as the snapshot that packing them would produce. It keeps only the checksums, 64
 * KiB for each GiB. They are computed once, so a receiver detects a file that changes later. Thread-safe.
 */
final class CheckpointSnapshot {

    private static final int CHUNK_BYTES =
            SnapshotLayout.CHUNK_HEAD_BYTES + SnapshotLayout.PAYLOAD_BYTES_MAX + SnapshotLayout.CRC_BYTES;

    private final SnapshotMeta meta;
    private final ArchiveView archive;
    /** The checksum of each state chunk. All but the last one are full. */
    private final int[] checksums;

    private final ByteBuffer endChunk = ByteBuffer.allocate(SnapshotLayout.END_CHUNK_BYTES);
    private final SnapshotId id;

    /** Reads all files below the directory once. */
    CheckpointSnapshot(DirectoryTree tree, String directory, SnapshotMeta meta, WriteThrottle throttle)
            throws IOException {
        this.meta = meta;
        this.archive = ArchiveView.of(tree, directory);
        long chunkCount = (archive.bytes() + SnapshotLayout.PAYLOAD_BYTES_MAX - 1) / SnapshotLayout.PAYLOAD_BYTES_MAX;
        this.checksums = new int[Math.toIntExact(chunkCount)];
        this.id = scan(this::remember, throttle);
    }

    private SnapshotId scan(ChunkWriter.Destination destination, WriteThrottle throttle) throws IOException {
        ChunkWriter chunks = new ChunkWriter(ChunkWriter.throttled(destination, throttle), meta);
        archive.copyTo(chunks::appendState, archive.bytes());
        return chunks.end();
    }

    private void remember(ByteBuffer chunk, long position) {
        if (position < SnapshotLayout.HEADER_BYTES) {
            return;
        }
        if (chunk.get(chunk.position()) == SnapshotLayout.KIND_END) {
            endChunk.put(chunk).flip();
        } else {
            checksums[indexOf(position)] = chunk.getInt(chunk.limit() - SnapshotLayout.CRC_BYTES);
        }
    }

    private static int indexOf(long position) {
        return (int) ((position - SnapshotLayout.HEADER_BYTES) / CHUNK_BYTES);
    }

    SnapshotId id() {
        return id;
    }

    /** Reads all files again, and returns whether they are unchanged. */
    boolean isIntact(WriteThrottle throttle) {
        try {
            return scan((chunk, position) -> {}, throttle).equals(id);
        } catch (IOException unreadable) {
            return false;
        }
    }

    /** Fills a buffer whose position is 0, like {@link SnapshotStore#readBytes}. */
    void readBytes(long offset, ByteBuffer target) throws IOException {
        AllowedRange.require("snapshot offset", offset, 0, id.bytes() - target.remaining());
        long endOffset = id.bytes() - SnapshotLayout.END_CHUNK_BYTES;
        try (ArchiveView.Cursor files = archive.newCursor()) {
            while (target.hasRemaining()) {
                long position = offset + target.position();
                if (position < SnapshotLayout.HEADER_BYTES) {
                    copy(SnapshotHeader.encode(meta), position, target);
                } else if (position >= endOffset) {
                    copy(endChunk, position - endOffset, target);
                } else {
                    readChunk(files, indexOf(position), (position - SnapshotLayout.HEADER_BYTES) % CHUNK_BYTES, target);
                }
            }
        }
    }

    /** Reads from the head, the payload or the checksum of a state chunk, whichever contains the offset. */
    private void readChunk(ArchiveView.Cursor files, int index, long offset, ByteBuffer target) throws IOException {
        long payloadStart = (long) index * SnapshotLayout.PAYLOAD_BYTES_MAX;
        int payloadBytes = (int) Math.min(SnapshotLayout.PAYLOAD_BYTES_MAX, archive.bytes() - payloadStart);
        long inPayload = offset - SnapshotLayout.CHUNK_HEAD_BYTES;
        if (inPayload < 0) {
            ByteBuffer head = ByteBuffer.allocate(SnapshotLayout.CHUNK_HEAD_BYTES);
            copy(head.putInt(SnapshotLayout.KIND_STATE << 24).putInt(payloadBytes), offset, target);
        } else if (inPayload < payloadBytes) {
            int count = (int) Math.min(target.remaining(), payloadBytes - inPayload);
            files.read(target.slice(target.position(), count), payloadStart + inPayload);
            target.position(target.position() + count);
        } else {
            ByteBuffer checksum = ByteBuffer.allocate(SnapshotLayout.CRC_BYTES).putInt(checksums[index]);
            copy(checksum, inPayload - payloadBytes, target);
        }
    }

    private static void copy(ByteBuffer source, long offset, ByteBuffer target) {
        target.put(source.slice((int) offset, (int) Math.min(target.remaining(), source.limit() - offset)));
    }
}
