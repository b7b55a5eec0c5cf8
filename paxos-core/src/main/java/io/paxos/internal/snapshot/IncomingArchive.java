// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.model.SnapshotId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Receives the chunks of an archive, and writes the store's files directly. Only verified bytes reach them. The partial
 * file holds just the snapshot's header and the {@link TransferProgress}. Not thread-safe.
 *
 * <p>The progress is written after the files are forced. A resumed transfer reads them back up to that point, and
 * overwrites everything after it.
 */
final class IncomingArchive {

    /** Bounds the group's range and the empty tables of the exchange, which an archive can have as its sessions. */
    private static final int SECTIONS_BYTES_MAX = 256;

    /** A small store records its progress this often, because it too can take long on a slow link. */
    private static final int PROGRESS_STEPS_MIN = 16;

    private final ReceivedStores stores;
    private final SnapshotFile part;
    private final SnapshotId id;
    private final SnapshotMeta meta;
    private final long forceEveryBytes;
    private final ChunkReader chunks;
    private final ArchiveUnpacker unpacker;

    /** The store holds all tables, so only the snapshot's id depends on these bytes. */
    private byte[] sections = new byte[0];

    // What the partial file records.
    private long recordedBytes;
    private int recordedEntries;
    private int recordedEntriesBytes;

    private IncomingArchive(
            ReceivedStores stores, SnapshotFile part, SnapshotId id, SnapshotMeta meta, long forceEveryBytes)
            throws SnapshotException {
        this.stores = stores;
        this.part = part;
        this.id = id;
        this.meta = meta;
        this.forceEveryBytes = Math.min(forceEveryBytes, id.bytes() / PROGRESS_STEPS_MIN);
        this.chunks = new ChunkReader(part);
        chunks.readHeader();
        this.unpacker = new ArchiveUnpacker(stores.tree(), ReceivedStores.INCOMING);
    }

    /** @param part holds the snapshot's header */
    static IncomingArchive begin(
            ReceivedStores stores, SnapshotFile part, SnapshotId id, SnapshotMeta meta, long forceEveryBytes)
            throws SnapshotException {
        IncomingArchive incoming = new IncomingArchive(stores, part, id, meta, forceEveryBytes);
        try {
            stores.beginTransfer();
        } catch (IOException failed) {
            throw incoming.failure(failed);
        }
        return incoming;
    }

    /** Continues after the recorded progress. Returns null if there is none, or if the files do not match it. */
    static @Nullable IncomingArchive resume(
            ReceivedStores stores, SnapshotFile part, SnapshotId id, SnapshotMeta meta, long forceEveryBytes) {
        try {
            IncomingArchive incoming = new IncomingArchive(stores, part, id, meta, forceEveryBytes);
            return incoming.continueAfter(TransferProgress.read(part, part.size())) ? incoming : null;
        } catch (IOException unusable) {
            return null;
        }
    }

    /** Builds the chunks again from the files, so that the reader expects the next one. */
    private boolean continueAfter(TransferProgress progress) throws IOException {
        ChunkWriter writer = new ChunkWriter(this::addStoredChunk, meta);
        new ArchiveView(stores.tree(), ReceivedStores.INCOMING, progress.entries())
                .copyTo(writer::appendState, progress.archiveBytes());
        writer.flush();
        if (chunks.checksum() != progress.checksum() || offset() >= id.bytes()) {
            return false;
        }
        unpacker.resume(progress.entries(), progress.missingBytes());
        recordedBytes = progress.archiveBytes();
        recordedEntries = progress.entries().size();
        recordedEntriesBytes = progress.entriesBytes();
        return true;
    }

    private void addStoredChunk(ByteBuffer chunk, long position) throws SnapshotException {
        if (position >= SnapshotLayout.HEADER_BYTES) {
            chunks.take(chunk);
        }
    }

    /** Returns the offset of the next expected byte. */
    long offset() {
        return chunks.takenPosition();
    }

    /** Stores the next bytes. Fails like {@link IncomingSnapshot#write}. */
    void write(ByteBuffer bytes) throws SnapshotException {
        try {
            while (chunks.take(bytes)) {
                storeChunk();
            }
        } catch (IOException failed) {
            throw failure(failed);
        }
    }

    private void storeChunk() throws IOException {
        if (chunks.kind() == SnapshotLayout.KIND_STATE) {
            unpacker.write(ByteBuffer.wrap(chunks.array(), chunks.payloadOffset(), chunks.payloadLength()));
            if (chunks.stateBytes() - recordedBytes >= forceEveryBytes && !unpacker.isInsideHeader()) {
                recordProgress();
            }
        } else if (chunks.kind() == SnapshotLayout.KIND_SESSIONS && chunks.payloadLength() <= SECTIONS_BYTES_MAX) {
            int from = chunks.payloadOffset();
            sections = Arrays.copyOfRange(chunks.array(), from, from + chunks.payloadLength());
        } else if (!chunks.isAtEnd()) {
            throw mismatch("it is an archive, but has sessions");
        } else if (!chunks.id(meta).equals(id)) {
            throw mismatch("it is " + chunks.id(meta) + ", not " + id);
        }
    }

    /** Leaves the head of the record unforced, because its loss costs only a part of the progress. */
    private void recordProgress() throws IOException {
        part.requireSpaceForLog();
        unpacker.force();
        List<ArchiveEntry> entries = unpacker.entries();
        if (recordedEntries < entries.size()) {
            for (ArchiveEntry entry : entries.subList(recordedEntries, entries.size())) {
                ByteBuffer header = ByteBuffer.wrap(entry.header());
                part.write(
                        header,
                        (long) SnapshotLayout.HEADER_BYTES + TransferProgress.HEAD_BYTES + recordedEntriesBytes);
                recordedEntriesBytes += header.limit();
            }
            recordedEntries = entries.size();
            part.force();
        }
        recordedBytes = chunks.stateBytes();
        part.write(
                TransferProgress.encodeHead(recordedBytes, chunks.checksum(), recordedEntriesBytes),
                SnapshotLayout.HEADER_BYTES);
    }

    /** After the last byte, forces the files, reads them back, and passes them to {@link ReceivedStores}. */
    void finish(WriteThrottle throttle) throws SnapshotException {
        if (!chunks.isAtEnd()) {
            throw mismatch("its last chunk goes beyond the end, " + id.bytes());
        }
        try {
            unpacker.finish();
            SnapshotId stored = readBack(throttle);
            checkIo(stored.equals(id), "the files read back as " + stored + ", not " + id);
            stores.completeTransfer(id, meta);
        } catch (IOException failed) {
            throw failure(failed);
        }
    }

    private SnapshotId readBack(WriteThrottle throttle) throws IOException {
        ChunkWriter writer = new ChunkWriter(ChunkWriter.throttled((chunk, position) -> {}, throttle), meta);
        writer.append(SnapshotLayout.KIND_SESSIONS, sections, 0, sections.length);
        ArchiveView files = ArchiveView.of(stores.tree(), ReceivedStores.INCOMING);
        files.copyTo(writer::appendState, files.bytes());
        return writer.end();
    }

    void close() {
        try {
            unpacker.close();
        } catch (IOException ignored) {
            return; // durability depends on the forces alone
        }
    }

    private SnapshotException mismatch(String reason) {
        return new SnapshotException(SnapshotException.Kind.MISMATCH, part.path(), reason);
    }

    private SnapshotException failure(IOException cause) {
        return cause instanceof SnapshotException known
                ? known
                : SnapshotException.failed(
                        part.path(), "cannot be stored in " + stores.tree().describe(ReceivedStores.INCOMING), cause);
    }
}
