// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import static io.paxos.transport.netty.internal.member.SlicedWrites.SLICE_BYTES;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SlicedWritesTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final List<byte[]> slices = new ArrayList<>();
    private final List<ChannelPromise> promises = new ArrayList<>();

    @BeforeEach
    void addASocketThatFinishesWritesOnRequest() {
        ChannelOutboundHandlerAdapter socket = new ChannelOutboundHandlerAdapter() {
            @Override
            public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
                slices.add(ByteBufUtil.getBytes((ByteBuf) message));
                ((ByteBuf) message).release();
                promises.add(promise);
            }
        };
        channel.pipeline().addLast(socket, new SlicedWrites(channel));
    }

    @Test
    void aLargeWriteLeavesOneSliceAtATimeAndStaysAheadOfLaterOnes() {
        byte[] large = new byte[2 * SLICE_BYTES + 5];
        new Random(1).nextBytes(large);
        byte[] small = {1, 2, 3};
        ChannelFuture first = channel.writeAndFlush(Unpooled.wrappedBuffer(large));
        ChannelFuture second = channel.writeAndFlush(Unpooled.wrappedBuffer(small));
        for (int slice = 0; slice < 3; slice++) {
            assertEquals(slice + 1, slices.size());
            assertFalse(first.isDone());
            assertTrue(promises.get(slice).trySuccess());
            channel.runPendingTasks();
        }
        assertTrue(first.isSuccess() && second.isSuccess());
        assertArrayEquals(Fixtures.concat(large, small), Fixtures.concat(slices.toArray(byte[][]::new)));
    }

    @Test
    void aCloseFailsAndReleasesTheRemainingBytes() {
        ByteBuf large = Unpooled.wrappedBuffer(new byte[2 * SLICE_BYTES]);
        ChannelFuture write = channel.writeAndFlush(large);
        channel.finishAndReleaseAll();
        assertNotNull(write.cause());
        assertEquals(0, large.refCnt());
    }
}
