// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.storage.IoFailures;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFile;
import io.paxos.internal.storage.StorageIo;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reserves disk space, inodes and file descriptors before the journal needs them. A failed write of records stops the
 * node, but a failed reservation only pauses it. Used by the appending thread only, except for {@link #space}, which
 * reports one of two states:
 * <pre>
 * enough ── a reservation fails ──▶ short
 * short ── the next segment and the next identity file are complete and open ──▶ enough
 * </pre>
 *
 * <p>{@link #prepare} works ahead, so the node usually pauses while its writes in flight still fit. The {@code try}
 * methods check each write, and make it wait if it does not fit.
 *
 * <p>This class reserves space by filling files with zeros. On a copy-on-write file system that reserves nothing, so it
 * checks the free space there instead.
 *
 * <p>A <em>segment</em> is one file of the log. Beginning a segment also replaces the {@link Identity} file.
 */
final class SegmentAllocator implements Closeable {

    private static final Logger LOG = Loggers.of(SegmentAllocator.class);

    /**
     * Space beyond a segment's maximum size, for small records, such as promises, while no next segment is available.
     */
    static final int RESERVE_BYTES = 4096;

    /** With this much free space, a write may extend its file directly. Writing zeros first would double the I/O. */
    private static final long AMPLE_BYTES = 1L << 30;

    private static final long UNMEASURED = Long.MIN_VALUE;

    private final JournalDirectory directory;
    private final Storage storage;
    private final boolean reservesInAdvance;
    private final boolean isCopyOnWrite;
    private final int segmentBytes;

    /** Length of a segment file that is fully preallocated. */
    private final long fullFileBytes;

    /** Size of the current segment at which the preparation of the next file starts. */
    private final long spareThresholdBytes;

    private final SpareFiles spares;
    private final RetryAfterGrowth extensionRetry;
    private final RetryAfterGrowth reservationRetry;
    private long bytesAtLastPrepare = Long.MIN_VALUE;

    /** Free space of the file system, minus the records of the current batch. */
    private long freeBytes = UNMEASURED;

    private volatile JournalSpace space = JournalSpace.ENOUGH;

    SegmentAllocator(JournalDirectory directory, JournalOptions options) throws IOException {
        this.directory = directory;
        this.storage = directory.storage();
        this.reservesInAdvance = options.obtainsAhead();
        this.isCopyOnWrite = storage.isCopyOnWrite();
        this.segmentBytes = options.segmentBytesMax();
        this.fullFileBytes = isCopyOnWrite
                ? SegmentHeader.BYTES
                : StorageIo.roundUpToBlocks(segmentBytes + RESERVE_BYTES, StorageIo.BLOCK_BYTES);
        this.spareThresholdBytes = segmentBytes / 2;
        this.extensionRetry = new RetryAfterGrowth(segmentBytes / 16);
        this.reservationRetry = new RetryAfterGrowth(segmentBytes / 16);
        this.spares = new SpareFiles(storage, reservesInAdvance, fullFileBytes);
    }

    JournalSpace space() {
        return space;
    }

    /**
     * Extends the current segment by one step. If that fails or the segment is half full, also prepares the next
     * segment.
     *
     * @param current the segment being written; null until the cluster's bootstrap has created the first one
     */
    void prepare(@Nullable SegmentWriter current) {
        if (!reservesInAdvance || (current == null && !space.isShort())) {
            return;
        }
        long currentBytes = current == null ? 0 : current.size();
        boolean idle = currentBytes == bytesAtLastPrepare; // an idle writer calls rarely, so it may retry at once
        bytesAtLastPrepare = currentBytes;
        if (idle) {
            spares.deleteSurplusIfShort();
        }
        if (reservationRetry.shouldWait(currentBytes) && !idle) {
            return;
        }
        boolean hasSpace = current != null && tryExtend(current);
        // During a shortage, do not wait until the segment is half full. The node is paused and would never fill it.
        boolean early = currentBytes < spareThresholdBytes && !space.isShort();
        try {
            beginBatch();
            // Require twice the free space to end a shortage, so that the node does not resume and pause again at once.
            requireFreeIfCopyOnWrite(space.isShort() ? segmentBytes : segmentBytes / 2);
            if (!directory.isIdentityReserved()) {
                directory.reserveIdentity();
            }
            if (!early || !hasSpace) {
                prepareSpare();
            }
            reservationRetry.reset();
            space = JournalSpace.ENOUGH;
        } catch (IOException failed) {
            reservationRetry.recordFailure(currentBytes);
            reportShortage(failed);
        }
    }

    /**
     * Does one step of preparing a spare file for the next segment, or all steps during a shortage. Only a complete
     * file may end a shortage, because a single step also succeeds on a nearly full disk.
     */
    private void prepareSpare() throws IOException {
        while (!spares.isReady()) {
            spares.prepareStep();
            if (!space.isShort()) {
                return;
            }
        }
    }

    private boolean tryExtend(SegmentWriter current) {
        if (extensionRetry.shouldWait(current.size())) {
            return false;
        }
        try {
            current.extendIfNearEnd(fullFileBytes);
            extensionRetry.reset();
            return true;
        } catch (IOException failed) {
            extensionRetry.recordFailure(current.size());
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
        if (!reservesInAdvance || (!isCopyOnWrite && current.isAllocated(end))) {
            return true;
        }
        try {
            requireFreeIfCopyOnWrite(bytes + metadataBytes());
            // A quota can fail a write despite free space. Trust the free space only while preallocation succeeds.
            boolean isAmple = freeBytes() - bytes >= AMPLE_BYTES && !extensionRetry.hasFailed() && !space.isShort();
            if (!isCopyOnWrite && !isAmple) {
                current.preallocate(end, fullFileBytes);
            }
            freeBytes -= bytes;
            return true;
        } catch (IOException failed) {
            reportShortage(failed);
            return false;
        }
    }

    /** Returns whether the bytes need no reservation. The host log checks the space of a copy-on-write file system. */
    boolean isReserved(SegmentWriter current, long bytes) {
        return !space.isShort() && (!reservesInAdvance || isCopyOnWrite || current.isAllocated(current.size() + bytes));
    }

    /** Returns whether {@link #prepare} would free space on a nearly full volume. */
    boolean hasSurplus() {
        return spares.hasSurplus();
    }

    /** Free space that each write leaves for the metadata of a copy-on-write file system. */
    private long metadataBytes() {
        return segmentBytes / 16;
    }

    /** Returns whether a spare file has allocated space for a record of this length. */
    boolean hasSpareFor(long recordBytes) {
        return !spares.isEmpty() && SegmentHeader.BYTES + recordBytes <= fullFileBytes;
    }

    /** Reserves the next identity file. On failure, reports a shortage and returns false. */
    boolean tryReserveIdentity() {
        return tryReserveIdentity(false);
    }

    /** Like {@link #tryReserveIdentity()}, optionally with space for a membership history. */
    boolean tryReserveIdentity(boolean withHistory) {
        if (!reservesInAdvance) {
            return true;
        }
        try {
            requireFreeIfCopyOnWrite(metadataBytes());
            if (withHistory) {
                directory.reserveLongestIdentity();
            } else {
                directory.reserveIdentity();
            }
            return true;
        } catch (IOException failed) {
            reportShortage(failed);
            return false;
        }
    }

    /**
     * Reserves the next identity file, and opens the file for a new segment. On failure, reports a shortage and returns
     * null.
     *
     * @throws IOException on failure, if reserving in advance is switched off in the {@link JournalOptions}
     */
    @Nullable
    AllocatedFile tryTake(String name) throws IOException {
        if (!reservesInAdvance) {
            return take(name, false);
        }
        try {
            return tryReserveIdentity() ? take(name, true) : null;
        } catch (IOException failed) {
            reportShortage(failed);
            return null;
        }
    }

    /**
     * Returns the file for the segment that a start writes. That segment receives records under its temporary name, so
     * this method makes the name durable. Otherwise a power loss could turn the file into a spare again. The next start
     * would reuse it for the same segment number, where the leftover records have valid checksums.
     */
    AllocatedFile takeAtStartup(String name) throws IOException {
        boolean usesSpare = !spares.isEmpty();
        AllocatedFile allocated = take(name, false);
        try {
            if (usesSpare) {
                storage.force();
            }
            return allocated;
        } catch (Throwable failed) {
            allocated.file().close();
            throw failed;
        }
    }

    /** Returns an open file of this name: a spare file if one exists, otherwise a new one. */
    private AllocatedFile take(String name, boolean reservesHeader) throws IOException {
        AllocatedFile spare = spares.take(name);
        if (spare != null) {
            return spare;
        }
        if (storage.status(name) != null) {
            storage.delete(name); // left by a failed attempt
        }
        StorageFile file = storage.createInBlocks(name);
        try {
            if (reservesHeader && file.size() < SegmentHeader.BYTES) {
                StorageIo.writeFully(file, StorageIo.zeros(SegmentHeader.BYTES), 0);
            }
            return new AllocatedFile(file, 1);
        } catch (Throwable failed) {
            file.close();
            throw failed;
        }
    }

    /** Keeps trimmed segments for reuse, or deletes them. The next {@link #prepare} may then end a shortage. */
    void recycle(List<String> segments) throws IOException {
        spares.recycle(segments);
        spares.deleteSurplusIfShort();
        reservationRetry.reset();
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
     * @param generation the number of segments that the file has held, including the new one
     */
    record AllocatedFile(StorageFile file, int generation) {}

    /** Delays the retry of a failed step until the segment has grown by some bytes, or a new one has begun. */
    private static final class RetryAfterGrowth {

        private final long retryAfterBytes;
        private long failedAtBytes = Long.MAX_VALUE;

        RetryAfterGrowth(long retryAfterBytes) {
            this.retryAfterBytes = retryAfterBytes;
        }

        void recordFailure(long currentBytes) {
            failedAtBytes = currentBytes;
        }

        void reset() {
            failedAtBytes = Long.MAX_VALUE;
        }

        boolean hasFailed() {
            return failedAtBytes != Long.MAX_VALUE;
        }

        boolean shouldWait(long currentBytes) {
            return currentBytes >= failedAtBytes && currentBytes - failedAtBytes < retryAfterBytes;
        }
    }
}
