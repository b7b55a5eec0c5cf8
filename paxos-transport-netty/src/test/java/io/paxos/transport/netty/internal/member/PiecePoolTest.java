// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import static io.paxos.transport.netty.internal.member.Fixtures.N2;
import static io.paxos.transport.netty.internal.member.Fixtures.concat;
import static io.paxos.transport.netty.internal.member.Fixtures.encoded;
import static io.paxos.transport.netty.internal.member.Fixtures.greeting;
import static io.paxos.transport.netty.internal.member.Fixtures.hello;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledDirectByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.paxos.internal.base.HeldPieces;
import io.paxos.internal.message.Message.SnapshotPiece;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.PieceMemory;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.model.FoundingId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Follows borrowed pieces through both ends of a connection. Each test ends with all memory back in the pool. */
class PiecePoolTest {
    private static final byte[] BYTES = new byte[50_000];

    static {
        new SplittableRandom(1).nextBytes(BYTES);
    }

    private final List<MessageFrame> received = new ArrayList<>();
    private Consumer<MessageFrame> receiver = received::add;
    private final Wire wire = new Wire(frame -> receiver.accept((MessageFrame) frame));
    private final PiecePool pool = wire.local.pieces();
    private final EmbeddedChannel socket = new EmbeddedChannel();
    private final OutboundLink link = new OutboundLink(wire.local, N2, socket.eventLoop(), work -> {});

    @BeforeEach
    void connect() {
        var _ = pool.lendPieces();
        wire.feed(hello(greeting(2, 3)));
        link.onConnected(socket, greeting(2, 3), 0);
    }

    @AfterEach
    void allMemoryReturns() {
        wire.finish();
        socket.finishAndReleaseAll();
        assertNothingIsBorrowed();
    }

    private void assertNothingIsBorrowed() {
        PieceMemory all = pool.allocate(PiecePool.BYTES_MAX);
        assertNotNull(all, "a piece is not released");
        all.release();
    }

    private static MessageFrame frameOf(Value piece) {
        var message = new SnapshotPiece(1, new SnapshotId(9, 1L << 30, 5), 7, piece);
        return new MessageFrame(new FoundingId(7, 8), 0, Fixtures.member(2), 3, message);
    }

    private MessageFrame offerBorrowedPiece() {
        PieceMemory memory = pool.allocate(BYTES.length);
        memory.bytes().put(BYTES);
        MessageFrame frame = frameOf(Value.borrow(memory));
        link.offer(frame);
        memory.release();
        return frame;
    }

    private long framesDropped() {
        return wire.local.metrics().framesDropped.sum();
    }

    // ---- the pool ----

    @Test
    void piecesBeyondTheBoundUseTheHeap() {
        PieceMemory all = pool.allocate(PiecePool.BYTES_MAX);
        wire.feed(encoded(frameOf(Value.of(BYTES))));
        all.release();
        assertEquals(List.of(frameOf(Value.of(BYTES))), received);
    }

