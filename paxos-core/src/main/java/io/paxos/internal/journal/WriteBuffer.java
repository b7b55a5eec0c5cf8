// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.storage.StorageIo;
import java.nio.ByteBuffer;

/**
 * The aligned buffer of a journal's writers. Each direct write waits for the disk, so a batch should need only one. The
 * buffer therefore grows with the largest batch, up to a limit. Not thread-safe.
 */
final class WriteBuffer {

    static final int INITIAL_BYTES = 256 << 10;

    /** At this size, the transfer takes much longer than the disk's latency, so a larger buffer would gain little. */
    static final int BYTES_MAX = 4 << 20;

    private ByteBuffer bytes;
    private boolean mayGrow = true;

    WriteBuffer(int initialBytes) {
        bytes = StorageIo.allocateAligned(initialBytes);
    }

    /** Returns the current buffer. {@link #tryGrow} replaces it. */
    ByteBuffer bytes() {
        return bytes;
    }

    /** Doubles the capacity, and keeps the content. Returns false at the limit, or if direct memory is short. */
    boolean tryGrow() {
        if (!mayGrow) {
            return false;
        }
        try {
            ByteBuffer larger = StorageIo.allocateAligned(2 * bytes.capacity());
            bytes = larger.put(bytes.flip());
            mayGrow = bytes.capacity() < BYTES_MAX;
            return true;
        } catch (OutOfMemoryError noDirectMemory) {
            mayGrow = false; // each failed attempt waits for a garbage collection
            return false;
        }
    }
}
