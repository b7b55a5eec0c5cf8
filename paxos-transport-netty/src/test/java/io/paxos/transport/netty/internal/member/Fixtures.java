// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.paxos.internal.message.FrameFormat;
import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.internal.transport.AgeLedger;
import io.paxos.model.ClusterId;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.transport.Introduction;
import io.paxos.transport.Transport;
import io.paxos.transport.netty.Sockets;
import io.paxos.transport.netty.internal.connect.AddressList;
import io.paxos.transport.netty.internal.guard.RateLimitedLog;
import io.paxos.transport.netty.internal.guard.UnidentifiedConnections;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Members, frames and greetings that the tests of this package share. Node n1 is the one under test. */
public final class Fixtures {
    public static final NodeId N1 = new NodeId(1);
    public static final NodeId N2 = new NodeId(2);
    public static final NodeId N3 = new NodeId(3);
    public static final ClusterId CLUSTER = new ClusterId("fixtures");
    public static final int FRAME_BYTES_MAX = 64 << 10;

    private static final Duration DEADLINE = Duration.ofSeconds(20);

    private Fixtures() {}

    public static MemberId member(int number) {
        return new MemberId(new NodeId(number), new Incarnation(0x1111_0000_0000_0000L * number + number));
    }

    public static Introduction introduction(int number, long boot) {
        return new Introduction(CLUSTER, member(number), boot);
    }

    /** Returns the greeting that a member sends when it connects to n1. */
    public static HandshakeInfo greeting(int number, long boot) {
        return HandshakeInfo.of(introduction(number, boot), 1_000L * number + boot, N1, FRAME_BYTES_MAX);
    }

    /** Node n1 with the peers n2 and n3. */
    public static TransportContext local(Transport.Receiver receiver, RateLimitedLog warnings) {
        return local(receiver, warnings, directory());
    }

    /** The directory of n1, with unused addresses for n2 and n3. */
    static PeerDirectory directory() {
        return new PeerDirectory(N1, AddressList.parseByNode("peers", "n2=127.0.0.1:1,n3=127.0.0.1:2"), false);
    }

    static TransportContext local(Transport.Receiver receiver, RateLimitedLog warnings, PeerDirectory directory) {
        return local(receiver, warnings, directory, null);
    }

    static TransportContext local(
            Transport.Receiver receiver, RateLimitedLog warnings, PeerDirectory directory, @Nullable AgeLedger ages) {
        TransportLimits limits = new TransportLimits(
                FRAME_BYTES_MAX, 1 << 20, false, 256 << 10, 512 << 10, 2, 1, 1_000, 3_000, 1_000, 10, 100);
        HandshakeInfo self = HandshakeInfo.of(introduction(1, 5), 1, NodeId.NONE, FRAME_BYTES_MAX);
        return new TransportContext(
                self,
                receiver,
                limits,
                directory,
                new PeerRegistry(self, directory),
                new FoundingCheck(directory, limits, System::nanoTime),
                new DuplicateNodes(limits, System::nanoTime),
                ages,
                new UnidentifiedConnections(limits.unidentifiedConnectionsMax()),
                new TransportMetrics(),
                warnings,
                UnpooledByteBufAllocator.DEFAULT,
                new PiecePool(UnpooledByteBufAllocator.DEFAULT),
                Sockets.NIO,
                null,
                new ConcurrentHashMap<>());
    }

    public static MessageFrame heartbeat(int from, long boot, long sequence) {
        Message message = new Message.Heartbeat(new Ballot(3, member(from)), sequence, true, 17);
        return new MessageFrame(new FoundingId(7, 8), 0, member(from), boot, message);
    }

    public static MessageFrame accept(int from, long boot, int valueBytes) {
        Proposal proposal = new Proposal(9, new Ballot(3, member(from)), Value.of(new byte[valueBytes]));
        return new MessageFrame(new FoundingId(7, 8), 0, member(from), boot, new Message.Accept(proposal));
    }

    public static MessageFrame notice(int from, long boot) {
        Message message = new Message.ChosenNotice(new Ballot(3, member(from)), new SlotRange(9, 9), 9);
        return new MessageFrame(new FoundingId(7, 8), 0, member(from), boot, message);
    }

    public static MessageFrame piece(int from, long boot, int bytes) {
        Message message = new Message.SnapshotPiece(1, new SnapshotId(9, 1L << 30, 5), 0, Value.of(new byte[bytes]));
        return new MessageFrame(new FoundingId(7, 8), 0, member(from), boot, message);
    }

    public static byte[] hello(HandshakeInfo greeting) {
        return ControlCodec.encode(new ControlFrame.Hello(greeting));
    }

    /** The welcome for n1 of a member that reads frame versions 1 to {@code versionMax}. */
    public static byte[] welcomeOf(int number, long boot, int versionMax, int frameBytesMax) {
        HandshakeInfo greeting = new HandshakeInfo(
                CLUSTER, member(number), boot, 9, N1, 0, 1, versionMax, frameBytesMax, Announcement.NONE);
        return ControlCodec.encode(new ControlFrame.Welcome(greeting));
    }

    public static byte[] encoded(MessageFrame frame) {
        ByteBuffer out = ByteBuffer.allocate(FrameFormat.encodedLength(frame));
        FrameFormat.encode(frame, out);
        return out.array();
    }

    public static byte[] concat(byte[]... parts) {
        int length = 0;
        for (byte[] part : parts) {
            length += part.length;
        }
        ByteBuffer all = ByteBuffer.allocate(length);
        for (byte[] part : parts) {
            all.put(part);
        }
        return all.array();
    }

    /** Captures the output of a logger. Pass the result to {@link #stopListening}. */
    public static ListAppender<ILoggingEvent> listenTo(Class<?> logger) {
        ListAppender<ILoggingEvent> appender = new ListAppender<>();
        appender.start();
        Logger logback = (Logger) LoggerFactory.getLogger(logger);
        logback.addAppender(appender);
        logback.setAdditive(false);
        return appender;
    }

    public static void stopListening(Class<?> logger, ListAppender<ILoggingEvent> appender) {
        Logger logback = (Logger) LoggerFactory.getLogger(logger);
        logback.detachAppender(appender);
        logback.setAdditive(true);
    }

    public static List<String> lines(ListAppender<ILoggingEvent> appender) {
        synchronized (appender) {
            return appender.list.stream()
                    .map(ILoggingEvent::getFormattedMessage)
                    .toList();
        }
    }

    public static void until(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + DEADLINE.toNanos();
        CountDownLatch never = new CountDownLatch(1);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("not within " + DEADLINE + ": " + what);
            }
            try {
                var _ = never.await(2, TimeUnit.MILLISECONDS);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new AssertionError("interrupted", interrupted);
            }
        }
    }
}