    @Test
    void allPiecesUseTheHeapAfterTheFirstShortageOfDirectMemory() {
        List<Integer> requests = new ArrayList<>();
        var exhausted = new PiecePool(new AbstractByteBufAllocator() {
            @Override
            protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
                throw new AssertionError();
            }

            @Override
            protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
                requests.add(initialCapacity);
                throw new OutOfMemoryError("planted");
            }

            @Override
            public boolean isDirectBufferPooled() {
                return false;
            }
        });
        assertNull(exhausted.lendPieces().apply(PiecePool.BYTES_MAX));
        assertNull(exhausted.lendPieces().apply(1));
        assertEquals(List.of(PiecePool.BYTES_MAX), requests);
    }

    @Test
    void aConnectionThatLacksMemoryEndsTheLendingWithOneWarning() {
        var other = new Wire(arriving -> received.add((MessageFrame) arriving));
        var lender = other.local.pieces().lendPieces();
        Logger logger = (Logger) LoggerFactory.getLogger(PiecePool.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try {
            other.local.pieces().onFailure(new IOException("a reset"));
            lender.apply(1).release();
            other.channel.pipeline().fireExceptionCaught(new OutOfMemoryError("in a read"));
            assertNull(lender.apply(1));
            other.local.pieces().onFailure(new OutOfMemoryError("again"));
        } finally {
            logger.detachAppender(log);
            other.finish();
        }
        assertEquals(
                List.of("java.lang.OutOfMemoryError: in a read. Snapshot transfers now use the heap;"
                        + " raise -XX:MaxDirectMemorySize"),
                log.list.stream()
                        .map(ILoggingEvent::getFormattedMessage)
                        .filter(line -> !line.contains("planted"))
                        .toList());
    }

    @Test
    void aFrameIsCollectedOnTheHeapAfterAShortage() {
        var other = new Wire(arriving -> received.add((MessageFrame) arriving));
        other.feed(hello(greeting(2, 3)));
        other.local.pieces().onFailure(new OutOfMemoryError("planted"));
        byte[] frame = encoded(frameOf(Value.of(BYTES)));
        ByteBuf firstRead = new UnpooledDirectByteBuf(other.allocator, 100, Integer.MAX_VALUE) {
            @Override
            public ByteBuf capacity(int newCapacity) {
                throw new OutOfMemoryError("planted");
            }
        };
        other.channel.writeInbound(firstRead.writeBytes(frame, 0, 100));
        other.feed(Arrays.copyOfRange(frame, 100, frame.length));
        assertEquals(List.of(frameOf(Value.of(BYTES))), received);
        assertEquals(0, firstRead.refCnt());
        other.finish();
    }

    @Test
    void closingLeavesThePieceOfARunningAction() {
        var held = new HeldPieces();
        PieceMemory memory = pool.allocate(1);
        assertTrue(held.tryHold(memory));
        memory.release();
        held.consume(memory, () -> {
            held.close();
            assertEquals(1, memory.bytes().remaining());
            assertFalse(held.tryHold(memory));
        });
        assertThrows(IllegalStateException.class, memory::bytes);
    }

    // ---- receiving ----

    @Test
    void aReceivedPieceIsValidWhileTheReceiverHoldsIt() {
        var held = new HeldPieces();
        receiver = receiver.andThen(frame -> assertTrue(held.tryHold(HeldPieces.memoryOf(frame))));
        wire.feed(encoded(frameOf(Value.of(BYTES))));
        assertNotNull(HeldPieces.memoryOf(received.get(0)));
        assertEquals(List.of(frameOf(Value.of(BYTES))), received);
        held.close();
        assertNothingIsBorrowed();
    }

    @Test
    void aReceiverThatHasNotAskedToBorrowMayKeepItsPieces() {
        var other = new Wire(arriving -> received.add((MessageFrame) arriving));
        other.feed(hello(greeting(2, 3)));
        other.feed(encoded(frameOf(Value.of(BYTES))));
        other.finish();
        assertEquals(List.of(frameOf(Value.of(BYTES))), received);
    }

    @Test
    void theValuesOfTheLogAreNeverBorrowed() {
        wire.feed(encoded(Fixtures.accept(2, 3, 1_000)));
        assertEquals(List.of(Fixtures.accept(2, 3, 1_000)), received);
    }

    @Test
    void aDamagedPieceClosesTheConnection() {
        byte[] frame = encoded(frameOf(Value.of(BYTES)));
        frame[frame.length - 1] ^= 1;
        wire.feed(frame);
        assertFalse(wire.channel.isActive());
        assertEquals(List.of(), received);
    }

    @Test
    void aFailingReceiverLeavesNoPiece() {
        receiver = frame -> {
            throw new IllegalStateException("planted");
        };
        wire.feed(concat(encoded(frameOf(Value.of(BYTES))), encoded(frameOf(Value.of(BYTES)))));
        assertFalse(wire.channel.isActive());
    }

    @Test
    void aConnectionClosesBeforeItDelivers() {
        wire.channel.pipeline().fireChannelRead(Unpooled.wrappedBuffer(encoded(frameOf(Value.of(BYTES)))));
        assertNull(pool.allocate(PiecePool.BYTES_MAX));
    }

    // ---- sending ----

    @Test
    void aBorrowedPieceIsEncodedLikeOneOnTheHeap() {
        offerBorrowedPiece();
        link.flush();
        assertNothingIsBorrowed();
        ByteBuf last = null;
        for (ByteBuf next = socket.readOutbound(); next != null; next = socket.readOutbound()) {
            if (last != null) {
                last.release(); // a ping
            }
            last = next;
        }
        assertArrayEquals(encoded(frameOf(Value.of(BYTES))), ByteBufUtil.getBytes(last));
        assertTrue(last.release());
    }

    /** The peer reads nothing, and the budget is 1 MiB. */
    @Test
    void surplusPiecesAndThoseOfAClosedConnectionAreDropped() {
        socket.pipeline().addLast(new ChannelOutboundHandlerAdapter() {
            @Override
            public void flush(ChannelHandlerContext ctx) {}
        });
        for (int i = 0; i < 30; i++) {
            offerBorrowedPiece();
            link.flush();
        }
        assertEquals(13, framesDropped(), "2 are in the channel, and 15 wait");
        offerBorrowedPiece();
        link.onDisconnected();
        link.flush();
        offerBorrowedPiece();
        assertEquals(30, framesDropped());
    }

    @Test
    void aLinkClosesBeforeItsFlush() {
        offerBorrowedPiece();
        link.close();
        assertNothingIsBorrowed();
        offerBorrowedPiece();
        link.flush();
        assertEquals(0, wire.local.metrics().framesSent.sum());
    }

    @Test
    void aReleasedPieceIsNotSentAgain() {
        MessageFrame kept = offerBorrowedPiece();
        link.flush();
        link.offer(kept);
        assertEquals(1, framesDropped());
    }
}
