// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import static io.paxos.internal.base.Checks.checkState;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.paxos.internal.base.PieceLender;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.message.FrameFormat;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.PieceMemory;
import java.nio.ByteBuffer;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Lends direct buffers for the snapshot pieces of one transport, in both directions and for all groups. Pieces beyond
 * its bound use the heap, so no transfer waits for another. After a shortage of memory, all pieces do. Thread-safe.
 */
public final class PiecePool {
    private static final Logger LOG = Loggers.of(PiecePool.class);

    /** Upper bound of the borrowed bytes. The largest window of a transfer with the default settings fits. */
    static final int BYTES_MAX = 16 << 20;

    private final ByteBufAllocator allocator;

    /** One permit for each byte that may still be borrowed. */
    private final Semaphore freeBytes = new Semaphore(BYTES_MAX);

    private volatile boolean isLending;

    /** Stays set, because each failed allocation blocks its thread for half a second and a full garbage collection. */
    private final AtomicBoolean isMemoryShort = new AtomicBoolean();

    public PiecePool(ByteBufAllocator allocator) {
        this.allocator = allocator;
    }

    /** See {@link PieceLender#lendPieces}. */
    public IntFunction<PieceMemory> lendPieces() {
        isLending = true;
        return this::allocate;
    }

    /** Returns memory with one reference, or null if the piece must use the heap. */
    @Nullable
    PieceMemory allocate(int length) {
        if (!isLending || isMemoryShort.get() || length == 0 || !freeBytes.tryAcquire(length)) {
            return null;
        }
        try {
            return new PooledPiece(allocator.directBuffer(length, length), length);
        } catch (OutOfMemoryError noDirectMemory) {
            freeBytes.release(length);
            onFailure(noDirectMemory);
            return null;
        }
    }

    boolean isMemoryShort() {
        return isMemoryShort.get();
    }

    /** Ends the lending if the transport has failed for lack of memory. Its sockets need that memory more. */
    void onFailure(Throwable failure) {
        if (failure instanceof OutOfMemoryError && !isMemoryShort.getAndSet(true)) {
            LOG.warn("{}. Snapshot transfers now use the heap; raise -XX:MaxDirectMemorySize", failure.toString());
        }
    }

    /** Counts its own references, because Netty reuses a released buffer together with its counter. */
    final class PooledPiece implements PieceMemory {
        private final ByteBuf buffer;
        private final int length;
        private final AtomicInteger references = new AtomicInteger(1);

        private PooledPiece(ByteBuf buffer, int length) {
            this.buffer = buffer;
            this.length = length;
        }

        @Override
        public int length() {
            return length;
        }

        @Override
        public ByteBuffer bytes() {
            checkState(references.get() > 0, "a snapshot piece is used after its release");
            return buffer.nioBuffer(0, length);
        }

        /** Encodes the frame that carries this piece, without copying the piece. The result outlives the references. */
        ByteBuf encode(MessageFrame frame) {
            byte[] head = FrameFormat.encodeHead(frame, length);
            return Unpooled.wrappedBuffer(
                    allocator.directBuffer(head.length).writeBytes(head), buffer.retainedSlice(0, length));
        }

        @Override
        public boolean tryRetain() {
            return references.getAndUpdate(count -> count > 0 ? count + 1 : count) > 0;
        }

        @Override
        public void release() {
            if (references.decrementAndGet() == 0) {
                buffer.release();
                freeBytes.release(length);
            }
        }
    }
}
