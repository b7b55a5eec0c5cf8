// SPDX-License-Identifier: Apache-2.0
package io.paxos.journal;

import io.paxos.storage.IoFailures;
import io.paxos.storage.Storage;
import io.paxos.storage.StorageFile;
import io.paxos.storage.StorageIo;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Obtains space, inodes and file descriptors before the journal needs them. A failed write of records stops the node,
 * but a failed reservation only pauses it. Used by the appending thread only, except for {@link #space}.
 *
 * <pre>
 * enough ── a reservation fails ──▶ short
 * short ── the next segment and the next identity file are complete and open ──▶ enough
 * </pre>
 *
 * <p>{@link #prepare} works ahead, so the node usually pauses while its writes in flight still fit. The {@code try}
 * methods check each write, and make it wait if it does not fit.
 *
 * <p>On a copy-on-write file system, zeros reserve nothing. This class checks the free space there instead.
 */
final class SegmentAllocator implements Closeable {

    private static final Logger LOG = LoggerFactory.getLogger(SegmentAllocator.class);

    /** Space beyond a segment's maximum size, for promises and trims while no next segment is available. */
    static final int RESERVE_BYTES = 4096;

    /** With this much free space, records may extend their file directly. Zeros would double the bytes written. */
    private static final long AMPLE_BYTES = 1L << 30;

    private static final long UNMEASURED = Long.MIN_VALUE;

    private final JournalDirectory directory;
    private final Storage storage;
    private final boolean obtainsAhead;
    private final boolean isCopyOnWrite;
    private final int segmentBytes;
    private final long fullBytes;
    private final long startsAtBytes;
    private final SpareFiles spares;
    private final Setback extensionRetry;
    private final Setback reservationRetry;
    private long lastBytes = Long.MIN_VALUE;

    /** Free space of the file system, minus the records of the current batch. */
    private long freeBytes = UNMEASURED;

    private volatile JournalSpace space = JournalSpace.ENOUGH;

    SegmentAllocator(JournalDirectory directory, JournalOptions options) throws IOException {
        this.directory = directory;
        this.storage = directory.storage();
        this.obtainsAhead = options.obtainsAhead();
        this.isCopyOnWrite = storage.isCopyOnWrite();
        this.segmentBytes = options.segmentBytesMax();
        this.fullBytes = isCopyOnWrite
                ? SegmentHeader.BYTES
                : StorageIo.wholeBlocks(segmentBytes + RESERVE_BYTES, StorageIo.BLOCK_BYTES);
        this.startsAtBytes = segmentBytes / 2;
        this.extensionRetry = new Setback(segmentBytes / 16);
        this.reservationRetry = new Setback(segmentBytes / 16);
        this.spares = new SpareFiles(storage, obtainsAhead, fullBytes);
    }

    JournalSpace space() {
        return space;
    }

    /**
     * Extends the current segment by one step. If that fails or the segment is half full, also prepares the next one.
     *
     * @param current null before the founding is activated
     */
    void prepare(@Nullable SegmentWriter current) {
        if (!obtainsAhead || (current == null && !space.isShort())) {
            return;
        }
        long currentBytes = current == null ? 0 : current.size();
        boolean idle = currentBytes == lastBytes; // an idle caller already spaces its retries
        lastBytes = currentBytes;
        if (reservationRetry.isRecent(currentBytes) && !idle) {
            return;
        }
        boolean hasSpace = current != null && lengthens(current);
        // A paused node writes nothing, so its segment would never become half full.
        boolean early = currentBytes < startsAtBytes && !space.isShort();
        try {
            beginBatch();
            // The higher threshold for resuming keeps the node from pausing again at once.
            requireFreeIfCopyOnWrite(space.isShort() ? segmentBytes : segmentBytes / 2);
            if (!directory.isIdentityReserved()) {
                directory.reserveIdentity();
            }
            if (!early || !hasSpace) {
                prepareSpare();
            }
            reservationRetry.isOver();
            space = JournalSpace.ENOUGH;
        } catch (IOException failed) {
            reservationRetry.happened(currentBytes);
            reportShortage(failed);
        }
    }

    /** Only a complete file ends a shortage, because a first step also succeeds on a nearly full disk. */
    private void prepareSpare() throws IOException {
        while (!spares.isReady()) {
            spares.prepareStep();
            if (!space.isShort()) {
                return;
            }
        }
    }

    private boolean lengthens(SegmentWriter current) {
        if (extensionRetry.isRecent(current.size())) {
            return false;
        }
        try {
            current.lengthenTo(fullBytes);
            extensionRetry.isOver();
            return true;
        } catch (IOException failed) {
            extensionRetry.happened(current.size());
            LOG.warn(
                    "journal directory {}: cannot extend the current segment: {}",
                    storage,
                    IoFailures.describe(failed));
            return false;
        }
    }

    /** Forgets the measured free space. A batch measures it at most once. */
    void beginBatch() {
        freeBytes = UNMEASURED;
    }

    private long freeBytes() throws IOException {
        if (freeBytes == UNMEASURED) {
            freeBytes = storage.usableBytes();
        }
        return freeBytes;
    }

    private void requireFreeIfCopyOnWrite(long bytes) throws IOException {
        if (isCopyOnWrite && freeBytes() < bytes) {
            throw new IOException("the file system has " + freeBytes + " free bytes, and the log needs " + bytes);
        }
    }

    /** Reserves space at the end of the current segment. On failure, reports a shortage and returns false. */
    boolean tryReserve(SegmentWriter current, long bytes) {
        long end = current.size() + bytes;
        if (!obtainsAhead || (!isCopyOnWrite && current.isAllocated(end))) {
            return true;
        }
        try {
            requireFreeIfCopyOnWrite(bytes + metadataBytes());
            // The free space does not reflect quotas, so it only counts while preallocation works.
            boolean isAmple = freeBytes() - bytes >= AMPLE_BYTES && !extensionRetry.isPending() && !space.isShort();
            if (!isCopyOnWrite && !isAmple) {
                current.preallocate(end, fullBytes);
            }
            freeBytes -= bytes;
            return true;
        } catch (IOException failed) {
            reportShortage(failed);
            return false;
        }
    }

    /** Free space that each write leaves for the metadata of a copy-on-write file system. */
    private long metadataBytes() {
        return segmentBytes / 16;
    }

    /** Returns whether a spare file has allocated space for a record of this length. */
    boolean hasSpareFor(long recordBytes) {
        return !spares.isEmpty() && SegmentHeader.BYTES + recordBytes <= fullBytes;
    }

    /** Reserves the next identity file. On failure, reports a shortage and returns false. */
    boolean tryReserveIdentity() {
        if (!obtainsAhead) {
            return true;
        }
        try {
            requireFreeIfCopyOnWrite(metadataBytes());
            directory.reserveIdentity();
            return true;
        } catch (IOException failed) {
            reportShortage(failed);
            return false;
        }
    }

    /**
     * Obtains everything that a new segment needs. On failure, reports a shortage and returns null.
     *
     * @throws IOException instead, if the journal obtains nothing ahead
     */
    @Nullable
    Taken tryTake(String name) throws IOException {
        if (!obtainsAhead) {
            return take(name);
        }
        try {
            return tryReserveIdentity() ? take(name) : null;
        } catch (IOException failed) {
            reportShortage(failed);
            return null;
        }
    }

    /** Returns an open file of this name: a spare file if one exists, otherwise a new one. */
    Taken take(String name) throws IOException {
        Taken spare = spares.take(name);
        if (spare != null) {
            return spare;
        }
        if (storage.status(name) != null) {
            storage.delete(name); // left by a failed attempt
        }
        StorageFile file = storage.createInBlocks(name);
        try {
            if (obtainsAhead && file.size() < SegmentHeader.BYTES) {
                StorageIo.writeFully(file, StorageIo.zeros(SegmentHeader.BYTES), 0);
            }
            return new Taken(file, 1);
        } catch (Throwable failed) {
            file.close();
            throw failed;
        }
    }

    /** Keeps trimmed segments for reuse, or deletes them. The next {@link #prepare} may then end a shortage. */
    void recycle(List<String> segments) throws IOException {
        spares.recycle(segments);
        reservationRetry.isOver();
    }

    private void reportShortage(IOException failed) {
        space = new JournalSpace(
                true,
                "journal directory " + storage + ": cannot reserve space or files for the log: "
                        + IoFailures.describe(failed));
    }

    @Override
    public void close() throws IOException {
        spares.close();
    }

    /**
     * The open file of a new segment.
     *
     * @param generation one above that of the segment that the file held before
     */
    record Taken(StorageFile file, int generation) {}

    /** Delays the retry of a failed step until the segment has grown by some bytes, or a new one has begun. */
    private static final class Setback {

        private final long retryAfterBytes;
        private long atBytes = Long.MAX_VALUE;

        Setback(long retryAfterBytes) {
            this.retryAfterBytes = retryAfterBytes;
        }

        void happened(long currentBytes) {
            atBytes = currentBytes;
        }

        void isOver() {
            atBytes = Long.MAX_VALUE;
        }

        boolean isPending() {
            return atBytes != Long.MAX_VALUE;
        }

        boolean isRecent(long currentBytes) {
            return currentBytes >= atBytes && currentBytes - atBytes < retryAfterBytes;
        }
    }
}
