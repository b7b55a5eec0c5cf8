// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.message.FrameFormat;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.PieceMemory;
import io.paxos.internal.transport.DirectoryAge;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.connect.EventLoops;
import io.paxos.transport.netty.internal.connect.FailureText;
import io.paxos.transport.netty.internal.guard.ForeignProtocol;
import io.paxos.transport.netty.internal.guard.RateLimitedLog;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The accepting end of a connection. It checks the peer's hello, decodes its frames and sends receipts.
 * {@link ControlFrame} describes the hello and the receipts.
 * <pre>
 * UNIDENTIFIED --hello accepted--> IDENTIFIED
 *      |                                |
 *      | TLS failure, refusal, timeout, | invalid frame, wrong sender, exception from
 *      | invalid input, eviction        | the receiver, newer connection
 *      +-----------> CLOSED &lt;-----------+
 * </pre>
 *
 * <p>Memory grows only with bytes that have arrived, never with an announced length. Before the hello, the limit is 4
 * KiB plus one socket read. After the hello, it is one frame plus one socket read. The node's
 * {@linkplain TransportContext#receiver receiver} gets decoded frames. Only a snapshot piece can use a buffer, which
 * comes from the {@link PiecePool}.
 */
@SuppressWarnings("FutureReturnValueIgnored") // channelInactive handles a failed write or close
final class InboundConnection extends ByteToMessageDecoder implements PeerRegistry.AdmittedConnection {
    private static final Logger LOG = Loggers.of(InboundConnection.class);

    /** Four bytes distinguish the magic numbers from each other and from other protocols. */
    private static final int MAGIC_BYTES = 4;

    private static final ControlFrame.Refusal NOT_AUTHENTICATED =
            new ControlFrame.Refusal(ControlFrame.Reason.NOT_AUTHENTICATED, "refused");

    private static final byte[] RECEIPT = ControlCodec.encode(new ControlFrame.Receipt());
    private static final byte[] PROMPT_PONG = ControlCodec.encode(new ControlFrame.Pong(0));

    /** Lets the transport connect back to a peer. Called on the connection's event loop. */
    interface PeerListener {
        /** Reports that the peer could not send a frame of this size. */
        default void onFrameTooLarge(HandshakeInfo hello, int bytes) {}

        /**
         * Called after the peer was authenticated and admitted, and before its first frame.
         *
         * @param source the peer's end of the connection
         */
        void onPeerConnected(HandshakeInfo hello, @Nullable SocketAddress source);

        default void onPeerDisconnected(HandshakeInfo hello) {}

        /** Reports that a cluster has connected, which this new node should try to reach at its own peers. */
        default void onUnconfirmedCluster() {}
    }

    private enum State {
        UNIDENTIFIED,
        IDENTIFIED,
        CLOSED
    }

    private final TransportContext local;
    private final PeerListener listener;
    private State state = State.UNIDENTIFIED;
    private @Nullable Channel channel;
    private volatile String remote = "an unknown address";
    private @Nullable HandshakeInfo peer;
    private @Nullable Future<?> helloTimeout;
    private @Nullable Future<?> receiptTimer;

    /** Length of the current frame, or 0 until its header is complete. */
    private int frameLength;

    /** Decoded frames of the current socket read. The receiver gets them in one call. */
    private List<MessageFrame> decodedFrames = new ArrayList<>();

    /** The memory of the pieces that were decoded since the last delivery. */
    private final List<PieceMemory> decodedPieces = new ArrayList<>();

    private final IntFunction<PieceMemory> lender = this::lend;

    private volatile long lastReadNanos = System.nanoTime();
    private final BacklogDetector backlog = new BacklogDetector();

    private volatile boolean active;
    private volatile boolean isTentative;
    private volatile ConnectionSecurity security = ConnectionSecurity.NOT_CONNECTED;

    InboundConnection(TransportContext local, PeerListener listener) {
        this.local = local;
        this.listener = listener;
        setCumulator(
                (allocator, collected, in) -> MERGE_CUMULATOR.cumulate(allocator, toHeapIfShort(collected, in), in));
    }

    /** A growing buffer briefly needs three times the size of its frame. Without that memory, each repetition fails. */
    private ByteBuf toHeapIfShort(ByteBuf collected, ByteBuf in) {
        if (!local.pieces().isMemoryShort() || !collected.isDirect() || !collected.isReadable()) {
            return collected;
        }
        // The merge must not allocate. After a failure there, the decoder would release the old buffer again.
        ByteBuf copy =
                Unpooled.buffer(collected.readableBytes() + in.readableBytes()).writeBytes(collected);
        collected.release();
        return copy;
    }

    @Override
    public boolean isAlive() {
        long silentNanos = System.nanoTime() - lastReadNanos;
        return active
                && silentNanos < TimeUnit.MILLISECONDS.toNanos(local.limits().deadPeerMillis());
    }

    @Override
    public boolean hasBacklog() {
        return active && backlog.hasBacklog(System.nanoTime());
    }

    @Override
    public boolean isTentative() {
        return isTentative;
    }

    @Override
    public void confirm() {
        isTentative = false;
    }

    @Override
    public String remote() {
        return remote;
    }

    @Override
    public ConnectionSecurity security() {
        return security;
    }

    @Override
    public void displace() {
        Channel displaced = channel;
        if (displaced != null) {
            displaced.close();
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) throws Exception {
        channel = ctx.channel();
        remote = String.valueOf(ctx.channel().remoteAddress());
        active = true;
        Channel evicted = local.unidentified().add(ctx.channel());
        if (evicted != null) {
            evicted.pipeline().fireUserEventTriggered(Evicted.TOO_MANY);
        }
        helloTimeout = ctx.executor()
                .schedule(() -> onHelloTimeout(ctx), local.limits().helloTimeoutMillis(), TimeUnit.MILLISECONDS);
        super.channelActive(ctx);
    }

    /** The events that close a connection from outside. */
    enum Evicted {
        /** Closes an unidentified connection, to admit a newer one. */
        TOO_MANY,
        /** Closes a plain connection, because the port has begun to require TLS. */
        PLAIN
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
        if (event == Evicted.TOO_MANY && state == State.UNIDENTIFIED) {
            closeUnidentified(
                    ctx,
                    "more than " + local.limits().unidentifiedConnectionsMax()
                            + " connections have sent no hello, and this was the oldest");
        }
        if (event == Evicted.PLAIN && security == ConnectionSecurity.PLAIN) {
            close(ctx);
        }
        if (event instanceof SslHandshakeCompletionEvent handshake
                && handshake.cause() instanceof SSLException failed) {
            onTlsFailure(failed); // the TLS handler sends its alert and closes the connection
        }
        super.userEventTriggered(ctx, event);
    }

    private void onTlsFailure(SSLException failure) {
        if (state == State.UNIDENTIFIED) {
            state = State.CLOSED;
            boolean usesSecret = local.tls() != null && local.tls().usesSecret();
            reportUnidentified("the TLS handshake failed: " + FailureText.of(failure)
                    + (usesSecret ? "; it may have another secret" : ""));
        }
    }

    private void onHelloTimeout(ChannelHandlerContext ctx) {
        if (state == State.UNIDENTIFIED) {
            closeUnidentified(ctx, "no hello in " + local.limits().helloTimeoutMillis() + " ms");
        } else {
            ctx.close(); // a failed TLS handshake may still wait to send its alert
        }
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (state == State.CLOSED) {
            in.skipBytes(in.readableBytes());
        } else if (state == State.UNIDENTIFIED) {
            decodeHello(ctx, in);
        } else if (isTentative
                && peer != null
                && !local.registry().confirm(peer.self().node(), this)) {
            close(ctx);
        } else {
            decodeFrame(ctx, in);
        }
    }

    private void decodeHello(ChannelHandlerContext ctx, ByteBuf in) {
        if (in.readableBytes() < MAGIC_BYTES) {
            return;
        }
        if (in.getInt(in.readerIndex()) != ControlCodec.MAGIC) {
            int shownBytes = Math.min(in.readableBytes(), ForeignProtocol.SHOWN_BYTES_MAX);
            closeUnidentified(ctx, ForeignProtocol.describe(ByteBufUtil.getBytes(in, in.readerIndex(), shownBytes)));
            return;
        }
        security = ChannelSecurity.of(ctx.channel());
        if (security != ConnectionSecurity.TLS && local.requiresTls()) {
            closeUnidentified(ctx, "it uses plain TCP, but this node requires TLS");
            return;
        }
        ControlFrame first = ControlCodec.read(in);
        if (first instanceof ControlFrame.Hello hello) {
            answerHello(ctx, hello.greeting());
        } else if (first != null) {
            closeUnidentified(ctx, "expected a hello, but received " + first);
        }
    }

    private void answerHello(ChannelHandlerContext ctx, HandshakeInfo hello) {
        stopWaitingForHello(ctx);
        // Authenticate first. Otherwise an impostor could register under a member's name, and the registry would refuse
        // the real member.
        NodeId claimed = hello.self().node();
        String failure = local.authenticate(ctx.channel(), claimed);
        if (failure != null) {
            refuse(ctx, NOT_AUTHENTICATED, "refused " + remote + ": it claims to be " + claimed + ", but " + failure);
            return;
        }
        if (local.hidesOtherSecret(ctx.channel(), hello)) {
            refuse(
                    ctx,
                    NOT_AUTHENTICATED,
                    "refused " + claimed + " at " + remote + ": it has not shown this node's secret");
            return;
        }
        if (refusesFounding(ctx, hello)) {
            return;
        }
        DirectoryAge seen = local.ages() == null ? null : local.ages().lastSeenOf(hello.self());
        isTentative = seen != null;
        ControlFrame.Refusal refusal = local.registry().admit(hello, this);
        if (refusal != null && refusal.isExpectedBy(hello.announcement())) {
            if (local.registry().noteJoiner(claimed)) {
                LOG.info("{}: {} at {} waits to be added as a member", local.nodeName(), claimed, remote);
            }
            sendRefusal(ctx, refusal);
            return;
        }
        if (refusal != null) {
            local.duplicates().onRefusal(claimed, refusal);
            refuse(ctx, refusal, "refused the hello from " + remote + ": " + refusal.text());
            return;
        }
        peer = hello;
        state = State.IDENTIFIED;
        local.metrics().connectionsAccepted.increment();
        LOG.debug("{}: {} is connected from {}", local.nodeName(), hello, remote);
        var welcome = new ControlFrame.Welcome(local.greetingFor(claimed), seen);
        ctx.writeAndFlush(Unpooled.wrappedBuffer(ControlCodec.encode(welcome)));
        listener.onPeerConnected(hello, ctx.channel().remoteAddress());
    }

    /** Precedes the registry, which would take a node of another cluster for a second process of a member. */
    private boolean refusesFounding(ChannelHandlerContext ctx, HandshakeInfo hello) {
        ControlFrame.Refusal refusal = hello.cluster().equals(local.greeting().cluster())
                ? local.foundings().refusalOf(hello, hostOf(ctx.channel().remoteAddress()))
                : null;
        if (refusal == null) {
            return false;
        }
        if (refusal.reason() == ControlFrame.Reason.NOT_CONFIRMED) { // usual while a node joins
            sendRefusal(ctx, refusal);
            listener.onUnconfirmedCluster();
        } else {
            refuse(
                    ctx,
                    refusal,
                    "refused " + hello.self() + " at " + remote + " of another cluster: " + refusal.text());
        }
        return true;
    }

    /** Omits the port, which differs for each connection. */
    private static String hostOf(@Nullable SocketAddress source) {
        return source instanceof InetSocketAddress socket ? socket.getHostString() : String.valueOf(source);
    }

    private void refuse(ChannelHandlerContext ctx, ControlFrame.Refusal refusal, String warning) {
        local.warn(RateLimitedLog.Kind.REFUSED, warning);
        sendRefusal(ctx, refusal);
    }

    private void sendRefusal(ChannelHandlerContext ctx, ControlFrame.Refusal refusal) {
        local.metrics().hellosRefused.increment();
        ctx.writeAndFlush(Unpooled.wrappedBuffer(ControlCodec.encode(refusal)));
        close(ctx); // does not wait for the write, because the other end may never read
    }

    /** Answers a ping. A probe gets the receipt that {@link #channelRead} schedules for any input. */
    private void decodeControl(ChannelHandlerContext ctx, ByteBuf in) {
        ControlFrame control = ControlCodec.read(in);
        if (control instanceof ControlFrame.Ping) {
            answer(ctx, nextPong(ctx));
        } else if (control instanceof ControlFrame.TooLarge notice && peer != null) {
            listener.onFrameTooLarge(peer, notice.bytes());
        } else if (control instanceof ControlFrame.Probe probe) {
            if (probe.age() != null && peer != null && local.ages() != null) {
                local.ages().onAnnounced(peer.self(), probe.age());
            }
        } else if (control != null) {
            closeMisbehaving(ctx, "an unexpected " + control);
        }
    }

    private byte[] nextPong(ChannelHandlerContext ctx) {
        long millis = TimeUnit.NANOSECONDS.toMillis(local.stalledNanos(ctx.executor()));
        return millis == 0
                ? PROMPT_PONG
                : ControlCodec.encode(new ControlFrame.Pong((int) Math.min(millis, Integer.MAX_VALUE)));
    }

    private void decodeFrame(ChannelHandlerContext ctx, ByteBuf in) {
        if (frameLength == 0) {
            if (in.readableBytes() >= MAGIC_BYTES && in.getInt(in.readerIndex()) == ControlCodec.MAGIC) {
                decodeControl(ctx, in);
                return;
            }
            if (in.readableBytes() < FrameFormat.HEADER_BYTES) {
                return;
            }
            frameLength = FrameFormat.lengthOf(
                    in.internalNioBuffer(in.readerIndex(), FrameFormat.HEADER_BYTES),
                    local.greeting().frameBytesMax());
        }
        int length = frameLength;
        if (in.readableBytes() < length) {
            return;
        }
        ByteBuffer bytes = in.internalNioBuffer(in.readerIndex(), length);
        List<MessageFrame> frames = decodeKnown(bytes);
        in.skipBytes(length);
        frameLength = 0;
        if (frames.isEmpty()) {
            // Skip unknown message kinds, because the protocol tolerates loss. Closing the connection would cut this
            // node off from peers that run a newer release.
            local.metrics().framesSkipped.increment();
            return;
        }
        HandshakeInfo identity = peer;
        for (int i = 0; i < frames.size(); i++) {
            MessageFrame frame = frames.get(i);
            if (identity == null || !identity.isSenderOf(frame)) {
                closeMisbehaving(
                        ctx, "a frame of " + frame.sender() + " boot " + frame.boot() + " group " + frame.group());
                return;
            }
            decodedFrames.add(frame);
        }
        local.metrics().framesReceived.increment();
        local.metrics().bytesReceived.add(length);
    }

    private List<MessageFrame> decodeKnown(ByteBuffer bytes) {
        if (FrameFormat.isBundle(bytes)) {
            return FrameFormat.decodeBundle(bytes);
        }
        return FrameFormat.hasKnownKind(bytes) ? List.of(FrameFormat.decode(bytes, lender)) : List.of();
    }

    private @Nullable PieceMemory lend(int length) {
        PieceMemory memory = local.pieces().allocate(length);
        if (memory != null) {
            decodedPieces.add(memory);
        }
        return memory;
    }

    private void releasePieces() {
        decodedPieces.forEach(PieceMemory::release);
        decodedPieces.clear();
    }

    private void deliver(ChannelHandlerContext ctx) {
        if (decodedFrames.isEmpty()) {
            return;
        }
        List<MessageFrame> frames = decodedFrames;
        decodedFrames = new ArrayList<>(frames.size());
        try {
            local.receiver().receive(MessageFrame.opaque(frames));
        } catch (Throwable thrown) { // includes errors, because the event loop serves other connections too
            LOG.error(
                    "{}: the receiver failed on {} frames from {}; closing that connection",
                    local.nodeName(),
                    frames.size(),
                    frames.get(0).sender(),
                    thrown);
            close(ctx);
        }
        releasePieces();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object msg) throws Exception {
        lastReadNanos = System.nanoTime();
        super.channelRead(ctx, msg);
        if (state == State.IDENTIFIED && receiptTimer == null) {
            receiptTimer = ctx.executor()
                    .schedule(() -> sendReceipt(ctx), TransportLimits.RECEIPT_DELAY_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) throws Exception {
        backlog.onRead(actualReadableBytes() > 0 || holdsPartOfARecord(ctx), System.nanoTime());
        deliver(ctx);
        super.channelReadComplete(ctx);
    }

    private boolean holdsPartOfARecord(ChannelHandlerContext ctx) {
        MemberTlsHandler tls =
                security == ConnectionSecurity.TLS ? ctx.pipeline().get(MemberTlsHandler.class) : null;
        return tls != null && tls.holdsPartOfARecord();
    }

    private void sendReceipt(ChannelHandlerContext ctx) {
        receiptTimer = null;
        answer(ctx, RECEIPT);
    }

    private void answer(ChannelHandlerContext ctx, byte[] control) {
        // Answers must not accumulate if the peer does not read them.
        if (state == State.IDENTIFIED && ctx.channel().isWritable()) {
            ctx.writeAndFlush(Unpooled.wrappedBuffer(control));
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        Throwable reason = FailureText.unwrap(cause);
        local.pieces().onFailure(reason);
        if (reason instanceof SSLException failed) {
            onTlsFailure(failed);
        }
        if (!(reason instanceof MalformedFrameException)) {
            // Usually a connection reset.
            LOG.debug("{}: the connection from {} failed", local.nodeName(), remote, reason);
            close(ctx);
        } else if (state == State.IDENTIFIED) {
            closeMisbehaving(ctx, "a malformed frame, " + reason.getMessage());
        } else if (state == State.UNIDENTIFIED) {
            closeUnidentified(ctx, "its hello is malformed, " + reason.getMessage());
        }
    }

    private void closeUnidentified(ChannelHandlerContext ctx, String why) {
        reportUnidentified(why);
        state = State.CLOSED;
        // Bypass the TLS handler. If it cannot send its close notice, it logs a warning without a rate limit.
        ctx.pipeline().firstContext().close();
    }

    private void reportUnidentified(String why) {
        local.metrics().strangersClosed.increment();
        local.warn(RateLimitedLog.Kind.UNIDENTIFIED, "closed a connection from " + remote + ": " + why);
    }

    private void closeMisbehaving(ChannelHandlerContext ctx, String violation) {
        deliver(ctx); // the earlier frames were valid
        local.metrics().strangersClosed.increment();
        local.warn(
                RateLimitedLog.Kind.MISBEHAVING_PEER,
                "closed the connection of " + peer + " from " + remote + ": it sent " + violation);
        close(ctx);
    }

    private void close(ChannelHandlerContext ctx) {
        state = State.CLOSED;
        ctx.close();
    }

    private void stopWaitingForHello(ChannelHandlerContext ctx) {
        local.unidentified().remove(ctx.channel());
        EventLoops.cancel(helloTimeout);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
        active = false;
        state = State.CLOSED;
        stopWaitingForHello(ctx);
        EventLoops.cancel(receiptTimer);
        releasePieces();
        HandshakeInfo closedPeer = peer;
        if (closedPeer != null) {
            local.registry().onConnectionClosed(closedPeer.self().node(), this);
            listener.onPeerDisconnected(closedPeer);
        }
        super.channelInactive(ctx);
    }
}
