// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.guard;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import java.util.function.BooleanSupplier;

/**
 * Shortens the reads from a socket while a {@link MemoryBudget} is tight. Netty otherwise reads up to 1 MiB from each
 * connection before the connection can pause.
 */
final class ShortReads extends RecvByteBufAllocator.DelegatingHandle implements RecvByteBufAllocator.ExtendedHandle {

    /** The size of a short read. */
    static final int BYTES = 4 << 10;

    private final RecvByteBufAllocator.ExtendedHandle usual;
    private final BooleanSupplier isTight;
    private final BooleanSupplier mayRepeat;

    private ShortReads(RecvByteBufAllocator.ExtendedHandle usual, BooleanSupplier isTight, BooleanSupplier mayRepeat) {
        super(usual);
        this.usual = usual;
        this.isTight = isTight;
        this.mayRepeat = mayRepeat;
    }

    /** @param mayRepeat whether another short read may follow at once */
    static void install(Channel channel, BooleanSupplier isTight, BooleanSupplier mayRepeat) {
        RecvByteBufAllocator usual = channel.config().getRecvByteBufAllocator();
        channel.config()
                .setRecvByteBufAllocator(() ->
                        new ShortReads((RecvByteBufAllocator.ExtendedHandle) usual.newHandle(), isTight, mayRepeat));
    }

    @Override
    public ByteBuf allocate(ByteBufAllocator allocator) {
        return isTight.getAsBoolean() ? allocator.ioBuffer(Math.min(BYTES, guess())) : usual.allocate(allocator);
    }

    @Override
    public boolean continueReading() {
        return usual.continueReading() && mayContinue();
    }

    @Override
    public boolean continueReading(UncheckedBooleanSupplier hasMoreData) {
        return usual.continueReading(hasMoreData) && mayContinue();
    }

    private boolean mayContinue() {
        return !isTight.getAsBoolean() || mayRepeat.getAsBoolean();
    }
}
