// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.storage.Storage;
import java.io.Closeable;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Receives another member's snapshot into a temporary file. Each chunk is verified on arrival, in memory, so a bad
 * chunk does not restart the transfer. Internal: applications must not depend on this class.
 * <pre>
 * open ── finish ──▶ done                                the store keeps the snapshot
 * open ── close, crash ──▶ done                          a later transfer resumes after the last intact chunk
 * open ── abandon, failure, another snapshot ──▶ done    the file is deleted
 * </pre>
 *
 * <p>On a node with a store, an {@link IncomingArchive} takes the bytes after the header of an archive. The result is
 * then a directory in {@link ReceivedStores}, and no snapshot file.
 *
 * <p>{@link SnapshotStore#receive} creates instances. They buffer one chunk and are not thread-safe.
 */
public final class IncomingSnapshot implements Closeable {

    private final PartialSnapshots parts;
    private final SnapshotId id;
    private final String partFileName;
    private final SnapshotFile file;
    private final ChunkReader chunkReader;
    private final long forceEveryBytes;
    private @Nullable IncomingArchive archive;
    private @Nullable SnapshotMeta meta;
    private @Nullable GrowingSnapshot follower;
    private long offset;
    private volatile boolean isOpen = true;

    private IncomingSnapshot(PartialSnapshots parts, SnapshotId id, SnapshotFile file, long forceEveryBytes) {
        this.forceEveryBytes = forceEveryBytes;
        this.parts = parts;
        this.id = id;
        this.partFileName = SnapshotFileNames.part(id);
        this.file = file;
        this.chunkReader = new ChunkReader(file);
    }

    static IncomingSnapshot begin(PartialSnapshots parts, Storage storage, SnapshotId id, long forceEveryBytes)
            throws SnapshotException {
        SnapshotFile file =
                SnapshotFile.create(storage, SnapshotFileNames.part(id), forceEveryBytes, WriteThrottle.NONE);
        return new IncomingSnapshot(parts, id, file, forceEveryBytes);
    }

    /**
     * Resumes a partial file after its last intact chunk.
     *
     * @return null if the file is unusable; the caller then deletes it
     */
    static @Nullable IncomingSnapshot resume(
            PartialSnapshots parts, Storage storage, SnapshotId id, long forceEveryBytes) {
        SnapshotFile file = null;
        try {
            file = SnapshotFile.openToWrite(storage, SnapshotFileNames.part(id), forceEveryBytes);
            IncomingSnapshot incoming = new IncomingSnapshot(parts, id, file, forceEveryBytes);
            incoming.rewriteExistingChunks(file.size());
            incoming.unpackIfPossible();
            return incoming;
        } catch (SnapshotException unusable) {
            if (file != null) {
                file.close();
            }
            return null;
        }
    }

    /**
     * Verifies and rewrites each existing chunk. After a failed force, pages can be readable and marked clean without
     * being on the disk. Only a new write makes the next force cover them.
     */
    private void rewriteExistingChunks(long size) throws SnapshotException {
        if (size > id.bytes()) {
            throw mismatch("it has " + size + " bytes already, more than " + id.bytes());
        }
        if (size < SnapshotLayout.HEADER_BYTES) {
            return;
        }
        try {
            SnapshotMeta header = requireExpectedSlot(chunkReader.readHeader());
            file.write(SnapshotHeader.encode(header), 0);
            meta = header;
            offset = chunkReader.position();
            while (chunkReader.next(size)) {
                ByteBuffer chunk = chunkReader.chunk();
                file.write(chunk, chunkReader.position() - chunk.remaining());
                offset = chunkReader.position();
                requireExpectedIdIfComplete(header);
            }
        } catch (SnapshotException failure) {
            if (failure.kind() != SnapshotException.Kind.DAMAGED) {
                throw failure;
            }
        }
    }

    /** Continues with an {@link IncomingArchive}, if the header allows that and the file holds no chunk. */
    private void unpackIfPossible() throws SnapshotException {
        ReceivedStores stores = parts.receivedStores();
        if (stores == null || meta == null || offset > SnapshotLayout.HEADER_BYTES || !ReceivedStores.canUnpack(meta)) {
            return;
        }
        archive = IncomingArchive.resume(stores, file, id, meta, forceEveryBytes);
        if (archive != null) {
            offset = archive.offset();
        } else if (parts.prepareToUnpack(id)) {
            archive = IncomingArchive.begin(stores, file, id, meta, forceEveryBytes);
        }
    }

    /** Opens the file for a thread that reads it while it grows. Call it at most once. The caller closes the result. */
    public GrowingSnapshot follow() throws SnapshotException {
        GrowingSnapshot growing = new GrowingSnapshot(parts.openToRead(partFileName), id);
        growing.onVerified(chunkReader.position());
        follower = growing;
        return growing;
    }

    public SnapshotId id() {
        return id;
    }

    /** Returns the offset of the next expected byte. After a bad chunk, it moves back to the start of that chunk. */
    public long offset() {
        return offset;
    }

    /** Returns the metadata, or null until the header has arrived intact. */
    public @Nullable SnapshotMeta meta() {
        return meta;
    }

    /**
     * Stores the buffer's remaining bytes.
     *
     * @param at their offset in the file
     * @throws SnapshotException of kind {@code OUT_OF_ORDER} if the bytes do not begin at {@link #offset} or exceed the
     *     file; nothing is stored. Of kind {@code DAMAGED} for a bad chunk; continue from {@link #offset}. After any
     *     other kind, the file is deleted
     */
    public void write(long at, ByteBuffer bytes) throws SnapshotException {
        requireOpen();
        if (at != offset) {
            throw outOfOrder(at, "the next offset is " + offset);
        }
        if (bytes.remaining() > id.bytes() - at) {
            throw outOfOrder(at, bytes.remaining() + " bytes go beyond the end, " + id.bytes());
        }
        try {
            if (meta == null) {
                storeHeader(bytes);
            }
            if (archive != null) {
                archive.write(bytes);
                offset = archive.offset();
            } else if (meta != null) {
                append(bytes.duplicate());
                while (chunkReader.take(bytes)) {
                    requireExpectedIdIfComplete(meta);
                }
                if (follower != null) {
                    follower.onVerified(chunkReader.position());
                }
            }
        } catch (SnapshotException failure) {
            if (failure.kind() == SnapshotException.Kind.DAMAGED) {
                offset = archive == null ? chunkReader.position() : archive.offset();
            } else {
                abandon();
            }
            throw failure;
        }
    }

    /** Takes only the header's bytes from the buffer, because the header decides where the others go. */
    private void storeHeader(ByteBuffer bytes) throws SnapshotException {
        int count = (int) Math.min(bytes.remaining(), SnapshotLayout.HEADER_BYTES - offset);
        append(bytes.slice(bytes.position(), count));
        bytes.position(bytes.position() + count);
        if (offset == SnapshotLayout.HEADER_BYTES) {
            meta = requireExpectedSlot(chunkReader.readHeader());
            unpackIfPossible();
        }
    }

    private void append(ByteBuffer bytes) throws SnapshotException {
        int length = bytes.remaining();
        file.write(bytes, offset);
        offset += length;
    }

    private SnapshotMeta requireExpectedSlot(SnapshotMeta header) throws SnapshotException {
        if (header.slot() != id.slot()) {
            throw mismatch("its header names slot " + header.slot());
        }
        return header;
    }

    private void requireExpectedIdIfComplete(SnapshotMeta header) throws SnapshotException {
        if (chunkReader.isAtEnd() && !chunkReader.id(header).equals(id)) {
            throw mismatch("it is " + chunkReader.id(header) + ", not " + id);
        }
    }

    private SnapshotException mismatch(String reason) {
        return new SnapshotException(SnapshotException.Kind.MISMATCH, file.path(), reason);
    }

    private SnapshotException outOfOrder(long at, String reason) {
        return new SnapshotException(SnapshotException.Kind.OUT_OF_ORDER, file.path(), at, reason, null);
    }

    /**
     * Checks that the file is the announced snapshot, publishes it durably and reads it back. Then deletes obsolete
     * snapshots.
     *
     * @throws SnapshotException of kind {@code OUT_OF_ORDER} if bytes are missing; nothing changes. After any other
     *     kind, the file is deleted and the other snapshots remain
     */
    public SnapshotId finish() throws SnapshotException {
        return finish(WriteThrottle.NONE);
    }

    /** Like {@link #finish()}, and throttles the reading. */
    public SnapshotId finish(WriteThrottle throttle) throws SnapshotException {
        requireOpen();
        if (offset < id.bytes()) {
            throw outOfOrder(offset, (id.bytes() - offset) + " bytes are still missing");
        }
        if (archive != null) {
            try {
                archive.finish(throttle);
                return id;
            } finally {
                abandon(); // after a success, only the partial file is left to delete
            }
        }
        try {
            if (!chunkReader.isAtEnd()) {
                throw mismatch("its last chunk goes beyond the end, " + id.bytes());
            }
            file.force();
        } catch (SnapshotException failure) {
            abandon();
            throw failure;
        }
        isOpen = false;
        file.close();
        parts.publish(id, throttle);
        return id;
    }

    /** Deletes the partial file, unless the transfer is finished or closed. Idempotent. */
    public void abandon() {
        if (isOpen) {
            close();
            parts.delete(partFileName);
        }
    }

    /** Suspends the transfer. {@link SnapshotStore#receive} resumes it for the same id. */
    @Override
    public void close() {
        if (isOpen) {
            isOpen = false;
            file.close();
            if (archive != null) {
                archive.close();
            }
        }
    }

    boolean isOpen() {
        return isOpen;
    }

    private void requireOpen() {
        if (!isOpen) {
            throw new IllegalStateException(
                    "snapshot file " + file.path() + ": the transfer is finished, closed or abandoned");
        }
    }
}
