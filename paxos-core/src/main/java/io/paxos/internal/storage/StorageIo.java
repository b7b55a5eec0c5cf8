// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Complete reads and writes on a {@link StorageFile}, whose single calls may transfer only part of a buffer. */
public final class StorageIo {

    private StorageIo() {}

    /** The largest block size that a file may require. It is also the usual size of a memory page. */
    public static final int BLOCK_BYTES = 4096;

    /** Shared and off-heap, so that writing zeros needs no large allocation and no copy. */
    private static volatile @Nullable ByteBuffer sharedZeros;

    /**
     * Allocates a direct buffer whose first byte is aligned to a block.
     *
     * @throws OutOfMemoryError with the remedy
     */
    public static ByteBuffer allocateAligned(int bytes) {
        try {
            ByteBuffer unaligned = ByteBuffer.allocateDirect(bytes + BLOCK_BYTES);
            return unaligned.alignedSlice(BLOCK_BYTES).slice(0, bytes);
        } catch (OutOfMemoryError shortage) {
            throw new OutOfMemoryError(shortage.getMessage() + "; raise -XX:MaxDirectMemorySize");
        }
    }

    /** Rounds a length up to a multiple of the block size, which must be a power of two. */
    public static long roundUpToBlocks(long bytes, int blockBytes) {
        return (bytes + blockBytes - 1) & -blockBytes;
    }

    /** Returns an aligned buffer of zeros, at most 1 MiB long. */
    public static ByteBuffer zeros(int count) {
        if (sharedZeros == null) { // A failure in a static initializer would make this class unusable.
            sharedZeros = allocateAligned(1 << 20).asReadOnlyBuffer();
        }
        return sharedZeros.duplicate().limit(count);
    }

    /** Writes everything that remains in the buffer. */
    public static void writeFully(StorageFile file, ByteBuffer source, long position) throws IOException {
        long at = position;
        while (source.hasRemaining()) {
            int written = file.write(source, at);
            if (written <= 0) {
                throw new IOException("a write of " + source.remaining() + " bytes at offset " + at + " wrote nothing");
            }
            at += written;
        }
    }

    /**
     * Reads until the buffer is full or the file ends.
     *
     * @param name the file's name, for messages
     * @throws IOException if a read fails. Callers must not treat this as the end of the log, because the unreadable
     *     bytes may hold acknowledged records
     */
    public static void readFully(StorageFile file, String name, ByteBuffer target, long position) throws IOException {
        long at = position;
        while (target.hasRemaining()) {
            int read;
            try {
                read = file.read(target, at);
            } catch (IOException failed) {
                throw new IOException(
                        "journal file " + name + " at offset " + at + ": cannot be read: " + failed, failed);
            }
            if (read < 0) {
                return;
            }
            if (read == 0) {
                throw new IOException("journal file " + name + " at offset " + at + ": a read of " + target.remaining()
                        + " bytes read nothing, before the end");
            }
            at += read;
        }
    }
}
