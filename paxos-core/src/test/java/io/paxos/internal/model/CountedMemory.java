// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.model;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;

/** Borrowed memory that begins with one reference, and fails when it is used without one. Not thread-safe. */
public final class CountedMemory implements PieceMemory {
    private final ByteBuffer bytes;
    private int references = 1;

    public CountedMemory(int length) {
        bytes = ByteBuffer.allocateDirect(length);
    }

    public int references() {
        return references;
    }

    @Override
    public int length() {
        return bytes.capacity();
    }

    @Override
    public ByteBuffer bytes() {
        assertTrue(references > 0, "the memory is used after its release");
        return bytes.duplicate();
    }

    @Override
    public boolean tryRetain() {
        references += references > 0 ? 1 : 0;
        return references > 0;
    }

    @Override
    public void release() {
        assertTrue(references-- > 0, "the memory is released twice");
    }
}
