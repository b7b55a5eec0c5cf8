// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.storage.FileStatus;
import io.paxos.internal.storage.IoFailures;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFile;
import io.paxos.internal.storage.StorageIo;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps files ready for future segments of the log. Each is either new and filled with zeros, or the file of a trimmed
 * segment. A file is <em>complete</em> once it has the full size of a segment. Old records in a reused file do no harm,
 * because a record's checksum is valid only in its own segment. Used by the appending thread only.
 */
final class SpareFiles implements Closeable {

    private static final Logger LOG = Loggers.of(SpareFiles.class);

    /** Maximum number of files that are kept for reuse. */
    private static final int SPARES_MAX = 16;

    /** With less free space, only one file is kept. So spare files give way before the retained log does. */
    private static final long SURPLUS_FREE_BYTES_MIN = 2L << 30;

    private static final int STEP_BYTES = 1 << 20;
    private static final String PREFIX = "spare-";
    private static final String SUFFIX = ".log";

    private final Storage storage;
    private final boolean isEnabled;
    private final long fileBytes;
    private final ArrayDeque<String> completeNames = new ArrayDeque<>(1);
    private long lastNumber;

    /** The first complete file, if it is open. */
    private @Nullable StorageFile firstFile;

    private @Nullable StorageFile growingFile;
    private String growingName = "";
    private long grownBytes;

    /** Adopts the complete spare files of the directory, and deletes the others. */
    SpareFiles(Storage storage, boolean isEnabled, long fileBytes) throws IOException {
        this.storage = storage;
        this.isEnabled = isEnabled;
        this.fileBytes = fileBytes;
        for (String name : storage.list()) {
            if (isSpare(name)) {
                lastNumber = Math.max(lastNumber, numberOf(name));
                if (isReusable(name)) {
                    completeNames.add(name);
                } else {
                    storage.discard(name);
                }
            }
        }
    }

    static boolean isSpare(String name) {
        return name.startsWith(PREFIX) && name.endsWith(SUFFIX) && numberOf(name) > 0;
    }

    private static long numberOf(String name) {
        try {
            return Long.parseLong(name.substring(PREFIX.length(), name.length() - SUFFIX.length()), 16);
        } catch (NumberFormatException notANumber) {
            return -1;
        }
    }

    private String nextName() {
        lastNumber++;
        return PREFIX + HexFormat.of().toHexDigits(lastNumber) + SUFFIX;
    }

    private boolean isReusable(String name) throws IOException {
        FileStatus status = isEnabled ? storage.status(name) : null;
        return status != null && status.bytes() >= fileBytes && status.bytes() < fileBytes + STEP_BYTES;
    }

    boolean hasSurplus() {
        return completeNames.size() > 1;
    }

    boolean isEmpty() {
        return completeNames.isEmpty();
    }

    /** Returns whether {@link #take} needs no further space, inode or descriptor. */
    boolean isReady() {
        return firstFile != null;
    }

    /** Does a bounded amount of work towards {@link #isReady}, so that appends wait only briefly. */
    void prepareStep() throws IOException {
        forgetDeleted();
        if (completeNames.isEmpty()) {
            try {
                grow();
            } catch (IOException failed) {
                discardGrowing();
                throw failed;
            }
        }
        openFirst();
    }

    private void openFirst() throws IOException {
        if (firstFile == null && !completeNames.isEmpty()) {
            firstFile = storage.openInBlocks(completeNames.element());
        }
    }

    /**
     * Drops files that no longer exist from the head of the queue. An operator may delete spare files to free space.
     */
    private void forgetDeleted() throws IOException {
        while (!completeNames.isEmpty() && storage.status(completeNames.element()) == null) {
            completeNames.remove();
            closeFirst();
        }
    }

    private void grow() throws IOException {
        if (growingFile == null) {
            growingName = nextName();
            grownBytes = 0;
            growingFile = storage.create(growingName);
        }
        int step = (int) Math.min(STEP_BYTES, fileBytes - grownBytes);
        StorageIo.writeFully(growingFile, StorageIo.zeros(step), grownBytes);
        grownBytes += step;
        growingFile.force();
        if (grownBytes >= fileBytes) {
            storage.force();
            closeGrowing();
            completeNames.add(growingName);
        }
    }

    /** Frees the space of an incomplete file, which a full disk needs for other writes. */
    private void discardGrowing() {
        if (growingFile == null) {
            return;
        }
        try {
            closeGrowing();
            storage.discard(growingName);
        } catch (IOException failed) {
            LOG.warn("journal directory {}: cannot delete {}: {}", storage, growingName, IoFailures.describe(failed));
        }
    }

    /** Keeps trimmed segments for reuse, or deletes them. Needs no descriptor and no free space. */
    void recycle(List<String> segments) throws IOException {
        int countBefore = completeNames.size();
        for (String segment : segments) {
            if (completeNames.size() >= SPARES_MAX || !isReusable(segment) || !tryKeep(segment)) {
                storage.discard(segment);
            }
        }
        if (completeNames.size() > countBefore) {
            // Make the renames durable. Otherwise a crash could give a reused file its old segment name back.
            storage.force();
        }
    }

    /** Deletes all complete files except the next one, if the volume is nearly full. */
    void deleteSurplusIfShort() {
        try {
            long usableBytes = completeNames.size() > 1 ? storage.usableBytes() : Storage.UNKNOWN_BYTES;
            while (completeNames.size() > 1
                    && usableBytes != Storage.UNKNOWN_BYTES
                    && usableBytes < SURPLUS_FREE_BYTES_MIN) {
                storage.discard(completeNames.removeLast());
            }
        } catch (IOException failed) {
            LOG.warn("journal directory {}: cannot delete a spare file: {}", storage, IoFailures.describe(failed));
        }
    }

    private boolean tryKeep(String segment) {
        String name = nextName();
        try {
            if (!storage.tryRename(segment, name)) {
                return false;
            }
        } catch (IOException noSpaceForName) {
            return false;
        }
        completeNames.add(name);
        return true;
    }

    /**
     * Renames a spare file and returns it, or returns null if none exists. Gives up a file that another program keeps
     * from being renamed. After a failure the caller may retry.
     */
    SegmentAllocator.@Nullable AllocatedFile take(String name) throws IOException {
        forgetDeleted();
        openFirst();
        StorageFile file = firstFile;
        if (file == null) {
            return null;
        }
        int generation = SegmentHeader.generationIn(file) + 1;
        if (!storage.tryRename(completeNames.element(), name)) {
            closeFirst();
            storage.discard(completeNames.remove());
            return take(name);
        }
        completeNames.remove();
        firstFile = null;
        return new SegmentAllocator.AllocatedFile(file, generation);
    }

    private void closeFirst() throws IOException {
        StorageFile file = firstFile;
        firstFile = null;
        if (file != null) {
            file.close();
        }
    }

    private void closeGrowing() throws IOException {
        StorageFile file = growingFile;
        growingFile = null;
        if (file != null) {
            file.close();
        }
    }

    @Override
    public void close() throws IOException {
        try {
            closeFirst();
        } finally {
            closeGrowing();
        }
    }
}
