// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

import io.paxos.internal.model.PieceMemory;
import java.util.function.IntFunction;

/**
 * A transport that keeps the pieces of snapshots outside the heap, in {@link PieceMemory} that it lends to the node.
 *
 * <p>No call transfers a reference. A caller keeps its own reference until the call returns, and then releases it. So
 * any code may drop a frame. Code that queues a piece uses {@link HeldPieces}, or copies it to the heap.
 *
 * <p>A wrapper implements this interface only if it keeps no frame. An application's wrapper thus gets heap pieces.
 */
public interface PieceLender {

    /**
     * Declares that the receiver follows the rule above. Received pieces may be borrowed from then on.
     *
     * @return a thread-safe function from a length to new memory with one reference, or to null if the piece must use
     *     the heap
     */
    IntFunction<PieceMemory> lendPieces();
}
