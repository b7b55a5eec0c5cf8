// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.model;

import java.nio.ByteBuffer;

/**
 * Memory outside the heap that a transport lends for one piece of a snapshot. The transport reuses it after the
 * last reference is released. Thread-safe.
 */
public interface PieceMemory {
    int length();

    /** Returns a new view of all bytes. It is valid while the caller has a reference. */
    ByteBuffer bytes();

    /** Adds a reference. Returns false if the last one is already released. */
    boolean tryRetain();

    void release();
}
