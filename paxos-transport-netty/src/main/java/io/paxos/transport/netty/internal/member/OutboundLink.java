// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.paxos.internal.base.HeldPieces;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.message.FrameFormat;
import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.MemberAddress;
import io.paxos.internal.transport.DirectoryAge;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.connect.EventLoops;
import io.paxos.transport.netty.internal.guard.RateLimitedLog;
import java.net.InetAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Queues and writes the frames for one peer. A {@link PeerConnector} provides the connection.
 *
 * <p>The thread that runs the consensus core calls {@link #offer} and {@link #flush}. One event loop does the writing.
 * The peer's <em>budget</em> limits the bytes that were offered, but that the operating system has not accepted yet.
 * Frames beyond the budget are dropped.
 */
@SuppressWarnings("FutureReturnValueIgnored") // channelInactive handles a failed write or close
public final class OutboundLink implements PeerConnector.Listener {
    private static final Logger LOG = Loggers.of(OutboundLink.class);

    /** Frames of one flush share buffers of up to this size; a larger frame has its own. */
    private static final int BUFFER_BYTES = 256 << 10;

    /**
     * Maximum unsent bytes of {@link FramePriority#VALUES} frames in the channel. A heartbeat may have to wait for all
     * of them. A lower limit would leave the socket idle until the event loop refills it.
     */
    private static final int VALUES_IN_SOCKET_BYTES_MAX = 1 << 20;

    private static final int BULK_IN_SOCKET_BYTES_MAX = 128 << 10;

    private static final byte[] PING = ControlCodec.encode(new ControlFrame.Ping());

    private record OpenConnection(
            Channel channel,
            int frameBytesMax,
            int frameVersion,
            ConnectionSecurity security,
            PeerWatchdog watchdog,
            CongestionDetector congestion) {

        boolean supports(MessageFrame frame) {
            return frameVersion == FrameFormat.VERSION_MAX || FrameFormat.versionOf(frame.message()) <= frameVersion;
        }
    }

    record Outgoing(MessageFrame frame, int bytes, FramePriority priority) {}

    private final TransportContext local;
    private final NodeId peer;
    private final EventLoop loop;
    private final PeerConnector connector;
    private final PeerEndDetector ends;
    private final AtomicLong bytesInFlight = new AtomicLong();

    /** The borrowed pieces of the frames that are not in the channel yet. */
    private final HeldPieces pieces = new HeldPieces();

    private final OversizedFrames oversized = new OversizedFrames();

    private volatile @Nullable OpenConnection open;
    private volatile int frameVersion = FrameFormat.PEER_VERSION_MIN;

    /** The {@linkplain ControlFrame.Hello hello} from the peer's inbound connection. Null while none is open. */
    private volatile @Nullable HandshakeInfo inbound;

    // These belong to the thread that runs the core. The budget follows the largest frame so far.
    private List<Outgoing> unflushed = new ArrayList<>();
    private int largestFrameBytes;
    private long budgetBytesMax;

    /** Number of flushes queued on the event loop. A later flush must not overtake them. */
    private final AtomicInteger queuedFlushes = new AtomicInteger();

    // Both queues belong to the event loop.

    private SendQueue values = new SendQueue(VALUES_IN_SOCKET_BYTES_MAX);

    private SendQueue bulk = new SendQueue(BULK_IN_SOCKET_BYTES_MAX);

    /** The sizer of the open connection. Belongs to the event loop. */
    private @Nullable SendBufferSizer sizer;

    // The latest connection's detector, and the run in its peer's welcome. Both belong to the event loop.
    private @Nullable CongestionDetector lastDetector;
    private long lastRun;

    /** 0 unless the open connection joins two hosts. Belongs to the event loop. */
    private int bundleBytesMax;

    OutboundLink(TransportContext local, NodeId peer, EventLoop loop, Executor resolver) {
        this.local = local;
        this.peer = peer;
        this.loop = loop;
        this.connector = new PeerConnector(local, peer, loop, resolver, InetAddress::getAllByName, this);
        this.ends = new PeerEndDetector(local, loop);
    }

    // ---- the thread that runs the core ----

    /** Queues the frame for the next flush, or drops and counts it. */
    public void offer(MessageFrame frame) {
        OpenConnection connection = open;
        int bytes = connection == null ? 0 : encodedLength(frame);
        FramePriority priority = FramePriority.of(frame.message(), bytes);
        boolean isSendable = connection != null && connection.supports(frame) && fits(bytes, priority, connection);
        if (!isSendable || !pieces.tryHold(HeldPieces.memoryOf(frame))) {
            local.metrics().framesDropped.increment();
            return;
        }
        if (local.ages() != null) {
            local.ages().onSending(frame.message());
        }
        bytesInFlight.addAndGet(bytes);
        unflushed.add(new Outgoing(frame, bytes, priority));
    }

    private static int encodedLength(MessageFrame frame) {
        try {
            return FrameFormat.encodedLength(frame);
        } catch (IllegalArgumentException longerThanAnInt) {
            LOG.debug("a frame cannot be encoded", longerThanAnInt);
            return Integer.MAX_VALUE;
        }
    }

    private boolean fits(int bytes, FramePriority priority, OpenConnection connection) {
        if (bytes > connection.frameBytesMax()) {
            local.warn(
                    RateLimitedLog.Kind.FRAME_TOO_LARGE,
                    "dropped a frame of " + bytes + " bytes for " + peer + ", because the connection's limit is "
                            + connection.frameBytesMax()
                            + "; set frameBytesMax to at least " + bytes + " on both nodes");
            if (oversized.onDropped(bytes, System.nanoTime())) {
                sendNotice(connection, bytes);
            }
            return false;
        }
        // The reserve lets heartbeats and acknowledgements pass when values have used up the budget.
        boolean isHost = local.greeting().group() == HandshakeInfo.ALL_GROUPS;
        int urgentReserve = isHost ? -TransportLimits.HOST_URGENT_EXTRA_BYTES : 0;
        int reserve = priority == FramePriority.URGENT ? urgentReserve : TransportLimits.URGENT_RESERVE_BYTES;
        if (bytes > largestFrameBytes) {
            largestFrameBytes = bytes;
            budgetBytesMax =
                    local.limits().budgetBytesAfter(bytes, Runtime.getRuntime().maxMemory());
        }
        long budgetBytes = budgetBytesMax - reserve;
        // The budget is sized for frameBytesMax. A larger slot of another member must pass too.
        boolean isForeign = bytes > local.limits().frameBytesMax();
        return isForeign ? bytesInFlight.get() <= budgetBytes / 2 : bytesInFlight.get() + bytes <= budgetBytes;
    }

    private void sendNotice(OpenConnection connection, int bytes) {
        byte[] notice = ControlCodec.encode(new ControlFrame.TooLarge(bytes));
        EventLoops.executeUnlessShutDown(loop, () -> {
            if (connection.channel().isWritable()) {
                connection.channel().writeAndFlush(Unpooled.wrappedBuffer(notice));
            }
        });
    }

    /** Writes the queued frames, or passes them to the event loop as one task. */
    void flush() {
        if (unflushed.isEmpty()) {
            return;
        }
        if (loop.inEventLoop() && queuedFlushes.get() == 0) {
            try {
                write(unflushed);
            } finally {
                unflushed.clear();
            }
            return;
        }
        List<Outgoing> frames = unflushed;
        unflushed = new ArrayList<>(frames.size());
        queuedFlushes.incrementAndGet();
        try {
            loop.execute(() -> {
                queuedFlushes.decrementAndGet();
                write(frames);
            });
        } catch (RejectedExecutionException shutDown) {
            queuedFlushes.decrementAndGet();
            LOG.debug("{}: the event loop of {} is shut down", local.nodeName(), peer);
            drop(frames);
        }
    }

    // ---- any thread ----

    public boolean isOpen() {
        return open != null;
    }

    /**
     * Returns the frame version to use with the peer. After the peer restarts with another release, the inbound and
     * outbound connections can briefly have different versions. The lower version then applies. If neither connection
     * is open, returns the last negotiated version, which is initially the lowest that a peer may have.
     */
    public int frameVersion() {
        HandshakeInfo hello = inbound;
        OpenConnection connection = open;
        int version = connection == null ? frameVersion : connection.frameVersion();
        return hello == null ? version : Math.min(version, hello.wireVersionMax());
    }

    /** See {@link CongestionDetector#delayMax}. A closed connection excuses no delay. */
    @Nullable
    Duration congestionDelayMax() {
        OpenConnection connection = open;
        return connection == null ? null : connection.congestion().delayMax(System.nanoTime());
    }

    /** See {@link io.paxos.transport.Transport#frameBytesMaxTo}. */
    public int frameBytesMax() {
        OpenConnection connection = open;
        return connection == null ? Integer.MAX_VALUE : connection.frameBytesMax();
    }

    void onTooLargeForPeer(int bytes) {
        var _ = oversized.onDropped(bytes, System.nanoTime());
    }

    /** Returns null unless a recent frame to or from the peer was too large. */
    @Nullable
    String sizeProblem() {
        int bytes = oversized.neededBytes(System.nanoTime());
        return bytes == 0
                ? null
                : "a message of " + bytes + " bytes does not fit into the connection with " + peer
                        + ": set frameBytesMax to at least " + bytes + " on both nodes";
    }

    public ConnectionSecurity security() {
        OpenConnection connection = open;
        return connection == null ? ConnectionSecurity.NOT_CONNECTED : connection.security();
    }

    void onPeerConnected(HandshakeInfo hello, @Nullable SocketAddress source) {
        ends.onHello(hello);
        inbound = hello;
        frameVersion = local.greeting().commonVersion(hello);
        EventLoops.executeUnlessShutDown(loop, () -> ends.setInboundOpen(true));
        connector.onPeerConnected(hello, source);
    }

    @SuppressWarnings("ReferenceEquality") // a reconnecting process sends an equal hello, so compare by identity
    void onPeerDisconnected(HandshakeInfo hello) {
        if (inbound == hello) {
            inbound = null;
            EventLoops.executeUnlessShutDown(loop, () -> ends.setInboundOpen(false));
        }
    }

    /** See {@code TransportExtensions.connectionTo}. */
    public @Nullable MemberAddress connectedProcess() {
        return connector.connectedProcess();
    }

    /** Sends the directory's age on the open connection. */
    void announceAge() {
        EventLoops.executeUnlessShutDown(loop, () -> {
            OpenConnection connection = open;
            DirectoryAge age = local.ages() == null ? null : local.ages().age();
            if (connection != null && age != null) {
                connection.watchdog().onWrite(); // It closes the connection if the peer reads nothing.
                connection
                        .channel()
                        .writeAndFlush(Unpooled.wrappedBuffer(ControlCodec.encode(new ControlFrame.Probe(age))));
            }
        });
    }

    void wake() {
        connector.wake();
    }

    void closeIfPlain() {
        connector.closeIfPlain();
    }

    void close() {
        EventLoops.executeUnlessShutDown(loop, ends::close);
        connector.close();
        pieces.close();
    }

    // ---- the event loop ----

    private void write(List<Outgoing> frames) {
        OpenConnection connection = open;
        if (connection == null) {
            drop(frames);
            return;
        }
        connection.watchdog().onWrite();
        Channel channel = connection.channel();
        if (connection.congestion().startPingIfDue(System.nanoTime())) {
            channel.write(Unpooled.wrappedBuffer(PING));
        }
        List<Outgoing> sendable = takeSendable(frames);
        int from = 0;
        while (from < sendable.size()) {
            int to = from;
            long bytes = 0;
            int valueBytes = 0;
            while (to < sendable.size()
                    && (to == from || bytes + sendable.get(to).bytes() <= BUFFER_BYTES)) {
                Outgoing frame = sendable.get(to);
                bytes += frame.bytes();
                valueBytes += frame.priority() == FramePriority.VALUES ? frame.bytes() : 0;
                to++;
            }
            List<Outgoing> part = to - from == sendable.size() ? sendable : sendable.subList(from, to);
            write(channel, part, (int) bytes, values, valueBytes);
            from = to;
        }
        writeNext(channel, values);
        writeNext(channel, bulk);
        channel.flush();
    }

    /** Returns the frames that may be written immediately, and queues the others. Usually copies nothing. */
    private List<Outgoing> takeSendable(List<Outgoing> frames) {
        for (int i = 0; i < frames.size(); i++) {
            if (!admitOrQueue(frames.get(i))) {
                List<Outgoing> sendable = new ArrayList<>(frames.subList(0, i));
                for (Outgoing frame : frames.subList(i + 1, frames.size())) {
                    if (admitOrQueue(frame)) {
                        sendable.add(frame);
                    }
                }
                return sendable;
            }
        }
        return frames;
    }

    private boolean admitOrQueue(Outgoing frame) {
        return switch (frame.priority()) {
            case URGENT -> true;
            case VALUES -> values.passOrQueue(frame);
            case BULK -> {
                queueBulk(frame);
                yield false;
            }
        };
    }

    /** The snapshot transfers of several groups can request more than the budget. Values keep a quarter of it. */
    private void queueBulk(Outgoing frame) {
        boolean isSurplus = frame.frame().message() instanceof Message.SnapshotPiece
                && !bulk.isEmpty()
                && bulk.waitingBytes() + frame.bytes() > local.limits().peerBudgetBytesMax() / 4 * 3;
        if (isSurplus) {
            drop(List.of(frame));
        } else {
            bulk.add(frame);
        }
    }

    private void writeNext(Channel channel, SendQueue sendQueue) {
        if (!sendQueue.isEmpty()) {
            for (Outgoing frame : sendQueue.takeWritable()) {
                Runnable write = () -> write(channel, List.of(frame), frame.bytes(), sendQueue, frame.bytes());
                pieces.consume(HeldPieces.memoryOf(frame.frame()), write);
            }
        }
    }

    /** Releases the bytes of a completed or failed write, and schedules the next frames. */
    private void onWriteDone(Channel channel, SendQueue sendQueue, int bytes) {
        sendQueue.onWriteFinished(bytes);
        if (!sendQueue.isEmpty() && channel.isActive()) {
            // A separate task avoids recursion when writes complete immediately.
            EventLoops.executeUnlessShutDown(loop, () -> {
                writeNext(channel, sendQueue);
                channel.flush();
            });
        }
    }

    /** @param queueBytes the part of {@code bytes} that counts against the queue's limit */
    private void write(Channel channel, List<Outgoing> frames, int bytes, SendQueue sendQueue, int queueBytes) {
        ByteBuf buffer = Unpooled.EMPTY_BUFFER;
        int encodedFrames;
        try {
            MessageFrame first = frames.get(0).frame();
            if (HeldPieces.memoryOf(first) instanceof PiecePool.PooledPiece piece) { // bulk frames are written alone
                buffer = piece.encode(first);
                encodedFrames = 1;
            } else {
                buffer = local.allocator().directBuffer(bytes, bytes);
                ByteBuffer out = buffer.internalNioBuffer(0, bytes);
                encodedFrames = FrameBundles.encode(frames, bundleBytesMax, out);
                buffer.writerIndex(bytes - out.remaining());
            }
        } catch (RuntimeException | OutOfMemoryError failed) {
            buffer.release();
            local.pieces().onFailure(failed);
            // Netty reports exhausted direct memory as OutOfMemoryError. Treat it like a full budget.
            LOG.error(
                    "{}: dropped {} frames for {} that could not be encoded",
                    local.nodeName(),
                    frames.size(),
                    peer,
                    failed);
            drop(frames);
            onWriteDone(channel, sendQueue, queueBytes);
            return;
        }
        int count = frames.size();
        int encodedBytes = buffer.readableBytes();
        channel.write(buffer).addListener(written -> {
            if (written.isSuccess()) {
                bytesInFlight.addAndGet(-bytes);
                local.metrics().framesSent.add(encodedFrames);
                local.metrics().bytesSent.add(encodedBytes);
                if (sizer != null) {
                    sizer.onWritten(encodedBytes, System.nanoTime());
                }
            } else {
                local.pieces().onFailure(written.cause());
                drop(count, bytes);
            }
            onWriteDone(channel, sendQueue, queueBytes);
        });
    }

    private void drop(List<Outgoing> frames) {
        long bytes = 0;
        for (Outgoing outgoing : frames) {
            bytes += outgoing.bytes();
            pieces.consume(HeldPieces.memoryOf(outgoing.frame()), () -> {});
        }
        drop(frames.size(), bytes);
    }

    private void drop(int count, long bytes) {
        bytesInFlight.addAndGet(-bytes);
        local.metrics().framesDropped.add(count);
    }

    @Override
    public void onConnected(Channel channel, HandshakeInfo answer, long roundTripNanos) {
        int version = local.greeting().commonVersion(answer);
        int frameBytesMax = Math.min(local.greeting().frameBytesMax(), answer.frameBytesMax());
        oversized.onConnected(frameBytesMax);
        ends.onOutboundOpened(answer, channel.remoteAddress());
        PeerWatchdog watchdog = new PeerWatchdog(local, peer, channel);
        watchdog.start();
        sizer = new SendBufferSizer(
                local.limits().sendBufferBytes(),
                local.limits().sendBufferBytesMax(),
                roundTripNanos,
                System.nanoTime(),
                bytes -> resizeSendBuffer(channel, bytes));
        frameVersion = version;
        boolean hasBundles = answer.group() == HandshakeInfo.ALL_GROUPS;
        bundleBytesMax = hasBundles ? Math.min(FrameBundles.BYTES_MAX, frameBytesMax) : 0;
        CongestionDetector congestion = detectorFor(answer, Duration.ofNanos(roundTripNanos));
        open = new OpenConnection(channel, frameBytesMax, version, ChannelSecurity.of(channel), watchdog, congestion);
        announceAge();
    }

    /** Keeps the measurements across a reconnection, unless the peer has restarted and may have moved. */
    private CongestionDetector detectorFor(HandshakeInfo answer, Duration roundTrip) {
        if (lastDetector != null && answer.run() == lastRun) {
            lastDetector.onReconnected();
            return lastDetector;
        }
        lastRun = answer.run();
        // The watchdog closes the connection after a longer silence.
        lastDetector = new CongestionDetector(roundTrip, local.limits().deadPeerMillis(), System.nanoTime());
        return lastDetector;
    }

    private void resizeSendBuffer(Channel channel, int bytes) {
        try {
            channel.config().setOption(ChannelOption.SO_SNDBUF, bytes);
        } catch (ChannelException refused) { // the socket is closing, or the system does not allow this size
            LOG.debug("{}: the send buffer for {} cannot hold {} bytes", local.nodeName(), peer, bytes, refused);
        }
    }

    @Override
    public void onReceipt() {
        OpenConnection connection = open;
        if (connection != null) {
            connection.watchdog().onReceipt();
        }
    }

    @Override
    public void onPong(ControlFrame.Pong pong) {
        OpenConnection connection = open;
        Duration stalls = Duration.ofMillis(pong.stalledMillis()).plusNanos(local.stalledNanos(loop));
        if (connection != null && connection.congestion().onPong(stalls, System.nanoTime())) {
            LOG.info("{}: the link to {} is congested; a failover may take longer", local.nodeName(), peer);
        }
    }

    @Override
    public void onDisconnected() {
        open = null;
        sizer = null;
        ends.onOutboundClosed();
        drop(values.takeAll());
        drop(bulk.takeAll());
        values = new SendQueue(VALUES_IN_SOCKET_BYTES_MAX);
        bulk = new SendQueue(BULK_IN_SOCKET_BYTES_MAX);
    }
}
