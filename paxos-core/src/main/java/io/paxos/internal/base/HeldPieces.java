// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.PieceMemory;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The references to the borrowed pieces that wait in a queue; see {@link PieceLender}. The queue's owner can release
 * them all without draining the queue. A null memory stands for bytes on the heap, and takes no lock. Thread-safe.
 */
public final class HeldPieces {

    private final List<PieceMemory> held = new ArrayList<>();
    private boolean isClosed;

    /** Returns null unless the frame carries a borrowed piece. */
    public static @Nullable PieceMemory memoryOf(MessageFrame frame) {
        return frame.message() instanceof Message.SnapshotPiece message
                ? message.piece().memory()
                : null;
    }

    /** Adds a reference. Returns false if the memory is released, or this object is closed. */
    public boolean tryHold(@Nullable PieceMemory memory) {
        return memory == null || add(memory);
    }

    private synchronized boolean add(PieceMemory memory) {
        return !isClosed && memory.tryRetain() && held.add(memory);
    }

    /** Runs the action, and then releases the reference. Does nothing if the memory is not held. */
    public void consume(@Nullable PieceMemory memory, Runnable action) {
        if (memory == null) {
            action.run();
        } else if (remove(memory)) {
            try {
                action.run();
            } finally {
                memory.release();
            }
        }
    }

    private synchronized boolean remove(PieceMemory memory) {
        return held.remove(memory);
    }

    /** Releases all references, except for those of running actions. */
    public synchronized void close() {
        isClosed = true;
        held.forEach(PieceMemory::release);
        held.clear();
    }
}
