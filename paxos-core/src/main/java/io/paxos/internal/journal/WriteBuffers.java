// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import java.util.ArrayDeque;

/** The write buffers that the journals of a host borrow for one write. Thread-safe. */
final class WriteBuffers {
    private static final int FREE_MAX = 16;

    private final ArrayDeque<WriteBuffer> free = new ArrayDeque<>();

    WriteBuffer borrow() {
        WriteBuffer buffer;
        synchronized (this) {
            buffer = free.pollLast();
        }
        return buffer == null ? new WriteBuffer(WriteBuffer.INITIAL_BYTES) : buffer;
    }

    synchronized void giveBack(WriteBuffer buffer) {
        if (free.size() < FREE_MAX) {
            free.addLast(buffer);
        }
    }
}
